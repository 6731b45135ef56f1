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

// providerLane has the ready tasks of one provider.
type providerLane struct {
	name string
	// byTenant has the tasks of each tenant, and turns has the same in the sequence in which they get calls. The
	// effects without a tenant stand under "".
	byTenant map[string]*tenantTasks
	turns    []*tenantTasks
	// hasFeeder says that a goroutine is starting the lane's calls. wakes tells it that a tenant may have room.
	hasFeeder bool
	wakes     chan struct{}
	// closed is set once the provider has declined to take calls.
	closed *Blocked

	ready, inFlight, ended, endedAtLastTick int
	inFlightOf                              map[string]int
}

func newLane(name string) *providerLane {
	return &providerLane{
		name: name, byTenant: map[string]*tenantTasks{}, wakes: make(chan struct{}, 1), inFlightOf: map[string]int{},
	}
}

func (l *providerLane) wake() {
	select {
	case l.wakes <- struct{}{}:
	default:
	}
}

func (l *providerLane) add(ready readyTask) {
	tenant := ready.task.tenant
	if l.byTenant[tenant] == nil {
		l.byTenant[tenant] = &tenantTasks{tenant: tenant}
		l.turns = append(l.turns, l.byTenant[tenant])
	}
	heap.Push(l.byTenant[tenant], ready)
	l.ready++
	l.wake()
}

// nextTurn moves the first tenant to the end. If that has no tasks left, it removes it and returns nil.
func (l *providerLane) nextTurn() *tenantTasks {
	first := l.turns[0]
	switch {
	case first.Len() == 0:
		l.turns = l.turns[1:]
		delete(l.byTenant, first.tenant)
		return nil
	case len(l.turns) > 1:
		l.turns = append(l.turns[1:], first)
	}
	return first
}

func (l *providerLane) take(tasks *tenantTasks) readyTask {
	l.ready--
	return heap.Pop(tasks).(readyTask)
}

// putAside leaves some tasks untried during the work on this chunk. ofTenant is nil if the whole provider is closed.
func (l *providerLane) putAside(tasks *tenantTasks, ofTenant *record.ClosedError) {
	for _, ready := range tasks.ready {
		ready.task.stage = stageProviderClosed
		ready.task.tenantClosure = ofTenant
	}
	l.ready -= tasks.Len()
	tasks.ready = nil
}

// tenantTasks has the ready tasks of one tenant, as a heap.
type tenantTasks struct {
	tenant string
	ready  []readyTask
}

func (t *tenantTasks) Len() int      { return len(t.ready) }
func (t *tenantTasks) Swap(i, j int) { t.ready[i], t.ready[j] = t.ready[j], t.ready[i] }
func (t *tenantTasks) Push(task any) { t.ready = append(t.ready, task.(readyTask)) }

// Less sorts effects by position, so that the checkpoint can advance as the calls finish. Effects that the provider has
// put off come last. If the provider has been failing, those very effects may be the cause, so other effects are a
// better test of whether the provider has recovered.
func (t *tenantTasks) Less(i, j int) bool {
	if t.ready[i].wasPutOff != t.ready[j].wasPutOff {
		return t.ready[j].wasPutOff
	}
	return t.ready[i].task.plan.rank < t.ready[j].task.plan.rank
}

func (t *tenantTasks) Pop() any {
	last := t.ready[len(t.ready)-1]
	t.ready = t.ready[:len(t.ready)-1]
	return last
}

// addToLane adds a task to a provider's lane, and makes sure that a goroutine starts the lane's calls. The caller holds
// the lock.
func (d *callDispatcher) addToLane(name string, provider Provider, task *effectTask) {
	lane := d.lanes[name]
	if lane == nil {
		// The providers of the handler's declared kinds get their lanes in advance. Other lanes are created here, on
		// first use. That happens when an effect is too old, or when its kind is undeclared.
		lane = newLane(name)
		d.lanes[name] = lane
	}
	if lane.closed != nil {
		task.stage = stageProviderClosed
		return
	}
	task.stage = stagePlanned
	lane.add(readyTask{task: task, wasPutOff: d.work.wasPutOff(task)})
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
	// If reading a chunk uses up each slice, the run would never end without this first call.
	isFirstCall := lane.inFlight+lane.ended == 0
	if d.work.isTimeUp() && (!isFirstCall || d.work.isTooLateForGrantedCall(true)) {
		d.work.endCalls()
	}
	lane.hasFeeder = !d.work.hasEnded() && lane.ready > 0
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
	for _, tasks := range lane.turns {
		lane.putAside(tasks, nil)
	}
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
