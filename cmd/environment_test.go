package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestP1_Environment_CopySendsNothing: with the configuration of another environment no command that sends does, until
// the copy has its own name.
func TestP1_Environment_CopySendsNothing(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(3)
	if out := s.want(exitDone, "migrate", "--environment", "production").out; !strings.Contains(out, "production") {
		t.Errorf("%s", out)
	}
	s.want(exitDone, "replay", "queue", "--id", "fix", "--positions", "1:3", "--apply")
	here := s.env
	s.env = append(here[:len(here):len(here)], "REPRISE_ENVIRONMENT=staging")
	for _, command := range [][]string{
		{"run"}, {"run", "--once"}, {"sweep"}, {"live"}, {"replay", "run", "fix"}, {"status"},
	} {
		if r := s.want(exitRefused, command...); !strings.Contains(r.errout, "production") ||
			!strings.Contains(r.errout, "staging") {
			t.Errorf("%v: %s", command, r.errout)
		}
	}
	if r := s.run("doctor"); !strings.Contains(r.out, "✗ environment") {
		t.Errorf("doctor: %s", r.out)
	}
	if n := s.provider.Totals().Requests; n != 0 {
		t.Fatalf("%d requests", n)
	}
	if out := s.want(exitDone, "migrate", "--environment", "staging").out; !strings.Contains(out, "was production") {
		t.Errorf("%s", out)
	}
	s.want(exitDone, "replay", "run", "fix")
	if n := s.provider.Totals().Requests; n != 3 {
		t.Errorf("%d requests", n)
	}
	s.want(exitDone, "status")
}
