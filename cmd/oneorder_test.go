package cmd

import (
	"testing"

	"reprise.dev/reprise/ledger"
)

func TestRepair_OrderAlone(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(10_100)
	s.exec(`update evento_arquivado set pedido_id = 'long' where posicao in (1, 10100)`)
	const bounded = "gaps before position 101 were not searched"
	wantPhrases(t, s.want(exitDone, "repair", "--order", "long", "--nothing-sent", "--yes").out, bounded)
	rows, sent := s.text(`select string_agg(pedido_id || valor_centavos, ' ') from comissao`), s.provider.Totals().Keys
	if rows != "long555" || sent != 2 {
		t.Errorf("got the rows %q and %d effects, want long555 and 2", rows, sent)
	}
	apply := s.text(`select id from reprocessamento where modo = 'aplicar'`)
	wantPhrases(t, s.want(exitDone, "replay", "show", apply).out, "order long", bounded)

	// A script may queue many in one second.
	s.want(exitDone, "replay", "queue", "--order", "P-1")
	s.want(exitDone, "replay", "queue", "--order", "P-2")
	s.want(exitUsage, "replay", "queue", "--type", "pedido.pago")
}

// TestRepair_OrderAlone_UnreadSource: the source may have more events of the order.
func TestRepair_OrderAlone_UnreadSource(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "[sources.shop]\ntable = 'outbox'\ncursor = 'posicao'\n")
	s.archive(3)
	s.exec(`create table outbox as
		select posicao, id, tipo, pedido_id, versao, payload, ocorrido_em from evento_arquivado;
		alter table outbox add primary key (posicao)`)
	s.exec(`create function never_caught_up() returns trigger language plpgsql as
			'begin new.em_dia_em := null; return new; end';
		create trigger never_caught_up before update on fonte for each row execute function never_caught_up()`)
	wantPhrases(t, s.want(exitPartial, "repair", "--order", "P-1", "--nothing-sent", "--yes").out, "could not be read")
}
