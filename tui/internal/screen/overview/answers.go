package overview

import (
	"context"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// closingKeys returns the keys that answer the finding of an entry. Deciding takes the key of "cancel", so it clashes
// with no configured key.
func (m *Model) closingKeys(e entry) []key.Binding {
	switch {
	case m.env.IsReadOnly:
	case e.change != nil:
		return m.keysOf(remedy.ForChange(*e.change))
	case e.verdict.Open():
		return m.keysOf(remedy.ForVerdict(*e.verdict))
	case len(e.decisions) > 0:
		return m.keysOf(nil)
	}
	return nil
}

// keysOf returns the key for a repair if that is advised, the key that keeps a repair file's rows if there are some,
// and the key for the other answers.
func (m *Model) keysOf(ways remedy.Ways) (keys []key.Binding) {
	e := m.env
	if ways.Offer(remedy.Approve) || ways.LeadTo(remedy.InApproval) {
		keys = append(keys, e.Keys.Approve)
	}
	if ways.LeadTo(remedy.InRepairedRows) {
		keep := e.Keys.Override
		keep.SetHelp(keep.Help().Key, e.S(bilingual.Text{"keep the repair", "manter o reparo"}))
		keys = append(keys, keep)
	}
	decide := e.Keys.Cancel
	decide.SetHelp(decide.Help().Key, e.S(bilingual.Text{"decide", "decidir"}))
	return append(keys, decide)
}

// closeFinding opens the dialog that a key asks for on the selected entry.
func (m *Model) closeFinding(pressed tea.KeyPressMsg) tea.Cmd {
	e, _ := m.current()
	k := m.env.Keys
	switch {
	case !key.Matches(pressed, m.closingKeys(e)...):
		return nil
	case e.change != nil && key.Matches(pressed, k.Approve):
		return action.Approve(m.env, m.source, record.Replay{ID: e.change.Simulation}, "")
	case e.change != nil && key.Matches(pressed, k.Override):
		return m.keepRepairedRows(e.change.Simulation, *e.change.Repair.Repaired)
	case e.change != nil:
		return changeDialog{env: m.env, closer: m.source, change: *e.change}.open()
	case !e.verdict.Open():
		return action.Decide(m.env, m.source, e.about, e.decisions)
	case key.Matches(pressed, k.Approve):
		return action.Approve(m.env, m.source, record.Replay{ID: e.verdict.Replay}, e.verdict.Repair.ApplyID)
	case key.Matches(pressed, k.Override):
		return m.keepRepairedRows(e.verdict.Replay, *e.verdict.Left.Repaired)
	}
	return acknowledge(m.env, m.source, *e.verdict)
}

// keepRepairedRows asks for a note, and overrides the rows of a simulation that repair files have written.
func (m *Model) keepRepairedRows(simulation string, rows record.OfRepairs) tea.Cmd {
	e := m.env
	said := e.S(bilingual.Text{
		"You tell checks and repairs to keep the %s {row|rows} that repair %s has written. The finding's other faults stay open. That override can be lifted.",
		"Você diz às verificações e aos reparos que mantenham %s {linha gravada|linhas gravadas} pelo reparo %s. As outras falhas do achado seguem abertas. Essa exceção pode ser suspensa.",
	}, e.Int(rows.Count), text.Clean(strings.Join(rows.Repairs, ", ")))
	return e.Form(form.Spec{
		Title:  e.S(bilingual.Text{"Keep the rows of a repair", "Manter as linhas de um reparo"}),
		Body:   func(_ form.Values, w int) layout.Block { return e.Paragraph(said, e.Theme.Text, w) },
		Fields: []form.Field{action.NoteField(e, text.OverrideWhy)},
		Submit: e.S(text.OverrideButton),
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
				defer cancel()
				override, err := m.source.OverrideRepairedRows(ctx, simulation, values["note"])
				return screen.Changed{Toast: action.OverrideToast(e, override)}, err
			}, ""
		},
	})
}
