package process

import (
	"os"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestIsDead_HiddenProcess: where the system hides the processes of others, a live one is not taken for dead, a dead
// one is, and a process that cannot see itself is not taken for a later one of its number.
func TestIsDead_HiddenProcess(t *testing.T) {
	child := pgtest.Command(t, "true")
	if err := child.Run(); err != nil {
		t.Fatal(err)
	}
	visible := New()
	proc = t.TempDir()
	defer func() { proc = "/proc" }()

	hidden := New()
	if IsDead(visible) {
		t.Errorf("%s lives and is taken for dead", visible)
	}
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	if ended := identity(host, child.Process.Pid, 7); !IsDead(ended) {
		t.Errorf("%s ended and is taken for alive", ended)
	}
	proc = "/proc"
	if IsDead(hidden) {
		t.Errorf("%s lives and is taken for dead", hidden)
	}
	if later := identity(host, os.Getpid(), 7); !IsDead(later) {
		t.Errorf("a later process of the same number is taken for %s", later)
	}
}
