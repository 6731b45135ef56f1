package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/record"
)

// follower is a live consumer that a test drives by hand.
type follower struct {
	*engine.Follower
	b *batchtest.Bench
}

func follow(b *batchtest.Bench, from *int64) follower {
	b.T.Helper()
	f, err := b.Host().Follow(context.Background(), b.Handlers["comissao"], from)
	if err != nil {
		b.T.Fatal(err)
	}
	return follower{f, b}
}

// catchUp processes all available events.
func (f follower) catchUp() {
	f.b.T.Helper()
	for more, position := true, int64(-1); more || position >= 0; {
		position = -1
		var err error
		if more, err = f.Slice(context.Background(),
			func(p engine.LiveProgress) { position = p.Position }); err != nil {
			f.b.T.Fatal(err)
		}
	}
}

const newsLeftSQL = `
	select exists (select from evento_arquivado e, reprocessamento_checkpoint c
		where c.execucao_id = 'ao-vivo' and e.posicao > c.ultima_posicao and e.historico is not true)`

func importEvents(b *batchtest.Bench, feedLive bool, positions ...int64) importer.Report {
	b.T.Helper()
	var lines strings.Builder
	for _, p := range positions {
		fmt.Fprintf(&lines, `{"posicao":%d,"id":%q,"tipo":"pedido.pago","pedido_id":"P-%d","versao":1,`+
			`"payload":{"valorCentavos":10000,"percentual":5},"ocorrido_em":"2026-10-14T11:00:00Z"}`+"\n", p,
			batchtest.EventID(p), p)
	}
	file := filepath.Join(b.T.TempDir(), "events.ndjson")
	if err := os.WriteFile(file, []byte(lines.String()), 0o600); err != nil {
		b.T.Fatal(err)
	}
	r, err := importer.Import(context.Background(), b.Pool, importer.Options{Files: []string{file}, FeedLive: feedLive})
	if err != nil {
		b.T.Fatal(err)
	}
	return r
}

func span(first, last int64) (positions []int64) {
	for p := first; p <= last; p++ {
		positions = append(positions, p)
	}
	return positions
}

// TestLiveHistory: events imported beside a live consumer are history for it, unless --feed-live is set.
func TestLiveHistory(t *testing.T) {
	t.Parallel()
	t.Run("Beside", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		b.Archive(1, 2, 3)
		live := follow(b, nil)
		b.Archive(4)
		live.catchUp()
		importEvents(b, false, span(1001, 1200)...)
		live.catchUp()
		// The source continues at its own position, and later beyond the imported events.
		b.Archive(5, 6)
		live.catchUp()
		b.Archive(1201)
		live.catchUp()
		b.WantDelivered(1, 4, 5, 6, 1201)
		b.WantDelivered(0, append(span(1001, 1200), 1, 2, 3)...)
		b.Cover(batchtest.Notify)
		if r := b.Run(b.QueueWith(record.Request{
			Mode:  record.Apply,
			Scope: batchtest.Positions(1001, 1200),
		})); r.Summary.Effects[batchtest.Notify].Applied != 200 {
			t.Errorf("a replay of the history: %+v", r.Summary)
		}
	})
	t.Run("EmptyArchive", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		live := follow(b, nil)
		importEvents(b, false, batchtest.UpTo(20)...)
		live.catchUp()
		b.Archive(21)
		live.catchUp()
		b.WantDelivered(0, batchtest.UpTo(20)...)
		b.WantDelivered(1, 21)
	})
	t.Run("Fed", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		b.Archive(1, 2)
		live := follow(b, nil)
		r := importEvents(b, true, batchtest.UpTo(20)...)
		if r.Live.Ahead != 18 || *r.Live.Position != 2 {
			t.Errorf("the report says %+v", r.Live)
		}
		live.catchUp()
		b.WantDelivered(0, 1, 2)
		b.WantDelivered(1, span(3, 20)...)
	})
}

// TestP8_LiveAmongHistory: wherever imported events lie, the live consumer processes each event of its source, which
// appends in order and leaves out positions, and no other.
func TestP8_LiveAmongHistory(t *testing.T) {
	t.Parallel()
	for seed := range uint64(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Engine.Chunk = 5 // history takes several
			random := rand.New(rand.NewPCG(seed, 14))
			live := follow(b, nil)
			const last = 120
			var news, history []int64
			for p := int64(1); p <= last; p++ {
				switch n := random.IntN(12); {
				case n < 2:
					news = append(news, p)
				case n < 9:
					history = append(history, p)
				}
			}
			news = append(news, last+1)
			appended := 0
			for appended < len(news) {
				if n := min(random.IntN(30), len(history)); n > 0 {
					random.Shuffle(len(history), func(i, j int) { history[i], history[j] = history[j], history[i] })
					importEvents(b, false, history[:n]...)
					history = history[n:]
				}
				n := min(1+random.IntN(5), len(news)-appended)
				b.Archive(news[appended : appended+n]...)
				appended += n
				if random.IntN(3) > 0 {
					live.catchUp()
				}
				if random.IntN(4) == 0 { // another process takes over
					live = follow(b, nil)
				}
			}
			for left := true; left; { // a slice ends at a gap that an open transaction, also another test's, may fill
				live.catchUp()
				if err := b.Pool.QueryRow(t.Context(), newsLeftSQL).Scan(&left); err != nil {
					t.Fatal(err)
				}
			}
			b.WantDelivered(1, news...)
			if got, want := b.Provider.Totals().Deliveries, len(news); int(got) != want {
				t.Errorf("the provider counted %d deliveries, want %d", got, want)
			}
		})
	}
}
