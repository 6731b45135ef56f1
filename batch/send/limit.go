package send

import (
	"context"
	"fmt"
	"time"

	"reprise.dev/reprise/ledger/sleep"
)

const (
	takePermitSQL = `
		update reprocessamento set efeitos_tomados = efeitos_tomados + 1 where id = $1 and efeitos_tomados < $2`
	returnPermitSQL = `
		update reprocessamento set efeitos_tomados = efeitos_tomados - 1 where id = $1 and efeitos_tomados > 0`
)

// takePermit counts a call towards the replay's limit of effects, and reports whether the limit allows it. The count is
// in the database, so that several hosts together stop exactly at the limit.
//
// An effect that this replay has reserved before is already in the count, and is not added again. Giving a reservation
// back does not lower the count, because a sweep may still send the effect, and sweeps do not check the limit.
func (s *Sender) takePermit(ctx context.Context, run *Run, call *effectCall) (bool, error) {
	call.usesPermit = run.Limits.Effects > 0 && call.task.status.Execution != run.Execution
	if !call.usesPermit {
		return true, nil
	}
	tag, err := s.Pool.Exec(ctx, takePermitSQL, run.Execution, run.Limits.Effects)
	if err != nil {
		return false, fmt.Errorf("limit of effects of %s: %w", run.Execution, err)
	}
	return tag.RowsAffected() == 1, nil
}

// returnPermit undoes [Sender.takePermit] for a call that ended without reserving its effect, so that the call does not
// count towards the replay's limit.
func (s *Sender) returnPermit(ctx context.Context, run *Run, call *effectCall) error {
	if !call.usesPermit {
		return nil
	}
	if _, err := s.Pool.Exec(ctx, returnPermitSQL, run.Execution); err != nil {
		return fmt.Errorf("limit of effects of %s: %w", run.Execution, err)
	}
	return nil
}

// canaryShare names the part of a limited apply that goes to one provider.
type canaryShare struct{ execution, provider string }

// shareTaken says that a provider has had a call of a limited apply. Until then its share belongs to the lane that is
// about to make that call.
type shareTaken struct{}

// awaitOtherProviders keeps the quickest provider from using up a canary, which would then show nothing of the others.
// Each provider with a ready effect gets one call before any gets a second, unless it keeps them waiting.
func (d *callDispatcher) awaitOtherProviders(lane *providerLane) {
	const (
		longestWait = 2 * time.Second
		poll        = 2 * time.Millisecond
	)
	if d.work.Limits.Effects == 0 {
		return
	}
	if holder, _ := d.canaryShares.LoadOrStore(d.shareOf(lane), lane); holder == lane {
		return
	}
	for time.Since(d.beganAt) < longestWait && d.isAnotherShareOpen(lane) {
		if !sleep.For(d.acquireCtx, poll) {
			return
		}
	}
}

func (d *callDispatcher) shareOf(lane *providerLane) canaryShare {
	return canaryShare{d.work.Execution, lane.name}
}

func (d *callDispatcher) isAnotherShareOpen(own *providerLane) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, lane := range d.lanes {
		holder, _ := d.canaryShares.Load(d.shareOf(lane))
		if lane != own && lane.hasFeeder && holder != (shareTaken{}) {
			return !d.work.hasEnded()
		}
	}
	return false
}
