package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/ledger"
)

// TestCompare: two simulations before and after a fix of the archive differ exactly in that, and an apply equals its
// simulation.
func TestCompare(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(10)
	s.cover()
	s.exec(`update evento_arquivado set payload = '{"valorCentavos": "x"}' where posicao in (3, 4)`)
	// Order 10 is right already, which an apply does not keep in its diff.
	s.exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P-10', 51, 1)`)
	simulate := func(id string, code int) {
		s.want(exitDone, "replay", "queue", "--id", id, "--positions", "1:11")
		s.want(code, "replay", "run", id)
	}
	simulate("before", exitPartial)
	s.exec(`update evento_arquivado set payload = '{"valorCentavos": 4000, "percentual": 5}' where posicao in (2, 3)`)
	s.exec(`insert into evento_arquivado values (11, 'ev-11', 'pedido.pago', 'P-11', 1, '{"valorCentavos": 100, "percentual": 5}', now())`)
	simulate("after", exitPartial)

	r := s.want(exitPartial, "replay", "compare", "before", "after")
	for _, said := range []string{
		"before (simulate, partial, 10 events) and after (simulate, partial, 11 events) differ",
		"orders: 7 equal, 1 differs, 2 only in after", "add up to R$ 0.50 → R$ 4.05  +R$ 3.55",
		"would apply 8 → 10", "effects, by content: 7 equal, 1 differs, 2 only in after",
		`ev-2:notificar-vendedor of P-2: {"pedidoId":"P-2","valorCentavos":50} → {"pedidoId":"P-2","valorCentavos":200}`,
		`ev-3:notificar-vendedor of P-3: — → {"pedidoId":"P-3","valorCentavos":200}`,
		"could not be processed: 1 equal, 1 only in before\n",
		"P-2  R$ 0.50 → R$ 2.00  +R$ 1.50", "P-3  — → R$ 2.00", "ev-3 of P-3: ", " → processed",
	} {
		if !strings.Contains(r.out, said) {
			t.Errorf("it does not say %q:\n%s", said, r.out)
		}
	}
	csv := s.want(exitPartial, "replay", "compare", "before", "after", "--export", "csv")
	if lines := strings.Split(strings.TrimSpace(csv.out), "\n"); len(lines) != 7 || lines[2] != `"P-2",50,200,"","","","","","",""` ||
		lines[5] != `"P-3",,,"","","ev-3:notificar-vendedor","notificar-vendedor","ev-3","","{""pedidoId"":""P-3"",""valorCentavos"":200}"` {
		t.Errorf("exported\n%s", csv.out)
	}
	objects := s.want(exitPartial, "replay", "compare", "before", "after", "--export", "json").out
	if !strings.Contains(objects, `"key":"ev-2:notificar-vendedor","kind":"notificar-vendedor","event":"ev-2","order":"P-2","in":"both",`) {
		t.Errorf("exported\n%s", objects)
	}
	report := decode[compare.Report](t, s.want(exitPartial, "replay", "compare", "before", "after", "--json").out)
	if n := len(report.EffectRows); n != 3 || report.EffectRows[1].In != "b" || report.EffectCounts.OnlyB != 2 {
		t.Errorf("%+v", report)
	}
	s.want(exitDone, "replay", "approve", "after", "--id", "fix")
	if r := s.want(exitRefused, "replay", "compare", "after", "fix"); !strings.Contains(r.errout, "fix is queued") {
		t.Errorf("a replay that has not ended: %s", r.errout)
	}
	s.want(exitPartial, "replay", "run", "fix")
	if r := s.want(exitDone, "replay", "compare", "after", "fix"); !strings.Contains(r.out, "have the same result") {
		t.Errorf("the apply differs from its simulation:\n%s", r.out)
	}
	s.exec(`delete from reprocessamento_efeito where execucao_id = 'before'`)
	if r := s.want(exitPartial, "replay", "compare", "before", "after"); !strings.Contains(r.out, "before has only counts of effects") {
		t.Errorf("effects that were not kept:\n%s", r.out)
	}
	if r := s.want(exitUsage, "replay", "compare", "after", "fix", "--export", "xls"); !strings.Contains(r.errout,
		"csv, excel-br or json") {
		t.Errorf("an unknown format: %s", r.errout)
	}
}
