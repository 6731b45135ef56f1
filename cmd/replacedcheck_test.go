package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
)

// TestP28_ReplacedCode_LeavesNoFindingBesideANewerCheck has a fix that inherits the doubt of an acknowledged bug.
func TestP28_ReplacedCode_LeavesNoFindingBesideANewerCheck(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 3, 100, 2)
	m.exec(`update fees set fee = 7 where id = 'A-1'`)
	m.pass()
	m.deploy(feeBug + feeFold)
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "seen")
	ofBug := m.check(2)
	m.pass(status.Check)
	m.deploy(feeRule + feeFold + " # the fix")
	m.exec(`update fees set fee = 100 where id = 'A-1'`)
	for range 2 {
		m.run("run", "--once")
	}
	if verdict := m.verdict(ofBug); verdict.Open() {
		t.Errorf("the check of the bug stays open beside a newer one: %+v\n%s", verdict, m.run("status").out)
	}
}

func TestP28_Approval_IsNotTakenForThatOfAnotherCheck(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.exec(`update fees set fee = 7 where id = 'P-1'`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check, "--id", "apply-"+check+".2")
	m.pass()
	m.exec(`update fees set fee = 7 where id = 'P-2'`)
	m.check(2)
	m.pass(status.Check)
	for range 2 { // A repeated command finds its own apply.
		m.answers("replay approve "+check+".2", exitDone, "apply-"+check+".3")
	}
	m.pass()
	m.wantAllFees("500 500")
}
