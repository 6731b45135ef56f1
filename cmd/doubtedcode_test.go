package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// TestP21_Change_DoubtOutlastsItsFinding: only trust lets a scheduled apply of doubted code go.
func TestP21_Change_DoubtOutlastsItsFinding(t *testing.T) {
	m := newTeam(t, scheduledApply)
	m.trade(1, 1)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.want(exitDone, "schedule", "run", "mend")
	m.pass(status.Change)
	m.answers("change acknowledge --note known", exitDone, "--trust")
	m.deploy(feeBug + feeResult + " # a comment")
	m.run("run", "--once")
	m.wantFee("P-1", 500)
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "it is right")
	m.run("run", "--once")
	m.wantFee("P-1", 50)
}

// TestP21_Change_UnprovenAfterAnEdit: accepted values hide a bug, which outlasts the mending of the only wrong row.
func TestP21_Change_UnprovenAfterAnEdit(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "accept", "--note", "doubled")
	m.pass()
	m.exec(`update fees set fee = 77 where id = 'P-1'`)
	m.deploy(feeBug + feeResult)
	m.pass(status.Change)
	m.wantChange(change.Open, 1)

	m.exec(`update fees set fee = 500`)
	m.pass(status.Change)
	m.answers("replay queue --positions 1:2 --handler fees --apply --dry-run", exitDone, "may spread a new bug")
	m.answers("replay queue --id z --positions 1:2 --handler fees --apply", exitRefused, "--accept change")
	m.answers("replay queue --id z --positions 1:2 --handler fees --apply --accept change --json", exitDone, "may spread a new bug")
	m.want(exitDone, "replay", "cancel", "z")
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "it is right")
	m.pass()
}

// TestP21_Change_NoBackingWithoutEvidence: a version that never saw a bug's events does not vouch for it.
func TestP21_Change_NoBackingWithoutEvidence(t *testing.T) {
	m := newTeam(t, scheduledApply)
	m.trade(3, 1)
	m.pass()
	m.deploy(feeRule + feeResult + " # a comment")
	m.pass()
	m.tradeAgain("P-1", 1)
	m.pass()
	m.deploy(smallFeeBug + feeResult)
	m.want(exitDone, "schedule", "run", "mend")
	m.pass(status.Change)
	m.wantFee("P-1", 10)
	m.wantCorrected()
}

const smallFeeBug = `([.payload.cents / 10, 99] | max) as $fee | "fee" as $text`

// TestP21_Change_NoDoubtOfARollback: the very code that ran before a bug is trusted, also if the bug looked harmless.
func TestP21_Change_NoDoubtOfARollback(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.deploy(smallFeeBug + feeResult)
	m.pass()
	m.tradeAgain("P-1", 1)
	m.pass()
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 2); c.Doubted {
		t.Errorf("the rollback is in doubt: %+v", c)
	}
}
