package jobqueue

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestIsOwn_HasEveryKind: no runner would restart or remove the jobs of a kind that is missing.
func TestIsOwn_HasEveryKind(t *testing.T) {
	t.Parallel()
	jobs, err := os.ReadFile("../../store/job/jobs.go")
	kinds := regexp.MustCompile(`Kind\(\) string { return "(\w+)"`).FindAllStringSubmatch(string(jobs), -1)
	if len(kinds) == 0 {
		t.Fatal("no kinds of job: ", err)
	}
	for _, kind := range kinds {
		if !strings.Contains(IsOwn, "'"+kind[1]+"'") {
			t.Errorf("IsOwn lacks the kind %s", kind[1])
		}
	}
}
