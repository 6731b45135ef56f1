package record_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
)

type effects = record.EffectCounters

// sendingApply has passed 85,000 of its 100,000 events.
func sendingApply(approved, met effects, limit int64) record.Progress {
	return record.Progress{
		At: time.Unix(1000, 0), Stage: record.Working, Settled: 85_000, Approved: approved,
		Replay: record.Replay{
			Mode: record.Apply, State: record.Running, Events: new(int64(100_000)),
			Limits: record.Limits{Effects: limit},
			Rules:  map[string]record.Rule{"notice": {Mode: record.ModeApply}, "push": {Mode: record.ModeSuppress}},
		},
		Total: record.Counters{Read: 85_000, Effects: map[string]effects{"notice": met, "push": {Suppressed: 85_000}}},
	}
}

func TestCompletion_CountsSentOfApproved(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		approved, met effects
		limit         int64
		part, whole   int64
		want          record.Sending
	}{
		"most events send nothing": {
			approved: effects{Applied: 8000, Registered: 50_000}, met: effects{Applied: 728, Registered: 43_000},
			part: 728, whole: 8000, want: record.Sending{Sent: 728, Approved: 8000, Open: 7272},
		},
		"uncertain, refused and held ones end the bar": {
			approved: effects{Applied: 10}, met: effects{Applied: 4, Uncertain: 1, Refused: 2, Pending: 3, Barred: 3},
			part: 10, whole: 10, want: record.Sending{Sent: 4, Approved: 10, Uncertain: 1, Refused: 2, Held: 3},
		},
		"waiting ones stay open": {
			approved: effects{Applied: 10}, met: effects{Applied: 4, Pending: 6, Waiting: 6},
			part: 4, whole: 10, want: record.Sending{Sent: 4, Approved: 10, Open: 6, Waiting: 6},
		},
		"those of an earlier outage are no progress": {
			approved: effects{Applied: 10, Uncertain: 5, Refused: 2, RefusedBefore: 2},
			met:      effects{Applied: 1, Uncertain: 5, Refused: 2, RefusedBefore: 2},
			part:     1, whole: 10, want: record.Sending{Sent: 1, Approved: 10, Open: 9, Uncertain: 5, Refused: 2},
		},
		"another run has sent some": {
			approved: effects{Applied: 10, Registered: 5}, met: effects{Applied: 7, Registered: 8},
			part: 10, whole: 10, want: record.Sending{Sent: 7, Approved: 10, Unneeded: 3},
		},
		"a limit below the approval": {
			approved: effects{Applied: 8000}, met: effects{Applied: 6, Refused: 1}, limit: 10,
			part: 7, whole: 10, want: record.Sending{Sent: 6, Approved: 8000, Limit: 10, Open: 3, Refused: 1},
		},
		"a limit above the approval": {
			approved: effects{Applied: 10}, met: effects{Applied: 6}, limit: 500,
			part: 6, whole: 10, want: record.Sending{Sent: 6, Approved: 10, Open: 4},
		},
		"no approval": {met: effects{Applied: 728}, part: 85_000, whole: 100_000, want: record.Sending{Sent: 728}},
		"no approval, and a far limit": {
			met: effects{Applied: 728}, limit: 8000, part: 85_000, whole: 100_000, want: record.Sending{Sent: 728},
		},
		"no approval, and a near limit": {
			met: effects{Applied: 9}, limit: 10, part: 9, whole: 10, want: record.Sending{Sent: 9, Limit: 10, Open: 1},
		},
	} {
		p := sendingApply(c.approved, c.met, c.limit)
		got := record.CompletionOf(p.Replay, &p)
		if got.Part != c.part || got.Whole != c.whole || got.Sending != c.want {
			t.Errorf("%s: got %+v, want %d of %d with %+v", name, got, c.part, c.whole, c.want)
		}
		if got.IsAtEnd() {
			t.Errorf("%s: the apply counts as at its end with events left, so nobody would hear of its stall", name)
		}
	}
}

func TestSpeedOf_TimeLeftFollowsTheCalls(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		sentBefore, sent, settledBefore int64
		want                            time.Duration
	}{
		"events pass quickly":             {700, 720, 10_000, 7280 * time.Second},
		"a slow call holds all events up": {700, 720, 85_000, 7280 * time.Second},
		"no call was made of late":        {720, 720, 10_000, 0},
		"only events are left":            {7000, 8000, 65_000, 15 * time.Second},
	} {
		p := sendingApply(effects{Applied: 8000}, effects{Applied: c.sent}, 0)
		p.Partitions = []record.Partition{{MovedAt: p.At}}
		p.Samples = []record.Sample{
			{At: p.At.Add(-20 * time.Second), Stage: record.Working, Done: c.settledBefore, Effects: c.sentBefore},
		}
		if got := record.SpeedOf(p); got.Left != c.want || !got.Moves() {
			t.Errorf("%s: got %+v, want it to move with %v left", name, got, c.want)
		}
	}
}
