package record_test

import (
	"testing"

	"reprise.dev/reprise/batch/record"
)

func TestConclusion_CleanNeedsEvidence(t *testing.T) {
	t.Parallel()
	clean := func(left record.Findings) *record.Verdict {
		return &record.Verdict{State: record.VerdictClean, Left: left}
	}
	for name, c := range map[string]struct {
		state   record.State
		verdict *record.Verdict
		want    record.ConclusionKind
	}{
		"judged":             {record.Done, clean(record.Findings{}), record.ConclusionClean},
		"tolerated failures": {record.Partial, clean(record.Findings{Failures: 1}), record.ConclusionClean},
		"no verdict":         {record.Done, nil, ""},
		"resumed":            {record.Running, clean(record.Findings{}), ""},
		"failed":             {record.Failed, clean(record.Findings{}), ""},
		"lag":                {record.Done, clean(record.Findings{Lag: 1}), record.ConclusionLagging},
		"rows ahead":         {record.Done, clean(record.Findings{Ahead: 1}), record.ConclusionLagging},
		"empty day": {
			record.Done,
			&record.Verdict{State: record.VerdictOpen, Left: record.Findings{Usual: 9}},
			record.ConclusionOpen,
		},
		"unfinished and acknowledged": {
			record.Done,
			&record.Verdict{State: record.VerdictAcknowledged, Left: record.Findings{Unfinished: true}},
			record.ConclusionUnjudged,
		},
		"one row kept and the others repaired": {
			record.Done,
			&record.Verdict{State: record.VerdictRepaired, KeptRows: 1, Found: record.Findings{Wrong: 4}},
			record.ConclusionRepaired,
		},
		"rows kept and messages missing": {
			record.Done,
			&record.Verdict{
				State: record.VerdictAcknowledged, KeptRows: 2, Left: record.Findings{Wrong: 2, Missing: 1},
			},
			record.ConclusionPutOff,
		},
	} {
		if got := (record.Replay{State: c.state, Verdict: c.verdict}).Conclusion().Kind; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
