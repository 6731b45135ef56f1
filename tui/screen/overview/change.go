package overview

import (
	"context"
	"slices"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/component/chart"
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/component/toast"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/screen/action"
	"reprise.dev/reprise/tui/text"
)

// ChangeCloser is a [Source] that can close the finding of a change of code. The screen offers that if its source is
// one. Both methods refuse if there is more than was seen.
type ChangeCloser interface {
	action.Approver
	AcceptChange(ctx context.Context, seen change.Change, note string) error
	AcknowledgeChange(ctx context.Context, seen change.Change, note string) error
}

// changeOf returns the change behind a finding that needs a person, or nil.
func changeOf(s status.Status, f status.Finding) *change.Change {
	for _, c := range s.Changes {
		if f.Kind == status.Change && c.Name() == f.Subject && c.NeedsPerson() {
			return &c
		}
	}
	return nil
}

// changeKeys returns the keys that close the finding of a change; they are those of a check.
func (m *Model) changeKeys(c change.Change) []key.Binding {
	if _, ok := m.source.(ChangeCloser); !ok {
		return nil
	}
	decide, word := m.env.Keys.Cancel, text.KeyAcknowledge
	if c.Acceptable() {
		word = text.KeyDecide
	}
	decide.SetHelp(decide.Help().Key, m.env.S(word))
	if c.Simulation == "" {
		return []key.Binding{decide}
	}
	return []key.Binding{m.env.Keys.Approve, decide}
}

func (m *Model) closeChange(pressed tea.KeyMsg, c change.Change) tea.Cmd {
	closer, _ := m.source.(ChangeCloser)
	if key.Matches(pressed, m.env.Keys.Approve) {
		return action.Approve(m.env, closer, replay.Replay{ID: c.Simulation}, "")
	}
	return decide(m.env, closer, c)
}

func decide(e *screen.Env, closer ChangeCloser, c change.Change) tea.Cmd {
	const meant = "meant"
	fields := []form.Field{noteField(e)}
	if c.Acceptable() {
		fields = slices.Insert(fields, 0, form.Field{
			Name: "way", Label: e.S(text.ChangeChoice), Value: meant,
			Options: []form.Option{
				{Value: meant, Label: e.S(text.ChangeMeant)}, {Value: "close", Label: e.S(text.ChangeOnlyClose)},
			},
		})
	}
	return e.Form(form.Spec{
		Title:  e.S(text.ChangeTitle, text.Clean(c.Handler)),
		Body:   func(_ form.Values, w int) layout.Block { return changeBody(e, c, w) },
		Fields: fields,
		Focus:  len(fields) - 1,
		Submit: e.S(text.ChangeSubmit),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			do, done := closer.AcknowledgeChange, text.AcknowledgeDone
			if values["way"] == meant {
				do, done = closer.AcceptChange, text.ChangeAccepted
			}
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				if err := do(ctx, c, values["note"]); err != nil {
					return nil, err
				}
				return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: e.S(done, c.Name())}}, nil
			}, ""
		},
	})
}

func changeBody(e *screen.Env, c change.Change, w int) layout.Block {
	body := e.Paragraph(e.Message(c.Headline()), e.Theme.Warn, w)
	if c.Simulation != "" {
		body = append(body, e.Paragraph(e.S(text.ChangeWays, e.Keys.Approve.Help().Key), e.Theme.Text, w)...)
	}
	say := func(all []message.Message) {
		for _, m := range all {
			body = append(body, e.Paragraph(e.Message(m), e.Theme.Muted, w)...)
		}
	}
	for _, member := range c.Differences.Members {
		say([]message.Message{member.Message()})
	}
	body = append(body, chart.When(e.Theme, e.Printer, c.Timeline(c.SeenAt), w)...)
	say(slices.Concat(c.Details(), c.Stances()))
	for _, example := range c.Differences.Examples {
		say([]message.Message{example.Message()})
	}
	return body
}
