package review

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// After a request the answer is polled often for this time.
const (
	answerWithin = 30 * time.Second
	answerEvery  = time.Second
)

type (
	// requested is the number of requested look-ups.
	requested int64
	// answerDue polls for an answer.
	answerDue struct{ until time.Time }
)

// askProvider requests look-ups for the marked rows, or for the selected one.
func (m *Model) askProvider() tea.Cmd {
	var keys []string
	if m.actsOnMarks() {
		for _, mk := range m.marks.all() {
			keys = append(keys, mk.Key)
		}
	} else if it, ok := m.Selected(); ok && it.Gone == "" {
		keys = append(keys, it.Key)
	}
	if len(keys) == 0 {
		return nil
	}
	source := m.source
	return m.env.Call(screen.Quick, func(ctx context.Context) (tea.Msg, error) {
		asked, err := source.AskProviders(ctx, keys)
		return requested(asked), err
	})
}

func (m *Model) providerAsked(n requested) tea.Cmd {
	if n == 0 {
		return m.env.Tell(toast.Warn, text.AskNobody)
	}
	said := screen.Toast{Kind: toast.Info, Text: m.env.N(text.AskDone, int64(n))}
	return tea.Batch(screen.Send(said), m.lookForAnswer(answerDue{m.env.Local().Add(answerWithin)}))
}

// lookForAnswer reads the data that an answer changes.
func (m *Model) lookForAnswer(due answerDue) tea.Cmd {
	m.list.Hurry()
	m.evidence.Hurry()
	if m.env.Local().After(due.until) {
		return nil
	}
	return m.env.After(answerEvery, due)
}
