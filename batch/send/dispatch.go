package send

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/rows/recheck"
	"reprise.dev/reprise/ledger"
)

// A provider counts as slow if fewer than fastCalls of the chunk's calls to it finish within one paceInterval.
const (
	paceInterval = 250 * time.Millisecond
	fastCalls    = 32
)

// looksAtTenants is how often in each paceInterval a dispatch looks whether it waits only for slow tenants.
const looksAtTenants = 10

// callDispatcher makes the calls for the ready tasks of a chunk. Each provider has a lane of its own, so that a slow
// provider does not delay the others.
type callDispatcher struct {
	*Sender
	work *chunkWork
	// Calls wait under acquireCtx until their provider's limits let them start. They then run under callCtx, so
	// cancelling callCtx aborts the calls in flight.
	acquireCtx, callCtx context.Context
	goroutines          *goroutinePool
	laneFeeders         sync.WaitGroup
	stoppedKinds        map[string]string
	refusals            refusalReasons
	refusalPlaces       chan struct{}
	// askedAt is when the dispatch has last asked for unread events.
	beganAt, askedAt time.Time

	// mu guards the fields below it, and also the work and its tasks.
	mu    sync.Mutex
	lanes map[string]*providerLane
	err   error
}

// dispatch sends the ready tasks, and those that become ready on the way, with as much concurrency as each provider
// allows.
func (s *Sender) dispatch(ctx context.Context, work *chunkWork, ready []*effectTask) error {
	work.progress.reset(work.tasks)
	if len(ready) == 0 {
		return nil
	}
	stoppedKinds, err := s.readEmergencyStops(ctx, work)
	if err != nil || work.hasEnded() {
		return err
	}
	refusals, err := s.findRefusals(ctx, work)
	if err != nil {
		return err
	}
	if work.lastCallAt.IsZero() {
		work.lastCallAt = work.Deadline
		if work.isResumed() {
			work.lastCallAt = time.Now().Add(work.resumed.callingTime)
		}
		if recheck.AsksProvider(work.Handler) {
			work.lastCallAt = time.Now().Add(recheck.CallingTime)
		}
	}
	acquireCtx, stopAcquiring := context.WithCancel(ctx)
	defer stopAcquiring()

	// The caller's context aborts the calls only while this function runs. Calls that go on in the background must
	// survive the end of the caller's job.
	callCtx, abortCalls := context.WithCancel(context.WithoutCancel(ctx))
	detachFromCaller := context.AfterFunc(ctx, abortCalls)
	defer detachFromCaller()

	d := &callDispatcher{
		Sender: s, work: work, acquireCtx: acquireCtx, callCtx: callCtx, goroutines: newGoroutinePool(),
		stoppedKinds: stoppedKinds, refusals: refusals, refusalPlaces: make(chan struct{}, refusalsAtOnce),
		lanes: map[string]*providerLane{}, beganAt: time.Now(),
	}
	for _, name := range work.providerNames() {
		d.lanes[name] = newLane(name)
	}
	d.mu.Lock()
	d.assignLanes(ready)
	d.mu.Unlock()

	callsEnded := make(chan struct{})
	go func() {
		d.goroutines.Wait()
		abortCalls()
		close(callsEnded)
	}()
	ticker := time.NewTicker(paceInterval)
	defer ticker.Stop()
	var ticksOfTenants <-chan time.Time
	if work.Queue != nil && s.HasTenants(work.Run) {
		ticksOfTenants = time.Tick(paceInterval / looksAtTenants)
	}
	for {
		var hasYielded bool
		select {
		case <-callsEnded:
			d.stopAtUnlistedStatus()
			d.blockIfAllClosed()
			return d.err
		case <-ticker.C:
			hasYielded = d.yieldIfSlow(ctx)
		case <-ticksOfTenants:
			hasYielded = d.yieldToQuickTenants(ctx)
		}
		if hasYielded {
			stopAcquiring()
			d.laneFeeders.Wait()
			s.awaitInBackground(callsEnded, abortCalls, work.Queue.Landed)
			return d.err
		}
	}
}

// awaitInBackground waits for the calls that are still in flight. At shutdown it aborts them after the grace period, so
// that a database which does not answer cannot keep the process alive.
func (s *Sender) awaitInBackground(callsEnded <-chan struct{}, abortCalls, notify func()) {
	s.backgroundCalls.Go(func() {
		select {
		case <-callsEnded:
		case <-s.Stopping:
			defer time.AfterFunc(s.Grace, abortCalls).Stop()
			<-callsEnded
		}
		notify()
	})
}

// yieldIfSlow keeps a slow provider from delaying the others. It ends the chunk's dispatch early, and returns true, if
// two conditions hold. First, the chunk is waiting only for slow providers. Second, another provider is idle, and a
// later chunk or the queue may have effects for it. The calls in flight continue, and the ledger still stores their
// answers.
func (d *callDispatcher) yieldIfSlow(ctx context.Context) bool {
	work := d.work
	var anyIsFast, anyIsIdle, anyHasFinished bool
	d.mu.Lock()
	for _, lane := range d.lanes {
		if lane.hasFeeder || lane.inFlight > 0 {
			anyIsFast = anyIsFast || lane.ended-lane.endedAtLastTick >= fastCalls
		} else if lane.closed == nil {
			anyIsIdle = true
			anyHasFinished = anyHasFinished || lane.ended > 0
		}
		lane.endedAtLastTick = lane.ended
	}
	d.mu.Unlock()
	if anyIsFast || !anyIsIdle || work.Queue == nil || work.isStopped() || work.sequenceOfRows().IsKept {
		return false
	}
	if recheck.AsksProvider(work.Handler) || recheck.IsSlow(work.Handler) {
		return false // Each row in the queue would have to be asked for again.
	}
	queueMayHaveMore := work.isResumed() && anyHasFinished
	if !queueMayHaveMore && !work.Queue.Unread(ctx) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.yield()
}

// yield starts no further call, and reports whether the work may go on without those in flight. The caller holds the
// lock.
func (d *callDispatcher) yield() bool {
	d.work.endCalls()
	if d.err == nil && d.work.blocked == nil {
		d.work.dispatchState = dispatchYielded
	}
	return d.work.hasYielded()
}

// stopAtUnlistedStatus ends an apply that its next call would end, so that it does not first sit out the pause of a
// circuit breaker. All calls have ended by now.
func (d *callDispatcher) stopAtUnlistedStatus() {
	for name, lane := range d.lanes {
		provider, isOfStep := d.Providers[name].(stepProvider)
		if lane.closed == nil || !isOfStep || d.work.Queue == nil || d.err != nil {
			continue
		}
		if stop := provider.StopOf(d.work.Execution); stop != nil {
			d.endDispatch(nil, stop)
		}
	}
}

// blockIfAllClosed blocks the run if none of its providers takes calls, because reading further events would only fill
// the queue. A run without a queue is blocked by any closed provider.
func (d *callDispatcher) blockIfAllClosed() {
	var firstClosed *Blocked
	for _, name := range slices.Sorted(maps.Keys(d.lanes)) {
		lane := d.lanes[name]
		if lane.closed == nil && d.work.Queue != nil {
			return
		}
		firstClosed = cmp.Or(firstClosed, lane.closed)
	}
	if firstClosed != nil && !d.work.isResumed() {
		d.endDispatch(firstClosed, nil)
	}
}

// endDispatch keeps further calls from starting. The caller holds the lock, unless all calls have ended.
func (d *callDispatcher) endDispatch(reason *Blocked, err error) {
	d.work.endCalls()
	d.work.blocked = cmp.Or(d.work.blocked, reason)
	d.err = errors.Join(d.err, err)
}

// callInBackground marks a task as in flight, and makes its call on another goroutine. The caller holds the lock.
func (d *callDispatcher) callInBackground(lane *providerLane, task *effectTask, call *effectCall, release func()) {
	task.outcome = outcomePending
	task.status = ledger.Status{Standing: ledger.InFlight}
	tenant := task.tenant
	lane.inFlight++
	lane.inFlightOf[tenant]++
	releasePlace := func() (anotherWaits bool) {
		defer release()
		d.mu.Lock()
		defer d.mu.Unlock()
		return lane.hasFeeder
	}
	d.goroutines.Go(func() {
		err := d.makeCall(d.callCtx, d.work.Run, call, releasePlace)
		d.mu.Lock()
		defer d.mu.Unlock()
		lane.inFlight--
		lane.inFlightOf[tenant]--
		if lane.inFlightOf[tenant] == 0 {
			delete(lane.inFlightOf, tenant)
		}
		lane.ended++
		d.takeCallResult(task, call, err)
	})
}

// takeCallResult copies the result of a call to its task, and starts the tasks that waited for it. The caller holds the
// lock.
func (d *callDispatcher) takeCallResult(task *effectTask, call *effectCall, err error) {
	if d.work.hasYielded() {
		if err != nil {
			d.Log.Warn("the effect stays in the queue", "effect", call.task.effect.Key(), "error", err)
		}
		return
	}
	*task = call.task
	d.work.waitForMissingData(task)
	d.work.progress.countCall(task)
	switch {
	case errors.Is(err, ledger.ErrInterrupted):
		d.endDispatch(blockedUntilPersonActs(message.Interrupted()), nil)
	case errors.Is(err, ledger.ErrStopped):
		// An emergency stop has just begun. The next dispatch reads from the database which kinds are stopped.
		d.endDispatch(nil, nil)
	case isApplyEnded(err):
		// The database refused the reservation because the apply was paused or cancelled. The run stops now, although
		// this process may not have been notified yet.
		d.work.Stopped.Store(true)
	case err != nil:
		d.endDispatch(nil, err)
	default:
		if task.plan.node != nil && task.isSentForGood() {
			d.assignLanes(task.plan.node.markSent())
		}
		d.assignLanes(d.work.passTurn(task))
	}
}

// isSentForGood reports whether the effect was sent and certainly needs no correction. If so, the effects that wait for
// it may start at once. Otherwise they keep waiting, because any correction must be sent before them.
func (t *effectTask) isSentForGood() bool {
	needsCorrection := t.status.Differs || t.isResending() || t.isOutdatedCorrection()
	mayBeCorrectedByOthers := t.outcome != outcomeApplied && t.isCorrectable()
	return t.wasSent() && !needsCorrection && !mayBeCorrectedByOthers
}
