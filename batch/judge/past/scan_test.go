package past_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// A scope that is most of a large archive reads ledger and rows in one pass each. It must find what look-ups find.
func TestVerify_ScanAgreesWithLookUps(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(2)...)
	b.WantState(b.Replay(record.Apply, 2), record.Done)
	b.Archive(3, 4, 5, 6, 20_000)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo, conteudo_hash)
		select id || ':' || $1, id, $1, 'concluido', case posicao when 5 then 'semeadura/1' else 'ao-vivo' end, '{}',
			case when posicao <> 4 then sha256('{}') end from evento_arquivado where posicao in (3, 4, 5)`, batchtest.Notify)
	b.Exec(`update efeito_aplicado set execucao_id = 'semeadura/1' where chave = (select min(chave) from efeito_aplicado)`)
	b.Exec(`update comissao set versao_evento = 99 where pedido_id = 'P-1'`)
	byLookUps := record.Scope{Orders: batchtest.Scan[[]string](b, `select array_agg(pedido_id) from evento_arquivado`)}
	for _, scope := range []record.Scope{byLookUps, {}} {
		report, err := b.Verify(b.Handlers["comissao"], scope)
		if report.Comparison.Omitted.Unexplained != 1 || report.WrongN != 5 {
			t.Errorf("%+v: want a row ahead and five missing: %+v", scope, report)
		}
		got := report.Effects[batchtest.Notify]
		if err != nil || got.Done != 5 || got.Differs != 3 || got.Missing != 2 || got.Seeded != 2 {
			t.Errorf("%+v: %+v, %v", scope, got, err)
		}
	}
}
