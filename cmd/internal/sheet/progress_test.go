package sheet

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
)

func TestProgress_LineAndStatusSaySentOfApproved(t *testing.T) {
	t.Parallel()
	p := record.Progress{
		Replay: record.Replay{
			ID: "fix-14", Mode: record.Apply, State: record.Running, Events: new(int64(100_000)),
			Rules: map[string]record.Rule{"notice": {Mode: record.ModeApply}},
		},
		Stage: record.Working, Settled: 85_000, Approved: record.EffectCounters{Applied: 8000},
		Total: record.Counters{Effects: map[string]record.EffectCounters{"notice": {Applied: 728, Uncertain: 72}}},
		Speed: record.Speed{PerSecond: 3748, Effects: 80, Left: 90 * time.Second},
	}
	var printed strings.Builder
	out := Sheet{Printer: text.NewPrinter(message.English, time.UTC), Writer: &printed}
	out.PrintStatus(status.Status{Active: []status.Activity{
		{Replay: p.Replay, Completion: record.CompletionOf(p.Replay, &p), Speed: p.Speed},
	}})
	for _, got := range []string{out.ProgressLine(p), printed.String()} {
		for _, want := range []string{"10.0%", "728 sent of 8,000 approved", "72 uncertain", "80 effects/s", "1m30s"} {
			if !strings.Contains(got, want) {
				t.Errorf("got %q, want it to have %q", got, want)
			}
		}
	}
}
