package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// ledgerReader looks up the statuses of a chunk's effects in the ledger. It skips effects whose status has already been
// read.
type ledgerReader func(context.Context, *chunkWork) error

// findOwedEffects finds out which effects and corrections of the chunk still have to be sent. Reading the ledger may
// show that a correction is needed, whose own ledger row must then be read too. The loop therefore repeats until no new
// correction turns up.
func (s *Sender) findOwedEffects(ctx context.Context, work *chunkWork, readLedger ledgerReader) error {
	for {
		work.restrictToSwept()
		if err := readLedger(ctx, work); err != nil {
			return err
		}
		work.concludeObserved()
		work.collectCorrectable()
		if len(work.toCorrect) == 0 {
			break
		}
		corrections, err := s.findCorrections(ctx, work)
		if err != nil {
			return err
		}
		compareWithLastSent(work.tasks, work.toCorrect)
		work.tasks = mergeTasks(work.tasks, corrections)
		work.toCorrect = nil
	}
	work.clearAcceptedDifferences()
	work.dropExcludedCorrections()
	return nil
}

// takeUnread returns the tasks that still need their ledger rows read, and advances them to stageRead. It skips tasks
// that are already concluded.
func takeUnread(tasks []effectTask) []*effectTask {
	var unread []*effectTask
	for i := range tasks {
		if task := &tasks[i]; task.stage == stageWanted && !task.outcome.isConcluded() {
			task.advanceTo(stageRead)
			unread = append(unread, task)
		}
	}
	return unread
}

func withoutConcluded(tasks []*effectTask) []*effectTask {
	return slices.DeleteFunc(tasks, func(task *effectTask) bool { return task.outcome.isConcluded() })
}

// readLedgerOnly is the [ledgerReader] for events that are only inspected. It changes nothing in the ledger.
func (s *Sender) readLedgerOnly(ctx context.Context, work *chunkWork) error {
	return s.readStatuses(ctx, takeUnread(work.tasks))
}

// readLedgerForApply is the [ledgerReader] of a run that sends effects. It also changes the ledger in two cases. An
// expired reservation that must not be retried becomes uncertain. A refused effect that was withdrawn, but is wanted
// again, goes back to the reviewer.
func (s *Sender) readLedgerForApply(ctx context.Context, work *chunkWork) error {
	resent := finishResends(work.tasks)
	if err := s.readStatuses(ctx, append(takeUnread(work.tasks), resent...)); err != nil {
		return err
	}
	if err := s.oweOutdatedResends(ctx, work); err != nil {
		return err
	}
	for i := range work.tasks {
		work.tasks[i].adoptResend()
	}
	if err := s.reopenWithdrawnRefusals(ctx, work); err != nil {
		return err
	}
	return s.sweepExpired(ctx, work.Run, work.tasks)
}

// reviewerResend tracks an effect that a reviewer has released for a resend, but for which the handler now returns
// different content. If the provider may remember its key, the resend uses the content that the reviewer saw. The
// handler's new content can then only be sent afterwards, as a correction.
type reviewerResend struct {
	// handlerContent keeps what the handler computed, while the task carries the content that the reviewer saw. It is
	// nil once the resend was made.
	handlerContent json.RawMessage
}

func (t *effectTask) isResending() bool { return t.resend != nil && t.resend.handlerContent != nil }

// adoptResend handles an effect whose resend a reviewer has allowed, but for which the handler now gives another
// content. The task switches to the content that the reviewer saw, which needs no further approval.
func (t *effectTask) adoptResend() {
	if !t.isReleasedWithOtherContent() || t.resend != nil || t.role == roleObserved {
		return
	}
	t.resend = &reviewerResend{handlerContent: t.effect.Content}
	t.effect.Content = t.status.Content
	t.outcome = outcomeUnsent
	t.advanceTo(stageAdmitted)
}

// finishResends puts the handler's content back into the tasks that have been resent, and returns those tasks. For the
// resend, [effectTask.adoptResend] had swapped in the content that the reviewer saw. The caller compares the returned
// tasks with the ledger again, because they may now need corrections.
func finishResends(tasks []effectTask) []*effectTask {
	var resent []*effectTask
	for i := range tasks {
		task := &tasks[i]
		if task.isResending() && task.outcome != outcomeUnsent && task.outcome != outcomeBarred {
			task.effect.Content = task.resend.handlerContent
			task.resend = &reviewerResend{}
			task.outcome = outcomePending
			resent = append(resent, task)
		}
	}
	return resent
}

// readStatuses reads the status of the given effects from the ledger in one round trip. It bars any effect that the
// ledger rejects as invalid.
func (s *Sender) readStatuses(ctx context.Context, tasks []*effectTask) error {
	if len(tasks) == 0 {
		return nil
	}
	effects := make([]ledger.Effect, len(tasks))
	for i, task := range tasks {
		effects[i] = task.effect
	}
	statuses, err := s.Ledger.Look(ctx, effects)
	if errors.Is(err, ledger.ErrInvalid) {
		if barred := barInvalid(tasks); barred > 0 {
			return s.readStatuses(ctx, withoutConcluded(tasks))
		}
	}
	if err != nil {
		return fmt.Errorf("look at the ledger: %w", err)
	}
	for i, task := range tasks {
		task.effect = effects[i]
		task.setStatus(statuses[i])
	}
	return nil
}

// barInvalid bars the effects that the ledger cannot store, and returns their number.
func barInvalid(tasks []*effectTask) int {
	barred := 0
	for _, task := range tasks {
		if reason := task.effect.Validate(); reason != nil {
			task.bar(reason)
			barred++
		}
	}
	return barred
}

// sweepExpired handles the chunk's abandoned reservations that must not be retried. It makes them uncertain at once, so
// that the run need not wait for the next sweep.
func (s *Sender) sweepExpired(ctx context.Context, run *Run, tasks []effectTask) error {
	var keys []string
	var expired []*effectTask
	for i := range tasks {
		if task := &tasks[i]; task.outcome == outcomePending && task.status.Standing == ledger.NeedsReview {
			keys = append(keys, task.effect.Key())
			expired = append(expired, task)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	report, err := s.Ledger.Sweep(ctx, ledger.SweepScope{Policies: policiesByKind(run.Rules), Keys: keys})
	if err != nil {
		return fmt.Errorf("settle abandoned reservations: %w", err)
	}
	for i := range tasks {
		if reason, isStuck := report.Stuck[tasks[i].effect.Key()]; isStuck {
			tasks[i].bar(errors.New(reason))
		}
	}
	return s.readStatuses(ctx, withoutConcluded(expired))
}

func policiesByKind(rules map[string]record.Rule) map[string]ledger.Policy {
	policies := make(map[string]ledger.Policy, len(rules))
	for kind, rule := range rules {
		policies[kind] = rule.Policy
	}
	return policies
}
