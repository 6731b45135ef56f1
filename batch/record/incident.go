package record

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
)

// Incident is one fault with all that has dealt with it. It is derived when it is read, and never stored.
type Incident struct {
	// Name is that of the night or deploy that has found the fault first.
	Name, Handler string
	Conclusion    Conclusion
	// Steps are its timeline, the earliest first.
	Steps []IncidentStep
	// Members names its checks, deploys, simulations and applies.
	Members []string
	// Uncertain and Refused count its effects that wait for a reviewer.
	Uncertain, Refused int64 `json:",omitempty"`
	// Outdated counts those that did not arrive, and that its repair sends with today's content.
	Outdated int64 `json:",omitempty"`
}

// Has reports whether a check, a deploy or a replay belongs to the incident.
func (i Incident) Has(name string) bool { return slices.Contains(i.Members, name) }

// IncidentStage names a kind of step.
type IncidentStage string

// These are the stages, in their usual sequence.
const (
	StageFound    IncidentStage = "found"
	StageDecided  IncidentStage = "decided"
	StageApproved IncidentStage = "approved"
	StageSent     IncidentStage = "sent"
	StageReverted IncidentStage = "reverted"
	StageProved   IncidentStage = "proved"
)

// IncidentStep is a line of an incident's timeline.
type IncidentStep struct {
	Stage IncidentStage
	At    time.Time
	// Who is the database role of a person, or the name of the check or deploy that Reprise has made by itself.
	Who  string
	What message.Message
}

// StagesAhead returns the stages of a repair that an open incident has not reached yet.
func (i Incident) StagesAhead() []IncidentStage {
	if i.Conclusion.Kind != ConclusionOpen {
		return nil
	}
	ahead := []IncidentStage{StageApproved, StageSent, StageProved}
	// An open incident whose apply has ended needs another approval, so only an approval that is on its way counts.
	if last := len(i.Steps) - 1; last >= 0 && i.Steps[last].Stage == StageApproved {
		return ahead[1:]
	}
	return ahead
}
