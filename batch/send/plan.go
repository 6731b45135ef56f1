package send

import (
	"sort"

	"reprise.dev/reprise/batch/message"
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

// planChains begins a plan: it forgets the one before, and puts the tasks of each event in their chains.
func planChains(rules map[string]replay.Rule, chunk []projection.Event, tasks []task) {
	for i := range tasks {
		tasks[i].index, tasks[i].gate, tasks[i].hold = i, nil, nil
	}
	for i := range tasks {
		if t := &tasks[i]; t.rule.After != "" {
			planChain(rules, &chunk[t.event], tasksAt(tasks, t.event), t)
		}
	}
}

// planChain puts a task behind the effects of its event that it comes after.
func planChain(rules map[string]replay.Rule, p *projection.Event, siblings []task, t *task) {
	if t.rule.After == "" || t.outcome != undecided || t.gate != nil {
		return
	}
	g, first := t.ownGate(), prerequisites(rules, siblings, t)
	lacking := len(first) == 0
	if rule := rules[t.rule.After]; lacking && ruledOut(&rule, p) == superseded {
		t.drop(superseded, message.WithdrawnSuperseded)
	}
	for _, f := range first {
		switch planChain(rules, p, siblings, f); {
		case f.wasSent():
		case f.status.Result == ledger.Discarded:
			t.drop(suppressed, message.WithdrawnFollower)
			t.discarded = append(t.discarded, f.effect.Key())
		case f.dropped == message.WithdrawnFollower:
			t.drop(suppressed, message.WithdrawnFollower)
		case f.outcome == barred, f.outcome == suppressed, f.nobodySends():
			lacking = true
		case f.outcome == superseded:
			t.drop(superseded, message.WithdrawnSuperseded)
		default:
			g.follow(f.ownGate())
			t.hold = f.holding(p, t.hold)
		}
	}
	if lacking && t.outcome == undecided {
		t.bar(message.NewError(message.NoPrerequisite(t.effect.Key(), t.rule.After)))
	}
	if t.outcome != undecided {
		t.hold = nil
		g.waits++ // for ever
	}
}

// nobodySends reports whether an event wants an effect that nothing has begun, and that this work leaves alone: the
// handler has changed since the event was read.
func (t *task) nobodySends() bool {
	return t.passive && t.outcome == elsewhere && t.status.Execution == ""
}

// prerequisites returns the effect that a task comes after: the one with its own part, or else all of that kind.
func prerequisites(rules map[string]replay.Rule, siblings []task, t *task) (all []*task) {
	for i := range siblings {
		if f := &siblings[i]; replay.StoredKind(rules, f.effect.Kind) == t.rule.After {
			if f.effect.Part == t.effect.Part {
				return []*task{f}
			}
			all = append(all, f)
		}
	}
	return all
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
