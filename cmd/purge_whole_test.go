package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/store/purge"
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
	s := newStorySite(t, ledger.Keep, "")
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

// TestErase_QuotedByOtherEvents: the errors of other events lose the erased value, and all others stay.
func TestErase_QuotedByOtherEvents(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.exec(`update evento_arquivado set payload = payload || jsonb_build_object('to', $1::text) where posicao = 1`, planted)
	s.exec(`create function book(account int) returns int language plpgsql as $$ begin
		raise 'conflicts with %', case account when 4 then '` + planted + `' else 'somebody else' end; end $$`)
	s.configure("update accounts set balance = balance - @cents where id = @account", "select book(@account)",
		"'account', b.account", "'account', (case b.id when 2 then '"+planted+"' else b.account::text end)::int")
	s.applyAll("first", exitPartial)
	if before := s.holding(planted); len(before) < 4 {
		t.Fatalf("before the erasure the address is only in %q", before)
	}
	s.want(exitDone, "replay", "cancel", "first")
	s.want(exitDone, "purge", "--key", "1", "--apply")
	s.wantText(`select count(*)::text from (select motivo from reprocessamento_falha
		union all select resultado::text from efeito_aplicado
		union all select resposta::text from efeito_ocorrencia) stored(said)
		where strpos(said, '`+planted+`') > 0`, "0")
	s.answers("review show ev-6:tax-refund", exitDone, "somebody else")
	s.answers("effects --outcome refused", exitDone, "ev-4:tax-refund")
}

// TestErase_QuotedByAProvider: an error loses a value in any case of letters, inside JSON, and if it is a long number.
func TestErase_QuotedByAProvider(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(5)
	s.exec(`update evento_arquivado set payload = payload || jsonb_build_object('to', upper($1::text),
		'phone', 5511987654321, 'name', 'Ann "Nan" Lee') where posicao = 1`, planted)
	for event, failure := range map[string][2]string{
		"ev-2": {"recusado", "duplicate of " + planted},
		"ev-3": {"falha-ambigua", "5511987654321 is busy"},
		"ev-4": {"nao-enviado", `{"name": "Ann \"Nan\" Lee"}`},
		"ev-5": {"recusado", "somebody else"},
	} {
		s.exec(`select efeito_falha(chave, dono, $3, p_detalhe => $4,
				p_resposta => jsonb_build_object('said', $4::text)::text)
			from efeito_reserva($1, $2, '{}')`, event, notify, failure[0], failure[1])
	}
	s.want(exitDone, "purge", "--event", "ev-1", "--apply")
	for _, value := range []string{planted, "5511987654321", "Nan"} {
		if left := s.holding(value); len(left) > 0 {
			t.Errorf("%s is left in %q", value, left)
		}
	}
	s.answers("review show "+effectKey(5), exitDone, "somebody else")
}

// TestErase_BehindAWaitingSource: the consumer has come to an older event of the key only after the first erasure.
func TestErase_BehindAWaitingSource(t *testing.T) {
	m := newMailTeam(t, feeResult)
	m.order("ev-3", "P-1", planted)
	m.want(exitDone, "source", "pull")
	m.order("ev-4", "P-1", planted)
	m.exec(`alter table outbox rename to away`)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	m.consumeBeforeArchiving("ev-4", planted)
	m.answers("purge --key P-1 --apply", exitPartial, "1 effect has no archived event")
	m.exec(`alter table away rename to outbox`)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	m.wantPlantedIn("outbox")
}

// TestErase_WithAGapInTheArchive: a later event does not show that all earlier ones have arrived.
func TestErase_WithAGapInTheArchive(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(2)
	s.consumeBeforeArchiving("ev-3", planted)
	s.exec(`select evento_arquivado_acrescenta('ev-4', 'pedido.pago', 'P-4', '{}', now())`)
	const warning = "older effects without an archived event: 1"
	if said := s.want(exitPartial, "purge", "--key", "P-1", "--apply").errout; !strings.Contains(said, warning) {
		t.Errorf("the erasure has said: %s", said)
	}
	s.answers("purge --key P-2 --accept deleted-events", exitPartial, "--accept unarchived-events")
	s.answers("purge --key P-2 --accept unarchived", exitUsage, "use deleted-events, unarchived-events")
	s.want(exitDone, "purge", "--key", "P-2", "--apply", "--accept", "unarchived-events")
	s.exec(`select evento_arquivado_acrescenta('ev-3', 'pedido.pago', 'P-1', '{}', '2026-10-15Z')`)
	said := s.want(exitDone, "purge", "--key", "P-1", "--apply").errout
	if left := s.holding(planted); len(left) > 0 || strings.Contains(said, "older effects") {
		t.Errorf("the address is left in %q, after: %s", left, said)
	}
}

func TestErase_APlannedRowIsNoNewerEvent(t *testing.T) {
	s := newCouponShop(t)
	s.archive(2)
	s.consumeBeforeArchiving("ev-3", planted)
	s.run(s.args()...)
	s.answers("purge --key P-1 --apply", exitPartial, "pull or import the events up to now")
}
