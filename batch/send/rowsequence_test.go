package send

import (
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

func TestP29_WhichStepsHoldLaterRows(t *testing.T) {
	t.Parallel()
	lenient := slips.Sequence{IsKept: true, HoldsAtDoubt: true}
	strict := slips.Sequence{IsKept: true, HoldsAtDoubt: true, HoldsAtRefusal: true}
	for name, test := range map[string]struct {
		sequence slips.Sequence
		outcome  effectOutcome
		status   ledger.Status
		want     bool
	}{
		"sent":                       {strict, outcomeApplied, ledger.Status{}, false},
		"uncertain":                  {lenient, outcomeUncertain, ledger.Status{}, true},
		"refused":                    {lenient, outcomeRefused, ledger.Status{}, false},
		"refused, and that holds":    {strict, outcomeRefused, ledger.Status{}, true},
		"refused and withdrawn":      {strict, outcomeRefused, ledger.Status{Reason: string(message.Withdrawn)}, false},
		"reserved by another sender": {lenient, outcomeElsewhere, ledger.Status{Execution: "other"}, true},
		"without any sender":         {strict, outcomeElsewhere, ledger.Status{}, false},
	} {
		step := &effectTask{outcome: test.outcome, status: test.status}
		if got := holdsLaterRows(test.sequence, step); got != test.want {
			t.Errorf("%s: holds = %t, want %t", name, got, test.want)
		}
	}
}
