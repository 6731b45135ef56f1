package runner_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// TestLive_FollowsArchive with the same code as a replay, and a replay finds its effects.
func TestLive_FollowsArchive(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = time.Minute
	b.Archive(batchtest.UpTo(10)...)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var live sync.WaitGroup
	reached := make(chan int64, 100)
	live.Go(func() {
		from := int64(0)
		if err := b.Runner().Live(ctx, b.Handlers["comissao"], &from,
			func(p engine.LiveProgress) { reached <- p.Position }); err != nil {
			t.Error(err)
		}
	})
	waitFor := func(want int64) {
		t.Helper()
		deadline := time.After(time.Minute)
		for {
			select {
			case p := <-reached:
				if p >= want {
					return
				}
			case <-deadline:
				t.Fatalf("the live consumer did not reach %d", want)
			}
		}
	}
	waitFor(10)
	// A slower transaction holds position 11 while 12 is there already.
	tx, err := b.Pool.BeginTx(ctx, pgx.TxOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(ctx, `insert into evento_arquivado select 11, 'ev-11', 'pedido.pago', 'P-11', 1, payload, ocorrido_em from evento_arquivado where posicao = 1`); err != nil {
		t.Fatal(err)
	}
	b.Archive(12)
	// At the gap the live consumer asks which transactions are open.
	b.Until(`select exists (select from pg_stat_activity
		where datname = current_database() and pid <> pg_backend_pid() and query like '%virtual' || 'transaction%')`)
	if err := tx.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	waitFor(12)
	cancel()
	live.Wait()
	b.WantDelivered(1, batchtest.UpTo(12)...)
	r := b.Replay(record.Apply, 12)
	if e := r.Summary.Effects[batchtest.Notify]; e.Registered != 12 || e.Applied != 0 {
		t.Errorf("%+v", e)
	}
}

// saveCheckpoint stores the position of a consumer that knows nothing of Reprise.
const saveCheckpoint = `
	insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ($1, $2)
	on conflict (execucao_id) do update set ultima_posicao = excluded.ultima_posicao, atualizado_em = now()`

// renamed is a handler under another name.
type renamed struct {
	replay.Handler
	name string
}

func (r renamed) Name() string { return r.name }

// TestLive_Checkpoints: Reprise's live consumer continues at another program's checkpoint, and each handler has its own
// checkpoint.
func TestLive_Checkpoints(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(10)...)
	b.Exec(saveCheckpoint, "ao-vivo", 3)
	b.Exec(saveCheckpoint, "ao-vivo", 6)
	follow := func(h replay.Handler, from int64) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		err := b.Runner().Live(ctx, h, &from, func(p engine.LiveProgress) {
			if p.Position == 10 {
				cancel()
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	follow(b.Handlers["comissao"], 0)
	b.WantDelivered(0, 1, 2, 3, 4, 5, 6)
	b.WantDelivered(1, 7, 8, 9, 10)
	follow(renamed{b.Handlers["comissao"], "outro"}, 4)
	b.WantDelivered(0, 1, 2, 3, 4)
	b.WantDelivered(1, 5, 6, 7, 8, 9, 10)
	const checkpoints = `select string_agg(execucao_id || ' ' || ultima_posicao, ', ' order by execucao_id) from reprocessamento_checkpoint`
	if got := batchtest.Scan[string](b, checkpoints); got != "ao-vivo 10, ao-vivo/outro 10" {
		t.Error(got)
	}
	b.Exec(saveCheckpoint, "ao-vivo", 11)
}
