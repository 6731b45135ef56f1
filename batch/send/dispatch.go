package send

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// A provider that ends fewer than slowCalls calls of a chunk in slowAfter makes way for the others.
const (
	slowAfter = 250 * time.Millisecond
	slowCalls = 32
)

// dispatcher sends the planned effects of a chunk. Each provider has a lane of its own.
type dispatcher struct {
	*Sender
	work               *work
	acquiring, calling context.Context
	all                *crew
	feeders            sync.WaitGroup
	stops              map[string]string // see [Sender.readStops]
	tooOld             map[string]bool   // by key
	refuser            ageRefuser

	mu     sync.Mutex // also guards the work and its tasks
	lanes  map[string]*lane
	failed error
}

// lane has the tasks that are ready for one provider. It is a heap in archive order, so that the checkpoint can follow.
// Effects that the provider has put off come last, so that another one tests a provider that has failed.
type lane struct {
	name   string
	ready  []*task
	fed    bool // a goroutine starts its calls
	closed *Blocked

	flying, ended, seen int // calls; seen: those that had ended at the last look
}

func (l *lane) Len() int      { return len(l.ready) }
func (l *lane) Swap(i, j int) { l.ready[i], l.ready[j] = l.ready[j], l.ready[i] }
func (l *lane) Push(t any)    { l.ready = append(l.ready, t.(*task)) }

func (l *lane) Less(i, j int) bool {
	a, b := l.ready[i], l.ready[j]
	if a.putOff != b.putOff {
		return b.putOff
	}
	return a.index < b.index
}

func (l *lane) Pop() any {
	last := l.ready[len(l.ready)-1]
	l.ready = l.ready[:len(l.ready)-1]
	return last
}

// dispatch sends the ready tasks and those that they let pass, with as much concurrency as each provider allows.
func (s *Sender) dispatch(ctx context.Context, w *work, ready []*task) error {
	w.provisional.begin(w.tasks)
	if len(ready) == 0 {
		return nil
	}
	stops, err := s.readStops(ctx, w)
	if err != nil || w.over {
		return err
	}
	tooOld, err := s.findTooOld(ctx, w)
	if err != nil {
		return err
	}
	if w.until.IsZero() {
		w.until = w.Deadline
		if w.resumed {
			w.until = time.Now().Add(w.turn)
		}
	}
	acquiring, stopAcquiring := context.WithCancel(ctx)
	defer stopAcquiring()
	calling, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, abort)() // calls that outlive the chunk outlive its job too
	d := &dispatcher{
		Sender: s, work: w, acquiring: acquiring, calling: calling, all: newCrew(), lanes: map[string]*lane{},
		stops: stops, tooOld: tooOld, refuser: make(ageRefuser, refusalsAtOnce),
	}
	for _, name := range w.providers() {
		d.lanes[name] = &lane{name: name}
	}
	d.mu.Lock()
	d.push(ready)
	d.mu.Unlock()
	done := make(chan struct{})
	go func() { d.all.Wait(); abort(); close(done) }()
	tick := time.NewTicker(slowAfter)
	defer tick.Stop()
	for {
		select {
		case <-done:
			d.blockIfAllClosed()
			return d.failed
		case <-tick.C:
		}
		if d.makeWay(ctx) {
			stopAcquiring()
			d.feeders.Wait()
			s.detach(done, abort, w.Queue.Landed)
			return d.failed
		}
	}
}

// detach waits in the background for calls in flight. A silent database must not keep the process from ending.
func (s *Sender) detach(done <-chan struct{}, abort, landed func()) {
	s.detached.Go(func() {
		select {
		case <-done:
		case <-s.Stopping:
			defer time.AfterFunc(s.Grace, abort).Stop()
			<-done
		}
		landed()
	})
}

// makeWay ends the dispatch if only slow providers are at work while another one may have work elsewhere. The calls in
// flight go on, and the ledger gets their answers.
func (d *dispatcher) makeWay(ctx context.Context) bool {
	w := d.work
	var idle, served, fast bool
	d.mu.Lock()
	for _, l := range d.lanes {
		if l.fed || l.flying > 0 {
			fast = fast || l.ended-l.seen >= slowCalls
		} else if l.closed == nil {
			idle, served = true, served || l.ended > 0
		}
		l.seen = l.ended
	}
	d.mu.Unlock()
	if fast || !idle || w.Queue == nil || w.stopped() {
		return false
	}
	if backlog := w.resumed && served; !backlog && !w.Queue.Unread(ctx) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	w.over, w.cut = true, d.failed == nil && w.blocked == nil
	return w.cut
}

// blockIfAllClosed stops the run where it is if no provider takes calls: reading on would only fill the queue.
func (d *dispatcher) blockIfAllClosed() {
	var closed *Blocked
	for _, name := range slices.Sorted(maps.Keys(d.lanes)) {
		l := d.lanes[name]
		if l.closed == nil && d.work.Queue != nil {
			return
		}
		closed = cmp.Or(closed, l.closed)
	}
	if closed != nil && !d.work.resumed {
		d.end(closed, nil)
	}
}

// end starts no more calls. Like push and land, it needs the lock.
func (d *dispatcher) end(why *Blocked, err error) {
	d.work.over, d.work.blocked, d.failed = true, cmp.Or(d.work.blocked, why), errors.Join(d.failed, err)
}

func (d *dispatcher) push(ready []*task) {
	for _, t := range ready {
		if _, stopped := d.stops[t.effect.Kind]; stopped {
			t.closed = true
			continue
		}
		name := t.rule.Provider
		provider, ok := d.Providers[name]
		if len(d.tooOld) > 0 && d.tooOld[t.effect.Key()] {
			name, provider, ok = tooOldLane, d.refuser, true
			t.effect.Policy, t.tooOld = withoutRetry(t.effect.Policy), true
		}
		if !ok {
			d.end(nil, message.NewError(message.NoProvider(t.effect.Kind, name)))
			return
		}
		l := d.lanes[name]
		if l == nil { // of a kind that the handler has not declared
			l = &lane{name: name}
			d.lanes[name] = l
		}
		if t.closed = l.closed != nil; t.closed {
			continue
		}
		t.putOff = len(d.work.putOff) > 0 && d.work.putOff[t.effect.Key()]
		if heap.Push(l, t); !l.fed {
			l.fed = true
			d.feeders.Add(1)
			d.all.Go(func() {
				defer d.feeders.Done()
				for d.hasWork(l) {
					d.start(l, provider)
				}
			})
		}
	}
}

func (d *dispatcher) hasWork(l *lane) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.work.over = d.work.over || d.work.timeUp()
	l.fed = !d.work.over && len(l.ready) > 0
	return l.fed
}

// start waits for a place at the provider, and begins the lane's next call.
func (d *dispatcher) start(l *lane, provider Provider) {
	w := d.work
	release, err := provider.Acquire(d.acquiring, w.Holder)
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.turnedAway(l, err)
		return
	}
	if l.flying+l.ended == 0 {
		d.closed.Delete(l.name)
	}
	if w.over || w.timeUp() {
		release()
		return
	}
	t := heap.Pop(l).(*task)
	if allowed, err := d.takePermit(d.calling, w.Run, t); !allowed {
		release()
		d.end(&Blocked{Why: message.Limit(w.Limits.Effects), Limited: true}, err)
		return
	}
	call := *t // the call may outlive the chunk
	t.outcome, t.status = pending, ledger.Status{Standing: ledger.InFlight}
	l.flying++
	handOver := func() bool {
		defer release()
		d.mu.Lock()
		defer d.mu.Unlock()
		return l.fed
	}
	d.all.Go(func() {
		err := d.callOne(d.calling, w.Run, &call, w.impatient(provider, &call), handOver)
		d.mu.Lock()
		defer d.mu.Unlock()
		l.flying, l.ended = l.flying-1, l.ended+1
		d.land(t, &call, err)
	})
}

func (d *dispatcher) turnedAway(l *lane, err error) {
	if closed, ok := errors.AsType[*replay.ClosedError](err); ok {
		l.closed = &Blocked{Why: message.Provider(l.name, closed.Why), Closed: closed}
		d.closed.Store(l.name, closure{*l.closed, time.Now()})
		for _, t := range l.ready {
			t.closed = true
		}
		l.ready = nil
	} else if !d.work.cut {
		d.end(nil, fmt.Errorf("provider %s: %w", l.name, err))
	}
}

// land takes the result of a call.
func (d *dispatcher) land(t, call *task, err error) {
	if d.work.cut {
		if err != nil {
			d.Log.Warn("the effect stays in the queue", "effect", call.effect.Key(), "error", err)
		}
		return
	}
	*t = *call
	d.work.awaitData(t)
	d.work.provisional.count(t)
	switch {
	case errors.Is(err, ledger.ErrInterrupted):
		d.end(untilAPerson(message.Interrupted()), nil)
	case errors.Is(err, ledger.ErrStopped): // the next dispatch reads which stop it is
		d.end(nil, nil)
	case applyEnded(err): // before the notice of it has come
		d.work.Stopped.Store(true)
	case err != nil:
		d.end(nil, err)
	case t.gate != nil && t.isFinal():
		d.push(t.gate.pass())
	}
}

// isFinal reports whether the task was sent, and no correction can follow it. Anything else is for the next plan.
func (t *task) isFinal() bool {
	return t.wasSent() && !t.status.Differs && t.truth == nil && (t.corrects == nil || !t.corrects.Behind) &&
		(t.outcome == applied || t.rule.Correction == "" && t.rule.Retraction == "")
}
