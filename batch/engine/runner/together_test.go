package runner_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

// TestP1_LiveBesideTwoReplays over the same events, each in its own order: each effect is sent once, by the first of
// them, and the counters of the three add up.
func TestP1_LiveBesideTwoReplays(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	rounds, events := int64(4), int64(1000)
	if pgtest.IsSampled() {
		events = 100
	}
	for round := range rounds {
		first, last := round*events+1, (round+1)*events
		b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select g, 'ev-' || g, 'pedido.pago', 'P-' || g, 1, '{"valorCentavos":10000,"percentual":5}',
				'2026-10-14T12:00:00Z'
			from generate_series($1::bigint, $2::bigint) g`, first, last)
		request := record.Request{Mode: record.Apply, Scope: batchtest.Positions(first, last)}
		replays := []string{b.QueueWith(request), b.QueueWith(request)}
		start := make(chan struct{})
		var all sync.WaitGroup
		live := consumer(b)
		for range 4 {
			all.Go(func() {
				<-start
				for _, i := range rand.Perm(int(events)) {
					live.apply(first + int64(i))
				}
			})
		}
		var applied atomic.Int64
		for _, id := range replays {
			all.Go(func() {
				<-start
				r := b.Run(id)
				b.WantState(r, record.Done)
				e := r.Summary.Effects[batchtest.Notify]
				if e.Applied+e.Registered != events {
					t.Errorf("%s: %+v", id, e)
				}
				applied.Add(e.Applied)
			})
		}
		close(start)
		all.Wait()
		if n := applied.Load() + live.applied.Load(); n != events {
			t.Errorf("round %d: the replays say %d, the consumer %d; want %d together", round, applied.Load(),
				live.applied.Load(), events)
		}
		for p := first; p <= last; p++ {
			b.WantDelivered(1, p)
		}
	}
}

// liveConsumer is a consumer without knowledge of Reprise, connected to the bench's provider.
type liveConsumer struct {
	*batchtest.Bench
	seedsql.Consumer
	applied atomic.Int64
}

func consumer(b *batchtest.Bench) *liveConsumer {
	c := &liveConsumer{Bench: b}
	c.Consumer = seedsql.Consumer{
		Pool: b.Pool, Execution: seedsql.Live,
		Policy: seedsql.Policy{batchtest.Notify: {Mode: seedsql.Apply, OnFailure: seedsql.Keep}},
		Gateway: func(ctx context.Context, key string, body []byte) error {
			r, err := http.NewRequestWithContext(ctx, http.MethodPost, b.Config.URL, strings.NewReader(string(body)))
			if err != nil {
				return err
			}
			r.Header.Set("Idempotency-Key", key)
			answer, err := http.DefaultClient.Do(r)
			if err != nil {
				return err
			}
			defer answer.Body.Close()
			if answer.StatusCode != http.StatusOK {
				return fmt.Errorf("status %d", answer.StatusCode)
			}
			return nil
		},
		Observe: func(what, outcome string) {
			if what == batchtest.Notify && outcome == "aplicado" {
				c.applied.Add(1)
			}
		},
	}
	return c
}

func (c *liveConsumer) apply(position int64) {
	event := seedsql.Event{
		ID: batchtest.EventID(position), Type: "pedido.pago", Order: fmt.Sprintf("P-%d", position),
		Version: 1, Payload: []byte(`{"valorCentavos":10000,"percentual":5}`),
	}
	if err := c.Apply(context.Background(), event); err != nil {
		c.T.Errorf("live, position %d: %v", position, err)
	}
}
