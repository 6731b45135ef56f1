package engine_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP8_LateEvent_Processed: a position that was handed out and becomes visible behind the checkpoint.
func TestP8_LateEvent_Processed(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = 20 * time.Second
	b.Archive(1, 3)
	ctx := context.Background()
	tx, err := b.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(ctx) }()
	if _, err := tx.Exec(ctx, `insert into evento_arquivado select 2, 'ev-2', 'pedido.pago', 'P-2', 1, payload, ocorrido_em from evento_arquivado where posicao = 1`); err != nil {
		t.Fatal(err)
	}
	id := b.Queue(record.Apply, 3)
	host := b.Runner()
	committed := false
	r, err := host.Replay(ctx, id, func(p record.Progress) {
		if !committed && p.Replay.Waiting.Code() == message.Gap(1).Code() {
			committed = true
			if err := tx.Commit(ctx); err != nil {
				t.Error(err)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	b.WantState(r, record.Done)
	if !committed || r.Summary.Read != 3 || r.Summary.Late != 1 {
		t.Errorf("waited for the gap: %v; account %+v", committed, r.Summary)
	}
	b.WantDelivered(1, 1, 2, 3)
}

// TestP8_OpenTransaction_NeverDone: a run is not done while an open transaction may add events.
func TestP8_OpenTransaction_NeverDone(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = 500 * time.Millisecond
	b.Archive(1, 3)
	ctx := context.Background()
	tx, err := b.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(ctx, `insert into evento_arquivado select 2, 'ev-2', 'pedido.pago', 'P-2', 1, payload, ocorrido_em from evento_arquivado where posicao = 1`); err != nil {
		t.Fatal(err)
	}
	id := b.Queue(record.Apply, 3)
	b.WantState(b.Run(id), record.Partial)
	if err := tx.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Run(id), record.Done)
	b.WantDelivered(1, 1, 2, 3)
}

// TestP8_DeadGap_Listed: a position that was rolled back will never appear, and nothing waits for it, nor for
// a transaction that writes to another database of the server.
func TestP8_DeadGap_Listed(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = 30 * time.Second // the runner's own transactions end before that; the one elsewhere never does
	ctx := context.Background()
	elsewhere, err := pgtest.New(t).Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = elsewhere.Rollback(ctx) }()
	if _, err := elsewhere.Exec(ctx, `insert into evento_arquivado values (5, 'ev-5', 'pedido.pago', 'P-5', 1, '{}', now())`); err != nil {
		t.Fatal(err)
	}
	b.Archive(1, 2, 3, 4, 6, 7, 8, 9, 10)
	r := b.Replay(record.Apply, 10)
	b.WantState(r, record.Done)
	if diff := cmp.Diff([]record.Gap{{First: 5, Last: 5}}, r.Summary.Gaps); diff != "" {
		t.Error(diff)
	}
}

// TestP8_Poison_RecordedRestContinues.
func TestP8_Poison_RecordedRestContinues(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	b.Event(2, "P-2", 1, `{"valorCentavos":"100","percentual":5}`)
	b.Event(3, "P-3", 1, `{"percentual":5}`)
	b.Event(4, "P-4", 1, `{"valorCentavos":1e2,"percentual":5}`)
	b.Archive(5)
	b.Exec(`update evento_arquivado set ocorrido_em = 'infinity' where posicao = 5`)
	r := b.Replay(record.Apply, 5)
	b.WantState(r, record.Partial)
	failures, err := b.Store().Failures(context.Background(), r.ID, nil, 10)
	if err != nil || len(failures) != 3 || failures[0].Position != 2 || failures[1].Position != 3 ||
		failures[2].Position != 5 {
		t.Fatalf("%+v, %v", failures, err)
	}
	if !failures[2].Reason.Equal(message.InfiniteTime()) {
		t.Errorf("reason %v", failures[2].Reason)
	}
	if diff := cmp.Diff([]message.Message{message.Poison(3)}, r.Summary.Missing); diff != "" {
		t.Error(diff)
	}
	b.WantDelivered(1, 1, 4)
	b.WantDelivered(0, 2, 3, 5)
}

// TestP8_Event_BetweenStages: an event that appears after the state was written, and before its partition sends
// effects, has a state too.
func TestP8_Event_BetweenStages(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.Workers = 1 // the second partition is worked after the first
	for p := range int64(40) {
		if p+1 != 30 {
			b.Archive(p + 1)
		}
	}
	var once sync.Once
	b.Provider.OnRequest(func(string) { once.Do(func() { b.Archive(30) }) })
	r := b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 40), Partitions: 2}))
	b.WantState(r, record.Done)
	b.WantDelivered(1, batchtest.UpTo(40)...)
	if n := batchtest.Scan[int](b, `select count(*) from comissao`); n != 40 || r.Summary.Read != 40 ||
		r.Summary.Written != 40 {
		t.Errorf("%d orders have a state: %+v", n, r.Summary)
	}
}

// TestP8_LateEvent_BesideFullPartitions: no position of a partition is free, but a window has room on either side.
func TestP8_LateEvent_BesideFullPartitions(t *testing.T) {
	t.Parallel()
	for _, late := range []int64{1, 4} {
		b := batchtest.New(t)
		b.Archive(2, 3)
		var once sync.Once
		b.Provider.OnRequest(func(string) { once.Do(func() { b.Archive(late) }) })
		at := batchtest.Scan[time.Time](b, `select min(ocorrido_em) from evento_arquivado`)
		window := record.Scope{From: new(at.Add(-time.Hour)), To: new(at.Add(time.Hour))}
		b.WantState(b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: window})), record.Done)
		b.WantDelivered(1, 2, 3, late)
	}
}
