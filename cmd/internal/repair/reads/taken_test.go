package reads

import (
	"strings"
	"testing"
)

func TestP26_Ask_JudgesTheMembersThatARunHasTaken(t *testing.T) {
	const parcel = `if .body.status == "delivered" then {at: .body.delivered_at} else "under way" end`
	const underWay = `{"status": "in transit"}`
	const greeting = `{"message": "maintenance"}`
	for _, row := range []struct {
		program, body, unseen string
		hasFailed             bool
	}{
		{parcel, underWay, "", false},
		{parcel, `{"status": "delivered", "delivered_at": 1}`, "", false},
		{`.body | select(.status == "delivered") | {delivered_at}`, underWay, "", false},
		{`.body as $b | if $b.status == "delivered" and $b["signed"] then {} else "wait" end`, underWay, "", false},
		{`def done: {at: .body.at}; if .body.status == "delivered" then done else "wait" end`, underWay, "", false},
		{`if .body.status == "delivered" then {at: .body.proof.at} else "wait" end`, underWay, "", false},

		{parcel, `{"status": "delivered"}`, ".body.delivered_at", true},
		{parcel, greeting, ".body.status", true},
		{parcel, `{"delivered_at": 1}`, ".body.status", true},
		{`.body.at as $at | if .body.status == "delivered" then {$at} else "wait" end`, underWay, ".body.at", true},
		{`if .body.refunded? then .body.reason else {} end`, greeting, "", true},
		{`if .content.id == 1 then {} else .body.reason end`, greeting, "", true},
		{`if .body.status then {at: .body.status_of.at} else "wait" end`, `{"status": 1, "status_of": {}}`, ".body.status_of.at", false},
	} {
		asker, result := askInTurns(t, row.program, row.body)
		if unseen := strings.Join(asker.UnseenMembers(), " "); result.HasFailed() != row.hasFailed || unseen != row.unseen {
			t.Errorf("%s on %s: got %+v, and doubts %q", row.program, row.body, result.Failure, unseen)
		}
	}
}
