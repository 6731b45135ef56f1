package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	tea "charm.land/bubbletea/v2"
)

// CrashError reports a crash of the dashboard and the file with its details. The terminal is restored; replays are not
// affected.
type CrashError struct {
	Panic any
	File  string // "" if it could not be written
	Stack []byte
}

func (e *CrashError) Error() string {
	if e.File == "" {
		return fmt.Sprintf("the dashboard failed: %v\n%s", e.Panic, e.Stack)
	}
	return fmt.Sprintf("the dashboard failed: %v; particulars are in %s", e.Panic, e.File)
}

// crashed converts a recovered panic to an error, and writes the stack to a private file.
func crashed(dir, version string, value any) *CrashError {
	e := &CrashError{Panic: value, Stack: debug.Stack()}
	if dir == "" {
		dir = os.TempDir()
		if cache, err := os.UserCacheDir(); err == nil {
			dir = filepath.Join(cache, "reprise")
		}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return e
	}
	f, err := os.CreateTemp(dir, "crash-"+time.Now().UTC().Format("20060102T150405Z")+"-*.txt")
	if err != nil {
		return e
	}
	defer f.Close() // a partial file is kept
	if _, err := fmt.Fprintf(f, "reprise %s\npanic: %v\n\n%s", version, value, e.Stack); err == nil {
		e.File = f.Name()
	}
	return e
}

// crashMsg passes a command's panic to the event loop.
type crashMsg struct{ err *CrashError }

// guard converts a panic in a command, or in a command that it returns, to a message.
func (a *app) guard(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	return func() (msg tea.Msg) {
		defer func() {
			if r := recover(); r != nil {
				msg = crashMsg{crashed(a.opts.CrashDir, a.opts.Version, r)}
			}
		}()
		msg = cmd()
		if batch, ok := msg.(tea.BatchMsg); ok {
			for i, c := range batch {
				batch[i] = a.guard(c)
			}
		}
		return msg
	}
}
