package sandbox

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const mark = "REPRISE_SANDBOX"

// Inside reports whether a sandbox started this process.
func Inside() bool { return os.Getenv(mark) != "" }

// Configure sets the configuration of the processes that start from now on.
func (s *Sandbox) Configure(text string) error { return os.WriteFile(s.config(), []byte(text), 0o600) }

func (s *Sandbox) config() string { return filepath.Join(s.Dir, "reprise.toml") }

// Command prepares this program. The end of ctx stops it in good order.
func (s *Sandbox) Command(ctx context.Context, role string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, s.Program, args...)
	c.Dir = s.Dir
	c.Env = append(os.Environ(), mark+"=1", "REPRISE_CONFIG="+s.config(), "XDG_STATE_HOME="+s.Dir,
		"REPRISE_DATABASE_URL="+s.server.URL(database)+"&user="+role)
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
	c.WaitDelay = time.Minute
	return c
}

// Run runs a command, and returns what it printed.
func (s *Sandbox) Run(ctx context.Context, role string, args ...string) (string, error) {
	return output(s.Command(ctx, role, args...))
}

// output takes exit code 3 for success: that something needs a person is the point of the demo.
func output(c *exec.Cmd) (string, error) {
	out, err := c.Output()
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return string(out), err
	}
	if exit.ExitCode() == 3 {
		return string(out), nil
	}
	return "", fmt.Errorf("reprise %s: %w\n%s%s", strings.Join(c.Args[1:], " "), err, out, exit.Stderr)
}

// Kill runs a runner, and kills it when the provider has acted on the nth key that contains match, before it can hear
// the answer. It reports whether it came to that.
func (s *Sandbox) Kill(ctx context.Context, nth int64, match string, args ...string) (bool, error) {
	ctx, kill := context.WithCancel(ctx)
	defer kill()
	var calls atomic.Int64
	dead := make(chan struct{})
	defer close(dead)
	s.Provider.OnRequest(func(key string) {
		if strings.Contains(key, match) && calls.Add(1) >= nth {
			kill()
			<-dead
		}
	})
	defer s.Provider.OnRequest(nil)
	c := s.Command(ctx, Runner, args...)
	c.Cancel = func() error { return c.Process.Kill() }
	if _, err := output(c); calls.Load() < nth {
		return false, err
	}
	return true, nil
}

// Beside runs background for as long as foreground takes. If it fails earlier, foreground is stopped.
func Beside(ctx context.Context, background, foreground func(context.Context) error) error {
	ctx, stop := context.WithCancel(ctx)
	failed := make(chan error, 1)
	go func() {
		defer close(failed)
		if err := background(ctx); ctx.Err() == nil {
			failed <- err
			stop()
		}
	}()
	err := foreground(ctx)
	stop()
	if early := <-failed; early != nil {
		return early
	}
	return err
}
