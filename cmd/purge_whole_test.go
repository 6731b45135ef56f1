package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/purge"
	"reprise.dev/reprise/ledger"
)

// consumeBeforeArchiving records a mail as a team's own consumer does, before the event is archived.
func (s *site) consumeBeforeArchiving(event, address string) {
	s.exec(`select efeito_conclui(chave, dono) from efeito_reserva($1, $2, jsonb_build_object('to', $3::text))`,
		event, notify, address)
}

func TestErase_PullsFirst(t *testing.T) {
	m := newMailTeam(t, feeResult)
	m.want(exitDone, "source", "pull")
	m.order("ev-3", "P-1", planted)
	m.consumeBeforeArchiving("ev-3", planted)

	m.exec(`alter table outbox rename to away`)
	m.answers("purge --key P-1 --apply", exitPartial, "1 effect has no archived event")
	m.exec(`alter table away rename to outbox`)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	m.wantPlantedIn("outbox")
}

// TestErase_BeforeAnImport: the second erasure is whole, although the consumer has gone on with other keys.
func TestErase_BeforeAnImport(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(2)
	s.consumeBeforeArchiving("ev-3", planted)
	s.answers("purge --key P-1 --apply", exitPartial, "pull or import the events up to now")
	s.exec(`select evento_arquivado_acrescenta('ev-3', 'pedido.pago', 'P-1', '{}', '2026-10-15Z')`)
	s.consumeBeforeArchiving("ev-4", "other@example.com")
	erased := decode[purge.Erased](t, s.want(exitDone, "purge", "--key", "P-1", "--apply", "--json").out)
	if left := s.holding(planted); len(left) > 0 || erased.Unarchived != 0 || erased.UnarchivedSince != 1 {
		t.Errorf("the address is left in %q, after %+v", left, erased)
	}
}

// TestErase_StoredErrors: a query that reads several events fails as a whole, and its error quotes a value.
func TestErase_StoredErrors(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.configure("'account', b.account", "'account', lag((e.payload->>'note')::int) over (order by e.position)")
	s.exec(`update evento_arquivado set payload = payload || jsonb_build_object('note', $1::text) where posicao = 2`, planted)
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "5:6")
	s.answers("replay run sim", exitError, planted)
	s.exec(`update reprocessamento set resumo = jsonb_build_object('Missing', array['a gap', $1]),
		resumo_msg = '[{"codigo": "lacuna", "args": {"n": 1}, "texto": "a gap"}, null]'`, planted)
	s.exec(`insert into passada (executor, inicios, dispara, erro) values ('host', array[now()], false, $1)`, planted)
	s.exec(`insert into agenda_disparo (tarefa, previsto_para, estado, executor, detalhe)
		values ('nightly', now(), 'falhou', 'host', $1)`, planted)
	s.exec(`insert into ao_vivo (execucao_id, espera) values ('ao-vivo', $1)`, planted)
	if before := strings.Join(s.holding(planted), " "); !strings.Contains(before, "river_job") {
		t.Fatalf("before the erasure the address is only in %s", before)
	}
	s.want(exitDone, "purge", "--key", "2", "--apply")
	if left := s.holding(planted); len(left) > 0 {
		t.Errorf("the address is left in %q", left)
	}
	s.answers("replay show sim", exitDone, "removed by reprise purge")
	s.wantText(`select (resumo->'Missing')::text from reprocessamento`, `["a gap", "removed by reprise purge"]`)
	s.answers("purge --key 2", exitDone, "rows to erase: 0")
}
