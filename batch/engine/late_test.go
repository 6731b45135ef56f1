package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// TestP8_Live_AnyOrderOfArrival: each event is processed once, in whatever order the archive gets them.
func TestP8_Live_AnyOrderOfArrival(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.Chunk = 3
	live := follow(b, nil)
	random := rand.New(rand.NewPCG(1, 14))
	const events = 60
	for _, p := range random.Perm(events) {
		b.Archive(int64(p + 1))
		if random.IntN(6) == 0 {
			live.catchUp()
			live = follow(b, nil) // another process
		}
	}
	live.catchUp()
	b.WantDelivered(1, batchtest.UpTo(events)...)
	if got := batchtest.Scan[string](b, `select concat_ws(' ', ultima_posicao, contadores->>'Read',
		(select count(*) from comissao), (select count(*) from ao_vivo_lacuna))
		from reprocessamento_particao`); got != "60 60 60 0" {
		t.Errorf("checkpoint, events, orders, gaps: %s", got)
	}
}

// TestP8_Live_LateInAnOldGap: a late event is found behind thousands of gaps, also after the checkpoint was set back.
// Late history stays history.
func TestP8_Live_LateInAnOldGap(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.PollEvery = time.Nanosecond
	live := follow(b, nil)
	b.Exec(`insert into evento_arquivado
		select 3 * i, 'x-' || i, 'other', 'X', i, '{}', '2026-10-15' from generate_series(1, 2500) i`)
	live.catchUp()
	b.Exec(`update reprocessamento_checkpoint set ultima_posicao = 7200`)
	live.catchUp()
	importEvents(b, true, 1, 4000, 7499)
	importEvents(b, false, 2)
	for range 4 { // pages
		live.catchUp()
	}
	b.WantDelivered(1, 1, 4000, 7499)
	b.WantDelivered(0, 2)
}

// TestP8_Live_LateEventWaits: a late event that has to wait is kept, and does not take the checkpoint back.
func TestP8_Live_LateEventWaits(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	live := follow(b, nil)
	b.Archive(3)
	live.catchUp()
	b.Exec(`insert into evento_arquivado values (1, 'x', 'other', 'X', 1, '{}', '2026-10-15')`)
	b.Archive(2)
	closeProvider(b)
	if _, err := follow(b, nil).Slice(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if at := batchtest.Scan[int](b, `select ultima_posicao from reprocessamento_checkpoint`); at != 3 {
		t.Errorf("the checkpoint is at %d", at)
	}
	b.WantDelivered(0, 2)
	live.catchUp()
	b.WantDelivered(1, 2, 3)
}

// TestFold_Live_LatePosition: the state includes an event that later ones of its key have overtaken.
func TestFold_Live_LatePosition(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Handlers = record.Handlers{"contas": accounts{}}
	b.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null,
		movimentos int not null, ultimo text)`)
	live, err := b.Host().Follow(t.Context(), accounts{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range []int64{1, 3, 2} {
		b.Event(p, "C-1", p, fmt.Sprintf(`{"Add":%d}`, 100*p))
		follower{live, b}.catchUp()
	}
	got := batchtest.Scan[string](b, `select concat_ws(' ', versao, saldo, movimentos) from conta`)
	if got != "3 6.00 3" {
		t.Error(got)
	}
	b.WantDelivered(1, 1, 2, 3)
}

// watchedHandler tells a test whenever the engine has read events.
type watchedHandler struct {
	replay.Handler
	afterRead func()
}

func (h watchedHandler) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	h.afterRead()
	return h.Handler.Project(ctx, events)
}

// TestP8_Live_GapOpensDuringAWait: the end of one gap's writer does not let the consumer pass a newer gap.
func TestP8_Live_GapOpensDuringAWait(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = time.Hour
	b.Engine.Slice = time.Minute // A busy machine must get through all three reads in one slice.
	beginInsert := func(position int) (commit func() bool) {
		tx, err := b.Pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = tx.Rollback(context.Background()) })
		_, err = tx.Exec(t.Context(), `insert into evento_arquivado
			select $1::int, 'ev-' || $1::int, tipo, 'P-' || $1::int, 1, payload, ocorrido_em
			from evento_arquivado where posicao = 2`, position)
		if err != nil {
			t.Fatal(err)
		}
		return func() bool { return tx.Commit(t.Context()) == nil }
	}
	b.Archive(2)
	commitFirst := beginInsert(1)
	var commitThird func() bool
	reads := 0
	b.Handlers["comissao"] = watchedHandler{b.Handlers["comissao"], func() {
		reads++
		switch reads {
		case 2:
			commitThird = beginInsert(3)
			b.Archive(4)
		case 3:
			commitFirst()
		}
	}}
	live := follow(b, new(int64))
	var reached int64
	_, err := live.Slice(t.Context(), func(p engine.LiveProgress) {
		if commitThird() {
			reached = p.Position
		}
	})
	if err != nil || reached != 2 {
		t.Errorf("while position 3 was being written, it reached position %d, want 2; %v", reached, err)
	}
	live.catchUp()
	b.WantDelivered(1, 1, 2, 3, 4)
}
