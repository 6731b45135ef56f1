package overview

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

// This file turns the status into the lines of the screen.

// entry is a block of the screen: a title or a selectable item.
type entry struct {
	id      string // "": a title
	lines   layout.Block
	to      screen.Go // opened by enter
	leads   bool      // enter opens something
	command string    // shows the same, or settles it
	remedy  string    // what the command does, if it settles it

	// The cells of its line in the table.
	symbol     string
	style      theme.Style
	about, age string
	next       nextStep

	verdict *record.Verdict // of a check
	change  *change.Change  // of code, if it needs a person
	details []message.Message
	ways    remedy.Ways
	// decisions settle a finding that has no dialog of its own.
	decisions []remedy.Decision
	// incident is nil for a finding that stands alone. further has the other findings of that incident.
	incident *record.Incident
	further  []status.Finding
}

// entries returns all entries, most important first.
func (m *Model) entries(w int) []entry {
	e := m.env
	s := m.night.Value
	out := m.needs(w)
	add := func(title bilingual.Text, entries []entry) {
		if len(entries) > 0 {
			out = append(append(out, entry{lines: layout.Block{e.Section(e.S(title), "", w)}}), entries...)
		}
	}
	var active []entry
	for _, a := range s.Active {
		shown := m.activity(a, w)
		shown.incident = m.incidentWith(a.Replay.ID)
		active = append(active, shown)
	}
	add(text.StatusActive, active)
	add(text.OverviewDay, m.lastDay(w))
	if len(s.Nights) > 0 {
		out = append(out, m.nights(w)...)
	}
	var notes []entry
	for _, f := range s.Notes {
		if !isBookkeeping(f) {
			notes = append(notes, m.finding(f, e.Theme.Dot, e.Theme.Muted))
		}
	}
	add(text.StatusNotes, m.tabulate(notes, w))
	return out
}

// isBookkeeping is true for a note that only "reprise status" prints, or that the line of its apply stands for.
func isBookkeeping(note status.Finding) bool {
	return (note.Kind == status.Rotation && note.Count == 0) || note.Apply != ""
}

// needs returns the table of what needs a person. An incident has one line until it is unfolded.
func (m *Model) needs(w int) (rows []entry) {
	e := m.env
	needs := m.night.Value.Needs
	for at, f := range needs {
		isFurther := status.IsFurtherOfIncident(needs, at)
		if isFurther && !m.unfolded[f.Incident] {
			continue
		}
		symbol := e.Theme.Warning
		if f.Follows || isFurther {
			symbol = e.Theme.Dot
		}
		row := m.finding(f, symbol, e.Theme.Warn)
		for later := at + 1; !isFurther && later < len(needs) && status.IsFurtherOfIncident(needs, later); later++ {
			row.further = append(row.further, needs[later])
		}
		if f.Incident != "" && !isFurther {
			row.incident = m.incidentWith(f.Subject)
		}
		row.next = m.nextStepOf(row, f)
		rows = append(rows, row)
	}
	if len(rows) == 0 {
		return nil
	}
	titles := entry{
		about: e.S(bilingual.Text{"WHAT HAPPENED", "O QUE HOUVE"}), age: e.S(bilingual.Text{"WHEN", "QUANDO"}),
		next: nextStep{verb: e.S(bilingual.Text{"NEXT STEP", "PRÓXIMO PASSO"})}, symbol: " ", style: e.Theme.Muted,
	}
	return m.tabulate(slices.Insert(rows, 0, titles), w)
}

// lastDay returns the incidents that have ended. Without any, and while all is well, it says what the checks have
// found.
func (m *Model) lastDay(w int) (rows []entry) {
	e := m.env
	s := m.night.Value
	for _, incident := range slices.Backward(s.Incidents) {
		isOwn := func(a status.Activity) bool { return incident.Has(a.Replay.ID) }
		isNeeded := func(f status.Finding) bool { return f.Incident == incident.Name }
		if incident.Conclusion.Kind == record.ConclusionOpen || slices.ContainsFunc(s.Active, isOwn) ||
			slices.ContainsFunc(s.Needs, isNeeded) || len(incident.Steps) == 0 {
			continue
		}
		symbol, style := history.Mark(e.Theme, incident.Conclusion.Kind)
		// The simulation of a deploy that was rolled back is gone, and with it its line in the list of replays.
		isListed := incident.Conclusion.Kind != record.ConclusionReplaced
		rows = append(rows, entry{
			id: "incident " + incident.Name, incident: &incident, symbol: symbol, style: style,
			about: e.S(text.OverviewResult, text.Clean(incident.Name), e.Conclusion(incident.Conclusion)),
			age:   e.S(text.OverviewAgo, e.Ago(incident.Steps[len(incident.Steps)-1].At)),
			leads: isListed, to: screen.Go{Screen: screen.Replays},
		})
	}
	if len(rows) == 0 && s.Well() && len(s.Fired) > 0 {
		rows = append(rows, entry{
			id: "fired", symbol: " ", style: e.Theme.Muted, about: e.FiredSlots(s, w-margin),
			leads: true, to: screen.Go{Screen: screen.Schedule}, command: showSchedules,
		})
	}
	return m.tabulate(rows, w)
}

// incidentWith returns the incident of a check, a deploy or a replay, or nil.
func (m *Model) incidentWith(member string) *record.Incident {
	for _, incident := range slices.Backward(m.night.Value.Incidents) {
		if incident.Has(member) {
			return &incident
		}
	}
	return nil
}

// margin is the width of cursor, symbol and space.
const margin = 3

// tabulate gives some entries their lines, with aligned columns. An entry without an id has the titles.
func (m *Model) tabulate(rows []entry, w int) []entry {
	const gap = 2
	const mostLines = 2 // of an entry that is not selected
	t := m.env.Theme
	var ageWidth, nextWidth int
	for _, row := range rows {
		if row.age != "" {
			ageWidth = max(ageWidth, text.Width(row.age)+gap)
		}
		if row.next.verb != "" {
			nextWidth = max(nextWidth, text.Width(row.next.shownKey()+row.next.verb)+gap)
		}
	}
	aboutWidth := max(w-margin-ageWidth-nextWidth, 1)
	for i, row := range rows {
		style := t.Text
		verbStyle := t.Text
		if row.id == "" {
			style = t.Muted
			verbStyle = t.Muted
		} else if row.id == m.selected {
			style = t.Bold
			verbStyle = t.Bold
		}
		about := text.WrapWords(row.about, aboutWidth)
		if row.id != m.selected && len(about) > mostLines {
			about = append(about[:mostLines-1], text.Truncate(strings.Join(about[mostLines-1:], " "), aboutWidth))
		}
		body := make(layout.Block, max(len(about), 1))
		for at, line := range about {
			body[at] = style.Render(line)
		}
		next := t.Key.Render(row.next.shownKey()) + verbStyle.Render(row.next.verb)
		body[0] = text.Pad(body[0], aboutWidth) + t.Muted.Render(text.PadLeft(row.age, ageWidth)) +
			text.Pad(strings.Repeat(" ", gap)+next, nextWidth)
		rows[i].lines = m.lay(row.id, row.symbol, row.style, body)
	}
	return rows
}

// lay places an entry's text beside its cursor and symbol.
func (m *Model) lay(id, symbol string, style theme.Style, body layout.Block) layout.Block {
	t := m.env.Theme
	cursor := " "
	if id != "" && id == m.selected {
		cursor = t.Accent.Render(t.Cursor)
	}
	out := make(layout.Block, len(body))
	for i, line := range body {
		out[i] = cursor + style.Render(symbol) + " " + line
		symbol = " "
	}
	return out
}

func (m *Model) finding(f status.Finding, symbol string, style theme.Style) entry {
	e := m.env
	out := entry{
		// A kind may appear both as a task and as a note.
		id: symbol + string(f.Kind) + " " + f.Subject, command: f.Command, details: m.withKeys(f),
		verdict: verdictOf(m.night.Value, f), change: changeOf(m.night.Value, f), decisions: f.Decisions, ways: f.Ways,
		symbol: symbol, style: style, about: e.For(f.Handler).Message(f.What), age: e.FindingAge(f, e.Now()),
	}
	if f.Repair != "" {
		out.about = strings.ReplaceAll(out.about, f.Subject, e.S(text.HistoryRepair, text.Clean(f.Repair)))
	}
	out.to, out.leads = behind(f)
	if out.verdict != nil {
		out.to = faultsScreen(*out.verdict)
		out.ways = remedy.ForVerdict(*out.verdict)
	}
	if out.change != nil {
		out.ways = remedy.ForChange(*out.change)
		if out.change.Simulation != "" {
			out.to = screen.Go{Screen: screen.Diff, Replay: out.change.Simulation}
			out.leads = true
		}
	}
	if f.Command != showSchedules {
		out.remedy = e.S(remedies[f.Kind])
	}
	if f.Repair != "" && strings.Contains(f.Command, f.Subject) {
		out.command = showRepair(f.Repair)
		out.remedy = ""
	}
	return out
}

// withKeys returns the details of a finding. Where they advise a command of the review, they get its keys instead.
func (m *Model) withKeys(f status.Finding) []message.Message {
	k := m.env.Keys
	if f.Kind != status.Uncertain && f.Kind != status.Refused {
		return f.Details
	}
	advice := bilingual.Errorf("in the queue, %s confirms one, %s resends it, and :match FILE settles many by the provider's list",
		"na fila, %s confirma um, %s o reenvia, e :match ARQUIVO resolve muitos pela lista do provedor",
		k.Confirm.Help().Key, k.Resend.Help().Key)
	if f.Kind == status.Refused {
		advice = bilingual.Errorf("in the queue, %s resends one, and %s discards it", "na fila, %s reenvia um, e %s o descarta",
			k.Resend.Help().Key, k.Discard.Help().Key)
	}
	details := slices.Clone(f.Details)
	for i, detail := range details {
		if strings.Contains(detail.String(), "review ") {
			details[i] = message.Of(advice)
		}
	}
	return details
}
