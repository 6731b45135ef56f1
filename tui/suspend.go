package tui

import (
	"os"

	tea "charm.land/bubbletea/v2"
	"golang.org/x/sys/unix"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
)

// suspend stops the process like any other program in a shell. Without a shell that could continue it (a session with
// the dashboard as its only program), the system would ignore the stop and bubbletea would wait for ever, so it is
// refused there.
func (a *app) suspend() tea.Cmd {
	parent, err := unix.Getsid(os.Getppid())
	if own, _ := unix.Getsid(0); err != nil || parent != own {
		return a.env.Tell(toast.Warn, text.NoSuspend)
	}
	return tea.Suspend
}
