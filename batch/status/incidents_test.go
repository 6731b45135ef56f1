package status

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/record"
)

func TestGather_HidesNoEffectOfAnotherFault(t *testing.T) {
	t.Parallel()
	needs := []Finding{
		{Kind: Paused, Subject: "apply"},
		{Kind: Source},
		{Kind: Uncertain, Count: 5},
		{Kind: Check, Subject: "night"},
		{Kind: Check, Subject: "another"},
	}
	for uncertain, want := range map[int64]string{
		5: "3: [check paused uncertain source check]", 4: "4: [check paused source uncertain check]",
	} {
		incident := record.Incident{Name: "night", Members: []string{"night", "apply"}, Uncertain: uncertain}
		gathered := Status{Needs: gather(needs, []record.Incident{incident})}
		var kinds []Kind
		for _, f := range gathered.Needs {
			kinds = append(kinds, f.Kind)
		}
		if got := fmt.Sprint(gathered.Causes(), ": ", kinds); got != want {
			t.Errorf("with %d of 5 uncertain effects: got %q, want %q", uncertain, got, want)
		}
	}
}
