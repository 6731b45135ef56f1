package replays

import (
	"slices"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/paged"
)

// The list has a night or a deploy only once, by its newest replay. This file lays the list out in lines, with the
// replays of an unfolded series beneath it.

// line is a row of the table.
type line struct {
	// replay is the one that the detail shows, and that the keys act on.
	replay record.Replay
	// series is nil for a replay that stands alone, and for a repair.
	series   *record.Series
	isMember bool
	// listed is the index in the list, which the lines of a series share.
	listed int
}

func (l line) isHead() bool { return l.series != nil && !l.isMember }

// id stays the same for a repair or a series when its next replay begins, so that the selection does too.
func (l line) id() string {
	switch {
	case l.isHead():
		return seriesID(l.series)
	case !l.replay.Abilities().StandsAlone:
		return "repair " + l.replay.Handler
	}
	return l.replay.ID
}

func seriesID(series *record.Series) string {
	return "series " + series.Name + " " + series.Replays[0].Handler
}

// isUnderWay reports whether a replay has not ended, or is an apply that has left something open.
func isUnderWay(r record.Replay) bool {
	switch r.State {
	case record.Queued, record.Running, record.Paused:
		return true
	case record.Partial, record.Failed:
		return r.Mode == record.Apply && r.Conclusion().Kind == ""
	case record.Done, record.Cancelled:
	}
	return false
}

// currentOf returns the replay of a series that a person most likely means: one that is under way, else the
// simulation of an open finding, else the newest.
func currentOf(series *record.Series) record.Replay {
	needsRepair := series.Conclusion.Kind == record.ConclusionOpen ||
		series.Conclusion.Kind == record.ConclusionReverted
	hasFinding := func(r record.Replay) bool {
		return r.Verdict.Open() || (series.IsDeploy && needsRepair && r.Mode == record.Simulate)
	}
	at := slices.IndexFunc(series.Replays, isUnderWay)
	if at < 0 {
		at = max(slices.IndexFunc(series.Replays, hasFinding), 0)
	}
	return series.Replays[at]
}

// headOf returns the line of a listed replay while it is folded.
func headOf(listed record.Replay) line {
	if listed.Series == nil {
		return line{replay: listed}
	}
	return line{replay: currentOf(listed.Series), series: listed.Series}
}

// conclusion is empty while the state of the line's replay says more. So a verdict never hides an unfinished apply.
func (l line) conclusion() record.Conclusion {
	hasFailed := l.replay.State == record.Failed || l.replay.State == record.Cancelled
	switch {
	case !l.isHead():
		return l.replay.Conclusion()
	case isUnderWay(l.replay), hasFailed && l.series.Conclusion.Kind == record.ConclusionUnjudged:
		return record.Conclusion{}
	}
	return l.series.Conclusion
}

// name returns the line's text in the column of ids.
func (m *Model) name(l line) string {
	switch {
	case l.isMember:
		return m.env.Theme.Dot + " " + l.replay.ID
	case l.isHead() && len(l.series.Replays) > 1:
		return l.series.Name + " (" + m.env.Int(int64(len(l.series.Replays))) + ")"
	case l.isHead() && l.series.Incident != nil:
		return l.series.Name
	case l.isHead():
		return l.replay.ID
	}
	return strings.TrimPrefix(l.id(), "repair ")
}

// layOut makes the lines anew, after a change of the list or of what is unfolded.
func (m *Model) layOut() {
	m.lines = m.lines[:0]
	for i, listed := range m.list.Rows() {
		head := headOf(listed)
		head.listed = i
		m.lines = append(m.lines, head)
		if head.series == nil || !m.unfolded[head.id()] {
			continue
		}
		for _, member := range head.series.Replays {
			m.lines = append(m.lines, line{replay: member, series: head.series, isMember: true, listed: i})
		}
	}
	m.columns()
	m.table.Sync(rows{m})
}

// inMemory returns all replays of the list, also the folded ones.
func (m *Model) inMemory() (all []record.Replay) {
	for _, listed := range m.list.Rows() {
		if listed.Series == nil {
			all = append(all, listed)
		} else {
			all = append(all, listed.Series.Replays...)
		}
	}
	return all
}

func (m *Model) selectedLine() (line, bool) {
	if at := m.table.Index(); at < len(m.lines) && m.lines[at].id() == m.table.Selected() {
		return m.lines[at], true
	}
	return line{}, false
}

// foldingKey returns the key that unfolds or folds the selected series, if it has more than one replay.
func (m *Model) foldingKey() (key.Binding, bool) {
	selected, _ := m.selectedLine()
	if selected.series == nil || len(selected.series.Replays) < 2 {
		return key.Binding{}, false
	}
	binding := m.env.Keys.Right
	help := text.HistoryUnfold
	if m.unfolded[seriesID(selected.series)] {
		binding = m.env.Keys.Left
		help = text.HistoryFold
	}
	binding.SetHelp(binding.Help().Key, m.env.S(help))
	return binding, true
}

// toggleFolding reports whether the key was the one of [Model.foldingKey].
func (m *Model) toggleFolding(pressed tea.KeyPressMsg) bool {
	binding, canFold := m.foldingKey()
	if !canFold || !key.Matches(pressed, binding) {
		return false
	}
	selected, _ := m.selectedLine()
	id := seriesID(selected.series)
	m.unfolded[id] = !m.unfolded[id]
	m.table.Select(id)
	m.layOut()
	return true
}

// linesWindow lets the list follow a cursor that counts lines.
type linesWindow struct {
	*paged.List[record.Replay]
	lines []line
}

func (w linesWindow) Look(i int, now time.Time) tea.Cmd {
	if i >= len(w.lines) {
		return nil
	}
	return w.List.Look(w.lines[i].listed, now)
}
