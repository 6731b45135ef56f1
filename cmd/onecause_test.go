package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

func TestP28_OneCause_BugAndFix(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	for _, daysAgo := range []int{4, 3} { // The consumer still has the right code.
		m.sell(daysAgo, 1)
		m.consumeFrom(m.events, true)
		m.check(daysAgo)
	}
	bug := m.pass(status.Change)[0]
	wantPhrases(t, message.Join(bug.Details).String(), "nightly-"+m.date(3), "nightly-"+m.date(4))
	m.answer(bug, remedy.Later)
	if newest := m.pass(status.Check)[0]; newest.Ways.Offer(remedy.Approve) {
		t.Errorf("code in doubt advises its repair: %+v", newest)
	}

	m.trade(2, 1)
	m.pass(status.Check)
	m.deploy(feeRule + feeResult)
	fix := m.pass(status.Change)[0]
	shown := m.want(exitDone, "replay", "show", "nightly-"+m.date(3)).out
	wantPhrases(t, shown, "outdated figures")
	if strings.Contains(shown, "changes the sum") || strings.Contains(shown, "replay approve") {
		t.Errorf("replaced code gives advice: %s", shown)
	}
	m.answer(fix, remedy.Repair)
	m.pass()
	m.wantCorrected(5)

	m.exec(`update fees set fee = 7 where id in ('P-1', 'P-5')`)
	m.want(exitDone, "override", "add", "P-1", "--note", "goodwill")
	m.pass(status.Check)
	m.wantChange(change.Repaired, 0)
}

func TestP28_OneCause_EditIsNotOfTheFix(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	m.sell(2, 1) // The bug loses no effect, so this has another cause.
	m.check(2)
	m.answer(m.pass(status.Change, status.Check)[1], remedy.Later)
	m.consumeFrom(m.events, true)
	m.exec(`update fees set fee = 7 where id = 'P-1'`)
	m.deploy(feeRule + feeResult)
	m.pass(status.Check)
	m.wantChange(change.Harmless, 0)
}

func TestP28_OneCause_RowsOfVersionZero(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.exec(`update fees set version = 0 where id = 'P-1'`)
	m.check(5)
	m.pass()
	m.deploy(feeBug + feeResult)
	found := m.pass(status.Change)[0]
	m.wantChange(change.Open, 4)
	m.archiveNext("P-1", 0)
	m.exec(`update evento_arquivado set ocorrido_em = now() where posicao = 3`)
	m.answers("change accept --note meant", exitRefused, `"P-1" has version 0`)
	// The event may have been overtaken by a later one, and a checkpoint may trail the row.
	m.exec(`update ao_vivo_rastro set ocorrido_em = now(), posicao = 4`)
	m.answers("change accept --note meant", exitRefused, `"P-1" has version 0`)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 2)`)
	m.answers("change accept --note meant", exitRefused, `"P-1" has version 0`)
	m.exec(`update fees set version = case id when 'P-1' then 1 else 0 end`)
	m.answer(found, remedy.Right)
	if kept := m.int(`select versao::int from excecao_valor where chave = 'P-2'`); kept != 1 {
		t.Errorf("the row is kept as of version %d", kept)
	}
	m.quietNight()
	m.wantChange(change.Accepted, 0)
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP28_KeptMessages(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeRule + ` | .key as $key` + feeResult + ` | if $key == "P-4" then .effects = [] end`)
	m.sell(5, 2)
	m.sell(4, 2)
	m.consumeFrom(1, false)
	m.exec(`select efeito_conclui(chave, dono) from evento_arquivado,
		efeito_reserva(id, 'notificar-vendedor', '{"fee": 900, "text": "fee"}')`)
	m.answers("override add P-1 --note x", exitRefused, "--member notificar-vendedor.fee keeps")
	m.answers("override add P-1 --member notificar-vendedor.text --note x", exitRefused, "none of its messages")
	m.want(exitDone, "override", "add", "P-1", "--member", "notificar-vendedor.fee", "--note", "goodwill")
	m.check(4)
	m.answer(m.pass(status.Check)[0], remedy.Right)
	m.check(4)
	m.pass()

	m.exec(`update fees set fee = 7 where id = 'P-3'`) // The override keeps no column.
	m.replay("all", "1:4", "--apply")
	m.wantCorrected(2)
	m.want(exitDone, "verify", "--fail-on-difference")
	if wrong := m.int(`select count(*) from fees where fee <> 500`); wrong > 0 {
		t.Errorf("%d rows are wrong", wrong)
	}
	m.want(exitDone, "override", "lift", "override-2", "--note", "a mistake")
	if found := m.pass(status.Check)[0]; found.Count != 2 {
		t.Errorf("%+v", found)
	}
}

func TestP28_Repair_AfterAHarmlessDeploy(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 1)
	m.pass()
	m.deploy(feeText + feeResult)
	m.answer(m.pass(status.Change)[0], remedy.Right)
	m.exec(`update fees set fee = 7`)
	m.check(5)
	m.pass(status.Check)
	m.deploy(feeText + feeResult + " # a comment")
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantFee("P-1", 500)
}

func TestP28_OneCause_FoldCarriesAnEdit(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(5, 1)
	m.trade(4, 1)
	m.tradeAgain("P-1", 3)
	m.exec(`update fees set fee = fee + 7`)
	for _, daysAgo := range []int{5, 4, 3} {
		m.check(daysAgo)
	}
	newest := m.pass(status.Check, status.Check)[0]
	wantPhrases(t, message.Join(newest.Details).String(), "also found by nightly-"+m.date(5))
	m.answer(newest, remedy.Right)
	wantPhrases(t, m.pass(status.Check)[0].Subject, m.date(4))
}

// The repair ends partial, because the new event of an erased key cannot be folded. It has overruled the bug all the
// same.
func TestP21_Change_OverruledByACancelledRepair(t *testing.T) {
	m := newFoldTeam(t)
	m.deploy(feeBug + feeFold)
	m.trade(3, 3)
	m.run("purge", "--key", "P-2", "--apply")
	m.archiveNext("P-2", 3)
	m.exec(`update evento_arquivado set ocorrido_em = ocorrido_em + interval '4 minutes' where posicao = 4`)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeRule + feeFold)
	m.answer(m.pass(status.Change)[0], remedy.Repair)
	m.pass(status.Replay)
	m.want(exitDone, "replay", "cancel", "apply-change-2")
	m.deploy(feeBug + feeFold)
	m.run("run", "--once")
	if c := m.change(); c.DoubtReason != "overruled" {
		t.Errorf("%+v", c)
	}
}

// A check of that day would advise sending the mails of events from before the ledger.
func TestP28_OneCause_OldRowsDoNotAlarmADeploy(t *testing.T) {
	m := newTeam(t, "")
	m.sell(5, 1)
	m.exec(`insert into fees values ('P-1', 0, 7, 'by older rules')`)
	m.pass()
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass()
	m.wantCoverage(0, 1)
}

func TestP28_RowsBehind_AreNotOfferedForKeeping(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 1)
	m.archiveNext("P-1", 4)
	m.check(4)
	if ways := m.pass(status.Check)[0].Ways; ways.Offer(remedy.Keep) || !ways.Offer(remedy.Approve) {
		t.Errorf("%+v", ways)
	}
}

// A runner stores the values of an acceptance that was made by SQL, or on a host that lacks the handler.
func TestP28_Accept_ElsewhereGuessesNoVersion(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(5, 2)
	m.exec(`update fees set version = 0 where id = 'P-1'`)
	m.pass()
	m.deploy(doubledFee + feeFold)
	m.pass(status.Change)
	m.archiveNext("P-1", 0)
	m.exec(`update evento_arquivado set ocorrido_em = now() where posicao = 3`)
	m.exec(`update mudanca set nota = 'meant', aceito = '{"": ["fee"], "notificar-vendedor": ["fee"]}' where numero = 2`)
	refused := m.run("run", "--once")
	if guessed := m.int(`select count(*) from excecao_valor`); guessed > 0 || refused.code != exitError {
		t.Fatalf("%d rows are kept, although one may lack its newest event: %+v", guessed, refused)
	}
	wantPhrases(t, fmt.Sprint(refused), "has version 0")
	wantPhrases(t, m.run("status").out, "are not stored yet")

	m.exec(`update fees set version = 1`)
	m.run("run", "--once")
	m.replay("rest", "3:3", "--apply")
	m.wantFee("P-1", 500+20)
}
