package send

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// read gets all that the plan depends on: the ledger's rows, the corrections that follow from them, and approvals.
func (s *Sender) read(ctx context.Context, w *work) error {
	if err := s.findOwed(ctx, w, w.steps.look); err != nil {
		return err
	}
	planChains(w.Rules, w.chunk, w.tasks) // a follower that is dropped needs no approval
	return s.screen(ctx, w.Run, w.chunk, w.tasks)
}

// findOwed finds what the events still owe: their effects and corrections, each under the rule of its own kind.
func (s *Sender) findOwed(ctx context.Context, w *work, look func(*Sender, context.Context, *work) error) error {
	for {
		w.keepToLeft()
		if err := look(s, ctx, w); err != nil {
			return err
		}
		w.leavePassive()
		if w.findThreads(); len(w.threads) == 0 {
			break
		}
		more, err := s.corrections(ctx, w)
		if err != nil {
			return err
		}
		compareWithLast(w.tasks, w.threads)
		w.tasks, w.threads = inOrder(w.tasks, more), nil
	}
	w.clearAcceptedDifferences()
	for i := range w.tasks {
		if t := &w.tasks[i]; t.corrects != nil && t.outcome == undecided {
			w.applyRule(t) // also one that finishes an earlier attempt
			if t.misfit {
				t.drop(suppressed, message.WithdrawnUnwanted)
			}
		}
	}
	return nil
}

// takeUnread returns the open tasks whose rows have not been read, once.
func takeUnread(tasks []task) (open []int) {
	for i := range tasks {
		if t := &tasks[i]; !t.looked && !t.outcome.settled() {
			t.looked, open = true, append(open, i)
		}
	}
	return open
}

func (s *Sender) look(ctx context.Context, w *work) error {
	return s.lookAt(ctx, w.tasks, takeUnread(w.tasks))
}

func (s *Sender) lookToSend(ctx context.Context, w *work) error {
	for i := range w.tasks {
		if t := &w.tasks[i]; t.truth != nil && t.outcome != undecided && t.outcome != barred {
			t.effect.Content, t.truth, t.outcome, t.looked = t.truth, nil, pending, false
		}
	}
	if err := s.look(ctx, w); err != nil {
		return err
	}
	for i := range w.tasks {
		w.tasks[i].repeatReleased()
	}
	if err := s.oweAgain(ctx, w); err != nil {
		return err
	}
	return s.sweepStale(ctx, w.Run, w.tasks)
}

// repeatReleased makes a task send the other content that a person has released, once: its own can only follow as a
// correction. The next look compares the two.
func (t *task) repeatReleased() {
	s := t.status
	if t.outcome == pending && s.Standing == ledger.InFlight && s.Reason == ledger.ReasonContent && s.Differs &&
		!t.repeated && !t.passive {
		t.truth, t.effect.Content, t.outcome = t.effect.Content, s.Content, undecided
		t.repeated, t.screened = true, true
	}
}

func (s *Sender) lookToPredict(ctx context.Context, w *work) error {
	if err := s.lookForKnown(ctx, w.tasks); err != nil {
		return err
	}
	if err := s.findDoubts(ctx, w); err != nil {
		return err
	}
	return s.supplyAll(ctx, w.tasks)
}

// lookAt reads the ledger for some tasks in one round trip, and settles those that need no call.
func (s *Sender) lookAt(ctx context.Context, tasks []task, open []int) error {
	if len(open) == 0 {
		return nil
	}
	effects := make([]ledger.Effect, len(open))
	for j, i := range open {
		effects[j] = tasks[i].effect
	}
	statuses, err := s.Ledger.Look(ctx, effects)
	if errors.Is(err, ledger.ErrInvalid) {
		some := false
		for _, i := range open {
			if why := tasks[i].effect.Validate(); why != nil {
				tasks[i].bar(why)
				some = true
			}
		}
		if some {
			return s.lookAt(ctx, tasks, slices.DeleteFunc(open, func(i int) bool { return tasks[i].outcome.settled() }))
		}
	}
	if err != nil {
		return fmt.Errorf("look at the ledger: %w", err)
	}
	for j, i := range open {
		tasks[i].effect = effects[j]
		tasks[i].settle(statuses[j])
	}
	return nil
}

// sweepStale makes abandoned reservations uncertain that must not be retried, without waiting for the next sweep.
func (s *Sender) sweepStale(ctx context.Context, r *Run, tasks []task) error {
	var keys []string
	var stale []int
	for i := range tasks {
		if tasks[i].outcome == pending && tasks[i].status.Standing == ledger.NeedsReview {
			keys, stale = append(keys, tasks[i].effect.Key()), append(stale, i)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	report, err := s.Ledger.Sweep(ctx, ledger.SweepScope{Policies: policies(r.Rules), Keys: keys})
	if err != nil {
		return fmt.Errorf("settle abandoned reservations: %w", err)
	}
	for i := range tasks {
		if why, stuck := report.Stuck[tasks[i].effect.Key()]; stuck {
			tasks[i].bar(errors.New(why))
		}
	}
	return s.lookAt(ctx, tasks, slices.DeleteFunc(stale, func(i int) bool { return tasks[i].outcome.settled() }))
}

func policies(rules map[string]replay.Rule) map[string]ledger.Policy {
	p := make(map[string]ledger.Policy, len(rules))
	for kind, rule := range rules {
		p[kind] = rule.Policy
	}
	return p
}
