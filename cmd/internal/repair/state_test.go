package repair_test

import (
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
)

// TestStateOf_Plans has the state of each plan in a script, under --yes, and at a terminal.
func TestStateOf_Plans(t *testing.T) {
	t.Parallel()
	for plan, want := range map[repair.PlanFacts][3]repair.State{
		{}:                             {repair.ShownOnly, repair.Planned, repair.Planned},
		{IsEmpty: true, IsStale: true}: {repair.NothingToDo, repair.NothingToDo, repair.NothingToDo},
		{MayRepeat: true}:              {repair.MayRepeat, repair.MayRepeat, repair.MayRepeat},
		{HasUnseenKinds: true}:         {repair.UnseenKinds, repair.UnseenKinds, repair.UnseenKinds},
		{IsIncomplete: true}:           {repair.Incomplete, repair.Incomplete, repair.Planned},
		{IsDoubted: true}:              {repair.ShownOnly, repair.DoubtedCode, repair.Planned},
		{IsStale: true}:                {repair.StaleCopy, repair.StaleCopy, repair.Planned},
		{Departs: true}:                {repair.ShownOnly, repair.Replaced, repair.Planned},
		{NeedsSecondPerson: true}:      {repair.AwaitsApprover, repair.AwaitsApprover, repair.AwaitsApprover},
		{IsReversal: true}:             {repair.ShownOnly, repair.Reversal, repair.Planned},
	} {
		runs := []repair.Facts{{Plan: &plan}, {Plan: &plan, SaysYes: true}, {Plan: &plan, IsAsked: true}}
		for i, facts := range runs {
			if got := repair.StateOf(facts); got != want[i] {
				t.Errorf("%+v, run %d: %s, want %s", plan, i, got, want[i])
			}
		}
	}
}

func TestStateOf_Applies(t *testing.T) {
	t.Parallel()
	queued := &replay.Replay{State: replay.Queued}
	done := &replay.Replay{State: replay.Done}
	canary := &replay.Replay{
		State: replay.Partial, Limits: replay.Limits{Effects: 3},
		Summary: &replay.Summary{Missing: []message.Message{message.Limit(3)}},
	}
	for facts, want := range map[repair.Facts]repair.State{
		{}:                              repair.Unplanned,
		{Apply: canary, MaySend: true}:  repair.Unfinished,
		{Apply: queued, IsAgreed: true}: repair.AwaitsRunner,
		{Apply: canary, IsAgreed: true}: repair.AtCanary,
		{Apply: queued, IsAgreed: true, MaySend: true}:               repair.Sending,
		{Apply: done, IsAgreed: true, MaySend: true, IsWorked: true}: repair.Ended,
	} {
		if got := repair.StateOf(facts); got != want {
			t.Errorf("%+v: %s, want %s", facts, got, want)
		}
	}
}
