package engine_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// readings hears of each statement that asks the ledger for effects of a kind, before it is sent.
type readings struct {
	pgx.QueryTracer
	kind string
	hear func(sql string)
}

func (r readings) TraceQueryStart(ctx context.Context, c *pgx.Conn, d pgx.TraceQueryStartData) context.Context {
	readsLedger := strings.Contains(d.SQL, "efeito_aplicado")
	for _, arg := range d.Args {
		if kinds, ok := arg.([]string); ok && readsLedger && slices.Contains(kinds, r.kind) {
			r.hear(d.SQL)
		}
	}
	return r.QueryTracer.TraceQueryStart(ctx, c, d)
}

// hearing gives the bench connections that tell when effects of a kind are asked for.
func hearing(b *batchtest.Bench, kind string, hear func(sql string)) {
	b.T.Helper()
	config := b.Pool.Config()
	config.ConnConfig.Tracer = readings{config.ConnConfig.Tracer, kind, hear}
	pool, err := pgxpool.NewWithConfig(b.T.Context(), config)
	if err != nil {
		b.T.Fatal(err)
	}
	b.T.Cleanup(pool.Close)
	b.Pool = pool
}

// TestP1_Corrections_ReadFails: while a chunk is being planned, the database ends the statement or the session that
// reads the corrections. Nothing is sent twice, and no correction is lost.
func TestP1_Corrections_ReadFails(t *testing.T) {
	t.Parallel()
	const events = 6
	for _, c := range []struct{ name, kind, end string }{
		{"in vain, statement", batchtest.Notify, `select pg_cancel_backend(pid)`},
		{"in vain, session", batchtest.Notify, `select pg_terminate_backend(pid)`},
		{"corrections, statement", correct, `select pg_cancel_backend(pid)`},
		{"corrections, session", correct, `select pg_terminate_backend(pid)`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := correcting(t)
			b.Archive(batchtest.UpTo(events)...)
			divide(b, 1000)
			b.WantState(b.Replay(record.Apply, events/2), record.Done)
			divide(b, 100)

			other, once, sent, ended := *b, sync.Once{}, int64(0), make(chan struct{})
			hearing(b, c.kind, func(sql string) {
				once.Do(func() {
					sent = b.Provider.Totals().Deliveries
					lock, err := other.Pool.Begin(t.Context())
					if err == nil {
						_, err = lock.Exec(t.Context(), `lock table efeito_aplicado in access exclusive mode`)
					}
					if err != nil {
						t.Error(err)
					}
					go func() {
						defer close(ended)
						// By its statement: a pooler makes up the process id that it tells its client.
						const waiting = ` from pg_stat_activity where datname = current_database()
							and wait_event_type = 'Lock' and starts_with(query, split_part($1, '$', 1))`
						other.Until(`select count(*) > 0`+waiting, sql)
						other.Exec(c.end+waiting, sql)
						if err := lock.Rollback(context.Background()); err != nil {
							t.Error(err)
						}
					}()
				})
			})
			r := b.Run(b.QueueWith(record.Request{
				Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: 1,
			}))
			<-ended
			if sent != events/2 {
				t.Fatalf("%d effects were sent before it failed, want the first replay's %d", sent, events/2)
			}
			b.WantState(r, record.Done)
			wantEffects(t, r, batchtest.Notify, record.EffectCounters{Applied: 3, Registered: 3, Differs: 3})
			wantEffects(t, r, correct, record.EffectCounters{Applied: 3})
			b.WantDelivered(1, batchtest.UpTo(events)...)
			for position := range int64(events / 2) {
				if n := b.Provider.Delivered(correctionKey(position+1, 1)); n != 1 {
					t.Errorf("position %d was corrected %d times", position+1, n)
				}
			}
			if n := b.Provider.Totals(); n.Deliveries != events+events/2 || n.Twice != 0 {
				t.Errorf("%+v", n)
			}
		})
	}
}

// TestCorrections_FirstReadAtOnce: corrections that were left behind, of effects that are true again, need what those
// said. It takes one statement, however many there are.
func TestCorrections_FirstReadAtOnce(t *testing.T) {
	t.Parallel()
	const events = 5
	b := correcting(t)
	rule := b.Rules[batchtest.Notify]
	rule.Retraction = ""
	b.Rules[batchtest.Notify] = rule
	b.Archive(batchtest.UpTo(events)...)
	b.WantState(b.Replay(record.Apply, events), record.Done) // sent 500
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, conteudo, conteudo_hash)
		select id || ':' || $1 || '~1', id, $1, 'incerto', 'x', 'conexao', c::jsonb, sha256(c::bytea)
		from evento_arquivado, format('{"pedidoId":"%s","valorCentavos":50}', pedido_id) c`, correct)
	var mu sync.Mutex
	read := 0
	hearing(b, batchtest.Notify, func(string) { mu.Lock(); defer mu.Unlock(); read++ })
	r := b.Run(b.QueueWith(record.Request{
		Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: 1,
	}))
	wantEffects(t, r, correct, record.EffectCounters{Uncertain: events, Unsure: events})
	if read != 1 {
		t.Errorf("%d statements read what was told first, want 1", read)
	}
}
