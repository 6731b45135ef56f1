// Package toast shows short messages that disappear by themselves.
package toast

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Kind is how a message is meant.
type Kind int

// The kinds.
const (
	Info Kind = iota
	Good
	Warn
	Bad
)

// Message is one toast. Its text is clean.
type Message struct {
	Kind Kind
	Text string
}

type entry struct {
	Message
	until time.Time
}

// Stack holds the visible messages.
type Stack struct{ entries []entry }

// Add shows a message; errors stay longer. The next message replaces an Info, and repeated messages appear once.
func (s *Stack) Add(m Message, now time.Time) {
	const most = 3
	life := 5 * time.Second
	if m.Kind == Bad || m.Kind == Warn {
		life = 12 * time.Second
	}
	s.entries = slices.DeleteFunc(s.entries, func(e entry) bool { return e.Kind == Info || e.Message == m })
	s.entries = append(s.entries, entry{m, now.Add(life)})
	if len(s.entries) > most {
		s.entries = s.entries[len(s.entries)-most:]
	}
}

// Expire removes expired messages and reports whether there were any.
func (s *Stack) Expire(now time.Time) bool {
	kept := s.entries[:0]
	for _, e := range s.entries {
		if now.Before(e.until) {
			kept = append(kept, e)
		}
	}
	changed := len(kept) != len(s.entries)
	s.entries = kept
	return changed
}

// Clear drops all messages.
func (s *Stack) Clear() { s.entries = nil }

// Empty reports whether there is nothing to show.
func (s *Stack) Empty() bool { return len(s.entries) == 0 }

// Lines returns the messages in w columns and at most h lines, newest last. They have lines of their own, so they cover
// nothing.
func (s *Stack) Lines(t *theme.Theme, w, h int) layout.Block {
	var out layout.Block
	for _, e := range s.entries {
		symbol, style := look(t, e.Kind)
		for i, line := range text.WrapWords(e.Text, max(w-4, 8)) {
			lead := symbol
			if i > 0 {
				lead = " "
			}
			out = append(out, text.Pad(t.HeaderMuted.Render(" ")+style.On(t.Header).Render(lead)+
				t.Header.Render(text.Pad(" "+line, max(w-2, 0))), w))
		}
	}
	return out[max(0, len(out)-h):]
}

func look(t *theme.Theme, k Kind) (symbol string, style theme.Style) {
	switch k {
	case Good:
		return t.Done, t.Good
	case Warn:
		return t.Warning, t.Warn
	case Bad:
		return t.Failed, t.Bad
	case Info:
	}
	return t.Bullet, t.Info
}
