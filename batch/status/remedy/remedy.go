// Package remedy says how a finding can end. The command line, the dashboard, reports and JSON only lay out its ways.
// It needs no database.
//
// Every finding has the same three answers: repair it, this is right, and later. The finding decides which command
// stands behind each. An answer that cannot be given has a way without an action, which says why.
package remedy

import (
	"slices"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// Answer is what a person says to a finding.
type Answer string

// These are the answers, in the order in which they are offered. "This is right" comes first for the rows of a repair
// file.
const (
	Repair Answer = "repair"
	Right  Answer = "right"
	Later  Answer = "later"
)

// Message returns the answer as people read it.
func (a Answer) Message() message.Message {
	return map[Answer]message.Message{
		Repair: say("repair it", "reparar"), Right: say("this is right", "está certo"), Later: say("later", "depois"),
	}[a]
}

// Action is a decision that Reprise records.
type Action string

// These are the actions.
const (
	Approve     Action = "approve"
	Accept      Action = "accept"
	Trust       Action = "trust"
	Keep        Action = "keep"
	Acknowledge Action = "acknowledge"
)

// Way is one way to give an answer.
type Way struct {
	Answer Answer
	// Action is empty if the way is no decision about this finding, such as a deploy.
	Action  Action `json:",omitempty"`
	What    message.Message
	Command string `json:",omitempty"`
	// IsFinal says that the action cannot be taken back. It must not be a default, and needs a typed confirmation.
	IsFinal bool `json:",omitempty"`
	// Place says where the dashboard gives an answer that has no action.
	Place Place `json:"-"`
	// isEmpty marks a way that only says that its answer cannot be given. Programs get it, and people do not.
	isEmpty bool
}

// Place is a dialog or a screen of the dashboard.
type Place int

// These are the places.
const (
	// InApproval is a choice in the dialog of the approval.
	InApproval Place = iota + 1
	// InRepairedRows is the dialog that keeps the rows which a repair file has written.
	InRepairedRows
	// InDiff is the list of the finding's rows, which has a key that overrides one.
	InDiff
	// InDecisions is the dialog of a finding's [Decision] values.
	InDecisions
	// InOtherFinding is another line of the same list.
	InOtherFinding
)

// Heading returns the answer as people read it. Keeping a repair's rows has words of its own, because a finding may also
// offer to keep other values.
func (w Way) Heading() message.Message {
	if w.Place == InRepairedRows {
		return say("keep the repair", "manter o reparo")
	}
	return w.Answer.Message()
}

// Ways are the ways out of one finding, in the order of their answers.
type Ways []Way

// Offer reports whether one of the ways has an action.
func (ways Ways) Offer(action Action) bool {
	return slices.ContainsFunc(ways, func(way Way) bool { return way.Action == action })
}

// LeadTo reports whether one of the ways is in a place.
func (ways Ways) LeadTo(place Place) bool {
	return slices.ContainsFunc(ways, func(way Way) bool { return way.Place == place })
}

// ForPeople returns the ways that say something to do.
func (ways Ways) ForPeople() Ways {
	return slices.DeleteFunc(slices.Clone(ways), func(way Way) bool { return way.isEmpty })
}

// ForSilence returns the ways out for a handler whose live consumer has gone silent.
func ForSilence(handler string) Ways {
	return Ways{
		{Answer: Repair, What: say("start the consumer; this ends with the next event that it processes",
			"inicie o consumidor; isto acaba com o próximo evento que ele processar")},
		{
			Answer: Right, Place: InDecisions, Command: "reprise live forget " + shellword.Quote(handler),
			What: say("if it has stopped for good, forget it", "se ele parou de vez, esqueça-o"),
		},
		{Answer: Later, What: say("a replay can do its work meanwhile, but this finding stays",
			"um replay pode fazer o trabalho dele por ora, mas este achado fica")},
	}
}

const withNote = " --note TEXT"

func say(english, portuguese string, args ...any) message.Message {
	return message.Of(bilingual.Errorf(english, portuguese, args...))
}
