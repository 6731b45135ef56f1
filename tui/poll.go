package tui

import (
	"errors"
	"io/fs"
	"math"
	"net"
	"strings"
	"syscall"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/feed"
)

// Polling: every second, and after every message, the due data of the current screen is read in commands. Without a
// change nothing is drawn.

type tickMsg struct{}

// pollers returns the visible data sources, including those of the frame.
func (a *app) pollers() []feed.Poller {
	return append([]feed.Poller{a.clock, a.who, a.night}, a.screen().Pollers()...)
}

// poll reads the due data.
func (a *app) poll() tea.Cmd {
	if a.w == 0 || a.h == 0 { // nothing is visible
		return nil
	}
	now := a.env.Local()
	var cmds []tea.Cmd
	for _, p := range a.pollers() {
		if p.Due(now) {
			cmds = append(cmds, p.Read(now))
		}
	}
	return tea.Batch(cmds...)
}

// hurry makes all data due.
func (a *app) hurry() {
	for _, p := range a.pollers() {
		p.Hurry()
	}
}

// tick draws again if the picture changes with time.
func (a *app) tick() tea.Cmd {
	now := a.env.Local()
	if minute := a.env.Now().Unix() / 60; minute != a.minute {
		a.minute = minute
		a.dirty = true
	}
	if a.toasts.Expire(now) || a.screen().Live() || a.away {
		a.dirty = true
	}
	for _, m := range a.modals { // a dialog may show a countdown
		if _, ok := m.(*help); !ok && a.screen().Live() {
			a.dirty = true
		}
	}
	return a.env.After(time.Second, tickMsg{})
}

// read handles the result of a read.
func (a *app) read(msg feed.Result) tea.Cmd {
	if !msg.Same {
		a.dirty = true
	}
	var cmd tea.Cmd
	switch {
	case a.clock.Accept(msg), a.who.Accept(msg), a.night.Accept(msg):
	default:
		cmd = a.broadcast(msg)
	}
	cmd = tea.Batch(cmd, a.announce())
	if every := a.interval(); every != a.every {
		a.every, a.dirty = every, true
	}
	away := a.trouble().Err != nil
	if away && a.clock.Health().Err == nil && !a.away {
		a.clock.Hurry() // find out whether only this list or the whole database fails
	}
	if away != a.away {
		a.away, a.dirty = away, true
		if !away {
			a.toasts.Add(toast.Message{Kind: toast.Good, Text: a.env.S(text.BannerBack)}, a.env.Local())
			a.hurry()
		}
	}
	return cmd
}

// waitingResends implements [screen.Env.WaitingResends].
func (a *app) waitingResends() string {
	for _, note := range a.night.Value.Notes {
		if note.Kind == status.Resend {
			return a.env.Message(note.What)
		}
	}
	return ""
}

// interval returns the maximum age of healthy data, in seconds, from the first poller.
func (a *app) interval() int {
	all := a.screen().Pollers()
	if len(all) == 0 {
		return 0
	}
	return int(math.Ceil(all[0].Pause().Seconds()))
}

// trouble returns the worst state of the visible data: that of the feed with the oldest success. The screen's data come
// first: the frame's are read rarely, and would seem older.
func (a *app) trouble() feed.Health {
	if h := worst(a.screen().Pollers()); h.Err != nil {
		return h
	}
	return worst(a.pollers())
}

func worst(all []feed.Poller) feed.Health {
	var worst feed.Health
	for _, p := range all {
		h := p.Health()
		if h.Err == nil {
			continue
		}
		if worst.Err == nil || h.Good.Before(worst.Good) {
			worst = h
		}
	}
	return worst
}

// innermost returns the root of an error; of several, the last one.
func innermost(err error) error {
	for {
		next := errors.Unwrap(err)
		if many, ok := err.(interface{ Unwrap() []error }); ok && len(many.Unwrap()) > 0 {
			all := many.Unwrap()
			next = all[len(all)-1]
		}
		if next == nil {
			return err
		}
		err = next
	}
}

// reason fits an error into w columns: a short text for a missing server, else the whole error, else its innermost
// part. The outer parts only say what was being done.
func (a *app) reason(err error, w int) string {
	var dial *net.OpError
	if errors.As(err, &dial) && dial.Op == "dial" && dial.Addr != nil {
		address := dial.Addr.String()
		switch {
		case errors.Is(err, fs.ErrNotExist):
			frame := text.Width(a.env.S(text.BannerNoSocket, ""))
			return a.env.S(text.BannerNoSocket, text.Ends(address, max(w-frame, 20)))
		case errors.Is(err, syscall.ECONNREFUSED):
			return a.env.S(text.BannerRefused, text.CleanLine(address))
		}
	}
	all := text.CleanLine(err.Error())
	if short := text.CleanLine(innermost(err).Error()); text.Width(all) > w && strings.HasSuffix(all, short) {
		return short
	}
	return all
}
