package send

import (
	"container/heap"
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/recheck"
)

// readyTask is an effect that can be sent as soon as its provider's limits allow another call.
type readyTask struct {
	task      *effectTask
	wasPutOff bool
}

// providerLane has the ready tasks of one provider, as a heap.
type providerLane struct {
	name  string
	ready []readyTask
	// hasFeeder says that a goroutine is starting the lane's calls.
	hasFeeder bool
	// closed is set once the provider has declined to take calls.
	closed *Blocked

	inFlight, ended, endedAtLastTick int
}

func (l *providerLane) Len() int      { return len(l.ready) }
func (l *providerLane) Swap(i, j int) { l.ready[i], l.ready[j] = l.ready[j], l.ready[i] }
func (l *providerLane) Push(task any) { l.ready = append(l.ready, task.(readyTask)) }

// Less sorts effects by position, so that the checkpoint can advance as the calls finish. Effects that the provider has
// put off come last. If the provider has been failing, those very effects may be the cause, so other effects are a
// better test of whether the provider has recovered.
func (l *providerLane) Less(i, j int) bool {
	if l.ready[i].wasPutOff != l.ready[j].wasPutOff {
		return l.ready[j].wasPutOff
	}
	return l.ready[i].task.plan.rank < l.ready[j].task.plan.rank
}

func (l *providerLane) Pop() any {
	last := l.ready[len(l.ready)-1]
	l.ready = l.ready[:len(l.ready)-1]
	return last
}

// addToLane adds a task to a provider's lane, and makes sure that a goroutine starts the lane's calls. The caller holds
// the lock.
func (d *callDispatcher) addToLane(name string, provider Provider, task *effectTask) {
	lane := d.lanes[name]
	if lane == nil {
		// The providers of the handler's declared kinds get their lanes in advance. Other lanes are created here, on
		// first use. That happens when an effect is too old, or when its kind is undeclared.
		lane = &providerLane{name: name}
		d.lanes[name] = lane
	}
	if lane.closed != nil {
		task.stage = stageProviderClosed
		return
	}
	task.stage = stagePlanned
	heap.Push(lane, readyTask{task: task, wasPutOff: d.work.wasPutOff(task)})
	if lane.hasFeeder {
		return
	}
	lane.hasFeeder = true
	d.laneFeeders.Add(1)
	d.goroutines.Go(func() {
		defer d.laneFeeders.Done()
		for d.keepFeeding(lane) {
			// A call that waits for its reads has used its provider's rate. Many of those would leave in a burst.
			call := d.startNextCall(lane, provider)
			if call != nil && call.row != nil && recheck.AsksProvider(d.work.Handler) {
				<-call.hasTurn
			}
		}
	})
}

func (d *callDispatcher) keepFeeding(lane *providerLane) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.work.isTimeUp() {
		d.work.endCalls()
	}
	lane.hasFeeder = !d.work.hasEnded() && len(lane.ready) > 0
	return lane.hasFeeder
}

// closeLane handles an error from [Provider.Acquire]. If the provider is closed, its effects stay unsent, and calls to
// other providers continue. Any other error ends the whole dispatch. The caller holds the lock.
func (d *callDispatcher) closeLane(lane *providerLane, err error) {
	closed, isClosed := errors.AsType[*record.ClosedError](err)
	if !isClosed {
		if !d.work.hasYielded() {
			d.endDispatch(nil, fmt.Errorf("provider %s: %w", lane.name, err))
		}
		return
	}
	lane.closed = &Blocked{Why: message.Provider(lane.name, closed.Why), Closed: closed}
	d.closures.Store(lane.name, providerClosure{*lane.closed, time.Now()})
	for _, ready := range lane.ready {
		ready.task.stage = stageProviderClosed
	}
	lane.ready = nil
}

// providerClosure records that a provider has declined to take calls, or that a kind is under an emergency stop.
type providerClosure struct {
	Blocked
	seenAt time.Time
}

func (s *Sender) closureOfKind(run *Run, kind string) (providerClosure, bool) {
	found, isStopped := s.closures.Load(stoppedKind(kind))
	if !isStopped {
		found, _ = s.closures.Load(run.Rules[kind].Provider)
	}
	closure, isClosed := found.(providerClosure)
	return closure, isClosed
}
