// Package coverage says for which times an export can show that a message did not leave. A lost page and an outage look
// the same, so it only finds the places about which a person must be asked. Times are microseconds since 1970.
package coverage

import (
	"cmp"
	"slices"
)

// A gap between two messages is long if so many effects without a message could have left in it. It is also long if it
// lasts longer than an effect's span, and so many times as long as the median gap.
const (
	effectsOfLongGap = 5
	mediansOfLongGap = 10
)

// Export has the times of an export.
type Export struct {
	// Messages are the times at which its messages left, in order. There is at least one.
	Messages []int64
	// Within is the longest time from an event to its message, as a person has stated it.
	Within int64
	// Delay is the longest such time that the matched messages show.
	Delay int64
	// Lead is the longest time by which a matched message precedes its event, because two clocks differ.
	Lead int64
	// ShortestGap is the time below which the pause between two messages is no gap, however many effects fall into it.
	ShortestGap int64
}

// Gap is a long time without a message. Effects counts those without a message that could have left in it.
type Gap struct{ From, To, Effects int64 }

// Result counts the effects without a message that the export does not cover, each once.
type Result struct {
	Before, After, InGaps int64
	// Gaps begin with those that have the most effects.
	Gaps []Gap
}

// Judge takes the times of the events whose effects have no message, in order.
func (e Export) Judge(events []int64) (r Result) {
	countBefore := func(at int64) int64 {
		count, _ := slices.BinarySearch(events, at)
		return int64(count)
	}
	r.Before = countBefore(e.Messages[0] + e.Lead + 1)
	firstAfter := max(r.Before, countBefore(e.Messages[len(e.Messages)-1]-e.Within+1))
	r.After = int64(len(events)) - firstAfter
	longestUsual := max(e.Within, mediansOfLongGap*e.medianGap())
	counted := r.Before
	for i, to := range e.Messages[1:] {
		from := e.Messages[i]
		if to-from < e.ShortestGap {
			continue
		}
		first := countBefore(from - e.Delay)
		end := countBefore(to + e.Lead + 1)
		if isShort := end-first < effectsOfLongGap && to-from <= longestUsual; isShort || from == to {
			continue
		}
		r.InGaps += max(0, min(end, firstAfter)-max(first, counted))
		counted = max(counted, end)
		r.keep(Gap{From: from, To: to, Effects: end - first})
	}
	return r
}

// BeginsBefore reports whether the export would have a message that left at a time, as far as its beginning shows.
func (e Export) BeginsBefore(at int64) bool { return e.Messages[0]+e.Lead < at }

// LastsUntil reports whether the export was made after a time, as far as its last message shows.
func (e Export) LastsUntil(at int64) bool { return e.Messages[len(e.Messages)-1] >= at }

// keep remembers only the gaps that a person would look at.
func (r *Result) keep(gap Gap) {
	const mostGaps = 3
	r.Gaps = append(r.Gaps, gap)
	slices.SortStableFunc(r.Gaps, func(a, b Gap) int {
		return cmp.Or(cmp.Compare(b.Effects, a.Effects), cmp.Compare(b.To-b.From, a.To-a.From))
	})
	r.Gaps = r.Gaps[:min(len(r.Gaps), mostGaps)]
}

func (e Export) medianGap() int64 {
	gaps := make([]int64, 1, len(e.Messages))
	for i, to := range e.Messages[1:] {
		gaps = append(gaps, to-e.Messages[i])
	}
	slices.Sort(gaps)
	return gaps[(len(gaps)-1)/2]
}
