package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

const (
	doubledFee = `(.payload.cents / 5) as $fee | "fee" as $text`
	toldFee    = "notificar-vendedor.fee"
	toldText   = "notificar-vendedor.text"

	scheduledApply = `
[[schedule]]
name = "mend"
spec = "30 3 29 2 *"
task = "queue"
mode = "apply"`
)

// TestP22_Accept_PartThenFix: a fix is backed by what was accepted and by the code before, member by member.
func TestP22_Accept_PartThenFix(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fix    string
		backed bool
	}{
		"the accepted text and the earlier fee": {feeText, true},
		"another text":                          {`(.payload.cents / 10) as $fee | "my fee" as $text`, false},
		"another fee":                           {`(.payload.cents / 5) as $fee | "your fee" as $text`, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 2)
			m.pass()
			m.deploy(`(.payload.cents / 100) as $fee | "your fee" as $text` + feeResult)
			m.pass(status.Change)
			m.answers("change accept --member text --member "+toldText+" --note meant", exitDone, toldText+", text")

			m.deploy(c.fix + feeResult)
			if passes := m.run("verify", "--fail-on-difference").code == exitDone; passes != c.backed {
				t.Errorf("verify passes: %t, want %t", passes, c.backed)
			}
			m.run("run", "--once")
			if fix := m.change(); fix.Doubted == c.backed || (fix.State == change.Harmless) != c.backed {
				t.Errorf("want backed: %t: %+v", c.backed, fix)
			}
		})
	}
}

// TestP16_Check_WrongAfterLagOfAnEqualRow: the new check also replaces a verdict whose row had lacked only its version.
func TestP16_Check_WrongAfterLagOfAnEqualRow(t *testing.T) {
	m := newTeam(t, "")
	m.trade(4, 1)
	m.archiveNext("P-1", 3)
	m.exec(`update fees set fee = 10; insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.check(3)
	m.pass()
	m.exec(`update fees set fee = 11, version = 2`)
	m.exec(`update reprocessamento_checkpoint set ultima_posicao = 2 where execucao_id = 'ao-vivo/fees'`)
	m.pass(status.Check)
	if replaced := m.int(`select count(*) from verificacao where estado = 'substituida'`); replaced != 1 {
		t.Errorf("%d verdicts are replaced, want the first of the two", replaced)
	}
}

// TestP16_Check_WrongAfterLag: a day is checked again when its consumer catches up with a wrong value, so that the
// finding can be repaired.
func TestP16_Check_WrongAfterLag(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ row, told int }{"a row": {1, 500}, "an effect": {500, 1}} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(3, 1)
			m.sell(3, 1)
			m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
			day := m.check(3)
			m.pass()
			m.exec(`insert into fees values ('P-2', 1, $1, 'fee')`, c.row)
			m.exec(`select efeito_conclui(chave, dono) from efeito_reserva('ev-2', 'notificar-vendedor', $1::jsonb)`,
				fmt.Sprintf(`{"fee": %d, "text": "fee"}`, c.told))
			m.exec(`update reprocessamento_checkpoint set ultima_posicao = 2 where execucao_id = 'ao-vivo/fees'`)
			if found := m.pass(status.Check); found[0].Subject != day+".2" {
				t.Fatalf("the finding is %s, whose simulation does not show the wrong value", found[0].Subject)
			}
			m.want(exitDone, "replay", "approve", day+".2")
			m.pass()
			m.want(exitDone, "verify", "--fail-on-difference")
		})
	}
}

// TestP16_Check_RowMendedByALaterDay: the repair of one day closes the verdict of another that has the same row.
func TestP16_Check_RowMendedByALaterDay(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 1)
	m.tradeAgain("P-1", 2)
	m.exec(`update fees set fee = 1`)
	m.check(3)
	later := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", later)
	m.pass()
}

// newTeamWithAcceptedFee has two orders with a fee of 500, and has accepted a doubled fee from now on.
func newTeamWithAcceptedFee(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(doubledFee + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	return m
}

func newFoldTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
	m.deploy(feeRule + feeFold)
	return m
}

// tradeAgain processes a further event of a key.
func (m *team) tradeAgain(key string, daysAgo int) {
	m.t.Helper()
	m.archiveNext(key, daysAgo)
	m.replay(fmt.Sprint("live-", m.events), fmt.Sprintf("%d:%[1]d", m.events), "--apply")
}

// TestP21_Change_OverruledCode: a decision for one version puts a rollback to the contradicted one in doubt.
func TestP21_Change_OverruledCode(t *testing.T) {
	t.Parallel()
	for name, decide := range map[string]func(*team){
		"trust": func(m *team) { m.want(exitDone, "change", "acknowledge", "--trust", "--note", "right") },
		"a repair whose finding stays open": func(m *team) {
			m.want(exitDone, "replay", "approve", "change-2", "--accept", "change")
			m.want(exitDone, "replay", "run", "apply-change-2")
			m.exec(`update fees set fee = 1`)
			m.pass(status.Change)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.deploy(feeBug + feeResult)
			m.trade(3, 1)
			m.pass()
			m.deploy(feeRule + feeResult)
			m.pass(status.Change)
			decide(m)
			m.deploy(feeBug + feeResult)
			m.run("run", "--once")
			if c := m.change(); !c.Doubted || !c.Overruled() {
				t.Errorf("the rollback to the bug is not in doubt: %+v", c)
			}
		})
	}
}

// TestP21_Change_DoubtHoldsTheSweep: a sweep gives an effect that was put off no content of code that is in doubt.
func TestP21_Change_DoubtHoldsTheSweep(t *testing.T) {
	t.Parallel()
	for name, execution := range map[string]string{
		"the live consumer": "ao-vivo", "another program": "billing", "an apply that had other code": "live-1",
	} {
		t.Run(name, func(t *testing.T) { doubtHoldsTheSweep(t, execution) })
	}
}

func doubtHoldsTheSweep(t *testing.T, execution string) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.sell(0, 2)
	for event, fee := range map[string]int{"ev-2": 500, "ev-3": 50} {
		m.exec(`select efeito_falha(chave, dono, 'nao-enviado')
			from efeito_reserva($1, 'notificar-vendedor', $2::jsonb, p_execucao => $3)`,
			event, fmt.Sprintf(`{"fee": %d, "text": "fee"}`, fee), execution)
	}
	m.deploy(feeBug + feeResult)
	for range 2 { // before the new code is compared, and after
		wantPhrases(t, m.run("run", "--once").out, "would change an effect that was put off")
	}
	changed, same := m.provider.Bodies(effectKey(2)), m.provider.Bodies(effectKey(3))
	if len(changed) != 0 || len(same) != 1 {
		t.Fatalf("the sweep has sent %q and %q, want only the one whose content is unchanged", changed, same)
	}
	m.deploy(feeRule + feeResult)
	m.run("run", "--once")
	if told := m.provider.Bodies(effectKey(2)); len(told) != 1 || !strings.Contains(string(told[0]), "500") {
		t.Errorf("after the rollback the customer was told %q, want 500", told)
	}
}

// TestP21_Change_ReplacedCodeRunsNoScheduledApply: a host that is behind applies nothing scheduled by hand either.
func TestP21_Change_ReplacedCodeRunsNoScheduledApply(t *testing.T) {
	m := newTeam(t, scheduledApply)
	m.trade(1, 1)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.deploy(feeRule + feeResult)
	m.want(exitDone, "schedule", "run", "mend")
	m.answers("replay run mend-"+m.date(1), exitRefused, "has missed a deploy of fees")
}

// TestP21_Change_LostType: a misspelt type is a finding, also for a key that has no other event.
func TestP21_Change_LostType(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.configure(`events = ["paid"]`, `events = ["payed"]`)
	m.want(exitPartial, "verify", "--fail-on-difference")
	m.pass(status.Change)
	if c := m.change(); c.Differences.Unwanted != 2 || !c.Doubted {
		t.Errorf("want both messages unwanted, and the code in doubt: %+v", c)
	}
	m.want(exitDone, "change", "acknowledge", "--note", "the fix comes tomorrow")
	m.want(exitPartial, "verify", "--fail-on-difference")
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "these events are not ours any more")
	m.want(exitDone, "verify", "--fail-on-difference")
}

// TestP16_Check_VanishedTypeOutlastsADeploy: code that loses the type does not bring its events back.
func TestP16_Check_VanishedTypeOutlastsADeploy(t *testing.T) {
	m := newTeam(t, "")
	m.loseUsualType()
	m.check(2)
	m.pass(status.Check)
	m.configure(`events = ["paid"]`, `events = ["payed"]`)
	m.pass(status.Change, status.Check)
	m.configure(`events = ["payed"]`, `events = ["paid"]`)
	if left := m.verdict(m.pass(status.Check)[0].Subject).Left; left.Vanished == nil {
		t.Errorf("want the type vanished: %+v", left)
	}
	m.configure(`events = ["paid"]`, `events = ["seen-again"]`)
	m.pass(status.Change, status.Check)
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "these events are not ours any more")
	m.want(exitDone, "replay", "acknowledge", m.pass(status.Check)[0].Subject, "--note", "gone on purpose")
	m.pass()
}

// loseUsualType checks three days with events of the handler's type. The day after them, two days ago, has none.
func (m *team) loseUsualType() {
	for daysAgo := 5; daysAgo > 2; daysAgo-- {
		m.trade(daysAgo, 10)
		m.check(daysAgo)
	}
	m.pass()
	m.exec(`insert into evento_arquivado values (31, 'ev-31', 'seen', 'P-31', 1, '{}', $1)`, m.today.AddDate(0, 0, -2))
}

// The type's events have given no results, so the deploy that loses it is harmless and needs nobody's trust.
func TestP16_Check_VanishedTypeAndAHarmlessDeploy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deployedDaysAgo int
		isFinding       bool
	}{
		"after the day":  {0, true},
		"before the day": {3, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.deploy(`{effects: []}`)
			m.loseUsualType()
			m.configure(`events = ["paid"]`, `events = ["payed"]`)
			m.pass()
			m.exec(fmt.Sprintf(`set local session_replication_role = replica;
				update mudanca set vista_em = vista_em - interval '%d days'`, c.deployedDaysAgo))
			m.check(2)
			if !c.isFinding {
				m.pass()
			} else if left := m.verdict(m.pass(status.Check)[0].Subject).Left; left.Vanished == nil {
				t.Errorf("want the type vanished: %+v", left)
			}
		})
	}
}

// TestP21_Change_DataUnderTheCode: unchanged code that contradicts itself is in doubt, and the text blames its data.
func TestP21_Change_DataUnderTheCode(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	// The stored digests now stand for other results, as after a change of the handler's data.
	m.exec(`update mudanca_dia set valores = valores + 1, membros = null where eventos > 0; update fees set fee = 400`)
	day := m.check(3)
	m.pass(status.Change, status.Check)
	if c := m.change(); !c.DataChanged || !c.Doubted {
		t.Fatalf("want changed data, in doubt: %+v", c)
	}
	m.answers("change show", exitDone, "put the data back")
	m.answers("replay approve "+day, exitRefused, "--accept change")
}

// TestP22_Accept_HoldsACorrection: no correction leaves whose text contradicts an accepted number.
func TestP22_Accept_HoldsACorrection(t *testing.T) {
	code := func(divisor int, points string) string {
		return fmt.Sprintf(`(.payload.cents / %d) as $fee | {state: {$fee, text: "fee"},
			effects: [{kind: "notificar-vendedor", content: {$fee, text: "you pay \($fee)", points: %s}}]}`,
			divisor, points)
	}
	m := newTeam(t, "")
	m.deploy(code(10, "0"))
	m.trade(3, 1)
	m.pass()
	m.deploy(code(5, "0"))
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.deploy(code(5, "7"))
	m.pass(status.Change)
	day := m.check(3)
	m.pass(status.Change)
	if left := m.verdict(day).Left; left.OtherValue != 1 || left.Count() != 1 {
		t.Errorf("the check finds %+v, want the one message that the deploy's finding has", left)
	}
	m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change", "--id", "fix")
	m.run("run", "--once")
	m.wantCorrected()
	m.wantChange(change.Open, 1)
	m.answers("status", exitPartial, "no replay can process its failed events: cancel it")
	m.answers("replay show fix", exitDone, "tell the recipient yourself")

	m.want(exitDone, "replay", "cancel", "fix")
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "told by hand")
	m.pass()
}

func TestP22_Accept_FindingSaysThatItsCorrectionCannotBeSent(t *testing.T) {
	code := func(divisor int) string {
		return fmt.Sprintf(`(.payload.cents / %d) as $fee | {state: {$fee, text: "fee"},
			effects: [{kind: "notificar-vendedor", content: {$fee, text: "you pay \($fee)", points: 7}}]}`, divisor)
	}
	m := newTeam(t, "")
	m.deploy(code(10))
	m.sell(3, 1)
	m.exec(writeAllFeesSQL)
	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 500, "text": "you pay 500", "points": 9}')`)
	m.check(3)
	m.pass(status.Check)
	m.deploy(code(5))
	m.pass(status.Change, status.Check)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	shown := m.want(exitDone, "replay", "show", m.pass(status.Check)[0].Subject).out
	wantPhrases(t, shown, "the corrections of these effects cannot be sent", "tell the recipient yourself")
	if strings.Contains(shown, "have no correction") {
		t.Errorf("the kind has a correction:\n%s", shown)
	}
}

// TestP22_Accept_RewriteAndRevert: a rewrite ends the accepted values of its rows, and its revert brings them back.
func TestP22_Accept_RewriteAndRevert(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 1)
	m.pass()
	m.deploy(doubledFee + feeFold)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.replay("rewrite", "1:1", "--apply", "--rewrite-accepted")
	m.wantFee("P-1", 1000)
	m.want(exitDone, "verify")
	m.want(exitDone, "replay", "revert", "rewrite", "--confirm", "rewrite")
	m.want(exitDone, "verify")
	m.tradeAgain("P-1", 2)
	m.wantFee("P-1", 520)
}

// TestP22_Accept_RenamedKind: a member may be named with the present name of its kind.
func TestP22_Accept_RenamedKind(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.configure(`[effects.notificar-vendedor]`, "[effects.notice]\nformerly = [\"notificar-vendedor\"]")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notice"]`)
	m.deploy(strings.ReplaceAll(feeText+feeResult, "notificar-vendedor", "notice"))
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--member", "text", "--member", "notice.text", "--note", "meant")
	m.wantChange(change.Accepted, 0)
}

// TestP22_Override_NoLongerFits: a decided value that its column cannot hold is a failure, and is not dropped.
func TestP22_Override_NoLongerFits(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.exec(`update fees set fee = 0`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	m.exec(`update excecao_valor set valores = '{"fee": "none"}'`)
	m.want(exitPartial, "verify", "--fail-on-difference")
	m.want(exitDone, "replay", "queue", "--id", "mend", "--positions", "1:1", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "mend")
	m.wantFee("P-1", 0)
}

// TestP21_Change_DoubtOutlastsAnotherDeploy: a bug that was only acknowledged is not applied because of a later deploy.
func TestP21_Change_DoubtOutlastsAnotherDeploy(t *testing.T) {
	t.Parallel()
	const buggyFee = `(.payload.cents / 100) as $fee`
	for name, c := range map[string]struct{ bug, accept string }{
		"a new wording is accepted": {feeBug, "change accept --note reworded"},
		"one of two bugs is fixed":  {buggyFee + ` | "wrong" as $text`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, scheduledApply)
			m.trade(1, 1)
			m.pass()
			m.deploy(c.bug + feeResult)
			m.want(exitDone, "schedule", "run", "mend")
			m.pass(status.Change)
			m.want(exitDone, "change", "acknowledge", "--note", "known")
			if c.accept == "" {
				m.deploy(feeBug + feeResult)
			} else {
				m.deploy(buggyFee + ` | "your fee" as $text` + feeResult)
				m.run("run", "--once")
				m.want(exitDone, strings.Fields(c.accept)...)
			}
			for range 2 {
				m.run("run", "--once")
				if !m.change().Doubted {
					t.Error("the code is not in doubt")
				}
			}
			m.wantFee("P-1", 500)
			m.wantCorrected()
		})
	}
}

// TestP22_Accept_RewriteOfARightRow: a rewrite also ends the accepted value of a row that it need not write.
func TestP22_Accept_RewriteOfARightRow(t *testing.T) {
	m := newTeamWithAcceptedFee(t)
	m.exec(`update fees set fee = 1000 where id = 'P-1'`)
	m.replay("rewrite", "1:1", "--apply", "--rewrite-accepted")
	m.want(exitDone, "verify", "--fail-on-difference")
	m.wantFee("P-2", 500)
}

// TestP22_Accept_WhileTheConsumerLags: an acceptance ends the verdicts of the new code without waiting for the
// consumer.
func TestP22_Accept_WhileTheConsumerLags(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.sell(3, 1)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.pass()
	m.deploy(doubledFee + feeResult)
	m.check(3)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
}

// TestP22_Accept_LaterFaultIsNotTheDeploys: a fault in an accepted member is a check's, and puts no code in doubt.
func TestP22_Accept_LaterFaultIsNotTheDeploys(t *testing.T) {
	m := newTeamWithAcceptedFee(t)
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	found := m.pass(status.Check)
	m.want(exitDone, "replay", "approve", found[0].Subject)
	m.pass()
	m.wantFee("P-1", 500)
}

// TestP22_Accept_ConsumerKeptTheOldCode: an event that the consumer had not reached is a later one, in its row, its
// message and its new kind of effect.
func TestP22_Accept_ConsumerKeptTheOldCode(t *testing.T) {
	t.Parallel()
	const all, column, message = "", " --member fee", " --member " + toldFee + " --member sms"
	for name, steps := range map[string]struct{ before, after []string }{
		"at once":               {before: []string{all}},
		"the message first":     {before: []string{message, column}},
		"the message afterward": {before: []string{column}, after: []string{message}},
	} {
		t.Run(name, func(t *testing.T) { consumeWithOldCode(newTeam(t, ""), steps.before, steps.after) })
	}
}

// consumeWithOldCode accepts with some flags before the old code processes an event, and with others after that.
func consumeWithOldCode(m *team, before, after []string) {
	accept := func(steps []string) {
		for _, flags := range steps {
			m.want(exitDone, strings.Fields("change accept --note doubled"+flags)...)
		}
	}
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "sms"]`)
	m.configure("[effects.corrigir]", "[effects.sms]\nmode = \"aplicar\"\nprovider = \"p\"\n[effects.corrigir]")
	m.trade(3, 1)
	m.sell(3, 1)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.pass()
	m.deploy(doubledFee + feeResult + ` | .effects += [{kind: "sms", content: {}}]`)
	m.pass(status.Change)
	accept(before)
	m.run("run", "--once")

	m.exec(`insert into fees values ('P-2', 1, 500, 'fee')`)
	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('ev-2', 'notificar-vendedor', '{"fee": 500, "text": "fee"}')`)
	m.exec(`update reprocessamento_checkpoint set ultima_posicao = 2 where execucao_id = 'ao-vivo/fees'`)
	accept(after)
	found := m.pass(status.Check)
	if left := m.verdict(found[0].Subject).Left; left.Wrong != 1 || left.OtherValue != 1 || left.Missing != 1 {
		m.t.Fatalf("want the row, the message and the sms of the second event: %+v", left)
	}
	m.want(exitDone, "replay", "approve", found[0].Subject, "--accept", "unrecorded")
	m.pass()
	m.wantFee("P-1", 500)
	m.wantFee("P-2", 1000)
}

// TestP22_Accept_ConsumerSendsLater: an acceptance covers what was told before it, and not all events before it.
func TestP22_Accept_ConsumerSendsLater(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.sell(3, 1)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 1)`)
	m.exec(`insert into fees values ('P-2', 1, 500, 'fee')`)
	m.pass()
	m.deploy(feeRule + feeResult + ` | .effects[0].content.fee *= 2`)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")

	m.exec(`select efeito_conclui(chave, dono)
		from efeito_reserva('ev-2', 'notificar-vendedor', '{"fee": 7, "text": "fee"}')`)
	m.exec(`update reprocessamento_checkpoint set ultima_posicao = 2 where execucao_id = 'ao-vivo/fees'`)
	m.check(3)
	found := m.pass(status.Check)
	if left := m.verdict(found[0].Subject).Left; left.Wrong != 0 || left.OtherValue != 1 {
		t.Errorf("want only the message of the second event: %+v", left)
	}
}

// TestP21_Change_DoubtOutlastsItsDifferences: a deploy that changes nothing inherits the doubt, whatever the rows say.
func TestP21_Change_DoubtOutlastsItsDifferences(t *testing.T) {
	const bugInRows = feeRule + feeResult + ` | .state.fee = 50`
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.deploy(bugInRows)
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "known")
	m.exec(`update fees set fee = 50`)
	m.deploy(bugInRows + " # a comment")
	m.pass()
	if !m.change().Doubted {
		t.Error("the code is not in doubt")
	}
}
