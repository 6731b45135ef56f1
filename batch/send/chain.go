package send

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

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

// addPrerequisites adds the effects that tasks come after, where this run would not send any: those in the ledger, and
// those that their rule keeps from leaving.
func (s *Sender) addPrerequisites(ctx context.Context, w *work) error {
	var events, kinds []string
	place, asked := map[string]int{}, map[string]bool{}
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.rule.After == "" || len(prerequisites(w.Rules, tasksAt(w.tasks, t.event), t)) > 0 {
			continue
		}
		for _, kind := range replay.KindNames(w.Rules, t.rule.After) {
			if id := t.effect.EventID; !asked[ledger.Key(id, kind)] {
				events, kinds = append(events, id), append(kinds, kind)
				place[id], asked[ledger.Key(id, kind)] = t.event, true
			}
		}
	}
	if len(events) == 0 {
		return nil
	}
	entries, err := s.Ledger.Entries(ctx, events, kinds)
	if err != nil {
		return fmt.Errorf("effects that others come after: %w", err)
	}
	entries = slices.DeleteFunc(entries, func(e ledger.Entry) bool { // no decision will come for these
		return e.Result == ledger.Refused && e.Reason == string(message.Withdrawn)
	})
	more, begun := make([]task, 0, len(entries)), map[string]bool{}
	for _, e := range entries {
		begun[w.threadOf(e.Key)] = true
		t := task{
			event: place[e.EventID], rule: &replay.Rule{}, outcome: elsewhere, passive: true,
			effect: ledger.Effect{EventID: e.EventID, Kind: e.Kind, Part: e.Part},
			status: ledger.Status{Standing: ledger.InFlight, Execution: e.Execution},
		}
		if e.State == ledger.Done {
			t.settle(ledger.Status{Standing: ledger.AlreadyDone, Result: e.Result})
		}
		more = append(more, t)
	}
	for id, event := range place {
		for _, wanted := range w.chunk[event].Effects {
			e, rule := ledger.Effect{EventID: id, Kind: wanted.Kind, Part: wanted.Part}, w.Rules[wanted.Kind]
			o := ruledOut(&rule, &w.chunk[event])
			if o != undecided && asked[ledger.Key(id, e.Kind)] && !begun[w.threadOf(e.Key())] {
				more = append(more, task{event: event, rule: &replay.Rule{}, outcome: o, passive: true, effect: e})
			}
		}
	}
	w.tasks = inOrder(w.tasks, more)
	return nil
}
