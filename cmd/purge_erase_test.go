package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/store/purge"
)

const (
	planted = "maria@example.com"

	// The text of states and effects is the address. A handler's error quotes it.
	mailRule = `(if .payload.broken then error(.payload.mail) else .payload.cents / 10 end) as $fee | .payload.mail as $text`
)

// newMailTeam has a source with two orders of yesterday, which are sent. That of P-1 has the planted address.
func newMailTeam(t *testing.T, result string) *team {
	t.Helper()
	m := newTeam(t, "[sources.shop]\ntable = \"outbox\"\ncursor = \"seq\"\ncategory = \"order\"")
	m.deploy(mailRule + result)
	m.exec(`create table outbox (seq bigserial primary key, id text, aggregatetype text default 'order', aggregateid text,
		type text default 'paid', payload jsonb, metadata jsonb, created_at timestamptz)`)
	m.order("ev-1", "P-1", planted)
	m.order("ev-2", "P-2", "other@example.com")
	return m
}

func (m *team) order(id, key, mail string) {
	m.exec(`insert into outbox (id, aggregateid, payload, metadata, created_at)
		values ($1, $2, jsonb_build_object('cents', 5000, 'mail', $3::text), jsonb_build_object('user', $3::text),
			$4::timestamptz + (select count(*) from outbox) * interval '1 minute')`, id, key, mail, m.today.AddDate(0, 0, -1))
}

func (m *team) wantPlantedIn(want string) {
	m.t.Helper()
	got := m.holding(planted)
	if m.int(`select count(*) from fonte_mensagem where position(convert_to($1, 'UTF8') in documento) > 0`, planted) > 0 {
		got = append(got, "rejects")
	}
	if names := strings.ReplaceAll(strings.Join(slices.Sorted(slices.Values(got)), " "), "public.", ""); names != want {
		m.t.Fatalf("the address is in %q, want %q", names, want)
	}
}

// TestErase: the address goes from all tables of Reprise, and nothing brings it back or complains of it.
func TestErase(t *testing.T) {
	m := newMailTeam(t, feeResult)
	m.want(exitDone, "source", "pull")
	m.provider.Script(effectKey(1), faultprovider.ActThenDrop)
	m.want(exitDone, "replay", "queue", "--id", "live", "--positions", "1:2", "--apply", "--handler", "fees")
	m.run("run", "--once")
	m.order("ev-3", "P-1", planted)
	m.order("ev-4", "P-1", planted)
	m.order("ev-5", "P-1", planted)
	m.exec(`update outbox set payload = payload || '{"broken": true}' where id = 'ev-3'; update outbox set type = null where id = 'ev-4'`)
	m.want(exitPartial, "source", "pull")

	r := decode[purge.Erased](t, m.want(exitPartial, "purge", "--key", "P-1", "--apply", "--json").out)
	if len(r.Left) == 0 || r.Left[0] != (purge.Left{Event: "ev-1", Need: purge.ByEffect, By: effectKey(1)}) {
		t.Fatalf("%+v", r)
	}
	m.answers("purge --key P-1", exitPartial, "an effect is still owed: reprise review show "+effectKey(1))
	m.want(exitDone, "review", "decide", effectKey(1), "confirm", "--note", "it arrived", "--force")
	m.run("replay", "cancel", "live")
	m.exec(`insert into reprocessamento_falha values ('ao-vivo/fees', 1, 'ev-1', 'P-1', $1)`, planted)
	m.exec(`update efeito_aplicado set resultado = to_jsonb($1::text), contexto = to_jsonb($1::text) where evento_id = 'ev-1'`, planted)
	m.exec(`insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe) values ($1, '', 'consulta', $2)`,
		effectKey(1), planted)

	// An open finding of new code, and an open check, have lists, diffs and examples. An override has values.
	m.deploy(mailRule + ` | ($text + "!") as $text` + feeResult)
	m.run("run", "--once")
	m.check(1)
	m.run("run", "--once")
	m.want(exitDone, "override", "add", "P-1", "--member", "text", "--note", "agreed", "--handler", "fees")
	const everywhere = "efeito_aplicado efeito_ocorrencia evento_arquivado excecao_valor fees mudanca mudanca_dia " +
		"outbox reprocessamento_diff reprocessamento_divergencia reprocessamento_efeito reprocessamento_falha"
	m.wantPlantedIn(everywhere)
	m.answers("purge --key P-1", exitDone, "--apply erases them")
	m.wantPlantedIn(everywhere)
	m.answers("purge --key P-1 --apply", exitDone, "yours to mask, with backups and exports: fees, outbox")
	m.wantPlantedIn("fees outbox")
	if n := m.int(`select count(*) from efeito_aplicado where conteudo::text like '%other@%'`); n != 1 {
		t.Errorf("%d effects of the other person are left", n)
	}

	// The repair of the others goes on.
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change", "--id", "fix")
	m.pass()
	m.wantCorrected(2)

	m.exec(`update outbox set type = 'paid' where id = 'ev-5'; update outbox set type = 'other' where id = 'ev-1';
		update outbox set payload = payload || '{"masked": true}' where aggregateid = 'P-1'`)
	m.order("ev-6", "P-1", planted) // it was not pulled yet
	m.want(exitDone, "source", "pull")
	m.want(exitDone, "source", "verify")
	m.want(exitDone, "source", "pull", "--again")
	file := filepath.Join(t.TempDir(), "old.ndjson")
	m.must(os.WriteFile(file, fmt.Appendf(nil,
		`{"posicao":7,"id":"ev-7","tipo":"paid","pedido_id":"P-1","versao":20,"payload":{"mail":%q},"ocorrido_em":"2020-01-01T00:00:00Z"}`,
		planted), 0o600))
	m.exec(`select evento_arquivado_acrescenta('ev-8', 'paid', 'P-1', to_jsonb($1::text), '2020-01-02Z')`, planted)
	m.want(exitDone, "import", file)
	m.must(os.WriteFile(file, fmt.Appendf(nil, `{"key":%q,"content":{"text":%q}}`, effectKey(7), planted), 0o600))
	m.want(exitDone, "ledger", "seed", file, "--apply", "--note", "an export")
	m.wantPlantedIn("fees outbox")

	m.exec(`delete from fees where id = 'P-1'`)
	m.check(1)
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference", "--handler", "fees")
	m.want(exitDone, "verify", "--chain")
	m.replay("again", "1:6", "--apply")
	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	if m.wantPlantedIn("outbox"); m.provider.Totals().Twice > 0 || m.provider.Delivered(effectKey(1)) != 1 {
		t.Errorf("%v", m.provider.Keys())
	}

	m.exec(`select evento_arquivado_acrescenta('ev-9', 'other', 'P-1', to_jsonb($1::text))`, planted) // she has come back
	m.wantPlantedIn("evento_arquivado outbox")
	m.answers("purge --event ev-9 --event ev-99 --apply", exitPartial, "check the spelling: ev-99")
	m.wantPlantedIn("outbox")
	m.exec(`select evento_arquivado_acrescenta('ev-99', 'other', 'P-9', to_jsonb($1::text))`, planted)
	m.wantPlantedIn("evento_arquivado outbox")
	m.answers("purge --key P-1 --older-than 1d", exitUsage, "at any age")
}

// TestErase_Fold: the key's later events cannot be computed again, which no check takes for a fault.
func TestErase_Fold(t *testing.T) {
	m := newMailTeam(t, feeFold)
	m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
	m.order("ev-3", "P-1", "new@example.com")
	m.want(exitDone, "source", "pull")
	m.want(exitDone, "replay", "queue", "--id", "live", "--positions", "3:3", "--apply", "--handler", "fees")
	m.answers("purge --event ev-1 --apply", exitPartial, "finish or cancel a replay that needs it")
	m.replay("first", "1:2", "--apply")
	m.pass()
	m.answers("purge --event ev-1 --apply", exitDone, "no replay or check can compute these keys again")
	m.wantPlantedIn("outbox")
	m.check(1)
	m.pass()
	m.deploy(mailRule + feeFold + " # a comment")
	m.pass()
	m.answers("verify --fail-on-difference --handler fees", exitDone, "2 purged events")
}

// TestErase_Illegible: a message whose key cannot be read is named, not guessed.
func TestErase_Illegible(t *testing.T) {
	m := newMailTeam(t, feeResult)
	m.want(exitDone, "source", "pull")
	m.order("ev-3", "P-1", planted)
	m.order("ev-4", "P-1", "later@example.com")
	m.exec(`update outbox set type = null where id = 'ev-3'; update outbox set created_at = now() + '1 day' where id = 'ev-4'`)
	m.answers("source pull", exitPartial, "1 only wait")
	m.exec(`update fonte_mensagem set pedido_id = null, evento_id = null where lugar = '3'`)
	m.answers("purge --event ev-1 --apply", exitPartial, "reprise source dismiss shop 3")
	m.answers("source dismiss shop --all --note erased", exitDone, "1 imported")
	m.wantPlantedIn("outbox")
	m.pass()
}
