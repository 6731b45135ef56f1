package cmd

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

// The backup has refunds that wait for review. A provider's list has them resent, and the restore loses that. The same
// list must not have them resent once more.
func TestP1_Recover_LostResendOfAnUncertainEffect(t *testing.T) {
	const orders = 6
	shop := newOutageShop(t, orders, 1, 2, 0)
	server := pgtest.Server(t)
	shop.moveTo(server.URL(pgtest.Database))
	shop.createOrders(orders)
	list := shop.suffersOutage()
	backup := time.Now().UTC().Format(time.RFC3339)
	restore := dumpedElsewhere(shop.site, server)

	shop.answers("review match "+list+" --apply --note export", exitDone, "confirmed: 1; to be sent again: 2")
	shop.wantEachRefundedOnce()
	restore()

	shop.want(exitPartial, "recover", "--backup", backup, "--note", "restored")
	shop.run("review", "match", list, "--apply", "--note", "export")
	shop.run(shop.repairArguments()...)
	shop.lock.Lock()
	for charge, receipts := range shop.refunds {
		if len(receipts) != 1 {
			t.Errorf("%s has the refunds %q", charge, receipts)
		}
	}
	shop.lock.Unlock()
	inDoubt := shop.want(exitDone, "review", "list", "--reason", "database restored").out
	wantPhrases(t, inDoubt, "coupon/2:coupon.refund", "coupon/3:coupon.refund")

	// The list has confirmed the first refund. The two others and the three notes count after a second restore too.
	shop.answers(shop.restored(), exitPartial, "in doubt now: 5 effects")

	// The restore has undone the notes, so confirming them with the refunds would leave the orders without receipts.
	shop.answers("review decide --all confirm --note listed", exitRefused, "the restore has undone whatever it wrote")
	shop.answers("review decide --kind coupon.note confirm --dry-run", exitDone, "coupon/1:coupon.note")
	shop.want(exitDone, "review", "decide", "--kind", "coupon.note", "resend", "--note", "missing")
	for _, order := range []string{"2", "3"} {
		shop.lock.Lock()
		receipt := shop.refunds["ch_x"+order][0]
		shop.lock.Unlock()
		shop.want(exitDone, "review", "decide", "coupon/"+order+":coupon.refund", "confirm",
			"--receipt", receipt, "--note", "listed")
	}
	// The restored database has another name. The mails of the lost time are in doubt now.
	shop.want(exitPartial, append(shop.repairArguments(), "--accept", "doubt:copied-keys")...)
	shop.want(exitDone, "review", "decide", "--all", "confirm", "--note", "listed")
	shop.wantEachRefundedOnce()
}

// newTeamWithLostWrite has three uncertain effects. Only ev-1:job is both a statement and in doubt after a restore.
func newTeamWithLostWrite(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "[effects.job]\nmode = \"aplicar\"\nprovider = \"queue\"\n"+
		"[providers.queue]\nstatement = 'insert into jobs values (@fee)'")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "job"]`)
	m.exec(`create table jobs (fee int)`)
	m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
		select event || ':' || kind, event, kind, 'incerto', 'recuperacao', reason, 'epoch'
		from (values ('ev-1', 'job', 'restaurado'), ('ev-2', 'job', 'sem-registro'), ('ev-3', @mail, 'restaurado'))
			given(event, kind, reason)`, pgx.StrictNamedArgs{"mail": notify})
	return m
}

const uncertainKeysSQL = `
	select coalesce(string_agg(chave, ' ' order by chave), '') from efeito_aplicado where estado = 'incerto'`

const lostWritesDecided = "SQL statements in this decision: 1."

func TestP1_Recover_BulkConfirmationSkipsStatements(t *testing.T) {
	m := newTeamWithLostWrite(t)
	m.answers("review decide --all confirm --note listed", exitPartial, "the restore has undone whatever it wrote")
	m.wantText(uncertainKeysSQL, "ev-1:job")
	m.answers("review decide --kind job confirm --dry-run --json", exitDone, lostWritesDecided)
	m.answers("review decide --kind job discard --dry-run", exitDone, lostWritesDecided)
	said := m.want(exitDone, "review", "decide", "--kind", "job", "confirm", "--note", "done")
	wantPhrases(t, said.out+said.errout, "confirmed: 1", lostWritesDecided)
}

func TestP1_Recover_DashboardConfirmsNoStatementInBulk(t *testing.T) {
	m := newTeamWithLostWrite(t)
	r := m.openDashboard()
	r.presses("4")
	r.sees("3 to decide")
	r.presses("A")
	r.sees("3 marked")
	r.presses("c")
	r.sees("Marked SQL statements whose writes the restore has undone: 1")
	r.writes("listed")
	r.sees("listed")
	r.presses("\r")
	r.sees("[ ")
	r.presses("\r")
	r.sees("Nothing was confirmed")
	m.wantText(uncertainKeysSQL, "ev-1:job ev-2:job ev-3:"+notify)
}

func TestP1_Recover_ReviewerIsToldOfLostWrites(t *testing.T) {
	m := newTeamWithLostWrite(t)
	const warning = "restore has undone"
	wantNoWarning := func(arguments ...string) {
		t.Helper()
		if said := m.want(exitDone, arguments...); strings.Contains(said.out+said.errout, warning) {
			t.Errorf("%v warns of a lost write:\n%s%s", arguments, said.out, said.errout)
		}
	}
	m.answers("review list", exitDone, "the effects of job are SQL statements")
	m.answers("review show ev-1:job", exitDone, warning)
	m.answers("review list --json", exitDone, `"IsLostWrite": true`)
	m.answers("review show ev-1:job --json", exitDone, `"lost_write": true`)
	for _, arguments := range []string{
		"review list --reason sem-registro", "review list --kind " + notify, "review show ev-2:job",
		"review show ev-3:" + notify, "review decide ev-2:job confirm --note seen",
	} {
		wantNoWarning(strings.Fields(arguments)...)
	}
	for _, decision := range []string{"confirm", "confirm --json", "discard"} {
		m.answers("review decide ev-1:job --note hurried "+decision, exitDone, lostWritesDecided)
		m.want(exitDone, "review", "undo", "ev-1:job", "--note", "the job is missing")
	}
	wantNoWarning("review", "decide", "ev-1:job", "resend", "--note", "missing")
}

// The backup has a repair whose statements had not run yet. The repair must not send its reviewer to a provider.
func TestP1_Recover_RepairNamesItsStatementsInDoubt(t *testing.T) {
	const orders = 4
	shop := newOutageShop(t, orders, 1, 1, 0)
	const advice = "coupon.note is an SQL statement"
	if said := shop.want(exitPartial, shop.repairArguments()...).out; strings.Contains(said, advice) {
		t.Errorf("no statement is uncertain yet:\n%s", said)
	}
	shop.answers(shop.restored(), exitPartial, "in doubt now")
	shop.answers(strings.Join(shop.repairArguments(), " "), exitPartial, advice)
}
