package send

import (
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/throttle"
	"reprise.dev/reprise/ledger/sleep"
)

const (
	// A statement waits this long for the rate within its slice. After a longer wait the replay shows its reason.
	longestRateWait = 2 * time.Second
	// throttlePoll is how soon a waiting statement notices that its run has ended, or that the throttle has changed.
	throttlePoll = 250 * time.Millisecond
	// longestLagWait is how long a pass waits for the replicas before it leaves the apply to the next pass.
	longestLagWait = time.Minute
)

// awaitThrottle waits until the throttle of an apply lets the lane's next statement write, or its next request leave.
// It reports false if no call may start now. The live consumer has no throttle.
func (d *callDispatcher) awaitThrottle(lane *providerLane) (admission throttle.Admission, mayStart bool) {
	provider, isConfigured := d.Providers[lane.name]
	if !isConfigured || d.work.Live {
		return admission, true
	}
	statement, isStatement := provider.(statementProvider)
	pacer := d.pacerOf(pacedWork{execution: d.work.Execution, isOfRows: isStatement && statement.Commits()})
	admission, err := pacer.Admit(d.acquireCtx)
	switch {
	case err == nil && admission.Held.IsZero():
		return admission, true
	case err == nil && admission.Wait > 0 && admission.Wait <= longestRateWait:
		sleep.For(d.acquireCtx, min(admission.Wait, throttlePoll))
		return admission, false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.work.hasYielded() {
		return admission, false
	}
	if err != nil {
		d.endDispatch(nil, err)
		return admission, false
	}
	closed := &record.ClosedError{Why: admission.Held, Until: time.Now().Add(time.Second)}
	if admission.HeldFor > longestLagWait {
		closed.Until = time.Now().Add(2 * longestLagWait)
	}
	d.endDispatch(&Blocked{Why: admission.Held, Closed: closed}, nil)
	return admission, false
}

// pacedWork names the rows of an apply, or its requests. Each has a rate of its own.
type pacedWork struct {
	execution string
	isOfRows  bool
}

// pacerOf returns the pacer that all partitions of an apply share in this process.
func (s *Sender) pacerOf(work pacedWork) *throttle.Pacer {
	pacer, isKnown := s.pacers.Load(work)
	if !isKnown {
		gate := throttle.OfCalls(s.Pool)
		if work.isOfRows {
			gate = throttle.New(s.Pool)
		}
		pacer, _ = s.pacers.LoadOrStore(work, gate.Pacer(work.execution))
	}
	return pacer.(*throttle.Pacer)
}
