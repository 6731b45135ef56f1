package cmd

import (
	"regexp"
	"testing"
)

func TestP30_Dashboard_DiffHasAllFaultsWithTheirHolders(t *testing.T) {
	m, check := newTeamWithHeldRows(t)
	m.want(exitDone, "override", "add", "P-1", "--note", "promised")
	r := m.openDashboard()
	r.presses(":diff " + check + "\r")
	r.sees("Changed and new", "1/4", "HELD BY", "P-4")
	for _, line := range []string{
		`P-1 +450 +500 +↑ \+50 +fee 450 → 500 +override-1 *\n`,
		`P-2 +450 +500 +↑ \+50 +fee 450 → 500 +repair promise`,
		`P-4 +\S +500 +new +text fee, fee 500 *\n`,
	} {
		r.waitUntil("the screen shows "+line, func() bool { return regexp.MustCompile(line).MatchString(r.drawn()) })
	}
}
