package review

import (
	"cmp"
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// undone reports that decisions were undone.
type undone struct{}

// undo asks whether to undo the last decision from here, or in the log the selected one.
func (m *Model) undo() tea.Cmd {
	last := m.last
	if m.log != nil {
		r, ok := m.log.selected()
		if !ok {
			return nil
		}
		if r.Undone || r.Undoes != 0 {
			return m.env.Tell(toast.Info, text.UndoTwice)
		}
		last = []ledger.DecisionRecord{r}
	}
	switch {
	case m.bulk != nil:
		return m.env.Tell(toast.Warn, text.BulkBusy)
	case len(last) == 0:
		return m.env.Tell(toast.Info, text.UndoNothing)
	}
	return m.env.Form(m.undoing(last))
}

// undoing returns the form for one decision, or for all of one bulk decision.
func (m *Model) undoing(list []ledger.DecisionRecord) form.Spec {
	e, one := m.env, list[0]
	usual := e.S(text.UndoNote) // unless another reason is typed
	what, done := text.UndoWhat, text.UndoDone
	if one.Reason == string(ledger.Refused) {
		what, done = text.RefusedUndo, text.RefusedAgain
	}
	return form.Spec{
		Title: e.N(text.UndoTitle, int64(len(list))),
		Body: func(_ form.Values, width int) layout.Block {
			var body layout.Block
			if len(list) == 1 {
				body = append(e.Facts().Add(text.LabelEffect, screen.Quote(one.Key), e.Theme.Bold).Block(width),
					decision(e, one, width)...)
				body = append(body, "")
			}
			return append(body, e.Paragraph(e.S(what), e.Theme.Text, width)...)
		},
		Fields: []form.Field{{Name: "note", Label: e.S(text.DecideNote), Hint: usual}},
		Submit: e.S(text.UndoButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			note := cmp.Or(values["note"], usual)
			if len(list) > 1 {
				b := &bulk{isUndo: true, total: len(list)}
				for _, r := range list {
					b.todo = append(b.todo, step{Decision: ledger.Decision{
						Key: r.Key, Verdict: ledger.Undo,
						Note: note,
					}, undoes: r.ID})
				}
				return func() (tea.Msg, error) { return screen.Changed{Then: startBulk{b}}, nil }, ""
			}
			return func() (tea.Msg, error) {
				if err := m.takeBack(one.ID, note); err != nil {
					return nil, err
				}
				return screen.Changed{
					Toast: screen.Toast{Kind: toast.Good, Text: e.S(done, text.Clean(one.Key))},
					Then:  undone{},
				}, nil
			}, ""
		},
	}
}

func (m *Model) takeBack(id int64, note string) error {
	ctx, cancel := context.WithTimeout(m.env.Ctx, screen.Quick)
	defer cancel()
	_, err := m.source.Undo(ctx, id, note, m.origin)
	return err
}

// returned reads the data that an undo changed.
func (m *Model) returned() tea.Cmd {
	m.last = nil
	m.list.Hurry()
	m.counts.Hurry()
	return nil
}
