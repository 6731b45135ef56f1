package progress

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/chart"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// stages are the stages of an apply: it computes the results of all events, then writes all states, and then sends
// effects. A simulation has one stage, unless its states are folds, which are computed first.
var stages = []struct {
	stage record.Stage
	name  bilingual.Text
}{{record.Projecting, text.StageProjecting}, {record.Writing, text.StageWriting}, {record.Working, text.StageWorking}}

// stageBars has a bar for each stage, so that none goes back when the next stage begins. A simulation with one stage
// has only one, and so has any replay before its start and after its end. Once an apply counts its effects, their bar
// takes the place of all three, because it is all that is left to wait for.
func (m *Model) stageBars(w int, style theme.Style) (out layout.Block) {
	e, r := m.env, m.feed.Value.Replay
	if m.done().CountsEffects() {
		name := e.S(bilingual.Text{"sending", "enviando"}) + " "
		return layout.Block{text.Truncate(e.Theme.Accent.Render(name)+m.bar(w-text.Width(name), style), w)}
	}
	present := -1
	names := make([]string, len(stages))
	var widest int
	for i, s := range stages {
		if s.stage == m.feed.Value.Stage {
			present = i
		}
		if r.Mode == record.Simulate && s.stage == record.Writing {
			s.name = text.StageFolding
		}
		names[i] = e.S(text.StageOf, i+1, len(stages), e.S(s.name)) + " "
		widest = max(widest, text.Width(names[i]))
	}
	if hasStages := r.Mode == record.Apply || r.Staged; !hasStages || r.Summary != nil || r.StartedAt == nil ||
		present < 0 {
		return layout.Block{m.bar(w, style)}
	}
	room := max(w-widest, 4)
	barRoom := max(room-text.Width(m.barLabel()), 4)
	for i, name := range names {
		line := e.Theme.Muted.Render(text.Pad(name, widest))
		switch {
		case i < present:
			line += chart.Bar(e.Theme, 1, 1, barRoom, e.Theme.Good) + e.Theme.Muted.Render("  "+e.S(text.PartDone))
		case i == present:
			line = e.Theme.Accent.Render(text.Pad(name, widest)) + m.bar(room, style)
		default:
			line += chart.Bar(e.Theme, 0, 1, barRoom, style)
		}
		out = append(out, text.Truncate(line, w))
	}
	return out
}

// done returns the completion of the replay.
func (m *Model) done() record.Completion {
	return record.CompletionOf(m.feed.Value.Replay, &m.feed.Value.Progress)
}

// early reports whether an apply has not reached its effects, so that nothing is settled yet.
func (m *Model) early() bool { return m.done().Early }

// counters returns the counts of events in this stage; foreseen: they are predictions.
func (m *Model) counters() (c record.Counters, foreseen bool) {
	p := m.feed.Value
	if p.Replay.Mode == record.Simulate {
		return p.Total, true
	}
	if p.Replay.EffectsOnly() && !m.early() { // no state is written, so none can be called correct
		c = p.Total
		c.Read = max(c.Read, p.Settled)
		return c, true
	}
	for _, part := range p.Partitions {
		c = c.Plus(part.Projection)
	}
	if !m.early() { // the results are known since the states were written
		c.Written, c.Unchanged, c.Newer = p.Total.Written, p.Total.Unchanged, p.Total.Newer
	}
	return c, m.early()
}

// inHand returns the counts of one partition in this stage.
func (m *Model) inHand(p record.Partition) (c record.Counters, done bool) {
	if m.early() {
		return p.Projection, p.ProjectedAll
	}
	c = p.Counters
	c.Read = p.Settled
	return c, p.Done
}
