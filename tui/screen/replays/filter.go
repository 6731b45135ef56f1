package replays

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/internal/repair"
)

// query applies the filter. It also searches the translated names of states and modes, which the database does not
// have.
func (m *Model) query() query.Replays {
	_, knowsRepairs := m.source.(repair.Source)
	q := query.Replays{FoldsRepairs: knowsRepairs, FoldsSeries: true}
	if m.filter == "" || m.conclusionFilter() != nil {
		return q
	}
	q.Text = m.filter
	looked := strings.ToLower(strings.TrimPrefix(m.filter, "!"))
	says := func(word string) bool { return strings.Contains(strings.ToLower(word), looked) }
	for _, s := range []replay.State{
		replay.Queued, replay.Running, replay.Paused, replay.Done, replay.Partial,
		replay.Failed, replay.Cancelled,
	} {
		if _, word, _ := m.env.StateOf(s); says(word) {
			q.States = append(q.States, s)
		}
	}
	for _, mode := range []replay.Mode{replay.Simulate, replay.Apply} {
		if says(m.env.Mode(mode)) {
			q.Modes = append(q.Modes, mode)
		}
	}
	return q
}

// searchedConclusions have the words by which a filter can select conclusions.
var searchedConclusions = []replay.Conclusion{
	{Kind: replay.ConclusionClean},
	{Kind: replay.ConclusionSettled},
	{Kind: replay.ConclusionRepaired},
	{Kind: replay.ConclusionAccepted},
	{Kind: replay.ConclusionReplaced},
	{Kind: replay.ConclusionPutOff},
	{Kind: replay.ConclusionLagging},
	{Kind: replay.ConclusionUnjudged},
	{Kind: replay.ConclusionReverted},
	{Kind: replay.ConclusionReverting},
	{Kind: replay.ConclusionOpen},
	{Kind: replay.ConclusionOpen, Faults: 1},
	{Kind: replay.ConclusionOpen, Faults: 2},
}

// conclusionFilter returns nil unless the filter is the whole word of a conclusion. Conclusions are not stored, so the
// list is then filtered in memory, by them and by its ids.
func (m *Model) conclusionFilter() func(replay.Replay) bool {
	looked, isNegated := strings.CutPrefix(strings.ToLower(m.filter), "!")
	at := slices.IndexFunc(searchedConclusions, func(conclusion replay.Conclusion) bool {
		return strings.TrimLeft(m.env.Conclusion(conclusion), "12 ") == looked
	})
	if at < 0 {
		return nil
	}
	return func(listed replay.Replay) bool {
		head := headOf(listed)
		matches := head.conclusion().Kind == searchedConclusions[at].Kind ||
			strings.Contains(strings.ToLower(head.replay.ID), looked)
		return matches != isNegated
	}
}
