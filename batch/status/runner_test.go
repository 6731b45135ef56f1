package status_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
)

// TestKinds_ForRunners: whoever adds a kind decides here whether it fails a pass and a health ping.
func TestKinds_ForRunners(t *testing.T) {
	t.Parallel()
	counted := strings.Fields(`interrupted stopped archive source live-lag process-gone versions settings clock uncertain
		refused abandoned live-poison replay paused waits stalled gaps slots reports check change`)
	leftOut := []string{"no-runner", "pass"}
	for _, kind := range status.Kinds {
		counts := len(status.Status{Needs: []status.Finding{{Kind: kind}}}.RunnerNeeds()) == 1
		if counts != slices.Contains(counted, string(kind)) || counts == slices.Contains(leftOut, string(kind)) {
			t.Errorf("%s counts for a runner: %v", kind, counts)
		}
	}
}

// TestKinds_HaveAlerts: the alert rules hear of all that needs a person.
func TestKinds_HaveAlerts(t *testing.T) {
	t.Parallel()
	rules, err := os.ReadFile("../../scripts/monitoring/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	// Gaps are a note. The others have rules on metrics of their own.
	heard := []string{"gaps", "uncertain", "abandoned", "check", "clock"}
	for _, m := range regexp.MustCompile(`needs_person\{kind=~?"([^"]+)"`).FindAllSubmatch(rules, -1) {
		heard = append(heard, strings.Split(string(m[1]), "|")...)
	}
	for _, kind := range status.Kinds {
		if !slices.Contains(heard, string(kind)) {
			t.Errorf("no alert for %s", kind)
		}
	}
}
