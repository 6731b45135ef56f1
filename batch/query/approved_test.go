package query_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

func TestProgress_CountsTheApprovedEffects(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(20)...)
	b.WantState(b.Replay(record.Apply, 8), record.Done)
	apply, err := b.Store().ApproveAs(t.Context(), record.Approval{
		Simulation: b.Replay(record.Simulate, 20).ID, Limits: &record.Limits{Effects: 4},
		LeftOut: record.Exclusion{Orders: []string{"P-1", "P-19", "P-20"}}, // The notice of the first has left.
	})
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(apply.ID), record.Partial)
	// The limit has stopped the apply at a known place. From there it is shown as if it were paused, without a limit.
	b.Exec(`update reprocessamento set estado = 'pausado', resumo = null, limites = '{}' where id = $1`, apply.ID)
	p, err := b.Store().Progress(t.Context(), apply.ID)
	if err != nil {
		t.Fatal(err)
	}
	got := record.CompletionOf(p.Replay, &p)
	if got.Part != 4 || got.Whole != 10 || got.Sending.Sent != 4 {
		t.Errorf("got %+v, want 4 sent of 10: 20 notices, less 8 sent before and 2 left out", got)
	}
}
