package action

import (
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// CanRevert reports whether a replay is an apply that is not running.
func CanRevert(r record.Replay) bool {
	switch r.State {
	case record.Done, record.Partial, record.Failed, record.Cancelled, record.Paused,
		"": // "": unknown; the database decides
		return r.Mode != record.Simulate
	case record.Running, record.Queued:
	}
	return false
}

// Revert asks for a replay's id before it restores the state from before it. The dialog says that later changes stay,
// and that effects cannot be undone.
func Revert(e *screen.Env, c Controller, r record.Replay) tea.Cmd {
	id := text.Clean(r.ID)
	if !r.Abilities().WritesState {
		return e.Tell(toast.Warn, bilingual.Text{
			"A repair is taken back by its file: reprise repair %s.toml --undo",
			"Um reparo é desfeito pelo arquivo dele: reprise repair %s.toml --undo",
		}, text.Clean(r.Handler))
	}
	if !CanRevert(r) {
		_, word, _ := e.StateOf(r.State)
		if r.Mode == record.Simulate {
			return e.Tell(toast.Warn, text.RevertSimulation, id)
		}
		return e.Tell(toast.Warn, text.ActionNotNow, id, word)
	}
	return e.Form(form.Spec{
		Title: e.S(text.RevertTitle, id),
		Body: func(_ form.Values, w int) layout.Block {
			body := e.Paragraph(e.S(text.RevertWhat)+" "+e.S(text.Withdraws), e.Theme.Text, w)
			if s := r.Summary; s != nil {
				body = append(body, "")
				body = append(body, e.Facts().
					Add(text.LabelChanges, e.S(text.AccountOrders, e.Int(s.Orders), e.Int(s.Changed))).Block(w)...)
				body = append(body, e.Effects(s.Effects, false, w)...)
				for _, sent := range record.SentBy(r, s.Counters) {
					said := e.S(text.RevertNothing, text.Clean(sent.Kind))
					if sent.Correction != "" {
						said = e.S(text.RevertCorrects, text.Clean(sent.Kind), text.Clean(sent.Correction))
					}
					body = append(body, e.Paragraph(said, e.Theme.Muted, w)...)
				}
			}
			return body
		},
		Fields: []form.Field{signature(e, r.ID)},
		Submit: e.S(text.RevertButton),
		Danger: true,
		Do: func(form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				reverted, left, err := c.Revert(e.Ctx, r.ID) // under a throttle it may take any time
				if err != nil {
					return nil, err
				}
				return screen.Changed{Toast: screen.Toast{
					Kind: toast.Good,
					Text: e.S(text.RevertDone, e.Int(reverted), id, e.Int(left)),
				}}, nil
			}, ""
		},
	})
}

// signature is a field for typing an id as a confirmation.
func signature(e *screen.Env, id string) form.Field {
	return form.Field{
		Name: "id", Label: e.S(text.ApproveType, text.Clean(id)),
		Check: func(v string) string {
			if v != id {
				return e.S(text.ApproveMismatch, text.Clean(id))
			}
			return ""
		},
	}
}
