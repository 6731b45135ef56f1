// Package keys defines all keys of the dashboard with their help texts.
package keys

import (
	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Map holds all key bindings. A key has the same meaning everywhere.
type Map struct {
	// Everywhere
	Screen, Help, Filter, Command, Copy, Explain, Refresh, Back, Quit, Suspend key.Binding
	// Everywhere, if the dashboard may stop sending
	Stop key.Binding
	// In lists and texts
	Up, Down, PageUp, PageDown, Top, Bottom, Left, Right, Focus, Match key.Binding
	// Of a replay
	Open, New, Pause, Resume, Cancel, Approve, Revert, ToProgress, ToDiff, ToFailures key.Binding
	// Progress
	Counts, View, Throttle key.Binding
	// Lists with columns, each of which has a letter too
	Sort key.Binding
	// Diff
	Show, History, Differs, Export, Override key.Binding
	// Overview
	Trust, Accept key.Binding
	// Schedule
	RunNow key.Binding
	// Effects
	ToEffects, Outcome, ToRun key.Binding
	// The history of an order
	ToPayload key.Binding
	// Review
	Confirm, Resend, Discard, Undo, Ask, Mark, MarkAll, Unmark, Kind, Reason, OnlyRun, Log, Item, Pager key.Binding
	MarkRange                                                                                           key.Binding
	// In forms
	Next, Previous, Submit, Finish, Choose, Dismiss, Yes, No key.Binding
}

// New makes the map with its help in one language.
func New(p *text.Printer) *Map {
	b := func(shown string, help bilingual.Text, keys ...string) key.Binding {
		return key.NewBinding(key.WithKeys(keys...), key.WithHelp(shown, p.S(help)))
	}
	return &Map{
		Screen:  b("0-6", text.KeyScreen, "0", "1", "2", "3", "4", "5", "6"),
		Help:    b("?", text.KeyHelp, "?"),
		Filter:  b("/", text.KeyFilter, "/"),
		Command: b(":", text.KeyCommand, ":"),
		Copy:    b("y", text.KeyCopy, "y"),
		Explain: b("i", text.KeyExplain, "i"),
		Refresh: b("ctrl+r", text.KeyRefresh, "ctrl+r"),
		Back:    b("esc", text.KeyBack, "esc"),
		Quit:    b("q", text.KeyQuit, "q", "ctrl+c"),
		Suspend: b("ctrl+z", text.KeySuspend, "ctrl+z"),
		Stop:    b("!", text.KeyStop, "!"),

		Up:       b("↑ k", text.KeyUp, "up", "k"),
		Down:     b("↓ j", text.KeyDown, "down", "j"),
		PageUp:   b("pgup", text.KeyPageUp, "pgup", "ctrl+b", "ctrl+u"),
		PageDown: b("pgdn", text.KeyPageDown, "pgdown", "ctrl+f", "ctrl+d"),
		Top:      b("g", text.KeyTop, "g", "home"),
		Bottom:   b("G", text.KeyBottom, "G", "end"),
		Left:     b("← h", text.KeyLeft, "left", "h"),
		Right:    b("→ l", text.KeyRight, "right", "l"),
		Focus:    b("tab", text.KeyFocus, "tab"),
		Match:    b("n N", text.KeyMatch, "n", "N"),

		Open:       b("enter", text.KeyOpen, "enter"),
		New:        b("n", text.KeyNew, "n"),
		Pause:      b("p", text.KeyPause, "p"),
		Resume:     b("r", text.KeyResume, "r"),
		Cancel:     b("x", text.KeyCancel, "x"),
		Approve:    b("a", text.KeyApprove, "a"),
		Revert:     b("R", text.KeyRevert, "R"),
		ToProgress: b("o", text.KeyToProgress, "o"),
		ToDiff:     b("d", text.KeyToDiff, "d"),
		ToFailures: b("f", text.KeyToFailures, "f"),

		Counts:   b("enter", text.KeyCounts, "enter"),
		View:     b("v", text.KeyView, "v"),
		Throttle: b("t", bilingual.Text{"throttle", "limitar"}, "t"),

		Sort:    b("s", text.KeySort, "s"),
		Show:    b("c", text.KeyShow, "c"),
		History: b("enter", text.KeyHistory, "enter"),
		Differs: b("t", text.KeyDiffers, "t"),
		Export:  b("e", text.KeyExport, "e"),

		Override: b("r", text.KeyOverride, "r"),

		Trust:  b("t", text.KeyTrust, "t"),
		Accept: b("c", text.KeyKeep, "c"),

		RunNow: b("n", text.KeyRunNow, "n"),

		ToEffects: b("e", text.KeyToEffects, "e"),
		Outcome:   b("← →", text.KeyOutcome, "left", "right", "h", "l"),
		ToRun:     b("p", text.KeyToRun, "p"),

		ToPayload: b("enter", text.KeyToPayload, "enter", "o"),

		Confirm:   b("c", text.KeyConfirm, "c"),
		Resend:    b("r", text.KeyResend, "r"),
		Discard:   b("d", text.KeyDiscard, "d"),
		Undo:      b("z", text.KeyUndo, "z"),
		Ask:       b("a", text.KeyAsk, "a"),
		Mark:      b("space", text.KeyMark, "space"),
		MarkAll:   b("A", text.KeyMarkAll, "A"),
		MarkRange: b("m", bilingual.Text{"mark up to here", "marcar até aqui"}, "m"),
		Unmark:    b("u", text.KeyUnmark, "u"),
		Kind:      b("K", text.KeyKind, "K"),
		Reason:    b("w", text.KeyReason, "w"),
		OnlyRun:   b("e", text.KeyOnlyRun, "e"),
		Log:       b("L", text.KeyLog, "L"),
		Item:      b("← →", text.KeyItem, "left", "right", "h", "l"),
		Pager:     b("o", text.KeyPager, "o"),

		Next:     b("tab", text.KeyNext, "tab", "down"),
		Previous: b("shift+tab", text.KeyPrevious, "shift+tab", "up"),
		Submit:   b("enter", text.KeySubmit, "enter"),
		Finish:   b("ctrl+s", text.KeyFinish, "ctrl+s"),
		Choose:   b("← →", text.KeyChoose, "left", "right", "space"),
		Dismiss:  b("esc", text.KeyDismiss, "esc"),
		Yes:      b(p.S(text.KeyYesKey), text.KeyYes, "y", "s"),
		No:       b("n", text.KeyNo, "n"),
	}
}

// Everywhere are the keys that work on every screen.
func (m *Map) Everywhere() []key.Binding {
	return []key.Binding{m.Screen, m.Help, m.Filter, m.Command, m.Copy, m.Explain, m.Back, m.Refresh, m.Suspend, m.Quit}
}

// Moving are the keys of lists and texts.
func (m *Map) Moving() []key.Binding {
	return []key.Binding{m.Up, m.Down, m.PageUp, m.PageDown, m.Top, m.Bottom, m.Left, m.Right, m.Focus, m.Match}
}
