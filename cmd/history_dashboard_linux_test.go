package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
)

func TestHistory_DashboardFoldsANight(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 3)
	m.exec(`update fees set fee = 1 where id <> 'P-1'`)
	night := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", night, "--id", "mend")
	m.pass()
	r := m.openDashboard()
	r.sees("Last 14 nights", "● 2 faults, repaired")
	r.presses("1")
	r.sees("● 2 faults, repaired", night+" (2)")
	r.presses("l")
	r.sees("· mend", "· "+night)
}
