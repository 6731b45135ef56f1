package tui

import (
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/toast"
)

// A key belongs to the screen that was visible when it was pressed. A key for a dialog opens it at once, so that the
// next key goes to the dialog. If the dialog's data must be read first, keys are dropped until it opens, with a notice.
// A key that submits a dialog only works once the dialog was visible.

// seen is how long a dialog must be open before a person can have seen it: two frames.
const seen = 2 * time.Second / framesPerSecond

// dialogKeys controls the keys around a dialog.
type dialogKeys struct {
	awaiting int       // dialogs whose data is being read
	turn     int       // number of cancelled ones
	stands   time.Time // when the last dialog opened
	seen     time.Duration
	lost     int64     // dropped keys since the request
	arrived  time.Time // when the keys being handled arrived from the terminal; zero: when they are handled
}

// keysArrived is the time at which the following keys came from the terminal. It waits in the same queue as they do, so
// that a busy dashboard cannot give a key the time of a later one.
type keysArrived time.Time

// openDialog opens a dialog.
func (a *app) openDialog(m modal.Modal) {
	a.modals = append(a.modals, m)
	a.toasts.Clear()
	a.dialog.stands, a.dialog.lost = a.env.Local(), 0
	a.dirty = true
}

// awaited is the result of a command that opens a dialog.
type awaited struct {
	turn int
	msg  tea.Msg
}

func (a *app) await(cmd tea.Cmd) tea.Cmd {
	a.dialog.awaiting++
	a.dialog.lost = 0
	turn := a.dialog.turn
	return func() tea.Msg { return awaited{turn, cmd()} }
}

func (a *app) awaitedCame(m awaited) tea.Cmd {
	if m.turn != a.dialog.turn { // cancelled
		return nil
	}
	a.dialog.awaiting--
	lost := a.dialog.lost
	cmd := a.update(m.msg)
	if lost > 0 {
		a.dropped(lost)
	}
	return cmd
}

// keyBeforeDialog drops a key that was meant for a dialog that is not open yet; esc cancels the dialog.
func (a *app) keyBeforeDialog(msg tea.KeyPressMsg) tea.Cmd {
	if key.Matches(msg, a.env.Keys.Back) {
		a.dialog.awaiting = 0
		a.dialog.turn++
		a.toasts.Clear()
		return nil
	}
	a.dropped(1)
	return nil
}

// dropped reports dropped keys.
func (a *app) dropped(n int64) {
	a.dialog.lost += n
	a.toasts.Add(toast.Message{Kind: toast.Warn, Text: a.env.N(text.KeysDropped, a.dialog.lost)}, a.env.Local())
}

// unseen reports whether the top dialog was not visible yet when the last keys arrived.
func (a *app) unseen() bool {
	arrived := a.env.Local()
	if !a.dialog.arrived.IsZero() { // a busy machine handles keys long after their arrival
		arrived = a.dialog.arrived
	}
	return arrived.Sub(a.dialog.stands) < a.dialog.seen
}
