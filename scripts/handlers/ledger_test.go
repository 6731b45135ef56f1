package handlers_test

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/handler/process"
	"reprise.dev/reprise/batch/record"
)

// TestWays_SameLedger: a handler in Go, one in jq and one in a process of any language leave the same diff, states,
// ledger, failures and requests, over the same events. So does a query, apart from the state.
func TestWays_SameLedger(t *testing.T) {
	t.Parallel()
	want := replayed(t, nil)
	same := func(t *testing.T, source handler.Source) {
		t.Helper()
		if diff := cmp.Diff(want, replayed(t, source)); diff != "" {
			t.Errorf("not as the handler in Go (-Go +this):\n%s", diff)
		}
	}
	t.Run("jq", func(t *testing.T) {
		t.Parallel()
		text, err := os.ReadFile("testdata/jq/commission.jq")
		if err != nil {
			t.Fatal(err)
		}
		program, err := handler.Compile("commission.jq", string(text), false)
		if err != nil {
			t.Fatal(err)
		}
		same(t, program)
	})
	t.Run("query", func(t *testing.T) {
		t.Parallel()
		c, err := config.Parse(commissionQuery)
		if err != nil {
			t.Fatal(err)
		}
		b := batchtest.New(t)
		c.ConnectQueries(func(context.Context) (*pgxpool.Pool, error) { return b.Pool, nil })
		h := commission.New(commission.Options{})
		query := c.Handlers()["query"].(*handler.Handler).Source
		b.Handlers = record.Handlers{h.Name(): handler.New(h.Name(), h.Types(), h.Kinds(), nil, query)}
		if diff := cmp.Diff(want.Effects, replayedOn(t, b).Effects); diff != "" {
			t.Errorf("not as the handler in Go (-Go +this):\n%s", diff)
		}
	})
	for _, w := range ways {
		t.Run(w.folder, func(t *testing.T) {
			t.Parallel()
			p, err := process.Open(w.options(t))
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			same(t, p)
		})
	}
}

// commissionQuery fails for an amount that is no number, as the others do.
const commissionQuery = `
[handlers.query]
events = ["pedido.pago"]
query = '''
select id as event_id, 'notificar-vendedor' as kind, jsonb_build_object('pedidoId', key, 'valorCentavos',
	floor((payload->'valorCentavos')::float8 * (payload->'percentual')::float8 / 100 + 0.5)::bigint) as content
from reprise_events'''`

// traces are what replays have left.
type traces struct{ State, Effects []string }

// replayed simulates and applies a sample day, and returns what is in the database and at the provider afterwards.
// source nil: with the built-in handler.
func replayed(t *testing.T, source handler.Source) traces {
	t.Helper()
	b := batchtest.New(t)
	if source != nil {
		h := commission.New(commission.Options{})
		b.Handlers = record.Handlers{h.Name(): handler.New(h.Name(), h.Types(), h.Kinds(), h.State(), source)}
	}
	return replayedOn(t, b)
}

func replayedOn(t *testing.T, b *batchtest.Bench) (left traces) {
	t.Helper()
	events := paid(t, 80)
	events[40].Payload = []byte(`{"valorCentavos":"100","percentual":5}`)
	for i, e := range events {
		b.Event(int64(i)+1, e.OrderID, e.Version, string(e.Payload))
	}
	last := int64(len(events))
	b.WantState(b.Run(b.QueueWith(record.Request{ID: "sim", Mode: record.Simulate, Scope: batchtest.Positions(1, last)})),
		record.Partial)
	b.WantState(b.Run(b.QueueWith(record.Request{ID: "fix", Mode: record.Apply, Scope: batchtest.Positions(1, last)})),
		record.Partial)
	const ofState = 2 // statements
	for i, sql := range []string{
		`select concat_ws(' ', execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, antes_estado, depois_estado)
			from reprocessamento_diff order by execucao_id, pedido_id`,
		`select concat_ws(' ', pedido_id, valor_centavos, versao_evento) from comissao order by pedido_id`,
		`select concat_ws(' ', chave, evento_id, tipo_efeito, estado, desfecho, execucao_id, tentativas, conteudo, encode(conteudo_hash, 'hex'))
			from efeito_aplicado order by chave`,
		`select concat_ws(' ', execucao_id, evento_id) from reprocessamento_falha order by execucao_id, posicao`,
	} {
		rows := batchtest.Scan[[]string](b, `select array(`+sql+`)`)
		switch {
		case len(rows) == 0 && (i >= ofState || b.Handlers[record.Original].State() != nil):
			t.Fatalf("nothing: %s", sql)
		case i < ofState:
			left.State = append(left.State, rows...)
		default:
			left.Effects = append(left.Effects, rows...)
		}
	}
	for position := range last {
		left.Effects = append(left.Effects, fmt.Sprint(position+1, b.Provider.Count(batchtest.Key(position+1)).Body))
	}
	return left
}
