package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// These tests are about a bug that shows in few events, and about what remains of the doubt when those are out of view.

const (
	rareBugFee  = `(if .key == "P-1" or .payload.rare then 7 else .payload.cents / 10 end) as $fee`
	rareBug     = rareBugFee + ` | "fee" as $text` + feeResult
	rewordedBug = rareBugFee + ` | "your fee" as $text` + feeResult
	aComment    = " # a comment"
)

// newRareBugTeam has P-1 and P-2 on one day and P-3 on another. Its code is right, and has digested those days.
func newRareBugTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "compare_days = 9"+scheduledApply)
	m.trade(8, 2)
	m.trade(2, 1)
	m.pass()
	return m
}

func (m *team) deployAndPass(program string) {
	m.deploy(program)
	m.run("run", "--once")
}

func (m *team) eraseAndPass(key string) {
	m.t.Helper()
	m.want(exitDone, "purge", "--key", key, "--apply")
	m.run("run", "--once")
}

// ageFirstDay leaves the day of P-1 out of the compared ones.
func (m *team) ageFirstDay() {
	m.configure("compare_days = 9", "compare_days = 3")
	m.run("run", "--once")
}

// wantBugHeld requires that the scheduled apply does not send the bug's fee for an event that the consumer has missed.
func (m *team) wantBugHeld() {
	m.t.Helper()
	m.exec(`insert into evento_arquivado values (99, 'ev-99', 'paid', 'P-99', 1, '{"cents": 5000, "rare": true}', $1)`,
		m.today.AddDate(0, 0, -1))
	m.want(exitDone, "schedule", "run", "mend")
	m.run("run", "--once")
	if c := m.change(); !c.Doubted || c.Backed() {
		m.t.Errorf("want the code in doubt, and backed by no version: %+v", c)
	}
	if r := decode[past.Report](m.t, m.run("verify", "--json").out); r.Comparison.Backed() {
		m.t.Errorf("verify says that a version backs the code: %+v", r.Comparison.Versions)
	}
	if sent := strings.Join(m.provider.Keys(), " "); strings.Contains(sent, "ev-99") {
		m.t.Errorf("the bug's fee was sent: %s", sent)
	}
}

func TestP21_Doubt_OutlastsItsEvidence(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		story func(m *team)
		state change.State
	}{
		"an erasure and a comment": {func(m *team) {
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-1")
			m.deployAndPass(rareBug + aComment)
		}, change.Open},
		"an erasure of another key of the day": {func(m *team) {
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-2")
			m.deployAndPass(rareBug + aComment)
		}, change.Open},
		"an erasure before the bug, and one after it": {func(m *team) {
			m.eraseAndPass("P-2")
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-1")
			m.deployAndPass(rareBug + aComment)
		}, change.Open},
		"an erasure just before the deploy": {func(m *team) {
			m.want(exitDone, "purge", "--key", "P-2", "--apply")
			m.deployAndPass(rareBug)
		}, change.Open},
		"an erasure and an acceptance of the wording": {func(m *team) {
			m.deployAndPass(rewordedBug)
			m.eraseAndPass("P-1")
			m.want(exitDone, "change", "accept", "--member", "text", "--member", toldText, "--note", "reworded")
		}, change.Open},
		"an acknowledgement, an erasure and a new wording": {func(m *team) {
			m.deployAndPass(rareBug)
			m.want(exitDone, "change", "acknowledge", "--note", "known")
			m.eraseAndPass("P-1")
			m.deployAndPass(rewordedBug)
			m.want(exitDone, "change", "accept", "--note", "reworded")
		}, change.Accepted},
		"an erasure and a repair of a new wording": {func(m *team) {
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-1")
			m.deployAndPass(rewordedBug)
			m.want(exitDone, "replay", "approve", "change-3", "--accept", "change")
			m.run("run", "--once")
		}, change.Open},
		"an erasure, a rollback and the bug again": {func(m *team) {
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-1")
			m.deployAndPass(rareBug + aComment)
			m.deploy(feeRule + feeResult)
			m.pass()
			m.deployAndPass(rareBug + aComment)
		}, change.Open},
		"an acknowledgement, age and a comment": {func(m *team) {
			m.deployAndPass(rareBug)
			m.want(exitDone, "change", "acknowledge", "--note", "known")
			m.ageFirstDay()
			m.deployAndPass(rareBug + aComment)
		}, change.Harmless},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRareBugTeam(t)
			c.story(m)
			m.wantBugHeld()
			if got := m.change().State; got != c.state {
				t.Errorf("the change is %s, want %s", got, c.state)
			}
		})
	}
}

// The earlier code has digested no event that shows the bug, so its agreement in the others says nothing.
func TestP21_Doubt_OfUndigestedEvents(t *testing.T) {
	m := newTeam(t, scheduledApply)
	m.events = 1
	m.trade(3, 1)
	m.pass()
	m.events = 0
	m.trade(2, 1)
	m.deployAndPass(rareBug)
	m.wantBugHeld()
}

func TestP21_Doubt_OfARollbackToARepairedBug(t *testing.T) {
	m := newTeam(t, "compare_days = 9"+scheduledApply)
	m.deploy(rareBug)
	m.trade(8, 1)
	m.trade(2, 1)
	m.pass()
	m.deployAndPass(feeRule + feeResult)
	m.want(exitDone, "replay", "approve", "change-2", "--accept", "change")
	m.pass()
	m.ageFirstDay()
	m.deployAndPass(rareBug)
	m.wantBugHeld()

	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "it was right after all")
	m.pass()
}

// The erasure has taken none of the differences, so nothing is left open when the row is mended.
func TestP21_Doubt_EndsWithAnEditedRow(t *testing.T) {
	m := newEditedRowTeam(t)
	m.eraseAndPass("P-3")
	m.exec(`update fees set fee = 500 where id = 'P-2'`)
	m.pass()
	if c := m.change(); c.Doubted {
		t.Errorf("the code is in doubt: %+v", c)
	}
}

func TestP21_Doubt_EndsWithAFix(t *testing.T) {
	t.Parallel()
	for name, story := range map[string]func(*team){
		"after an erasure of another key": func(m *team) {
			m.deployAndPass(rareBug)
			m.eraseAndPass("P-2")
			m.deploy(feeRule + feeResult + aComment)
		},
		"whose code was deployed before the bug": func(m *team) {
			m.deployAndPass(feeText + feeResult)
			m.deployAndPass(rewordedBug)
			m.want(exitDone, "change", "accept", "--member", "text", "--member", toldText, "--note", "reworded")
			m.pass(status.Change)
			m.deploy(feeText + feeResult)
		},
		"of days that have aged": func(m *team) {
			m.deployAndPass(rewordedBug)
			m.ageFirstDay()
			m.want(exitDone, "change", "accept", "--member", "text", "--member", toldText, "--note", "reworded")
			m.pass(status.Change)
			m.deploy(feeText + feeResult)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRareBugTeam(t)
			story(m)
			m.pass()
			if c := m.change(); c.Doubted {
				t.Errorf("the fix is in doubt: %+v", c)
			}
		})
	}
}

// The finding of the fix has opened after the erasure, so none of its evidence is lost.
func TestP21_Doubt_EndsDespiteAnEarlierErasure(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeBug + feeResult)
	m.trade(3, 2)
	m.pass()
	m.eraseAndPass("P-2")
	m.deployAndPass(feeRule + feeResult)
	m.exec(`update fees set fee = 500`)
	m.deployAndPass(feeRule + feeResult + aComment)
	m.want(exitDone, "replay", "approve", "change-3", "--accept", "change")
	m.pass()
	if c := m.change(); c.Doubted {
		t.Errorf("the fix is in doubt: %+v", c)
	}
}

// The rollback has left the bug behind before the erasure, although its own finding is still open.
func TestP21_Doubt_EndsWithARollbackThatNeedsARepair(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 2)
	m.pass()
	m.deployAndPass(feeBug + feeFold)
	m.trade(2, 1)
	m.deployAndPass(feeRule + feeFold)
	m.eraseAndPass("P-1")
	m.deployAndPass(feeRule + feeFold + aComment)
	m.want(exitDone, "override", "add", "P-3", "--handler", "fees", "--note", "the customer keeps it")
	m.run("run", "--once")
	if c := m.change(); c.Doubted {
		t.Errorf("the code is in doubt: %+v", c)
	}
}

// The finding that the apply has repaired cannot open again, and the day has never had a check.
func TestP16_Check_AfterARevertAcrossADeploy(t *testing.T) {
	m := newTeam(t, "compare_days = 9")
	m.deploy(rowsOnly(feeBug + feeResult))
	m.trade(8, 2)
	m.pass()
	m.deploy(rowsOnly(feeRule + feeResult))
	m.pass(status.Change)
	m.want(exitDone, "replay", "approve", "change-2", "--accept", "change", "--id", "repair")
	m.pass()
	m.ageFirstDay()
	m.deploy(rowsOnly(feeRule+feeResult) + aComment)
	m.pass()

	m.want(exitDone, "replay", "revert", "repair", "--confirm", "repair")
	day := m.pass(status.Check)[0].Subject
	if left := m.verdict(day).Left; left.Wrong != 2 {
		t.Errorf("want both rows wrong again: %+v", left)
	}
	m.want(exitDone, "replay", "acknowledge", day, "--note", "later")
	m.deploy(rowsOnly(feeRule + feeResult))
	m.pass()
}
