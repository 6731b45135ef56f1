package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
)

func TestEffects_OfACheckAreMissing(t *testing.T) {
	m := newTeamWithLostMails(t)
	check := m.check(2)
	m.pass(status.Check)
	advice := "effects --outcome missing --replay " + check
	m.answers("replay show "+check, exitDone, "reprise "+advice)
	missing := m.want(exitDone, strings.Fields(advice)...).out
	if applied := m.want(exitDone, "effects", "--outcome", "applied", "--replay", check).out; missing != applied {
		t.Errorf("missing are\n%s\nand under the older word\n%s", missing, applied)
	}
	if strings.Count(missing, ":notificar-vendedor") != 5 || strings.Contains(missing, "ev-1:") {
		t.Errorf("missing are\n%s", missing)
	}
	m.replay("night", "2:2", "--apply")
	m.answers("effects --outcome missing --replay night", exitUsage, "night is no simulation")
	m.answers("effects --outcome missing", exitUsage, "name it")
}

func TestReplayShow_NamesTheEventsThatWereLeftOut(t *testing.T) {
	m, check := newTeamWithHeldRows(t)
	m.want(exitDone, "replay", "approve", check)
	m.pass(status.Check)
	m.answers("replay show apply-"+check, exitDone, "2 left out by the approval or of other types")
}
