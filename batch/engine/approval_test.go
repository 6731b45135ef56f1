package engine_test

import (
	"context"
	"errors"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestP14_FourEyes_EveryCommand: the rule applies to a direct apply, to one's own simulation, to a later change of
// limits, and to a replay that was running when the rule was set.
func TestP14_FourEyes_EveryCommand(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	ctx := context.Background()
	b.Archive(batchtest.UpTo(6)...)
	s := b.Store()
	request := record.Request{
		ID: "before", Mode: record.Apply, Scope: batchtest.Positions(1, 3),
		Limits: record.Limits{Effects: 1},
	}
	if _, err := s.Queue(ctx, request); err != nil {
		t.Fatal(err)
	}
	b.Exec(`insert into quatro_olhos (acao) values ('aplicar')`)
	for what, act := range map[string]func() error{
		"queue an apply": func() error {
			_, err := s.Queue(ctx, record.Request{ID: "direct", Mode: record.Apply, Scope: batchtest.Positions(1, 3)})
			return err
		},
		"approve one's own": func() error {
			sim := b.Replay(record.Simulate, 3)
			_, err := batchtest.Approve(ctx, s, sim.ID, "own")
			return err
		},
		"resume without limits": func() error {
			if _, err := s.Pause(ctx, "before"); err != nil {
				return err
			}
			_, err := s.Resume(ctx, "before", &record.Limits{})
			return err
		},
	} {
		if err := act(); !errors.Is(err, record.ErrNotAllowed) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if n := batchtest.Scan[int64](b, `select count(*) from efeito_revisao where decisao = 'recusar'`); n != 3 {
		t.Errorf("%d refusals are in the chain, want 3", n)
	}
	// As if the rule had not been there when it was planned.
	b.Exec(`alter table reprocessamento disable trigger user`)
	b.Exec(`update reprocessamento set estado = 'enfileirado' where id = 'before'`)
	if _, err := s.Pause(ctx, "before"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Resume(ctx, "before", nil); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Runner().Pass(ctx, nil, 0); err != nil {
		t.Fatal(err)
	}
	r, err := s.Replay(ctx, "before")
	if err != nil || r.State != record.Paused {
		t.Errorf("it is %v, %v", r.State, err)
	}
	if n := b.Provider.Totals().Requests; n != 0 {
		t.Errorf("%d effects went out without an approval", n)
	}
}
