package past_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
)

// Each key has three events, which lie in different chunks. Some rows have stayed behind at each of the earlier ones.
func TestRows_AreCountedOnce(t *testing.T) {
	b := batchtest.New(t)
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 'pedido.pago', 'P-' || p % 9000, 1 + p / 9000,
			jsonb_build_object('valorCentavos', 100 * (1 + p / 9000), 'percentual', 1), '2026-10-14T12:00Z'
		from generate_series(0, 26999) p`)
	b.Exec(`insert into comissao select 'P-' || n, version, version
		from generate_series(0, 8999) n, least(3, 1 + n / 10) version`)
	for _, name := range []string{"in memory", "split"} {
		if name == "split" {
			defer past.HoldFewKeys()()
		}
		report, err := b.Verify(b.Handlers[record.Original], record.Scope{})
		want := record.RowCounts{Agree: 8980, Differ: 20}
		if err != nil || report.Rows != want || report.WrongN != 20 {
			t.Errorf("%s: got %+v and %d wrong, %v; want %+v", name, report.Rows, report.WrongN, err, want)
		}
	}
}
