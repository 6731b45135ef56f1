package overview

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
)

// evidence is what a person needs to decide about the selected finding. It stands below the list.
type evidence struct {
	title  string
	events int64 // how many were compared
	facts  layout.Block
	ways   layout.Block // They stay visible while the facts scroll.
}

// height is the number of lines that show all of the evidence, with its title.
func (v evidence) height() int { return 1 + len(v.facts) + len(v.ways) }

func (e entry) hasEvidence() bool {
	return e.change != nil || e.verdict != nil || e.incident != nil || len(e.details)+len(e.ways) > 0
}

// evidenceOf lays out the evidence of an entry that has some, in w columns.
func (m *Model) evidenceOf(selected entry, w int, airy bool) evidence {
	const scrollBar = 1
	facts := sheet{env: m.env, width: max(w-labelWidth-scrollBar, 1), airy: airy}
	ways := facts
	e := m.env
	shown := evidence{title: e.S(bilingual.Text{"Details", "Detalhes"})}
	// A finding that nothing has happened to yet says more by its facts than by a timeline of one step.
	hasFacts := selected.change != nil || selected.verdict != nil
	hasStory := selected.incident != nil && (len(selected.incident.Steps) > 1 || len(selected.further) > 0 || !hasFacts)
	if hasStory {
		for _, line := range history.Timeline(e.Theme, e.Printer, *selected.incident, w-1-scrollBar) {
			facts.lines = append(facts.lines, " "+line)
		}
	}
	var further []message.Message
	for _, f := range selected.further {
		further = append(further, f.What)
	}
	facts.add(text.EvidenceAlso, facts.listed(further, e.Theme.Warn))
	switch {
	case selected.change != nil:
		shown.title, shown.events = e.S(text.EvidenceTitle, selected.change.Name()), selected.change.Events
		facts.addChange(*selected.change, selected.details)
	case selected.verdict != nil:
		shown.title = e.S(text.EvidenceTitle, text.Clean(selected.verdict.Replay))
		shown.events = selected.verdict.Events
		facts.addVerdict(*selected.verdict, selected.details)
	default:
		facts.add(text.EvidenceRemarks, facts.packed(selected.details, e.Theme.Text))
	}
	if hasStory {
		shown.title = e.S(text.IncidentTitle, text.Clean(selected.incident.Name))
	}
	ways.add(text.EvidenceWays, m.wayLines(selected, ways.width))
	shown.facts, shown.ways = facts.lines, ways.lines
	if airy && len(shown.facts) > 0 {
		shown.facts = append(shown.facts, "")
	}
	return shown
}

// addChange appends the facts of a change, the most telling first: a low window shows only those without scrolling.
func (s *sheet) addChange(c change.Change, details []message.Message) {
	s.speakOf(c.Handler)
	e, t := s.env, s.env.Theme
	if c.State == change.Broken {
		s.add(text.EvidenceError, s.listed(details, t.Bad))
		return
	}
	found := c.Differences
	times := record.Findings{First: found.First, Last: found.Last}.Details(record.Measure{})
	timeline := e.TimelineByDay(chart.Look(t), c.MarkedTimeline(), s.width)
	examples := make([]message.Message, len(found.Examples))
	for i, example := range found.Examples {
		examples[i] = example.Message()
	}
	s.add(text.EvidenceFound, s.packed(found.Counts(), t.Text))
	s.add(text.EvidenceRemarks, s.listed(without(details, times), t.Warn))
	s.add(text.EvidenceWhen, append(s.listed(times, t.Text), timeline...))
	s.add(text.EvidenceVersions, s.listed(c.Stances(), t.Text))
	s.add(text.ChangeMembers, memberTable(e, found.Members, s.width))
	s.add(text.EvidenceExamples, s.listed(examples, t.Text))
	s.add(text.EvidenceOmitted, s.packed(c.Omitted.Counts(), t.Text))
}

// speakOf gives the sheet a handler's word for a key.
func (s *sheet) speakOf(handler string) {
	own := *s.env
	own.Printer = own.For(handler)
	s.env = &own
}

// addVerdict appends the facts of a check.
func (s *sheet) addVerdict(v record.Verdict, details []message.Message) {
	s.speakOf(v.Handler)
	t, left := s.env.Theme, v.Left
	amount := left.Amounts(v.Measure)
	if v.Outdated {
		amount = nil
	}
	times := record.Findings{First: left.First, Last: left.Last}.Details(v.Measure)
	s.add(text.EvidenceFound, s.listed(left.Counts(), t.Text))
	s.add(text.EvidenceAmount, s.listed(amount, t.Text))
	s.add(text.EvidenceWhen, s.listed(times, t.Text))
	s.add(text.EvidenceRemarks, s.listed(without(details, slices.Concat(amount, times)), t.Warn))
	s.add(text.EvidenceOmitted, s.packed(v.NotCompared(), t.Text))
}

// without returns the details of a finding that have no label of their own, so that none is lost or shown twice.
func without(details, labelled []message.Message) []message.Message {
	return slices.DeleteFunc(slices.Clone(details), func(detail message.Message) bool {
		return slices.ContainsFunc(labelled, func(m message.Message) bool { return m.String() == detail.String() })
	})
}

// viewEvidence draws the evidence in w columns and h rows.
func (m *Model) viewEvidence(shown evidence, w, h int) layout.Block {
	const fewestFacts = 2
	e := m.env
	if h-1-len(shown.ways) < min(len(shown.facts), fewestFacts) { // In a very low window the ways scroll too.
		shown.facts, shown.ways = slices.Concat(shown.facts, shown.ways), nil
	}
	roomForFacts := h - 1 - len(shown.ways)
	remark := ""
	switch {
	case len(shown.facts) > roomForFacts && !m.pane.Open:
		remark = e.S(text.EvidenceScroll, e.Keys.Focus.Help().Key)
	case shown.events > 0:
		remark = e.S(text.EvidenceCompared, e.Int(shown.events))
	}
	title := e.FocusedSection(shown.title, remark, w, m.pane.Open)
	return append(m.pane.View(e, layout.Block{title}, m.selected, shown.facts, w, 1+roomForFacts), shown.ways...)
}
