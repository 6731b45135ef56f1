package pgtest

import (
	"errors"
	"io"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
)

// observed is a test whose end and failure another test controls.
type observed struct {
	testing.TB
	end    func()
	failed bool
}

func (o *observed) Cleanup(f func())      { o.end = f }
func (o *observed) Errorf(string, ...any) { o.failed = true }

func wantSignalled(t *testing.T, cmd *exec.Cmd, err error) {
	t.Helper()
	if cmd.ProcessState == nil || !cmd.ProcessState.Sys().(syscall.WaitStatus).Signaled() {
		t.Errorf("no signal ended the process: %v", err)
	}
}

// TestCommand_Deadline: each way to wait ends, also for a process that ignores the first signal.
func TestCommand_Deadline(t *testing.T) {
	t.Parallel()
	for name, wait := range map[string]func(*exec.Cmd) error{
		"exit": (*exec.Cmd).Run,
		"pipe": func(cmd *exec.Cmd) error {
			out, err := cmd.StdoutPipe()
			if err := errors.Join(err, cmd.Start()); err != nil {
				return err
			}
			_, err = io.ReadAll(out)
			return errors.Join(err, cmd.Wait())
		},
		"terminal": func(cmd *exec.Cmd) error {
			terminal, err := pty.Start(cmd)
			if err != nil {
				return err
			}
			defer terminal.Close()
			_, err = io.ReadAll(terminal)
			return errors.Join(err, cmd.Wait())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := &observed{TB: t}
			cmd := commandWithin(test, 3*time.Second, time.Millisecond, "sh", "-c", "trap '' QUIT; exec sleep 120")
			wantSignalled(t, cmd, wait(cmd))
			test.end()
			if !test.failed {
				t.Error("the test of a process that hung passed")
			}
		})
	}
}

func TestCommand_EndsWithItsTest(t *testing.T) {
	t.Parallel()
	test := &observed{TB: t}
	cmd := Command(test, "sleep", "120")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	test.end()
	wantSignalled(t, cmd, cmd.Wait())
	if test.failed {
		t.Error("the test failed before the deadline")
	}
}
