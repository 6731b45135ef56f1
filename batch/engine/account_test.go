package engine_test

import (
	"context"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// TestAccount_CancelledWithCallsInFlight: calls in flight at a cancellation end after it, and the run's summary
// contains their results.
func TestAccount_CancelledWithCallsInFlight(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(40)...)
	id := b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 40), Partitions: 4})
	var once sync.Once
	begun, cancelled := make(chan struct{}), make(chan struct{})
	b.Provider.OnRequest(func(string) {
		once.Do(func() { close(begun) })
		<-cancelled
	})
	ended := make(chan record.Replay, 1)
	go func() { ended <- b.Run(id) }()
	<-begun
	r, err := b.Store().Cancel(context.Background(), id)
	if err != nil {
		t.Fatal(err)
	}
	if r.Summary == nil || r.Summary.Effects[batchtest.Notify].Applied != 0 {
		t.Fatalf("nothing had ended when it was cancelled: %+v", r.Summary)
	}
	close(cancelled)
	<-ended
	r, err = b.Store().Replay(context.Background(), id)
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(r, record.Cancelled)
	delivered := int64(0)
	for p := range int64(40) {
		delivered += int64(b.Provider.Delivered(batchtest.Key(p + 1)))
	}
	if got := r.Summary.Effects[batchtest.Notify]; delivered == 0 || got.Applied+got.Uncertain != delivered {
		t.Errorf("account: %+v; the provider counted %d", got, delivered)
	}
	if !r.Summary.Balanced() || r.Summary.Events != 40 {
		t.Errorf("account: %+v", r.Summary)
	}
}

// TestAccount_LimitedWithCallsInFlight: a limit ends a run while other partitions have calls in flight. Why
// it ended is still said first.
func TestAccount_LimitedWithCallsInFlight(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(40)...)
	id := b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, 40), Partitions: 4,
		Limits: record.Limits{Effects: 10},
	})
	b.Provider.OnRequest(func(k string) {
		if k == batchtest.Key(1) {
			b.Until(`select estado = 'parcial' from reprocessamento where id = $1`, id)
		}
	})
	b.WantState(b.Run(id), record.Partial)
	r, err := b.Store().Replay(context.Background(), id)
	if err != nil {
		t.Fatal(err)
	}
	delivered := int64(0)
	for p := range int64(40) {
		delivered += int64(b.Provider.Delivered(batchtest.Key(p + 1)))
	}
	if got := r.Summary.Effects[batchtest.Notify]; delivered != 10 || got.Applied+got.Uncertain != delivered {
		t.Errorf("account: %+v; the provider counted %d", got, delivered)
	}
	if len(r.Summary.Missing) < 2 || !r.Summary.Missing[0].Equal(message.Limit(10)) {
		t.Errorf("missing: %v", r.Summary.Missing)
	}
}

// TestAccount_StaysAfterTheEnd: the slice that moved the last checkpoint may look only after the account
// was made.
func TestAccount_StaysAfterTheEnd(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Event(1, "P-1", 1, `{}`)
	r := b.Replay(record.Apply, 1)
	b.WantState(r, record.Partial)
	b.Host().AccountAgain(context.Background(), r.ID)
	again, err := b.Store().Replay(context.Background(), r.ID)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(r.Summary, again.Summary); diff != "" {
		t.Error(diff)
	}
}

// TestAccount_CancelledWhileWritingState: a part of the state was on its way when the run was
// cancelled.
func TestAccount_CancelledWhileWritingState(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(4)...)
	ctx := context.Background()
	// A batch gives way to any lock, so the trigger that delays it sleeps for as long as the lock is taken.
	b.Exec(`create function demora() returns trigger language plpgsql as
		'begin while not pg_try_advisory_xact_lock(7) loop perform pg_sleep(0.01); end loop; return null; end'`)
	b.Exec(`create trigger demora after insert on comissao execute function demora()`)
	tx, err := b.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(7)`); err != nil {
		t.Fatal(err)
	}
	id := b.Queue(record.Apply, 4)
	ended := make(chan record.Replay, 1)
	go func() { ended <- b.Run(id) }()
	b.Until(`select exists (select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep')`)
	r, err := b.Store().Cancel(ctx, id)
	if err != nil || r.Summary == nil || r.Summary.Written != 0 {
		t.Fatalf("%+v, %v", r.Summary, err)
	}
	if err := tx.Rollback(ctx); err != nil {
		t.Fatal(err)
	}
	<-ended
	if r, err = b.Store().Replay(ctx, id); err != nil {
		t.Fatal(err)
	}
	if n := batchtest.Scan[int64](b, `select count(*) from comissao where versao_evento > 0`); n == 0 ||
		r.Summary.Written != n {
		t.Errorf("account: %d written; there are %d", r.Summary.Written, n)
	}
}
