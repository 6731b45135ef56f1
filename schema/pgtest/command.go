package pgtest

import (
	"context"
	"errors"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

const (
	// commandLimit allows for a build with a cold cache on a busy machine.
	commandLimit = 10 * time.Minute
	// commandGrace is the time for a process to end, and for its children to close its output.
	commandGrace = 30 * time.Second
)

// Command is [exec.Command] with a deadline. A process that still runs after ten minutes fails the test and is ended,
// and with it every wait for its exit or its output. One that outlives the test is killed.
func Command(t testing.TB, name string, args ...string) *exec.Cmd {
	return commandWithin(t, commandLimit, commandGrace, name, args...)
}

func commandWithin(t testing.TB, limit, grace time.Duration, name string, args ...string) *exec.Cmd {
	// The test's own context ends before its clean-ups, which run and stop processes too.
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = grace
	var late atomic.Bool
	cmd.Cancel = func() error {
		if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return cmd.Process.Kill()
		}
		late.Store(true)
		return cmd.Process.Signal(syscall.SIGQUIT) // a Go program then prints where it hangs
	}
	t.Cleanup(func() {
		cancel()
		if late.Load() { // else a test that expects an error would take this end for it
			t.Errorf("pgtest: %s did not end within %s", cmd, limit)
		}
	})
	return cmd
}
