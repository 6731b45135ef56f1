package send

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// work is a chunk on its way: read, plan, dispatch.
type work struct {
	*Run
	steps   steps
	chunk   []projection.Event
	tasks   []task       // in archive order
	threads []sentEffect // whose next correction is not determined yet
	strays  []sentEffect // that no event wants, and that have no retraction
	blocked *Blocked
	links   []link    // of an ordered handler
	until   time.Time // no call starts later
	over    bool      // nothing more is dispatched
	cut     bool      // because a slow provider holds up other work

	resumed bool            // its events come from the queue
	turn    time.Duration   // how long it starts calls, if so
	before  []waiter        // its rows in the queue
	putOff  map[string]bool // keys of those whose last try was not sent
	changed map[int]bool    // events of which the handler no longer returns an effect that waits

	left  map[string]leftover // by key; nil unless the work is a sweep's
	guest bool                // other hosts have the configuration of its leftovers, so it withdraws none

	gone, withdrawn withdrawals             // still to be made, and made
	remains         map[string]ledger.State // of the rows of those that were made
}

func (w *work) timeUp() bool { return w.stopped() || time.Now().After(w.until) }

// steps are those in which a simulation differs from an apply.
type steps struct {
	look, place func(*Sender, context.Context, *work) error
	act         func(*Sender, context.Context, *work, []*task) error
}

func stepsOf(mode replay.Mode) steps {
	if mode == replay.Apply {
		return steps{look: (*Sender).lookToSend, place: (*Sender).findEarlier, act: (*Sender).dispatch}
	}
	return steps{look: (*Sender).lookToPredict, place: (*Sender).surveyOrder, act: (*Sender).predict}
}

// Settle sends the wanted effects of the chunk's events, and the corrections of earlier ones. In a simulation it
// determines the outcomes without sending. It returns when each effect is settled or has to wait, at the deadline, or
// when stopped.
func (s *Sender) Settle(ctx context.Context, r *Run, chunk []projection.Event) (Settled, error) {
	w, err := s.begin(ctx, r, chunk)
	if err == nil {
		err = s.carryOut(ctx, w)
	}
	if err != nil {
		return Settled{}, err
	}
	waiters := w.park()
	events, tasks := settledPrefix(chunk, w.tasks)
	settled := Settled{Events: events, Blocked: w.blocked, Cut: w.cut, chunk: chunk, tasks: tasks, strays: w.strays}
	if r.Queue == nil || events == 0 {
		return settled, nil
	}
	if r.Live && r.Queue.Counted.Waiting > 0 { // another program may have set the checkpoint back
		w.before, err = s.waitersAt(ctx, r.Queue, positionsOf(chunk[:events]))
	}
	waiters = slices.DeleteFunc(waiters, func(x waiter) bool { return x.Position > chunk[events-1].Position })
	settled.queued = r.compare(w.before, waiters)
	return settled, err
}

// carryOut is the one way to a call: it reads, plans and acts. It ends with a plan, which says what the remaining
// effects wait for.
func (s *Sender) carryOut(ctx context.Context, w *work) error {
	if err := s.addPrerequisites(ctx, w); err != nil {
		return err
	}
	for acted := false; ; acted = true {
		if err := s.read(ctx, w); err != nil {
			return err
		}
		ready, err := s.plan(ctx, w)
		if err != nil {
			return err
		}
		if w.over || acted && len(ready) == 0 {
			return nil
		}
		if err := w.steps.act(s, ctx, w, ready); err != nil {
			return err
		}
	}
}

// plan returns the tasks to send now. What is dropped is withdrawn first, so that it holds nothing.
func (s *Sender) plan(ctx context.Context, w *work) ([]*task, error) {
	if _, err := s.withdrawDropped(ctx, w); err != nil {
		return nil, err
	}
	if err := w.steps.place(s, ctx, w); err != nil {
		return nil, err
	}
	for {
		ready := plan(w.Rules, w.chunk, w.tasks, w.links) // it drops followers in chains
		if open, err := s.withdrawDropped(ctx, w); err != nil || !open {
			return ready, err
		}
	}
}

func positionsOf(chunk []projection.Event) []int64 {
	positions := make([]int64, len(chunk))
	for i := range chunk {
		positions[i] = chunk[i].Position
	}
	return positions
}

// begin lists the effects that a chunk wants, and those that it does not want any more.
func (s *Sender) begin(ctx context.Context, r *Run, chunk []projection.Event) (*work, error) {
	if err := r.Events.ExpectEffects(ctx, s.Pool, s.Ledger, r.Rules, chunk); err != nil {
		return nil, err
	}
	tasks := tasksOf(r.Execution, r.Rules, chunk)
	barCorrections(r, tasks)
	barUntold(r, chunk, tasks)
	threads, doubts, err := s.unwanted(ctx, r, chunk)
	return &work{Run: r, steps: stepsOf(r.Mode), chunk: chunk, tasks: inOrder(tasks, doubts), threads: threads}, err
}
