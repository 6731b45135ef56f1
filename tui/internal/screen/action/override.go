package action

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Overrider can record that rows are right as they are.
type Overrider interface {
	Override(ctx context.Context, request change.OverrideRequest) (change.Override, error)
}

// Override asks for a note, and records that the row of a key is right as it is.
func Override(e *screen.Env, overrider Overrider, handler, rowKey string) tea.Cmd {
	return e.Form(form.Spec{
		Title: e.S(text.OverrideTitle, text.Clean(rowKey)),
		Body: func(_ form.Values, w int) layout.Block {
			body := e.Paragraph(e.S(text.OverrideWhat, text.Clean(handler)), e.Theme.Text, w)
			for _, warning := range e.Warnings(rowKey) {
				body = append(body, e.Paragraph(warning, e.Theme.Warn, w)...)
			}
			return body
		},
		Fields: []form.Field{NoteField(e, text.OverrideWhy)},
		Submit: e.S(text.OverrideButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			request := change.OverrideRequest{Handler: handler, Keys: []string{rowKey}, Note: values["note"]}
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				override, err := overrider.Override(ctx, request)
				if err != nil {
					return nil, err
				}
				return screen.Changed{Toast: OverrideToast(e, override)}, nil
			}, ""
		},
	})
}

// OverrideToast says whether a new override is in force, or what it still needs.
func OverrideToast(e *screen.Env, override change.Override) screen.Toast {
	if override.AwaitsApproval() {
		return screen.Toast{Kind: toast.Warn, Text: e.S(text.OverrideAwaits, override.Name())}
	}
	return screen.Toast{Kind: toast.Good, Text: e.S(text.OverrideDone, override.Name(), e.Int(override.Keys))}
}

// NoteField is the field "note" of a decision. It must not be empty, and hint says what belongs in it.
func NoteField(e *screen.Env, hint bilingual.Text) form.Field {
	return form.Field{
		Name: "note", Label: e.S(text.AcknowledgeNote), Hint: e.S(hint),
		Check: func(note string) string {
			if note == "" {
				return e.S(hint)
			}
			return ""
		},
	}
}
