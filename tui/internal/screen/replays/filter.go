package replays

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// query applies the filter. It also searches the translated names of states and modes, which the database does not
// have.
func (m *Model) query() query.Replays {
	q := query.Replays{FoldsRepairs: true, FoldsSeries: true}
	if m.filter == "" || m.conclusionFilter() != nil {
		return q
	}
	q.Text = m.filter
	looked := strings.ToLower(strings.TrimPrefix(m.filter, "!"))
	says := func(word string) bool { return strings.Contains(strings.ToLower(word), looked) }
	for _, s := range []record.State{
		record.Queued, record.Running, record.Paused, record.Done, record.Partial,
		record.Failed, record.Cancelled,
	} {
		if _, word, _ := m.env.StateOf(s); says(word) {
			q.States = append(q.States, s)
		}
	}
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		if says(m.env.Mode(mode)) {
			q.Modes = append(q.Modes, mode)
		}
	}
	return q
}

// searchedConclusions have the words by which a filter can select conclusions.
var searchedConclusions = []record.Conclusion{
	{Kind: record.ConclusionClean},
	{Kind: record.ConclusionSettled},
	{Kind: record.ConclusionGone},
	{Kind: record.ConclusionRepaired},
	{Kind: record.ConclusionUndecided},
	{Kind: record.ConclusionAccepted},
	{Kind: record.ConclusionReplaced},
	{Kind: record.ConclusionPutOff},
	{Kind: record.ConclusionLagging},
	{Kind: record.ConclusionUnjudged},
	{Kind: record.ConclusionReverted},
	{Kind: record.ConclusionReverting},
	{Kind: record.ConclusionOpen},
	{Kind: record.ConclusionOpen, Faults: 1},
	{Kind: record.ConclusionOpen, Faults: 2},
}

// conclusionFilter returns nil unless the filter is the whole word of a conclusion. Conclusions are not stored, so the
// list is then filtered in memory, by them and by its ids.
func (m *Model) conclusionFilter() func(record.Replay) bool {
	looked, isNegated := strings.CutPrefix(strings.ToLower(m.filter), "!")
	at := slices.IndexFunc(searchedConclusions, func(conclusion record.Conclusion) bool {
		return strings.TrimLeft(m.env.Conclusion(conclusion), "12 ") == looked
	})
	if at < 0 {
		return nil
	}
	return func(listed record.Replay) bool {
		head := headOf(listed)
		matches := head.conclusion().Kind == searchedConclusions[at].Kind ||
			strings.Contains(strings.ToLower(head.replay.ID), looked)
		return matches != isNegated
	}
}
