package send

import (
	"sort"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// settle converts the ledger's answer to an outcome. An effect that this replay sent before an interruption counts as
// applied.
func (t *task) settle(s ledger.Status) {
	t.status = s
	switch s.Standing {
	case ledger.AlreadyDone:
		switch {
		case s.Result == ledger.Refused:
			t.outcome = refused
		case s.Execution != t.effect.Execution || s.Result == ledger.Discarded:
			t.outcome = registered
		default:
			t.outcome = applied
		}
	case ledger.AlreadyUncertain:
		t.outcome = uncertain
	case ledger.InFlight, ledger.NeedsReview:
		t.outcome = pending
	default:
		t.outcome = undecided
	}
}

// hold is an earlier effect that keeps others from leaving.
type hold struct {
	position int64
	key      string // "": not known, because its event is not read or cannot be processed
	stuck    bool   // it does not end without a person
}

// link is an event of an ordered handler. Links are sorted by key and version.
type link struct {
	event  int
	first  bool  // of its key
	behind *hold // what lies between it and the link before, apart from the chunk's own tasks
}

// gate lets a task leave when all that it depends on is sent. A gate without a task stands for all earlier versions of
// a key.
type gate struct {
	task  *task
	waits int
	next  []*gate
}

func (g *gate) follow(earlier *gate) { g.waits, earlier.next = g.waits+1, append(earlier.next, g) }

// pass returns the tasks that may leave once g is passed.
func (g *gate) pass() (ready []*task) {
	for _, next := range g.next {
		switch next.waits--; {
		case next.waits > 0:
		case next.task != nil:
			ready = append(ready, next.task)
		default:
			ready = append(ready, next.pass()...)
		}
	}
	return ready
}

func (t *task) ownGate() *gate {
	if t.gate == nil {
		t.gate = &gate{task: t}
	}
	return t.gate
}

// holding returns what holds the effects behind t, given the first cause found so far. They all name the same cause, so
// they are woken together.
func (t *task) holding(p *projection.Event, found *hold) *hold {
	own := t.hold
	if own == nil {
		own = &hold{position: p.Position, key: t.effect.Key(), stuck: t.outcome.settled()}
	}
	if found == nil || own.stuck && !found.stuck {
		return own
	}
	return found
}

// plan returns the tasks to send now, corrections among them. Those that must follow others get a hold and a gate,
// pending ones wait, and settled ones are skipped. It does no I/O.
func plan(rules map[string]replay.Rule, chunk []projection.Event, tasks []task, links []link) (ready []*task) {
	planChains(rules, chunk, tasks)
	planOrder(chunk, tasks, links)
	for i := range tasks {
		if t := &tasks[i]; t.outcome == undecided && t.hold == nil && !t.closed {
			ready = append(ready, t)
		}
	}
	return ready
}

// planOrder puts each task behind all that is open of the earlier versions of its key.
func planOrder(chunk []projection.Event, tasks []task, links []link) {
	var earlier *gate
	var cause *hold
	for _, l := range links {
		if l.first {
			cause = nil
		}
		if l.behind != nil {
			nearest := *l.behind
			nearest.stuck = nearest.stuck || cause != nil && cause.stuck
			earlier, cause = &gate{}, &nearest // nothing in this chunk passes it
		}
		through, before, own := &gate{}, cause, tasksAt(tasks, l.event)
		if before != nil {
			through.follow(earlier)
		}
		for i := range own {
			t := &own[i]
			if t.passive || t.outcome.clears() {
				continue
			}
			if before != nil && t.outcome == undecided {
				t.ownGate().follow(earlier)
				t.hold = before
			}
			through.follow(t.ownGate())
			cause = t.holding(&chunk[l.event], cause)
		}
		earlier = through
	}
}

// tasksAt returns the tasks of one event.
func tasksAt(tasks []task, event int) []task {
	from := func(event int) int {
		return sort.Search(len(tasks), func(i int) bool { return tasks[i].event >= event })
	}
	return tasks[from(event):from(event+1)]
}
