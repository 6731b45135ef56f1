package overview

import (
	"context"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// answerKind names a dialog that answers a finding. Each has its own key, and none offers another answer.
type answerKind int

const (
	noAnswer answerKind = iota
	repairIt
	keepIt
	keepRepair
	acceptIt
	trustIt
	putItOff
	// decideIt offers the commands of a finding that is neither a check's nor a deploy's.
	decideIt
)

var verbs = map[answerKind]bilingual.Text{
	repairIt: text.KeyRepair, keepIt: text.KeyKeep, keepRepair: text.KeyKeepRepair, acceptIt: text.KeyKeep,
	trustIt: text.KeyTrust, putItOff: text.KeyLater, decideIt: text.KeyDecide,
}

// kindOf returns the dialog in which a way is taken.
func kindOf(way remedy.Way) answerKind {
	switch {
	case way.Place == remedy.InApproval:
		return repairIt
	case way.Place == remedy.InRepairedRows:
		return keepRepair
	case way.Place == remedy.InDecisions:
		return decideIt
	}
	return map[remedy.Action]answerKind{
		remedy.Approve: repairIt, remedy.Keep: keepIt, remedy.Accept: acceptIt, remedy.Trust: trustIt,
		remedy.Acknowledge: putItOff,
	}[way.Action]
}

// answer is a key that works on an entry.
type answer struct {
	kind answerKind
	key  key.Binding
}

// answersTo returns the keys that answer the finding of an entry, each with its verb.
func (m *Model) answersTo(e entry) (answers []answer) {
	if m.env.IsReadOnly {
		return nil
	}
	k := m.env.Keys
	keys := map[answerKind]key.Binding{
		repairIt: k.Approve, keepIt: k.Override, keepRepair: k.Override, acceptIt: k.Override, trustIt: k.Trust,
		putItOff: k.Cancel, decideIt: k.Cancel,
	}
	if e.ways.LeadTo(remedy.InRepairedRows) {
		keys[acceptIt] = k.Accept
	}
	var kinds []answerKind
	if e.change != nil || e.verdict.Open() {
		for _, way := range e.ways {
			kinds = append(kinds, kindOf(way))
		}
	} else if len(e.decisions) > 0 {
		kinds = append(kinds, decideIt)
	}
	// Trust is no advised way where an acceptance ends the doubt too, but a person may still want only that.
	if e.change != nil && e.change.Doubted && e.change.State != change.Broken {
		kinds = append(kinds, trustIt)
	}
	slices.Sort(kinds)
	for _, kind := range slices.Compact(kinds) {
		if binding, hasKey := keys[kind]; hasKey && binding.Enabled() {
			binding.SetHelp(binding.Help().Key, m.env.S(verbs[kind]))
			answers = append(answers, answer{kind, binding})
		}
	}
	return answers
}

// openDialog opens the dialog of an answer that [Model.answersTo] has offered.
func (m *Model) openDialog(e entry, kind answerKind) tea.Cmd {
	switch {
	case kind == decideIt:
		return action.Decide(m.env, m.source, e.about, e.decisions)
	case e.change != nil && kind == repairIt:
		return action.Approve(m.env, m.source, record.Replay{ID: e.change.Simulation}, e.change.Repair.ApplyID)
	case e.change != nil && kind == keepRepair:
		return m.keepRepairedRows(e.change.Simulation, *e.change.Repair.Repaired)
	case e.change != nil:
		return changeDialog{env: m.env, closer: m.source, change: *e.change, answer: kind}.open()
	case kind == repairIt:
		return action.Approve(m.env, m.source, record.Replay{ID: e.verdict.Replay}, e.verdict.Repair.ApplyID)
	case kind == keepRepair:
		return m.keepRepairedRows(e.verdict.Replay, *e.verdict.Left.Repaired)
	case kind == keepIt:
		return keepFaults(m.env, m.source, *e.verdict)
	}
	return putOff(m.env, m.source, *e.verdict)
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
