package record

import "reprise.dev/reprise/batch/record/logrange"

// Abilities say what can be done with a replay. A repair file stores its planned rows as events, so that one engine
// works both kinds of repair. Code that must treat such rows otherwise asks for the ability that it depends on.
type Abilities struct {
	// ReadsLog says that the events are the team's: their positions and times mean something to a person, and a
	// handler computes their results.
	ReadsLog bool
	// WritesState says that the diff shows changes of a handler's table, which a revert takes back. Otherwise the diff
	// is a plan of rows.
	WritesState bool
	// RunsAnywhere says that the configuration is all that a runner needs. Otherwise it needs the repair's file too.
	RunsAnywhere bool
	// StandsAlone says that people know the replay by its id, and that its end is the end of the job. Otherwise it is
	// one part of the repair that its handler names.
	StandsAlone bool
	// MeetsConsumer says that a live consumer handles the same events, so that an apply must respect what that has
	// written and sent, and the sequence of each key.
	MeetsConsumer bool
	// TakesSeeds says that "ledger seed" can record what was sent before. Otherwise the repair reads the export itself.
	TakesSeeds bool
	// HasSlips says that the plan is examined for its author's mistakes, and that the database guards its approval.
	HasSlips bool
}

var (
	abilitiesOverEvents = Abilities{
		ReadsLog: true, WritesState: true, RunsAnywhere: true, StandsAlone: true, MeetsConsumer: true, TakesSeeds: true,
	}
	abilitiesOverPlannedRows = Abilities{HasSlips: true}
)

// Abilities returns those of a replay with this scope. Planned rows have their positions below the team's log.
func (s Scope) Abilities() Abilities {
	if s.LastPos != nil && *s.LastPos < logrange.First {
		return abilitiesOverPlannedRows
	}
	return abilitiesOverEvents
}

// Abilities returns those of the replay's scope.
func (r Replay) Abilities() Abilities { return r.Scope.Abilities() }
