package engine_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// runBesideOneElsewhere runs an apply of four events in one partition, of which one's effect is in flight elsewhere.
func runBesideOneElsewhere(t *testing.T, position int64) (b *batchtest.Bench, id string, ended <-chan record.Replay) {
	t.Helper()
	b = batchtest.NewWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 20 * time.Second})
	b.Ledger.SweepAge, b.Engine.Slice = 40*time.Second, 20*time.Second
	b.Cover(batchtest.Notify)
	b.Archive(batchtest.UpTo(4)...)
	id = b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, 4), Partitions: 1})
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id) values ($1, $2, $3, 'reservado', 'elsewhere')`,
		batchtest.Key(position), batchtest.EventID(position), batchtest.Notify)
	end := make(chan record.Replay, 1)
	go func() { end <- b.Run(id) }()
	return b, id, end
}

// TestProgress_EffectsShownAtOnce: one effect is in flight elsewhere and holds the checkpoint; progress includes the
// effects beside it that were sent. In the end each effect is counted once.
func TestProgress_EffectsShownAtOnce(t *testing.T) {
	t.Parallel()
	b, id, ended := runBesideOneElsewhere(t, 1)
	store := b.Store()
	for end := time.Now().Add(15 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		p, err := store.Progress(context.Background(), id)
		if err != nil {
			t.Fatal(err)
		}
		if p.Total.Effects[batchtest.Notify].Applied == 3 && checkpointOf(b, id) == 0 {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("seen: %+v", p.Total)
		}
	}
	b.Exec(`update efeito_aplicado set estado = 'concluido' where chave = $1`, batchtest.Key(1))
	r := <-ended
	b.WantState(r, record.Done)
	if got := r.Summary.Effects[batchtest.Notify]; got.Applied != 3 || got.Registered != 1 {
		t.Fatalf("counted: %+v", got)
	}
	b.WantDelivered(1, 2, 3, 4)
}

// TestProgress_AheadOfCheckpoint: the third effect is in flight elsewhere and holds the checkpoint. The other events
// are settled, and progress includes them.
func TestProgress_AheadOfCheckpoint(t *testing.T) {
	t.Parallel()
	b, id, ended := runBesideOneElsewhere(t, 3)
	store := b.Store()
	for end := time.Now().Add(15 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		p, err := store.Progress(context.Background(), id)
		if err != nil {
			t.Fatal(err)
		}
		if p.Stage == record.Working && p.Total.Effects[batchtest.Notify].Waiting == 1 {
			if p.Settled != 3 || p.StageDone != 3 || p.Partitions[0].Settled != 3 || checkpointOf(b, id) != 2 {
				t.Fatalf("settled %d, done %d of %d, checkpoint %d", p.Settled, p.StageDone, p.StageAll, checkpointOf(b, id))
			}
			break
		}
		if time.Now().After(end) {
			t.Fatalf("seen: %+v", p.Total)
		}
	}
	b.Exec(`update efeito_aplicado set estado = 'concluido' where chave = $1`, batchtest.Key(3))
	b.WantState(<-ended, record.Done)
	if p, err := store.Progress(context.Background(), id); err != nil || p.Settled != 4 {
		t.Fatalf("in the end: %d, %v", p.Settled, err)
	}
}

// TestProgress_NeverGoesBack: a process died with nearly all events in hand and settled, and the next one begins with a
// chunk of fewer.
func TestProgress_NeverGoesBack(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	const events, settled = 300, 290
	b.Archive(batchtest.UpTo(events)...)
	id := b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: 1})
	store := b.Store()
	var mu sync.Mutex
	requests, least, looked := 0, int64(settled), 0
	b.Provider.OnRequest(func(string) {
		mu.Lock()
		defer mu.Unlock()
		if requests++; requests == 1 {
			b.Exec(`update reprocessamento_particao set epoca = epoca + 1, ocupada_ate = null, contadores = '{"Reached":290}' where execucao_id = $1`, id)
		}
		p, err := store.Progress(context.Background(), id)
		if err != nil || p.Settled < least || p.Settled > events {
			t.Errorf("settled %d after %d, %v", p.Settled, least, err)
		}
		if least = p.Settled; p.Total.Read > 0 {
			looked++
		}
	})
	b.WantState(b.Run(id), record.Done)
	if looked == 0 {
		t.Fatal("nobody looked while the checkpoint was behind")
	}
}

// TestProgress_ProvisionalCountsExpire: a statement that was under way while the checkpoint moved, or the partition
// changed hands, changes nothing.
func TestProgress_ProvisionalCountsExpire(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(4)...)
	r := b.Replay(record.Apply, 4)
	const counted = `select contadores::text from reprocessamento_particao where execucao_id = $1 and particao = 0`
	before, epoch := batchtest.Scan[string](b, counted, r.ID),
		batchtest.Scan[int64](b, `select epoca from reprocessamento_particao where execucao_id = $1 and particao = 0`, r.ID)
	position := batchtest.Scan[int64](b,
		`select ultima_posicao from reprocessamento_particao where execucao_id = $1 and particao = 0`, r.ID)
	show := func(epoch, position int64) {
		b.Exec(engine.ShowSQL, pgx.NamedArgs{
			"execution": r.ID, "partition": 0, "epoch": epoch, "counters": `{"read": 77}`, "checkpoint": position,
		})
	}
	show(epoch, position-1)
	show(epoch-1, position)
	if after := batchtest.Scan[string](b, counted, r.ID); after != before {
		t.Fatalf("late: %s, was %s", after, before)
	}
	const moved = `select atualizado_em from reprocessamento_particao where execucao_id = $1 and particao = 0`
	ended := batchtest.Scan[time.Time](b, moved, r.ID)
	show(epoch, position)
	if after := batchtest.Scan[string](b, counted, r.ID); after == before {
		t.Fatal("in time: nothing shown")
	}
	shown := batchtest.Scan[time.Time](b, moved, r.ID)
	show(epoch, position)
	if again := batchtest.Scan[time.Time](b, moved, r.ID); !shown.After(ended) || !again.Equal(shown) {
		t.Fatalf("moved at %s, %s with other counts, %s with the same", ended, shown, again)
	}
}
