package runevents

import (
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// TestStateOf_Plans has the state of each plan in a script, under --yes, and at a terminal.
func TestStateOf_Plans(t *testing.T) {
	t.Parallel()
	for plan, want := range map[PlanFacts][3]State{
		{}:                             {ShownOnly, Planned, Planned},
		{IsEmpty: true, IsStale: true}: {NothingToDo, NothingToDo, NothingToDo},
		{MayRepeat: true}:              {MayRepeat, MayRepeat, MayRepeat},
		{HasUnseenKinds: true}:         {UnseenKinds, UnseenKinds, UnseenKinds},
		{IsIncomplete: true}:           {Incomplete, Incomplete, Planned},
		{IsDoubted: true}:              {ShownOnly, DoubtedCode, Planned},
		{IsStale: true}:                {StaleCopy, StaleCopy, Planned},
		{Departs: true}:                {ShownOnly, Replaced, Planned},
		{NeedsSecondPerson: true}:      {AwaitsApprover, AwaitsApprover, AwaitsApprover},
		{IsReversal: true}:             {ShownOnly, Reversal, Planned},
	} {
		runs := []Facts{{Plan: &plan}, {Plan: &plan, SaysYes: true}, {Plan: &plan, IsAsked: true}}
		for i, facts := range runs {
			if got := StateOf(facts); got != want[i] {
				t.Errorf("%+v, run %d: %s, want %s", plan, i, got, want[i])
			}
		}
	}
}

func TestStateOf_Applies(t *testing.T) {
	t.Parallel()
	queued := &record.Replay{State: record.Queued}
	done := &record.Replay{State: record.Done}
	canary := &record.Replay{
		State: record.Partial, Limits: record.Limits{Effects: 3},
		Summary: &record.Summary{Missing: []message.Message{message.Limit(3)}},
	}
	for facts, want := range map[Facts]State{
		{}:                              Unplanned,
		{Apply: canary, MaySend: true}:  Unfinished,
		{Apply: queued, IsAgreed: true}: AwaitsRunner,
		{Apply: canary, IsAgreed: true}: AtCanary,
		{Apply: queued, IsAgreed: true, MaySend: true}:               Sending,
		{Apply: done, IsAgreed: true, MaySend: true, IsWorked: true}: Ended,
	} {
		if got := StateOf(facts); got != want {
			t.Errorf("%+v: %s, want %s", facts, got, want)
		}
	}
}
