package send

import (
	"fmt"
	"slices"
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// The model check runs the real plan and its dependencies in every interleaving of workers that share the three
// versions of a key, with every answer of the provider, decisions and crashes. The tests of package engine hold the
// statements to the rules of [model.holds].

const versions = 3

type (
	rowState byte
	place    byte // of an event, for one worker
	step     byte
)

const (
	free rowState = iota // no row, or given back
	flying
	inDoubt // or refused
	cleared
)

const (
	gone place = iota // counted, or not its own
	unread
	queued
)

const (
	idle step = iota
	hasLooked
	hasPlaced
)

type worker struct {
	at      [versions]place
	step    step
	chunk   [versions]bool
	seen    [versions]rowState // at its look
	barrier [versions]bool
	call    [versions]rowState // free: none made; inDoubt: ended without success
}

type model struct {
	ledger  [versions]rowState
	workers [2]worker
}

// holds mirrors blockerOfEventSQL, without one of its rules.
func (m model) holds(v int, without string) bool {
	owed := func(p place) bool { return m.workers[0].at[v] == p || m.workers[1].at[v] == p }
	return m.ledger[v] != cleared && (owed(unread) && without != "unread" || owed(queued) && without != "queue" ||
		m.ledger[v] != free && without != "ledger")
}

// mayCall returns the versions that the plan lets a worker call.
func (w worker) mayCall() (calls []int) {
	chunk := make([]projection.Event, versions)
	var tasks []effectTask
	var links []sequencedEvent
	for v := range versions {
		if !w.chunk[v] {
			continue
		}
		outcomes := [...]effectOutcome{
			free: outcomeUnsent, flying: outcomePending, inDoubt: outcomeUncertain, cleared: outcomeSettledBefore,
		}
		tasks = append(tasks, effectTask{eventIndex: v, rule: &record.Rule{}, outcome: outcomes[w.seen[v]]})
		if links = append(links, sequencedEvent{eventIndex: v, isFirstOfKey: len(links) == 0}); w.barrier[v] {
			links[len(links)-1].outsideBlocker = &blockingEffect{}
		}
	}
	for ready := planChunk(nil, chunk, tasks, []keySequence{{events: links}}); len(ready) > 0; ready = ready[1:] {
		if t := ready[0]; w.call[t.eventIndex] == free {
			calls = append(calls, t.eventIndex)
		} else if w.call[t.eventIndex] == cleared {
			ready = append(ready, t.plan.node.markSent()...)
		}
	}
	return calls
}

func (m model) next(without string) (all []model) {
	for v, row := range m.ledger {
		abandoned := row == flying && m.workers[0].call[v] != flying && m.workers[1].call[v] != flying
		for _, to := range []rowState{free, inDoubt, cleared} { // by a person, a sweep, or a detached call
			if n := m; abandoned || row == inDoubt && to != free {
				n.ledger[v] = to
				all = append(all, n)
			}
		}
	}
	for i := range m.workers {
		all = append(all, m.stepsOf(i, without)...)
	}
	return all
}

func (m model) stepsOf(i int, without string) (all []model) {
	do := func(change func(n *model, w *worker)) {
		n := m
		change(&n, &n.workers[i])
		all = append(all, n)
	}
	do(func(_ *model, w *worker) { *w = worker{at: w.at} }) // a crash
	switch w := m.workers[i]; w.step {
	case idle:
		for some := 1; some < 1<<versions; some++ {
			do(func(_ *model, w *worker) {
				for v := range versions {
					if some>>v&1 == 1 && w.at[v] != gone {
						w.step, w.chunk[v], w.seen[v] = hasLooked, true, m.ledger[v]
					}
				}
			})
		}
	case hasLooked:
		do(func(_ *model, w *worker) {
			held := false
			for v := range versions {
				w.barrier[v], held = w.chunk[v] && held, !w.chunk[v] && (held || m.holds(v, without))
			}
			w.step = hasPlaced
		})
	case hasPlaced:
		for _, v := range w.mayCall() {
			if m.ledger[v] == free {
				do(func(n *model, w *worker) { n.ledger[v], w.call[v] = flying, flying })
			}
		}
		if v := slices.Index(w.call[:], flying); v >= 0 {
			for _, to := range []rowState{free, inDoubt, cleared} {
				do(func(n *model, w *worker) { n.ledger[v], w.call[v] = to, max(to, inDoubt) })
			}
		}
		do(func(_ *model, w *worker) { w.record() })
	}
	return all
}

func (w *worker) record() {
	for v := range versions {
		if w.seen[v] >= inDoubt || w.call[v] == cleared {
			w.at[v] = gone
		} else if w.chunk[v] {
			w.at[v] = queued
		}
	}
	*w = worker{at: w.at}
}

// explore returns the number of states, and an error if an effect can overtake another one or wait for ever.
func explore(start model, without string) (int, error) {
	states, number, before := []model{start}, map[model]int{start: 0}, [][]int{nil}
	for i := 0; i < len(states); i++ {
		for v := 1; v < versions; v++ {
			if l := states[i].ledger; l[v] != free && l[v-1] != cleared {
				return i, fmt.Errorf("version %d has overtaken: %+v", v+1, states[i])
			}
		}
		for _, n := range states[i].next(without) {
			at, known := number[n]
			if !known {
				at = len(states)
				states, number[n], before = append(states, n), at, append(before, nil)
			}
			before[at] = append(before[at], i)
		}
	}
	end, reached := number[model{ledger: [versions]rowState{cleared, cleared, cleared}}]
	ends := make([]bool, len(states))
	for open := []int{end}; reached && len(open) > 0; open = open[1:] {
		if !ends[open[0]] {
			ends[open[0]], open = true, append(open, before[open[0]]...)
		}
	}
	if stuck := slices.Index(ends, false); stuck >= 0 {
		return len(states), fmt.Errorf("never ends: %+v", states[stuck])
	}
	return len(states), nil
}

func TestP19_Model(t *testing.T) {
	t.Parallel()
	owning := func(a, b [versions]place) model { return model{workers: [2]worker{{at: a}, {at: b}}} }
	partitions := owning([versions]place{unread, gone, unread}, [versions]place{gone, unread, gone})
	for name, start := range map[string]model{
		"two partitions":  partitions,
		"replay and live": owning([versions]place{unread, unread, gone}, [versions]place{gone, unread, unread}),
	} {
		states, err := explore(start, "")
		if t.Logf("%s: %d states", name, states); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, rule := range []string{"unread", "queue", "ledger"} {
		if _, err := explore(partitions, rule); err == nil {
			t.Errorf("the model holds without the rule %q", rule)
		}
	}
}
