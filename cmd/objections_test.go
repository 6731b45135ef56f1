package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/status"
)

// wantObjection checks a day, and requires some words in its finding and in its approval. It returns the check.
func (m *team) wantObjection(daysAgo int, words string) string {
	m.t.Helper()
	check := m.check(daysAgo)
	m.pass(status.Check)
	m.answers("status", exitPartial, words)
	m.answers("replay approve "+check+" --dry-run", exitDone, words)
	return check
}

// seedMails records that the mails of some events have left before there was a ledger.
func (m *team) seedMails(events ...string) {
	m.t.Helper()
	m.want(exitDone, "ledger", "seed", seedFile(m.t, "sent.csv", append([]string{"event_id"}, events...)...),
		"--kind", notify, "--apply", "--note", "before")
}

const writeAllFeesSQL = `insert into fees select pedido_id, versao, 500, 'fee' from evento_arquivado on conflict do nothing`

func TestP33_Objection_NoConsumerUsesTheLedger(t *testing.T) {
	m := newTeam(t, "")
	m.sell(4, 2)
	m.sell(2, 3)
	m.exec(writeAllFeesSQL)
	m.seedMails("ev-1", "ev-2")
	check := m.wantObjection(2, "effects of kind notificar-vendedor that may have left already: 3")

	m.atTerminal(0, "replay", "approve", check).answers("Queue the apply?", "").ends(exitRefused)
	m.pass(status.Check)
	m.wantHandlerSent("")
	m.want(exitPartial, "replay", "approve", check)
	m.run("run", "--once")
	m.wantHandlerSent("")
	m.want(exitDone, "replay", "approve", check, "--id", "rest", "--accept", "unrecorded")
	m.pass()
	m.wantHandlerSent("ev-3 ev-4 ev-5")
}

func TestP33_Objection_NoneAgainstALostMail(t *testing.T) {
	t.Parallel()
	t.Run("a seed of half an outage", func(t *testing.T) {
		m := newTeam(t, "")
		m.sell(2, 2)
		m.exec(writeAllFeesSQL)
		m.sell(2, 2)
		m.seedMails("ev-1", "ev-2")
		m.wantPlainRepair(2)
		m.wantHandlerSent("ev-3 ev-4")
	})
	t.Run("a consumer that has used the ledger", func(t *testing.T) {
		m := newTeam(t, "")
		m.sell(2, 4)
		m.exec(writeAllFeesSQL)
		// A content that went to several keys names no recipient, so it is no twin either.
		m.exec(`select efeito_conclui(chave, dono) from generate_series(1, 2) n,
			efeito_reserva('ev-' || n, 'notificar-vendedor', '{"fee": 500, "text": "fee"}')`)
		m.wantPlainRepair(2)
		m.wantHandlerSent("ev-3 ev-4")
	})
	t.Run("rows that a canary has written", func(t *testing.T) {
		m := newTeam(t, "")
		m.deploy(mailToSeller)
		m.sell(2, 3)
		m.want(exitDone, "replay", "queue", "--id", "canary", "--positions", "1:3", "--apply", "--limit-effects", "1")
		m.run("replay", "run", "canary")
		m.want(exitDone, "replay", "cancel", "canary")
		m.wantPlainRepair(2)
	})
}

func TestP33_Objection_SameContentForAnotherEvent(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.archiveNext("P-1", 2)
	m.wantObjection(2, "the notificar-vendedor of event ev-7 equals the one that was sent for event ev-1")
}

func TestP33_Objection_RepairUsedAnotherPath(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.repairWith("lost", `select n as id, 'p-' || n || '@example.com' as "to" from generate_series(2, 3) n`,
		fmt.Sprintf("url = %q", m.providerURL()+"/withTemplate"))
	check := m.wantObjection(2, "repair lost has sent something, by another path of the same host: 2")
	m.want(exitPartial, "replay", "approve", check)
	m.run("run", "--once")
	m.wantHandlerSent("ev-4 ev-5 ev-6")
	m.want(exitDone, "replay", "approve", check, "--id", "rest", "--accept", "repeat")
	m.pass()
	m.wantHandlerSent("ev-2 ev-3 ev-4 ev-5 ev-6")
}

func TestP33_RepairUsesAnotherPathAfterTheApproval(t *testing.T) {
	m := newTeamWithLostMails(t)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check)
	m.repairWith("lost", `select n as id, 'p-' || n || '@example.com' as "to" from generate_series(2, 3) n`,
		fmt.Sprintf("url = %q", m.providerURL()+"/withTemplate"))
	m.run("run", "--once")
	m.wantHandlerSent("ev-4 ev-5 ev-6")
	m.wantText(`select string_agg(evento_id, ' ' order by evento_id) from efeito_aplicado
		where estado = 'incerto' and motivo = 'reparo/lost'`, "ev-2 ev-3")
}

// providerURL returns that of the configuration's only provider.
func (m *team) providerURL() string {
	_, rest, _ := strings.Cut(m.configText(), "url = \"")
	address, _, _ := strings.Cut(rest, `"`)
	return address
}

// newTeamWithOutbox has pulled two events for each of three orders, behind many of other orders. All rows are right.
func newTeamWithOutbox(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "[sources.outbox]\ntable = 'outbox'\ncursor = 'posicao'\n")
	m.deploy(feeRule + feeResult + ` | del(.effects)`)
	m.exec(`create table outbox (
		posicao bigint primary key, id text, tipo text, pedido_id text, versao bigint, payload jsonb, ocorrido_em timestamptz)`)
	m.exec(`insert into outbox
		select n, 'old-' || n, 'other', 'O-' || n, 1, '{}'::jsonb, @day::timestamptz - interval '9 days'
		from generate_series(1, 1500) n
		union all
		select 1500 + n, 'ev-' || n, 'paid', 'P-' || (n + 1) / 2, 2 - n % 2, jsonb_build_object('cents', 1000 * n), @day
		from generate_series(1, 6) n`, pgx.StrictNamedArgs{"day": m.today.AddDate(0, 0, -2)})
	m.exec(`insert into fees select 'P-' || n, 2, 200 * n, 'fee' from generate_series(1, 3) n`)
	m.want(exitDone, "source", "pull")
	return m
}

func TestP33_Objection_EventHasChangedInItsSource(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]string{
		"version":      `update outbox set versao = 3 - versao where pedido_id = 'P-1'`,
		"type":         `update outbox set tipo = 'voided' where id = 'ev-1'`,
		"key":          `update outbox set pedido_id = 'P-9' where id = 'ev-1'`,
		"a key gained": `update outbox set pedido_id = 'P-1' where id = 'old-1400'`,
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeamWithOutbox(t)
			m.exec(change + `; update fees set fee = 100 where id = 'P-1'`)
			m.wantObjection(2, "changed in their source since they were archived: 1 (P-1). Source outbox now has event")
		})
	}
}

func TestP33_Objection_NoneFromASourceThatOnlyDiffers(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]string{
		"an outbox that cleans up": `delete from outbox where posicao < 1506`,
		"another payload":          `update outbox set payload = '{"redacted": true}'`,
		"another key's event":      `update outbox set tipo = 'voided' where pedido_id = 'P-3'`,
		"an unreachable table":     `alter table outbox rename to gone`,
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeamWithOutbox(t)
			m.exec(`update fees set fee = 100 where id = 'P-1'`)
			check := m.check(2)
			m.pass(status.Check)
			m.exec(change)
			if printed := m.want(exitDone, "replay", "approve", check).out; strings.Contains(printed, "warning") {
				t.Errorf("the approval warns:\n%s", printed)
			}
		})
	}
}

func TestP33_Objection_PlaceholderOfDebezium(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(`{state: {fee: 500, text: (if .key == "P-2" then "__debezium_unavailable_value" else "fee" end)}}`)
	m.sell(2, 3)
	m.exec(writeAllFeesSQL)
	m.wantObjection(2, "would get the value __debezium_unavailable_value: 1 (")
}

func TestP33_Objection_ChangedEventLiesBeforeManyIgnoredRows(t *testing.T) {
	m := newTeamWithOutbox(t)
	m.exec(`insert into outbox select 1506 + n, 'copy-' || n, tipo, pedido_id, versao, payload, ocorrido_em
		from outbox, generate_series(1, 1200) n where id = 'ev-6'`)
	m.want(exitPartial, "source", "pull")
	m.want(exitDone, "source", "dismiss", "outbox", "--all", "--note", "copies")
	m.exec(`update outbox set tipo = 'voided' where id = 'ev-1'; update fees set fee = 100 where id = 'P-1'`)
	m.wantObjection(2, "Source outbox now has event ev-1")
}

func TestP33_Objection_ConsumerSpellsTheIDsOtherwise(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('event 2', 'notificar-vendedor', '{"to": "P-2@example.com", "template": "paid", "fee": 500}')`)
	m.wantObjection(2, "equals the one that was sent for event event 2")
}
