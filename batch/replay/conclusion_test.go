package replay_test

import (
	"testing"

	"reprise.dev/reprise/batch/replay"
)

func TestConclusion_CleanNeedsEvidence(t *testing.T) {
	t.Parallel()
	clean := func(left replay.Findings) *replay.Verdict {
		return &replay.Verdict{State: replay.VerdictClean, Left: left}
	}
	for name, c := range map[string]struct {
		state   replay.State
		verdict *replay.Verdict
		want    replay.ConclusionKind
	}{
		"judged":             {replay.Done, clean(replay.Findings{}), replay.ConclusionClean},
		"tolerated failures": {replay.Partial, clean(replay.Findings{Failures: 1}), replay.ConclusionClean},
		"no verdict":         {replay.Done, nil, ""},
		"resumed":            {replay.Running, clean(replay.Findings{}), ""},
		"failed":             {replay.Failed, clean(replay.Findings{}), ""},
		"lag":                {replay.Done, clean(replay.Findings{Lag: 1}), replay.ConclusionLagging},
		"rows ahead":         {replay.Done, clean(replay.Findings{Ahead: 1}), replay.ConclusionLagging},
		"empty day": {
			replay.Done,
			&replay.Verdict{State: replay.VerdictOpen, Left: replay.Findings{Usual: 9}},
			replay.ConclusionOpen,
		},
		"unfinished and acknowledged": {
			replay.Done,
			&replay.Verdict{State: replay.VerdictAcknowledged, Left: replay.Findings{Unfinished: true}},
			replay.ConclusionUnjudged,
		},
		"one row kept and the others repaired": {
			replay.Done,
			&replay.Verdict{State: replay.VerdictRepaired, KeptRows: 1, Found: replay.Findings{Wrong: 4}},
			replay.ConclusionRepaired,
		},
		"rows kept and messages missing": {
			replay.Done,
			&replay.Verdict{
				State: replay.VerdictAcknowledged, KeptRows: 2, Left: replay.Findings{Wrong: 2, Missing: 1},
			},
			replay.ConclusionPutOff,
		},
	} {
		if got := (replay.Replay{State: c.state, Verdict: c.verdict}).Conclusion().Kind; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
