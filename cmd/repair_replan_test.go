package cmd

import (
	"testing"
	"time"
)

// These tests are about decisions after which a repair needs a new plan, and must make it by itself.

func TestP25_Repair_PlansAgainAfterAnOverride(t *testing.T) {
	s := newCounting(t, `{state: {n: .payload.n}, effects: [{kind: "mail", content: .payload}]}`, false,
		`('A', 1, 'set', 5), ('B', 1, 'set', 7), ('C', 1, 'set', 9)`)
	s.exec(`insert into numbers values ('A', 1, 0), ('B', 1, 0), ('C', 1, 0)`)
	s.showPlan()
	s.exec(`update numbers set n = 77 where id = 'B'`)
	s.repairs(exitPartial, "failed-events proof", "--nothing-sent", "--yes", "--canary", "1")
	s.want(exitDone, "override", "add", "B", "--note", "goodwill")
	s.prints("--accept edit", exitPartial, repairArgs(sends...)...) // The mail has the value that the override overrules.
	s.repairs(exitDone, "", "--nothing-sent", "--yes", "--accept", "edit")
	s.wantText(`select string_agg(n::text, ' ' order by id) from numbers`, "5 77 9")
}

func TestP25_Repair_PlansAgainAfterAnAcceptance(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deployAndPass(feeBug + feeResult)
	day := m.today.AddDate(0, 0, -3)
	repair := []string{
		"repair", "--handler", "fees", "--nothing-sent",
		"--from", day.Format(time.DateOnly), "--to", day.AddDate(0, 0, 1).Format(time.DateOnly),
	}
	m.prints("This is only the plan", exitDone, repair...)
	m.want(exitDone, "change", "accept", "fees", "--note", "the new fee is meant")
	m.prints("replaces the one that was shown", exitPartial, append(repair, "--yes")...)
	m.prints("nothing to write or send", exitDone, append(repair, "--yes")...)
	m.wantFee("P-1", 500)
	m.wantCorrected()
}
