package send

import (
	"context"
	"errors"
	"slices"
	"sync"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// This file is the gate: the only way to send an effect. It takes effects through the groups of [guards].

// newChunkWork lists the effects that the chunk's events want. It also lists the effects that were sent for those
// events before, but are not wanted any more.
func (s *Sender) newChunkWork(ctx context.Context, run *Run, chunk []projection.Event) (*chunkWork, error) {
	work := &chunkWork{Run: run, chunk: chunk}
	return work, s.passAll(ctx, work, guards.wanting)
}

func (s *Sender) passAll(ctx context.Context, work *chunkWork, group []chunkGuard) error {
	for _, guard := range group {
		if err := guard(s, ctx, work); err != nil {
			return err
		}
	}
	return nil
}

// passGate repeats three steps until nothing more can be sent: it reads the ledger, works out which effects are ready,
// and calls their providers. The last round runs only the first two steps, so that the blocker of each remaining effect
// is up to date.
func (s *Sender) passGate(ctx context.Context, work *chunkWork) error {
	if err := s.addPrerequisites(ctx, work); err != nil {
		return err
	}
	if err := s.noteDestinations(ctx, work); err != nil {
		return err
	}
	defer s.collectWrittenRows(ctx, work)
	for round := 0; ; round++ {
		if err := s.readTasks(ctx, work); err != nil {
			return err
		}
		ready, err := s.planTasks(ctx, work)
		if err != nil {
			return err
		}
		nothingMoreToCall := round > 0 && len(ready) == 0
		if work.hasEnded() || nothingMoreToCall {
			return nil
		}
		if work.Mode == record.Apply {
			err = s.noteAndDispatch(ctx, work, ready)
		} else {
			err = s.predictCalls(ctx, work)
		}
		if err != nil {
			return err
		}
	}
}

// readTasks compares the wanted effects with the ledger and with the approval.
func (s *Sender) readTasks(ctx context.Context, work *chunkWork) error {
	if err := s.passAll(ctx, work, guards.reading); err != nil {
		return err
	}
	candidates := work.takeUnadmitted()
	if len(candidates) == 0 {
		return nil
	}
	for _, guard := range guards.admission {
		if err := guard(s, ctx, work, candidates); err != nil {
			return err
		}
	}
	return nil
}

// planTasks returns the tasks that can be called now, and gives a blocker to each one that must wait for another.
func (s *Sender) planTasks(ctx context.Context, work *chunkWork) ([]*effectTask, error) {
	plan := roundPlan{work: work}
	for _, guard := range guards.planning {
		if err := guard(s, ctx, &plan); err != nil {
			return nil, err
		}
	}
	return plan.ready, nil
}

// assignLanes puts ready tasks into the lanes of their providers. The caller holds the dispatcher's lock.
func (d *callDispatcher) assignLanes(ready []*effectTask) {
	var route taskRoute
	for _, task := range ready {
		route = taskRoute{task: task, lane: task.rule.Provider, provider: d.Providers[task.rule.Provider]}
		isStopped := func(guard routeGuard) bool { return !guard(d, &route) }
		if !slices.ContainsFunc(guards.routing, isStopped) {
			d.addToLane(route.lane, route.provider, task)
		} else if route.endsDispatch {
			return
		}
	}
}

// startNextCall waits until the provider has room, and starts the call for the first task of its lane. It returns
// nil if it has started none.
func (d *callDispatcher) startNextCall(lane *providerLane, provider Provider) (started *effectCall) {
	d.awaitOtherProviders(lane)
	start := callStart{lane: lane, provider: provider, leaveTenant: func() {}}
	defer func() {
		if started == nil {
			start.leaveTenant()
		}
	}()
	isStopped := func(guard startGuard) bool { return !guard(d, &start) }
	if slices.ContainsFunc(guards.waiting, isStopped) {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if slices.ContainsFunc(guards.starting, isStopped) {
		return nil
	}
	d.callInBackground(lane, start.task, start.call, func() {
		start.release()
		start.leaveTenant()
	})
	return start.call
}

// makeCall reserves one effect, calls its provider and stores the answer. It returns only database errors. A provider's
// error becomes the call's outcome.
//
// The release callback lets the next call to this provider start, and reports whether such a call is waiting.
//
// A crash between reserving an effect and storing its answer can make the effect uncertain. To limit the damage, the
// ledger stores this call's answer no later than the next call's reservation. For example, if a provider allows 8
// concurrent calls, a crash leaves at most 8 of its effects uncertain.
func (s *Sender) makeCall(ctx context.Context, run *Run, call *effectCall, release func() bool) error {
	release = sync.OnceValue(release)
	defer release()
	if call.row != nil {
		defer call.row.Release()
		defer call.noteTurn()
	}
	for _, guard := range guards.calling {
		if mayGoOn, err := guard(s, ctx, run, call); !mayGoOn {
			return errors.Join(err, s.returnPermit(ctx, run, call))
		}
	}
	defer func() {
		if call.resumeCalls != nil {
			call.resumeCalls(nil)
		}
	}()
	result, err := guards.reserving(s, ctx, call, release)
	if err != nil {
		return s.handleLedgerError(ctx, run, call, result, err)
	}
	result = s.searchAfter(ctx, call, result)
	if counter, counts := s.statusCounterOf(run, call); counts && !call.isExplainedByOutage {
		counter.NoteOutcome(run.Execution, result)
	}
	return s.handleLedgerResult(ctx, run, call, result)
}
