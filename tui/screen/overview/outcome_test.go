package overview

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
)

func TestOutcomeOf_OnlyCleanVerdictsSpeakForAPartialCheck(t *testing.T) {
	t.Parallel()
	slot := time.Date(2026, 10, 15, 2, 30, 0, 0, time.UTC)
	clean := replay.Verdict{Schedule: "nightly", State: replay.VerdictClean, JudgedAt: slot}
	open := replay.Verdict{Schedule: "nightly", State: replay.VerdictOpen, JudgedAt: slot}
	older := replay.Verdict{Schedule: "nightly", State: replay.VerdictClean, JudgedAt: slot.Add(-time.Hour)}
	for i, c := range []struct {
		state    replay.State
		verdicts []replay.Verdict
		want     string
	}{
		{replay.Partial, []replay.Verdict{clean}, "clean"},
		{replay.Partial, []replay.Verdict{clean, open}, "partial"},
		{replay.Partial, []replay.Verdict{older}, "partial"},
		{replay.Failed, []replay.Verdict{clean}, "failed"},
	} {
		fired := status.Outcome{Name: "nightly", At: slot, State: message.Word(c.state)}
		if got := outcomeOf(fired, c.verdicts).In(message.English); got != c.want {
			t.Errorf("case %d: got %s, want %s", i, got, c.want)
		}
	}
}
