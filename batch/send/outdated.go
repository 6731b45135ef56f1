package send

import (
	"context"

	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/ledger"
)

// isReleasedWithOtherContent reports whether a reviewer has allowed a resend, and the content has changed since.
func (t *effectTask) isReleasedWithOtherContent() bool {
	return t.outcome == outcomePending && t.status.Standing == ledger.InFlight &&
		t.status.Reason == ledger.ReasonContent && t.status.Differs
}

// mayTakeNewContent excludes corrections and steps, whose resends have rules of their own.
func (t *effectTask) mayTakeNewContent() bool {
	return !t.isDropped() && t.role != roleObserved && t.correction == nil && !t.rule.IsStep
}

// showOutdatedResends lets a simulation show as missing what [Sender.oweOutdatedResends] is going to find so.
func (s *Sender) showOutdatedResends(ctx context.Context, work *chunkWork) error {
	for i := range work.tasks {
		task := &work.tasks[i]
		if !task.isReleasedWithOtherContent() || !task.mayTakeNewContent() {
			continue
		}
		memory := s.Rules[task.effect.Kind].ProvidersMemory
		isOwed, err := debt.WouldOweOutdated(ctx, s.Pool, task.effect.Key(), memory)
		if err != nil {
			return err
		}
		if isOwed {
			task.setStatus(ledger.Status{Standing: ledger.Absent, Execution: task.status.Execution})
		}
	}
	return nil
}

// oweOutdatedResends keeps a resend from saying what is known to be wrong. The decision does the same, but only for a
// content that a replay had found outdated by then. A sweep leaves such an effect to the next plan, and any other run
// now finds it missing.
func (s *Sender) oweOutdatedResends(ctx context.Context, work *chunkWork) error {
	var missing []*effectTask
	for i := range work.tasks {
		task := &work.tasks[i]
		isOutdated := task.isOutdatedInSweep || (task.isReleasedWithOtherContent() && task.resend == nil)
		if !isOutdated || !task.mayTakeNewContent() {
			continue
		}
		task.isOutdatedInSweep = false
		isOwed, err := debt.OweOutdated(ctx, s.Pool, task.effect.Key(), s.Rules[task.effect.Kind].ProvidersMemory)
		switch {
		case err != nil:
			return err
		case isOwed && work.swept != nil:
			task.outcome = outcomeElsewhere
			task.status.Reason = string(debt.Outdated)
		case isOwed:
			missing = append(missing, task)
		}
	}
	return s.readStatuses(ctx, missing)
}
