package setup

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// histories are the sampled events as some key would group them. Each history has the indexes of its events, in order.
type histories struct {
	events []sampled
	groups [][]int
	size   int // events in all groups
}

// group makes histories of some events, by their keys if keyed, and by their values in some places.
func group(events []sampled, some []int, keyed bool, by ...*place) histories {
	h, index := histories{events: events, size: len(some)}, map[string]int{}
	for _, i := range some {
		var name strings.Builder
		if keyed {
			name.WriteString(events[i].key)
		}
		for _, p := range by {
			name.WriteString("\x00" + p.values[i])
		}
		at, known := index[name.String()]
		if !known {
			at, index[name.String()] = len(h.groups), len(h.groups)
			h.groups = append(h.groups, nil)
		}
		h.groups[at] = append(h.groups[at], i)
	}
	return h
}

// long reports whether the histories have one and a half events on average. Single events show no pattern.
func (h histories) long() bool { return h.size*2 >= len(h.groups)*3 }

// beginnings counts the histories that begin with each type.
func (h histories) beginnings() map[string]int {
	begun := map[string]int{}
	for _, g := range h.groups {
		begun[h.events[g[0]].kind]++
	}
	return begun
}

// usual reports whether a number of histories is more than the few that the sample has cut in the middle.
func (h histories) usual(some int) bool { return some > 0 && some*20 >= len(h.groups) }

// opened counts the histories that begin with a type which comes nowhere else, as "placed" does for an order.
// It returns the most frequent of those types too.
func (h histories) opened() (count int, opener string) {
	begun := h.beginnings()
	for _, g := range h.groups {
		for _, i := range g[1:] {
			delete(begun, h.events[i].kind)
		}
	}
	for kind, n := range begun {
		winsTie := n == begun[opener] && kind < opener
		if count += n; n > begun[opener] || winsTie {
			opener = kind
		}
	}
	return count, opener
}

// hasOpener reports whether the histories show that each is one thing's: they go on, and their beginning never returns.
func (h histories) hasOpener() bool {
	count, _ := h.opened()
	return h.usual(count) && !nearlyAll(len(h.groups), h.size)
}

// allOpened reports whether nearly all histories have such a beginning, and go on after it.
func (h histories) allOpened() bool {
	count, _ := h.opened()
	return h.long() && nearlyAll(count, len(h.groups))
}

func (h histories) openedEvidence() error {
	count, opener := h.opened()
	return bilingual.Errorf("%d of %d begin with a type that never comes again, such as %s",
		"%d de %d começam com um tipo que nunca volta, como %s", count, len(h.groups), opener)
}

// repeating counts, for each type, the histories that have it more than once.
func (h histories) repeating() map[string]int {
	repeats, seen := map[string]int{}, map[string]int{}
	for _, g := range h.groups {
		clear(seen)
		for _, i := range g {
			kind := h.events[i].kind
			if seen[kind]++; seen[kind] == 2 {
				repeats[kind]++
			}
		}
	}
	return repeats
}

// steps compares the numbers within each history. It counts the steps of one, and the repeats.
func (h histories) steps(numbers []int64) (byOne, repeated int) {
	for _, g := range h.groups {
		own := make([]int64, len(g))
		for at, i := range g {
			own[at] = numbers[i]
		}
		slices.Sort(own)
		for at := 1; at < len(own); at++ {
			switch own[at] - own[at-1] {
			case 0:
				repeated++
			case 1:
				byOne++
			}
		}
	}
	return byOne, repeated
}

// countedBy reports whether some numbers count the events of each history, as versions do.
func (h histories) countedBy(numbers []int64) bool {
	byOne, repeated := h.steps(numbers)
	return repeated == 0 && byOne > 0 && nearlyAll(byOne, h.size-len(h.groups))
}

// wholeBy returns what shows that the histories are whole: their beginnings, or one of some counters. Else it is nil.
func (h histories) wholeBy(counters []*place) error {
	if h.allOpened() {
		return h.openedEvidence()
	}
	for _, counter := range counters {
		if h.long() && h.countedBy(counter.numbers()) {
			return bilingual.Errorf("%s counts the events of each", "%s conta os eventos de cada uma", counter.path)
		}
	}
	return nil
}

// later returns the histories that are not the first of their key, and counts the keys that have any.
func (h histories) later() (later histories, keys int) {
	later.events = h.events
	seen := map[string]int{}
	for _, g := range h.groups {
		key := h.events[g[0]].key
		if seen[key]++; seen[key] > 1 {
			later.groups, later.size = append(later.groups, g), later.size+len(g)
		}
		if seen[key] == 2 {
			keys++
		}
	}
	return later, keys
}

// single reports whether all events are in one history.
func (h histories) single() bool { return len(h.groups) == 1 }
