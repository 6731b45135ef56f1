package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/ledger"
)

func TestHistory_PrintsAllEvents(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'ev-' || n, 'pedido.pago', case when n <= 2000 then 'even' else 'odd' end, n, '{}', now()
		from generate_series(1, 3001) n`)
	for order, want := range map[string]int{"none": 0, "even": 2000, "odd": 1001} {
		printed := s.want(exitDone, "history", order, "--json").out
		events := decode[[]replay.Event](t, printed)
		var atOnce strings.Builder
		s.must(console.PrintJSON(&atOnce, events))
		if events == nil || len(events) != want || printed != atOnce.String() {
			t.Errorf("%s: got %d events, want %d in one indented array", order, len(events), want)
		}
		lines := strings.Split(strings.TrimSpace(s.want(exitDone, "history", order).out), "\n")
		if len(lines) != 1+want {
			t.Fatalf("%s: got %d lines, want %d", order, len(lines), 1+want)
		}
		if strings.Index(lines[want], "{}") != strings.Index(lines[0], "PAYLOAD") {
			t.Errorf("%s: the columns have moved:\n%s\n%s", order, lines[0], lines[want])
		}
	}
}

func TestLists_TellOfTheirLimit(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		select n || ':mail', n, 'mail', 'reservado', 'ao-vivo' from generate_series(1, 3) n`)
	for limit, want := range map[string]bool{"2": true, "4": false} {
		said := s.want(exitDone, "effects", "--outcome", "reserved", "--limit", limit, "--json").errout
		if strings.Contains(said, "raise --limit") != want {
			t.Errorf("--limit %s of 3 effects: got %q, want a note: %v", limit, said, want)
		}
	}
}
