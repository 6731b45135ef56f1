package action

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Scheduler lists the schedules and starts their tasks.
type Scheduler interface {
	NextFirings() []record.NextFiring
	// RunNow starts a task; record.ErrHeld names the process that is already running it.
	RunNow(ctx context.Context, task string) (record.Firing, error)
}

// RunNow asks which schedule's task to start now; the given one is preselected.
func RunNow(e *screen.Env, s Scheduler, task string) tea.Cmd {
	field := form.Field{Name: "task", Label: e.S(text.RunNowTask), Value: task}
	for _, n := range s.NextFirings() {
		field.Options = append(field.Options, form.Option{Value: n.Task, Label: text.Clean(n.Task)})
	}
	if len(field.Options) == 0 {
		return e.Tell(toast.Info, text.NextNone)
	}
	return e.Form(form.Spec{
		Title:  e.S(text.RunNowTitle),
		Body:   func(_ form.Values, w int) layout.Block { return e.Paragraph(e.S(text.RunNowWhat), e.Theme.Text, w) },
		Fields: []form.Field{field},
		Submit: e.S(text.RunNowButton),
		Do: func(v form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Quick)
				defer cancel()
				f, err := s.RunNow(ctx, v["task"])
				if err != nil {
					return nil, err
				}
				said := e.S(text.RunNowDone, text.Clean(f.Task))
				if !f.Detail.IsZero() {
					said += " " + e.Message(f.Detail)
				}
				return screen.Changed{Toast: screen.Toast{Kind: toast.Good, Text: said}}, nil
			}, ""
		},
	})
}
