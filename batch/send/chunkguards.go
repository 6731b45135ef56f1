package send

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/record"
)

// These guards look at a whole chunk. Each marks the tasks that it stops, and returns an error only if it cannot tell.
type (
	chunkGuard     func(*Sender, context.Context, *chunkWork) error
	admissionGuard func(s *Sender, ctx context.Context, work *chunkWork, candidates []*effectTask) error
	planGuard      func(*Sender, context.Context, *roundPlan) error
)

// roundPlan has the tasks of a chunk that can be called in this round.
type roundPlan struct {
	work  *chunkWork
	ready []*effectTask
}

// preferAcceptedValues lets the values that a person has accepted or overridden take precedence over the handler's.
func (s *Sender) preferAcceptedValues(ctx context.Context, work *chunkWork) error {
	return work.Events.ExpectEffects(ctx, s.Pool, s.Ledger, work.Rules, work.chunk)
}

// keepWhatRulesAllow makes no task for an effect that the rule of its kind suppresses, or treats as superseded.
func (*Sender) keepWhatRulesAllow(_ context.Context, work *chunkWork) error {
	work.tasks = wantedTasks(work.Execution, work.Rules, work.chunk)
	return nil
}

// barForbiddenEffects bars a correction that the handler returns itself, and an effect that would contradict accepted
// numbers.
func (*Sender) barForbiddenEffects(_ context.Context, work *chunkWork) error {
	barDirectCorrections(work.Run, work.tasks)
	barContradictions(work.Run, work.chunk, work.tasks)
	return nil
}

// addUnwantedEffects adds what was sent, or may have been, and is not wanted any more.
func (s *Sender) addUnwantedEffects(ctx context.Context, work *chunkWork) error {
	unwanted, maybeSent, err := s.findUnwanted(ctx, work.Run, work.chunk)
	work.tasks = mergeTasks(work.tasks, maybeSent)
	work.toCorrect = unwanted
	return err
}

// passOverWhatWasSent sends no effect again that the ledger shows as done or uncertain. If it was sent with another
// value, it gets a correction. The correction has a kind of its own, whose rule may suppress or supersede it.
func (s *Sender) passOverWhatWasSent(ctx context.Context, work *chunkWork) error {
	if work.Mode == record.Apply {
		return s.findOwedEffects(ctx, work, s.readLedgerForApply)
	}
	return s.findOwedEffects(ctx, work, s.readLedgerForSimulation)
}

// dropBrokenChains drops or bars an effect if the one before it in its chain will never be sent. This comes before the
// admission, because a dropped effect needs no approval.
func (*Sender) dropBrokenChains(_ context.Context, work *chunkWork) error {
	planChains(work.Rules, work.chunk, work.tasks)
	return nil
}

// holdStepsOutsidePlan lets a step of a repair file leave only under the file of the newest plan, and a resend only
// where no plan would have stopped it.
func (s *Sender) holdStepsOutsidePlan(ctx context.Context, work *chunkWork) error {
	if err := s.holdUnplannedSteps(ctx, work); err != nil {
		return fmt.Errorf("compare with the newest plan: %w", err)
	}
	return nil
}

// markFormerKeys marks an effect that seems to have been sent under a former key. A simulation lists it all the same,
// so that an approver can answer for it.
func (s *Sender) markFormerKeys(ctx context.Context, work *chunkWork, candidates []*effectTask) error {
	if err := s.findOrphans(ctx, work.Run, work.chunk, candidates); err != nil {
		return fmt.Errorf("look for effects under former keys: %w", err)
	}
	return nil
}

// markRenamedEvents does the same for an effect that may have been sent under its event's own id.
func (s *Sender) markRenamedEvents(ctx context.Context, work *chunkWork, candidates []*effectTask) error {
	if err := s.findUnderOwnIDs(ctx, work, candidates); err != nil {
		return fmt.Errorf("look for effects of renamed events: %w", err)
	}
	return nil
}

// inApply returns a guard that lets a simulation pass.
func inApply(guard admissionGuard) admissionGuard {
	return func(s *Sender, ctx context.Context, work *chunkWork, candidates []*effectTask) error {
		if work.Mode != record.Apply {
			return nil
		}
		return guard(s, ctx, work, candidates)
	}
}

// holdWhatWasNotShown lets an approved apply send only what its simulation showed.
func (s *Sender) holdWhatWasNotShown(ctx context.Context, work *chunkWork, candidates []*effectTask) error {
	if work.Simulation == "" {
		return nil
	}
	if err := s.holdUnapproved(ctx, work.Run, work.chunk, candidates); err != nil {
		return fmt.Errorf("compare with simulation %s: %w", work.Simulation, err)
	}
	return nil
}

// withdrawWhatIsDropped withdraws an effect that must not be sent any more, and still has a reservation or a row in the
// queue, so that it blocks no other effect.
func (s *Sender) withdrawWhatIsDropped(ctx context.Context, plan *roundPlan) error {
	_, err := s.withdrawDropped(ctx, plan.work)
	return err
}

// findEarlierVersions lets an effect wait for those of its key's earlier versions that this run has for the same
// provider. With an ordered handler it waits for all of them, whoever has to send them. A simulation only reports the
// latter.
func (s *Sender) findEarlierVersions(ctx context.Context, plan *roundPlan) error {
	switch unsent := plan.work.takeUnplanned(); {
	case len(unsent) == 0:
		return nil
	case plan.work.Mode != record.Apply:
		return s.forecastSequence(ctx, plan.work, unsent)
	case record.IsOrdered(plan.work.Handler):
		return s.findOutsideBlockers(ctx, plan.work, unsent)
	default:
		return s.findDelays(ctx, plan.work, unsent)
	}
}

// keepWhatNothingBlocks lets an effect wait for its prerequisites, and for earlier versions of its key in the same
// chunk.
//
// planChunk may decide that a follower is not to be sent. withdrawDropped then tries to withdraw the follower, but may
// find that it is already uncertain or in flight. Later effects must wait for such a follower, so the loop plans the
// chunk again.
func (s *Sender) keepWhatNothingBlocks(ctx context.Context, plan *roundPlan) error {
	work := plan.work
	for {
		plan.ready = planChunk(work.Rules, work.chunk, work.tasks, work.sequences)
		if stillBlocks, err := s.withdrawDropped(ctx, work); err != nil || !stillBlocks {
			return err
		}
	}
}
