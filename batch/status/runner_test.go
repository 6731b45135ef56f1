package status_test

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
)

// TestKinds_ForRunners: whoever adds a kind decides here whether it fails a pass and a health ping.
func TestKinds_ForRunners(t *testing.T) {
	t.Parallel()
	counted := strings.Fields(`interrupted stopped archive source live-lag process-gone versions settings clock uncertain
		refused abandoned live-poison replay paused waits stalled gaps slots reports check change override owed rotation
		put-off resend`)
	leftOut := []string{"no-runner", "pass"}
	for _, kind := range status.Kinds {
		counts := len(status.Status{Needs: []status.Finding{{Kind: kind}}}.RunnerNeeds()) == 1
		if counts != slices.Contains(counted, string(kind)) || counts == slices.Contains(leftOut, string(kind)) {
			t.Errorf("%s counts for a runner: %v", kind, counts)
		}
	}
}
