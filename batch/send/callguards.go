package send

import (
	"context"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/throttle"
	"reprise.dev/reprise/ledger"
)

// These guards look at one effect on its way to a provider, and report whether it may go on.
type (
	routeGuard     func(*callDispatcher, *taskRoute) (mayGoOn bool)
	startGuard     func(*callDispatcher, *callStart) (mayGoOn bool)
	callGuard      func(*Sender, context.Context, *Run, *effectCall) (mayGoOn bool, err error)
	reservingGuard func(s *Sender, ctx context.Context, call *effectCall, release func() bool) (ledger.Outcome, error)
)

// taskRoute says into which lane a ready task goes.
type taskRoute struct {
	task     *effectTask
	lane     string
	provider Provider
	// endsDispatch says that the later tasks need no lane either.
	endsDispatch bool
}

// obeyEmergencyStop sends no effect while its kind is under an emergency stop. If all kinds are stopped,
// [Sender.dispatch] returns before this point.
func (d *callDispatcher) obeyEmergencyStop(route *taskRoute) bool {
	_, isStopped := d.stoppedKinds[route.task.effect.Kind]
	if isStopped {
		route.task.stage = stageProviderClosed
	}
	return !isStopped
}

// refuseWhatIsOutdated takes an effect that is too old or overtaken to a stand-in for its provider, which refuses it
// without a request.
func (d *callDispatcher) refuseWhatIsOutdated(route *taskRoute) bool {
	if effect := &route.task.effect; len(d.refusals) > 0 && d.refusals[effect.Key()] != "" {
		route.lane = refusalLane
		route.provider = refuser{reasons: d.refusals, places: d.refusalPlaces}
		effect.Policy = withoutRetry(effect.Policy)
	}
	return true
}

// requireProvider ends the dispatch at an effect whose provider this host does not know.
func (d *callDispatcher) requireProvider(route *taskRoute) bool {
	route.endsDispatch = route.provider == nil
	if route.endsDispatch {
		d.endDispatch(nil, message.NewError(message.NoProvider(route.task.effect.Kind, route.lane)))
	}
	return !route.endsDispatch
}

// callStart has what the guards gather for the next call of a lane.
type callStart struct {
	lane      *providerLane
	provider  Provider
	admission throttle.Admission
	// tasks are those of the tenant whose turn it is, and leaveTenant gives that tenant's place back.
	tasks       *tenantTasks
	leaveTenant func()
	// release gives the provider's place back. It is valid unless closure says why the provider has given none.
	release func()
	closure error
	task    *effectTask
	call    *effectCall
}

func (c *callStart) isFirstOfLane() bool { return c.lane.inFlight+c.lane.ended == 0 }

// obeyThrottle waits until the apply's throttle allows the statement or the request.
func (d *callDispatcher) obeyThrottle(start *callStart) (mayStart bool) {
	start.admission, mayStart = d.awaitThrottle(start.lane)
	return mayStart
}

// awaitProvider waits until the provider's concurrency and rate allow a call.
func (d *callDispatcher) awaitProvider(start *callStart) bool {
	holder := d.work.Holder
	if start.tasks.tenant != "" {
		holder = provider.TenantsHolder
	}
	start.release, start.closure = start.provider.Acquire(d.acquireCtx, holder)
	return true
}

// requireOpenProvider closes the lane if the provider's sending hours or its circuit breaker allow no call.
func (d *callDispatcher) requireOpenProvider(start *callStart) bool {
	if start.closure != nil {
		d.closeLane(start.lane, start.closure)
		return false
	}
	if start.isFirstOfLane() {
		d.closures.Delete(start.lane.name)
	}
	return true
}

// obeyEndOfRun starts no call after the run was stopped or its time is up.
func (d *callDispatcher) obeyEndOfRun(start *callStart) bool {
	if d.work.hasEnded() || d.work.isTooLateForGrantedCall(start.isFirstOfLane()) {
		start.release()
		return false
	}
	return true
}

// obeyCanaryLimit takes the lane's first task, unless a canary has sent as many effects as its limit.
func (d *callDispatcher) obeyCanaryLimit(start *callStart) bool {
	work := d.work
	next := start.lane.take(start.tasks)
	start.task = next.task
	start.call = newEffectCall(work, next, start.provider)
	start.call.admission = start.admission
	if allowed, err := d.takePermit(d.callCtx, work.Run, start.call); !allowed {
		start.release()
		d.endDispatch(&Blocked{Why: message.Limit(work.Limits.Effects), Limited: true}, err)
		return false
	}
	if work.Limits.Effects > 0 {
		d.canaryShares.Store(d.shareOf(start.lane), shareTaken{})
	}
	return true
}

// statusCounterOf returns the provider that counts a step's unlisted statuses. Only an apply counts them.
// A tenant has a breaker in their place, so that its answers stop no other.
func (s *Sender) statusCounterOf(run *Run, call *effectCall) (counter stepProvider, counts bool) {
	counter, isOfStep := s.providerOfStep(&call.task)
	return counter, isOfStep && run.Queue != nil && call.task.tenant == ""
}

// stopAtUnlistedStatuses ends a step's apply once unlisted statuses have left several effects in a row to a person.
func (s *Sender) stopAtUnlistedStatuses(_ context.Context, run *Run, call *effectCall) (bool, error) {
	if counter, counts := s.statusCounterOf(run, call); counts {
		if stop := counter.StopOf(run.Execution); stop != nil {
			return false, stop
		}
	}
	return true, nil
}

// requireRecipient sends no effect whose recipient does not exist.
func (s *Sender) requireRecipient(ctx context.Context, _ *Run, call *effectCall) (bool, error) {
	err := s.loadRequestContext(ctx, &call.task, record.Apply)
	return err == nil && call.task.outcome != outcomeBarred, err
}

// leaveOvertakenInDoubt makes no new attempt at an overtaken effect that may have arrived.
func (s *Sender) leaveOvertakenInDoubt(ctx context.Context, run *Run, call *effectCall) (bool, error) {
	isKept, err := s.keepOvertakenInDoubt(ctx, run, call)
	return err == nil && !isKept, err
}

// requireRequest bars an effect for which the provider's client cannot build a request.
func (*Sender) requireRequest(ctx context.Context, _ *Run, call *effectCall) (bool, error) {
	fault := call.provider.Check(ctx, call.task.requestEffect())
	if fault == nil {
		return true, nil
	}
	if err := ctx.Err(); err != nil {
		return false, err
	}
	call.task.bar(fault)
	return false, nil
}
