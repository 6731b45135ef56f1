package engine_test

import (
	"context"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP9_SimulationFindsWhatTheLedgerKnows: of few events, of most, and of none, in one process and chunk by chunk.
func TestP9_SimulationFindsWhatTheLedgerKnows(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.Chunk, b.Engine.Workers = 20, 1
	b.Archive(batchtest.UpTo(100)...)
	known := func(state ledger.State, first, last, step int64) {
		b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, motivo)
			select 'ev-' || g || ':' || $1, 'ev-' || g, $1, $2, 'x', 'manter',
				case when $2 = 'incerto' then 'sem-resposta' end
			from generate_series($3::bigint, $4, $5) g`, batchtest.Notify, state, first, last, step)
	}
	known(ledger.Uncertain, 3, 3, 1)
	known(ledger.Done, 17, 17, 1)
	known(ledger.Done, 21, 60, 1) // two whole chunks
	known(ledger.Done, 90, 100, 10)
	e := b.Replay(record.Simulate, 100).Summary.Effects[batchtest.Notify]
	if e.Registered != 43 || e.Uncertain != 1 || e.Applied != 56 {
		t.Errorf("%+v", e)
	}
}

// TestP9_SimulationFindsWhatWasSaid, chunk by chunk: where few effects went out with another value, and where most did.
func TestP9_SimulationFindsWhatWasSaid(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.Chunk, b.Engine.Workers = 20, 1
	b.Archive(batchtest.UpTo(100)...)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, desfecho, conteudo, conteudo_hash)
		select 'ev-' || g || ':' || $1, 'ev-' || g, $1, 'concluido', 'x', 'manter',
			case when g % 10 = 5 then 'recusado' else 'aplicado' end, said::jsonb, sha256(said::bytea)
		from generate_series(1, 100) g,
			lateral (select format('{"pedidoId":"P-%s","valorCentavos":%s}', g, case when g = 7 or g > 20 and g <= 60 then 50 else 500 end)) s(said)`,
		batchtest.Notify)
	r := b.Replay(record.Simulate, 100)
	// A refused effect did not reach its recipient: of 41 differing values four were refused.
	if e := r.Summary.Effects[batchtest.Notify]; e.Registered != 90 || e.Refused != 10 || e.Differs != 37 {
		t.Errorf("%+v", e)
	}
	list, err := b.Store().Divergences(context.Background(), r.ID, "", 100)
	if err != nil || len(list) != 37 {
		t.Fatalf("%d are listed, %v", len(list), err)
	}
	for _, d := range list {
		if d.Sent != `{"pedidoId": "`+d.OrderID+`", "valorCentavos": 50}` {
			t.Errorf("%s was sent %s", d.OrderID, d.Sent)
		}
	}
}
