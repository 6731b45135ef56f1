package repair

import (
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/theme"
)

var partNames = map[part]bilingual.Text{
	accountPart: {"account", "conta"}, rowsPart: {"rows", "linhas"}, replaysPart: {"inner replays", "replays internos"},
}

// StateOf returns the symbol, the name and the style of a repair's state.
func StateOf(e *screen.Env, r status.Repair) (symbol, word string, style theme.Style) {
	t := e.Theme
	symbol = t.Warning
	style = t.Warn
	switch r.State {
	case status.RepairPlanned:
		symbol = t.Queued
		style = t.Info
	case status.RepairRunning:
		symbol, _, style = e.StateOf(record.Running)
	case status.RepairPaused:
		symbol = t.Paused
	case status.RepairComplete, status.RepairUndone:
		symbol = t.Done
		style = t.Good
	case status.RepairCancelled:
		symbol, _, style = e.StateOf(record.Cancelled)
	case status.RepairPartlyUndone:
		symbol = t.Partial
	case status.RepairNeedsPerson, status.RepairUnfinished:
	}
	return symbol, e.RepairState(r.State), style
}

// Size says how many rows a repair has.
func Size(e *screen.Env, r status.Repair) string {
	return e.S(bilingual.Text{"%s planned {row|rows}", "%s {linha planejada|linhas planejadas}"}, e.Int(r.Rows))
}

// Account shows what needs a person, the commands that go on, and each step.
func Account(e *screen.Env, r status.Repair, w int) (out layout.Block) {
	t := e.Theme
	for _, need := range r.Needs {
		out = append(out, e.Paragraph(t.Warning+" "+e.Message(need), t.Warn, w)...)
	}
	for _, note := range r.Notes {
		out = append(out, e.Paragraph(t.Dot+" "+e.Message(note), t.Text, w)...)
	}
	current := r.Current()
	facts := e.Facts()
	if r.State == status.RepairRunning || r.State == status.RepairPaused {
		facts.Add(text.LabelWaiting, e.Message(current.Waiting), t.Info).Add(text.LabelHolder,
			text.CleanLine(current.Holder))
	}
	if action.CanThrottle(current) && current.Throttle != (record.Throttle{}) {
		facts.Add(text.LabelThrottle, e.Throttle(current.Throttle))
	}
	for i, command := range r.Commands {
		label := bilingual.Text{"next", "a seguir"}
		if i > 0 {
			label = bilingual.Text{"then", "depois"}
		}
		facts.Add(label, text.CleanLine(command), t.Accent)
	}
	out = append(out, facts.Block(w)...)
	out = append(out, e.Section(e.S(bilingual.Text{"Steps", "Passos"}), "", w))
	names := 0
	for _, step := range r.Steps {
		names = min(max(names, text.Width(step.Name)), w/3)
	}
	for _, step := range r.Steps {
		out = append(out, stepLines(e, step, names, w)...)
	}
	return out
}

func stepLines(e *screen.Env, step status.RepairStep, names, w int) layout.Block {
	t := e.Theme
	style := t.Accent
	if step.Uncertain+step.Refused > 0 {
		style = t.Warn
	} else if step.Ended() == step.Planned && !step.MayGrow {
		style = t.Good
	}
	head := t.Bold.Render(text.Pad(text.Clean(step.Name), names)) + "  "
	if step.Planned > 0 {
		const labelWidth = 22
		label := e.S(bilingual.Text{"%s of %s", "%s de %s"}, e.Int(step.Ended()), e.Int(step.Planned))
		if step.MayGrow {
			label += "+"
		}
		head += chart.Bar(t, step.Ended(), step.Planned, max(w-names-2-labelWidth, 4), style) +
			t.Text.Render(text.PadLeft(label, labelWidth))
	}
	said := e.StepOutcomes(step)
	if step.Per != "" {
		said = e.S(bilingual.Text{"one for each %s: %s", "um para cada %s: %s"}, text.Clean(step.Per), said)
	}
	lines := layout.Block{text.Truncate(head, w)}
	room := max(w-names-2, 1)
	for _, line := range append(e.Paragraph(said, t.Text, room), sumLines(e, step, room)...) {
		lines = append(lines, strings.Repeat(" ", names+2)+line)
	}
	return lines
}

// View draws the repair.
func (m *Model) View(w, h int) layout.Block {
	e := m.env
	r := m.repair
	t := e.Theme
	symbol, word, style := StateOf(e, r)
	head := style.Render(symbol+" "+word) + "  " + t.Bold.Render(text.Clean(r.Name)) +
		t.Muted.Render("  "+e.S(text.ModeRepair)+", "+Size(e, r))
	out := layout.Block{text.Truncate(head, w)}
	switch m.shown {
	case rowsPart:
		place := screen.Place(e, m.rowTable.Index(), len(m.rows.Rows()), query.Count{Rows: r.Rows}, m.rows)
		title := bilingual.Text{"Rows; those of groups and the account are as of the last run", "Linhas; grupos e conta são da última execução"}
		out = append(out, e.Section(e.S(title), place, w))
		out = append(out, m.rowTable.View(plannedRows{m}, w, max(h-len(out), 2), true)...)
	case replaysPart:
		out = append(out, e.Section(e.S(bilingual.Text{"Inner replays", "Replays internos"}), "", w))
		out = append(out, m.innerTable.View(innerRows{m}, w, max(h-len(out), 2), true)...)
	default:
		out = append(out, m.account.View(t, r.Name, Account(e, r, w-1), w, max(h-len(out), 1))...)
	}
	return layout.Fit(out, w, h)
}
