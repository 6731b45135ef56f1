package overview

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// View draws the verdict, the entries that fit, and the evidence and remedy of the selected one. Items that need a
// person come first, and are scrolled rather than cut.
func (m *Model) View(w, h int) layout.Block {
	const readable = 120 // keep an age near its text
	full := w
	w = min(w, readable)
	m.width = w
	e := m.env
	if !m.night.Loaded {
		return layout.Fit(layout.Block{"", "  " + e.Theme.Muted.Render(e.S(text.Loading))}, full, h)
	}
	selected, _ := m.current()
	list := m.list(selected, w)
	room := max(h-2, 1)
	var below layout.Block
	if selected.hasEvidence() {
		below = m.evidenceBelow(list, selected, w, room)
		room = min(room-len(below), len(list.lines))
	}
	m.offset = min(max(m.offset, list.to-room), list.from)
	m.offset = max(0, min(m.offset, len(list.lines)-room))
	body := append(layout.Fit(list.lines[m.offset:], w, room), below...)
	out := layout.Block{m.verdict(w, len(list.lines) > m.offset+room)}
	out = append(out, layout.Fit(body, w, max(h-2, 1))...)
	return layout.Fit(append(out, m.remedy(selected, w)), full, h)
}

// entryList has the lines of all entries.
type entryList struct {
	lines    layout.Block
	from, to int   // the lines of the selected entry
	ends     []int // the line after each entry that is no title
}

func (m *Model) list(selected entry, w int) entryList {
	var list entryList
	for _, entry := range m.entries(w) {
		if selectable(entry) && entry.id == selected.id {
			list.from, list.to = len(list.lines), len(list.lines)+len(entry.lines)
		}
		list.lines = append(list.lines, entry.lines...)
		if selectable(entry) {
			list.ends = append(list.ends, len(list.lines))
		}
	}
	if m.index == 0 { // keep its title visible
		list.from = 0
	}
	return list
}

// evidenceBelow shares the room between the list and the evidence, and draws the evidence. The list keeps the selected
// entry, and up to a third of the room for what needs a person: one finding must not hide the others.
func (m *Model) evidenceBelow(list entryList, selected entry, w, room int) layout.Block {
	const lowest = 2 // the title and one line
	airy := m.evidenceOf(selected, w, true)
	if len(list.lines)+airy.height() <= room {
		return m.viewEvidence(airy, w, airy.height())
	}
	shown := m.evidenceOf(selected, w, false)
	listHeight := list.to - list.from
	needs := len(m.needs(w)) - 1 // The first entry has the titles.
	for i, end := range list.ends {
		staysVisible := end <= room-shown.height() || (i < needs && end <= room/3)
		if staysVisible {
			listHeight = max(listHeight, end)
		}
	}
	if room-listHeight < lowest {
		return nil
	}
	return m.viewEvidence(shown, w, room-listHeight)
}

// verdict sums up the night in one line.
func (m *Model) verdict(w int, more bool) string {
	e, s := m.env, m.night.Value
	t := e.Theme
	line := t.Good.Render(t.Done + " " + e.S(text.StatusWell))
	if !s.Well() {
		line = t.Warn.Render(t.Warning + " " + e.N(text.StatusNeeds, s.Causes()))
	}
	next := e.S(text.OverviewNothingNext)
	if all := upcoming(s); s.Still() {
		next = e.S(text.OverviewStill)
	} else if len(all) > 0 {
		next = e.S(text.OverviewNext, text.Truncate(text.Clean(all[0].Task), 24), e.Until(all[0].Next, e.Now()))
	}
	if more {
		next = e.S(text.OverviewMore, e.Keys.Down.Help().Key) + " " + t.Dot + " " + next
	}
	return text.Spread(line, t.Muted.Render(" "+next), w)
}

// remedy describes what enter opens, and the equivalent command.
func (m *Model) remedy(selected entry, w int) string {
	e := m.env
	t := e.Theme
	opens, command := "", ""
	if selected.leads {
		opens = t.Key.Render(e.Keys.Open.Help().Key) + " " + t.Muted.Render(e.S(selected.to.Screen.Name()))
	}
	if selected.command != "" {
		said, room := "$ "+text.CleanLine(selected.command), max(w-text.Width(opens)-4, 8)
		if labelled := selected.remedy + ": " + said; selected.remedy != "" && text.Width(labelled) <= room {
			said = labelled
		}
		command = t.Muted.Render(text.Truncate(said, room))
	}
	return text.Spread(" "+opens, command+" ", w)
}

// activity describes an unfinished replay: progress, speed and time left, or the reason for waiting.
func (m *Model) activity(a status.Activity, w int) entry {
	e, r := m.env, a.Replay
	t := e.Theme
	symbol, word, style := e.ActivityOf(r, a.Does)
	if symbol == t.Warning { // the warning is above, where it is counted
		symbol = t.Queued
	}
	pace := []string{}
	if sent := e.Sent(a.Completion); sent != "" {
		pace = append(pace, sent)
	}
	if left := e.Left(a.Completion, a.Speed); left != "" {
		pace = append(pace, left)
	}
	if rate := e.Rate(a.Completion, a.Speed); rate != "" {
		pace = append(pace, rate)
	}
	if beside := e.BesideSent(a.Completion); beside != "" && a.Completion.CountsEffects() {
		pace = append(pace, beside)
	}
	id := "replay " + r.ID
	name := t.Text
	if id == m.selected {
		name = t.Bold
	}
	share := text.PadLeft(e.Completion(a.Completion), 8)
	room := w - margin
	names := min(max(room/3, 16), 40)
	line := name.Render(text.Pad(text.Ends(history.Name(e.Printer, r), names), names)) + " " +
		t.Muted.Render(text.Pad(e.Mode(r.Mode), 8)) + " " + style.Render(text.Pad(word, 10)+" ")
	bar := min(room-text.Width(line)-text.Width(share)-1, 40)
	if bar >= 6 {
		line += chart.Bar(t, a.Completion.Part, a.Completion.Whole, bar, style)
	}
	body := layout.Block{line + t.Bold.Render(share)}
	if len(pace) > 0 {
		said := strings.Join(pace, " "+t.Dot+" ")
		if text.Width(body[0])+text.Width(said)+2 <= room {
			body[0] += "  " + t.Muted.Render(said)
		} else {
			body = append(body, t.Muted.Render(text.Truncate(said, room)))
		}
	}
	if !r.Waiting.IsZero() && !text.ExplainsWait(m.night.Value.Needs, r.ID) {
		body = append(body, e.Paragraph(e.Message(r.Waiting), t.Info, room)...)
	}
	command := "reprise replay show " + r.ID
	if !r.Abilities().StandsAlone {
		command = showRepair(r.Handler)
	}
	return entry{
		id: id, lines: m.lay(id, symbol, style, body), leads: true,
		to: screen.Go{Screen: screen.Progress, Replay: r.ID}, command: command,
	}
}

func showRepair(name string) string { return "reprise repair --list " + shellword.Quote(name) }

// upcoming returns the next firings, soonest first.
func upcoming(s status.Status) []record.NextFiring {
	return slices.SortedFunc(slices.Values(s.Next), func(a, b record.NextFiring) int { return a.Next.Compare(b.Next) })
}

// Still removes the times that change constantly, so that nothing is drawn while nothing happens.
func Still(s status.Status) status.Status {
	s.At, s.Since = time.Time{}, time.Time{}
	s.Hosts, s.Active = slices.Clone(s.Hosts), slices.Clone(s.Active)
	for i := range s.Hosts {
		s.Hosts[i].SeenAt = time.Time{}
	}
	for i := range s.Active {
		s.Active[i].Speed.Still = 0
	}
	return s
}
