package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

// openFinding returns the only finding, as the status has it without another pass.
func (m *team) openFinding(kind status.Kind) status.Finding {
	m.t.Helper()
	return m.finds([]status.Kind{kind}, "status")[0]
}

// decideElsewhere runs a command on a host without the schedule, which leaves the recount to the next pass.
func (m *team) decideElsewhere(arguments ...string) {
	m.t.Helper()
	m.configure(`task = "queue"`, `task = "sweep"`)
	m.want(exitDone, arguments...)
	m.configure(`task = "sweep"`, `task = "queue"`)
}

// newTeamWithWrongRows has four orders, of which three have a wrong fee, and the finding of their day.
func newTeamWithWrongRows(t *testing.T) (m *team, check string) {
	t.Helper()
	m = newTeam(t, "")
	m.trade(2, 4)
	m.exec(`update fees set fee = 9 where id <= 'P-3'`)
	check = m.check(2)
	m.pass(status.Check)
	return m, check
}

func TestRecount_AfterAnOverride(t *testing.T) {
	m, check := newTeamWithWrongRows(t)
	said := m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived").out
	wantPhrases(t, said, "counted anew: "+check+".2: 2 orders have a wrong state", "$ reprise replay approve "+check+".2")
	m.answer(m.openFinding(status.Check), remedy.Repair)
	m.pass()
	m.wantAllFees("9 500 500 500")
}

func TestRecount_RenewsTheSimulationOfADeploy(t *testing.T) {
	m := newTeam(t, "")
	m.trade(4, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(2, 2)
	m.run("run", "--once")
	m.deploy(feeRule + feeResult)
	m.repairWith("promise", `select id from fees where id = 'P-2' and fee = 50`, lowerFee)
	m.pass(status.Change)
	first := m.change().Simulation
	wantPhrases(t, m.want(exitDone, "change", "show").out, "keep the repair: ")
	m.want(exitDone, strings.Fields(m.openFinding(status.Change).Ways[0].Command)[1:]...)
	if renewed := m.wantChange(change.Open, 3).Simulation; renewed != first+".2" {
		t.Fatalf("the simulation after %s is %s", first, renewed)
	}
	m.answer(m.openFinding(status.Change), remedy.Repair)
	m.pass()
	m.wantAllFees("500 450 500")
	m.wantCorrected(2, 3)
}

// TestP17_RenewedSimulation_NeverTakesAnEarlierName: an approver may still have the earlier name on the screen.
func TestP17_RenewedSimulation_NeverTakesAnEarlierName(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 4)
	m.pass()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	for _, step := range []struct{ key, want string }{{"P-1", "change-2.2"}, {"P-2", "change-2.3"}} {
		m.decideElsewhere("override", "add", step.key, "--handler", "fees", "--note", "meant")
		m.pass(status.Change)
		if got := m.change().Simulation; got != step.want {
			t.Fatalf("the simulation is %s, want %s", got, step.want)
		}
	}
}

func TestRecount_ReplacedSimulationOfDoubtedCodeNeedsItsAcceptance(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "meant")
	m.answers("replay approve change-2", exitRefused, "--accept change")
}

func TestRecount_AfterARevert(t *testing.T) {
	m, check := newTeamWithWrongRows(t)
	m.want(exitDone, "replay", "approve", check, "--without-order", "P-1")
	m.pass(status.Check)
	m.exec(`update fees set fee = 500 where id = 'P-1'`)
	m.pass()
	m.exec(`update fees set fee = 9 where id = 'P-1'`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	m.want(exitDone, "replay", "revert", "apply-"+check, "--confirm", "apply-"+check)
	found := m.openFinding(status.Check)
	if found.Count != 2 || found.Subject != check+".2" {
		t.Fatalf("want the two reverted rows under a new name: %+v", found)
	}
	m.answer(found, remedy.Repair)
	m.pass()
	m.wantAllFees("9 500 500 500")
}

func TestRecount_NamesARepairAgainAfterARevert(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	check := m.check(2)
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.want(exitDone, "replay", "revert", "apply-"+check, "--confirm", "apply-"+check)
	if first := m.openFinding(status.Check).Ways[0]; !strings.Contains(first.What.String(), "repair promise") {
		t.Errorf("the first answer is %+v", first)
	}
}

// A recount keeps the simulation that it replaces. That one is partial here, because the bug fails on one event.
func TestRecount_ReplacedSimulationNeedsNobodyAfterTheFix(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 4)
	m.pass()
	m.deploy(`if .id == "ev-2" then error("odd") else . end | ` + feeBug + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "override", "add", "P-3", "--handler", "fees", "--note", "meant")
	m.wantText(`select string_agg(id || ' ' || estado, ', ' order by id) from reprocessamento where id like 'change-%'`,
		"change-2 parcial, change-2.2 parcial")
	m.deploy(feeRule + feeResult)
	if said := m.run("run", "--once").out + m.run("status").out; strings.Contains(said, "change-2 ended, but") {
		t.Errorf("the simulation of replaced code needs a person:\n%s", said)
	}
}

func TestRecount_AfterAnAcceptance(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(`(.payload.cents / 5) as $fee | "a fee" as $text` + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--member", "text", "--member", "notificar-vendedor.text", "--note", "reworded")
	m.answer(m.openFinding(status.Change), remedy.Repair)
	m.run("run", "--once")
	m.wantText(`select string_agg(fee || ' ' || text, ', ' order by id) from fees`, "1000 fee, 1000 fee")
}

// TestRecount_KeepsScriptsWorking: a script names the check that it knew before its override.
func TestRecount_KeepsScriptsWorking(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ keys, next, fees string }{
		"acknowledges the rest":   {"P-1", "replay acknowledge %s --note rest", "9 9 9 500"},
		"acknowledges no rest":    {"P-1 P-2 P-3", "replay acknowledge %s --note rest", "9 9 9 500"},
		"keeps the rest":          {"P-1", "replay acknowledge %s --keep-rows --note rest", "9 9 9 500"},
		"approves the old repair": {"P-1", "replay approve %s", "9 500 500 500"},
	} {
		t.Run(name, func(t *testing.T) {
			m, check := newTeamWithWrongRows(t)
			m.want(exitDone, strings.Fields("override add --handler fees --note waived "+c.keys)...)
			m.want(exitDone, strings.Fields(strings.Replace(c.next, "%s", check, 1))...)
			m.pass()
			m.wantAllFees(c.fees)
		})
	}
}

func TestRecount_AcknowledgesNoFaultThatNobodySaw(t *testing.T) {
	m, check := newTeamWithWrongRows(t)
	m.exec(`delete from fees where id = 'P-4'`)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	m.want(exitRefused, "replay", "acknowledge", check, "--note", "rest")
}

// TestP16_Recount_OnAHostWithOtherRules: its simulation would not see the missing mail, and would close the finding.
func TestP16_Recount_OnAHostWithOtherRules(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.exec(`insert into fees values ('P-1', 1, 9, 'fee')`)
	check := m.check(2)
	m.pass(status.Check)
	m.configure("notificar-vendedor]\nmode = \"aplicar\"", "notificar-vendedor]\nmode = \"suprimir\"")
	said := m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "waived")
	wantPhrases(t, said.errout, "the next pass counts the findings anew")
	if verdict := m.verdict(check); verdict.State != record.VerdictOpen {
		t.Errorf("the finding is %s", verdict.State)
	}
}

func TestRecount_WorksEveryNightThatADecisionOutdates(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.trade(2, 2)
	m.exec(`update fees set fee = 9`)
	older := m.check(3)
	newer := m.check(2)
	m.pass(status.Check, status.Check)
	said := m.want(exitDone, "override", "add", "P-1", "P-3", "--handler", "fees", "--note", "waived").out
	wantPhrases(t, said, "counted anew: "+older+".2: 1 order", "counted anew: "+newer+".2: 1 order")
}

func TestRecount_AdvisesAfterTheRevertOfANightsOwnApply(t *testing.T) {
	m, check := newTeamWithWrongRows(t)
	m.want(exitDone, "replay", "approve", check, "--id", "first")
	m.pass()
	wantPhrases(t, m.want(exitDone, "replay", "revert", "first", "--confirm", "first").out,
		"counted anew: "+check, "$ reprise replay approve "+check)
	m.answers("replay approve --dry-run "+check, exitDone, "as first, and that apply was reverted")
}

func TestAdvice_TakesBackNoRepairWhileOtherFaultsCanBeMended(t *testing.T) {
	m := newChargingTeam(t, "")
	m.attempt(m.bill("K-1", 700, "EUR", 2), notify, "", 0)
	m.attempt(1, "receipt", "", 0)
	m.attempt(m.bill("K-2", 900, "EUR", 2), notify, "", 0)
	m.writeRow("K-1", 0)
	m.writeRow("K-2", 0)
	m.repairWith("promise", `select id from fees where id = 'K-1' and fee > 5`,
		`statement = "update fees set fee = 5 where id = @id"`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check, "--without-kind", "receipt")
	m.pass(status.Check)
	m.answer(m.openFinding(status.Check), remedy.Repair)
	m.pass(status.Check)
	m.wantAllFees("5 900")
	if sent := m.provider.Delivered("ev-2:receipt"); sent != 1 {
		t.Errorf("the receipt that was left out has gone %d times", sent)
	}
	wantPhrases(t, m.run("replay", "show", check).out, "take back the rows of repair promise")
}

func TestAdvice_SaysThatTheMessagesLeftHaveNoCorrection(t *testing.T) {
	m := newChargingTeam(t, "")
	m.attempt(m.bill("K-1", 700, "EUR", 2), notify, "", 30)
	m.attempt(1, "receipt", "", 30)
	m.writeRow("K-1", 0)
	check := m.check(2)
	m.pass(status.Check)
	m.answer(m.openFinding(status.Check), remedy.Repair)
	m.run("run", "--once")
	wantPhrases(t, m.run("replay", "show", check).out, "these effects have no correction or retraction")
}

func TestApproval_PreviewSaysThatAnAcceptanceHasOutdatedIt(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(feeText + feeResult)
	m.replay("by-hand", "1:2")
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "fees", "--note", "meant")
	m.answers("replay approve by-hand --dry-run", exitDone, "was accepted after this simulation")
}
