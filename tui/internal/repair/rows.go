package repair

import (
	"cmp"
	"slices"
	"strconv"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
)

// outcomeWords has the words for what has become of a row's step, and for the row's standing in the account. An
// unknown one is shown as it is stored.
var outcomeWords = map[string]bilingual.Text{
	"done": {"done", "feito"}, "uncertain": {"uncertain", "incerto"}, "refused": {"refused", "recusado"},
	"given-up": {"given up", "descartado"}, "discarded": {"given up", "descartado"}, "undone": {"undone", "desfeito"},
	"unended": {"to be sent", "a enviar"}, "unsent": {"to be sent", "a enviar"}, "in-flight": {"to be sent", "a enviar"},
	"waiting": {"waits", "espera"}, "skipped": {"skipped", "pulado"}, "sent-before": {"sent before", "enviado antes"},
	"left": {"left alone", "de fora"}, "left-alone": {"left alone", "de fora"}, "left-out": {"left out", "excluída"},
	"redone": {"redone", "refeita"}, "called-right": {"called right", "dada por certa"},
	"unplanned": {"unplanned", "sem plano"}, "half-done": {"half done", "pela metade"},
	"earlier-file": {"earlier file", "arquivo anterior"}, "other-values": {"other values", "outros valores"},
	"returned": {"returned", "voltou"}, "hidden": {"hidden", "escondida"}, "erased": {"erased", "apagada"},
	"partly-undone": {"partly undone", "desfeita em parte"}, "late": {"late", "atrasada"}, "unread": {"unread", "não lida"},
	"own-write": {"own write", "gravação própria"}, "lost-write": {"lost write", "gravação perdida"},
	"still-found": {"still found", "ainda encontrada"},
}

func (m *Model) outcomeCell(outcome string) table.Cell {
	t := m.env.Theme
	cell := table.Cell{Text: cmp.Or(outcome, text.None), Style: t.Muted}
	if words, isKnown := outcomeWords[outcome]; isKnown {
		cell.Text = m.env.S(words)
	}
	switch {
	case outcome == "done":
		cell.Style = t.Good
	case outcome == "refused":
		cell.Style = t.Bad
	case outcome == "uncertain", account.Standing(outcome).IsNamed():
		cell.Style = t.Warn
	}
	return cell
}

// ownSteps leaves out the undos, because a step's own column says that it is undone.
func (m *Model) ownSteps() []status.RepairStep {
	return slices.DeleteFunc(slices.Clone(m.repair.Steps), func(step status.RepairStep) bool { return step.IsUndo })
}

func (m *Model) fitRowColumns() {
	const widestID = 36
	id := table.Column{Title: "ID", Width: 6, Both: true}
	for _, row := range m.rows.Rows() {
		id.Width = min(max(id.Width, text.Width(row.ID)), widestID)
	}
	m.rowTable.Columns = []table.Column{id}
	for i, step := range m.ownSteps() {
		m.rowTable.Columns = append(m.rowTable.Columns, table.Column{
			Title: text.Clean(step.Name), Width: 12,
			Grow: 1, Max: 24, Keep: i,
		})
	}
	m.rowTable.Columns = append(m.rowTable.Columns, table.Column{Title: m.env.S(bilingual.Text{"ACCOUNT", "CONTA"}), Width: 14, Grow: 1, Max: 20})
}

type plannedRows struct{ *Model }

func (r plannedRows) Len() int        { return len(r.rows.Rows()) }
func (r plannedRows) ID(i int) string { return strconv.FormatInt(r.rows.Rows()[i].Position, 10) }

func (r plannedRows) Row(i int) table.Row {
	row := r.rows.Rows()[i]
	cells := []table.Cell{{Text: row.ID, Style: r.env.Theme.Text}}
	for _, step := range r.ownSteps() {
		cells = append(cells, r.outcomeCell(row.Outcomes[step.Name]))
	}
	return table.Row{Cells: append(cells, r.outcomeCell(string(row.Standing)))}
}

type innerRows struct{ *Model }

func (r innerRows) Len() int        { return len(r.repair.Replays) }
func (r innerRows) ID(i int) string { return r.repair.Replays[i].ID }

func (r innerRows) Row(i int) table.Row {
	e := r.env
	inner := r.repair.Replays[i]
	symbol, word, style := e.StateOf(inner.State)
	return table.Row{Cells: []table.Cell{
		{Text: symbol + " " + word, Style: style},
		{Text: inner.ID, Style: e.Theme.Text},
		{Text: e.Mode(inner.Mode), Style: e.Theme.Muted},
		{Text: e.Ago(inner.CreatedAt), Style: e.Theme.Muted},
	}}
}
