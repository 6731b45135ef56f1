package record

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// An approval holds back what may do harm. These are the names under which an approver lets it go all the same, beside
// [AcceptHistory] and [AcceptRepair].
const (
	// AcceptUnrecorded sends the effects that may have left without the ledger.
	AcceptUnrecorded = "unrecorded"
	// AcceptOvertaken sends the effects after which a later one of their kind and key has left.
	AcceptOvertaken = "overtaken"
	// AcceptRepeat sends the effects that seem to have left under another key.
	AcceptRepeat = "repeat"
	// AcceptEdit overrules what people have edited, acknowledged or kept.
	AcceptEdit = "edit"
	// AcceptUnversioned writes the rows with version 0, although no source shows that the archive is current.
	AcceptUnversioned = "unversioned"
	// AcceptSource goes by archived events that their source has changed since, or has left values out of.
	AcceptSource = "source"
	// AcceptStop approves a plan at which "reprise repair" has stopped.
	AcceptStop = "stop"
)

// IsQuestion reports whether an approval may hold something back under a name.
func IsQuestion(name string) bool {
	return slices.Contains([]string{
		AcceptUnrecorded, AcceptOvertaken, AcceptRepeat, AcceptEdit, AcceptUnversioned, AcceptSource, AcceptHistory,
		AcceptRepair,
	}, name)
}

// Question is a reason for which an approval holds back the rows or effects of some keys.
type Question struct {
	// Name is what an approver accepts to let them go.
	Name string
	Keys SomeKeys
	// IsAccepted says that this approval does so.
	IsAccepted bool `json:",omitempty"`
	// AllKeys are the keys for which that answer holds.
	AllKeys []string `json:"-"`
}

// Advice says what becomes of the keys, and how to change that.
func (q Question) Advice() message.Message {
	if q.IsAccepted {
		return inBothLanguages("--accept %s lets this go, for these keys: %d (%s)",
			"--accept %s libera isso, para estas chaves: %d (%s)", q.Name, q.Keys.Count, q.Keys.String())
	}
	return inBothLanguages("this is held back, unless you approve with --accept %s; keys: %d (%s)",
		"isso fica retido, a menos que você aprove com --accept %s; chaves: %d (%s)", q.Name, q.Keys.Count, q.Keys.String())
}

// HasOpenQuestion reports whether the approval holds something back for want of an answer.
func (p ApprovalPreview) HasOpenQuestion() bool {
	for _, question := range p.Questions {
		if !question.IsAccepted {
			return true
		}
	}
	return false
}

// WithRepeats returns the preview without the exclusion of the keys that only wait for [AcceptRepeat].
func (p ApprovalPreview) WithRepeats() ApprovalPreview {
	isQuestioned := map[string]bool{}
	for _, question := range p.Questions {
		for _, key := range question.AllKeys {
			isQuestioned[key] = isQuestioned[key] || (!question.IsAccepted && question.Name == AcceptRepeat)
		}
	}
	p.LeftOut.Orders = slices.DeleteFunc(slices.Clone(p.LeftOut.Orders),
		func(key string) bool { return isQuestioned[key] })
	return p
}

// ErrNewWork refuses the approval of a simulation that lacks what reviewers' decisions have since made due.
var ErrNewWork error = bilingual.New(
	`effects were settled since this simulation, and only a new one shows what they need; "reprise status" names that `+
		`of an open finding, "reprise schedule run NAME --day DAY" checks a day anew that was put off, and any other has `+
		"to be simulated again",
	`efeitos foram resolvidos depois desta simulação, e só uma nova mostra do que eles precisam; "reprise status" indica `+
		`a de um achado aberto, "reprise schedule run NOME --day DIA" verifica de novo um dia adiado, e qualquer outra `+
		"precisa ser simulada de novo",
).Because(ErrNotAllowed)
