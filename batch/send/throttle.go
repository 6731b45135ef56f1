package send

import (
	"time"

	"reprise.dev/reprise/batch/internal/rows/throttle"
	"reprise.dev/reprise/batch/replay"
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

// awaitThrottle waits until the throttle of an apply lets the lane's next statement write. It reports false if no call
// may start now. Other providers and the live consumer have no throttle.
func (d *callDispatcher) awaitThrottle(lane *providerLane) (admission throttle.Admission, mayStart bool) {
	statement, isStatement := d.Providers[lane.name].(statementProvider)
	if !isStatement || !statement.Commits() || d.work.Live {
		return admission, true
	}
	admission, err := d.pacerOf(d.work.Execution).Admit(d.acquireCtx)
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
	closed := &replay.ClosedError{Why: admission.Held, Until: time.Now().Add(time.Second)}
	if admission.HeldFor > longestLagWait {
		closed.Until = time.Now().Add(2 * longestLagWait)
	}
	d.endDispatch(&Blocked{Why: admission.Held, Closed: closed}, nil)
	return admission, false
}

// pacerOf returns the pacer that all partitions of an apply share in this process.
func (s *Sender) pacerOf(execution string) *throttle.Pacer {
	pacer, isKnown := s.pacers.Load(execution)
	if !isKnown {
		pacer, _ = s.pacers.LoadOrStore(execution, throttle.New(s.Pool).Pacer(execution))
	}
	return pacer.(*throttle.Pacer)
}
