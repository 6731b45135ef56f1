package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
)

func TestRowsAhead_AreNamedWithTheirVersions(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.trade(2, 2)
	m.exec(`update fees set fee = 5000, version = 2 where id in ('P-1', 'P-3')`)
	m.check(2)
	m.pass()
	m.answers("verify --fail-on-difference", exitPartial, "2 rows have a version that no archived event has")
	m.answers("verify", exitDone, "P-3 has version 2, and its events end at version 1")
	if ahead := decode[past.Report](t, m.want(exitDone, "verify", "--json").out).Ahead; ahead == nil || len(ahead.Rows) != 2 {
		t.Errorf("the report has %+v", ahead)
	}
	// The day's check has met P-3, and only the rotation P-1.
	m.answers("status", exitDone, "1 row has been ahead of its events since 20")
	m.answers("status", exitDone, "P-1 has version 2, and its events end at version 1")
	m.answers("status", exitDone, "set that back to where its events end")

	m.archiveNextWith("P-1", 0, `{"cents": 50000}`)
	m.archiveNextWith("P-3", 0, `{"cents": 50000}`)
	m.pass()
	if printed := m.want(exitDone, "status").out; strings.Contains(printed, "ahead") {
		t.Errorf("the events have come, and the status says:\n%s", printed)
	}
}

// TestP16_Verify_ScanHidesNoRowWithoutAnEvent has enough events for several workers, whose rows add up.
func TestP16_Verify_ScanHidesNoRowWithoutAnEvent(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeRule + feeResult + ` | del(.effects)`)
	m.sell(20, 11_000)
	m.exec(writeAllFeesSQL)
	if printed := m.want(exitDone, "verify").out; strings.Contains(printed, "no event") {
		t.Errorf("each row has an event:\n%s", printed)
	}
	m.exec(`insert into fees values ('by hand', 1, 5, ''); update fees set version = 2 where id = 'P-7'`)
	m.answers("verify", exitDone, "1 row has no archived event that the handler takes, so nothing compares it: by hand")
	m.answers("verify", exitDone, "1 row has a version that no archived event has")
}
