package send

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/rows/write"
)

// dispatchState says whether the work on a chunk may still start calls.
type dispatchState byte

const (
	dispatchOpen dispatchState = iota
	// dispatchEnded means that no further call starts. The work waits for the calls that are in flight.
	dispatchEnded
	// dispatchYielded means that the chunk has stopped waiting for a slow provider, so that the run can go on to send
	// effects to other providers. The calls in flight continue in the background, and their effects go into the queue.
	dispatchYielded
)

// chunkWork holds the effects of one chunk of events while they pass the gate.
type chunkWork struct {
	*Run
	chunk []projection.Event
	tasks []effectTask // The tasks are sorted by event.

	// toCorrect has the sent effects that still have to be checked for a missing correction or retraction.
	toCorrect []sentEffect
	// unretractable has the sent effects that no event wants, and whose kind has no retraction.
	unretractable []sentEffect
	// sequences has one sequence for each provider, or a single one for an ordered handler.
	sequences []keySequence
	// placesOfRows is read once, if the chunk has rows of a repair file that keep a sequence.
	placesOfRows []rowPlace
	withdrawals  withdrawalLog

	// waitsForSlowTenants says that a yield has left the effects of the other tenants to the next chunk.
	waitsForSlowTenants bool

	dispatchState dispatchState
	lastCallAt    time.Time
	blocked       *Blocked

	// resumed is set if the effects have waited before, in a queue or as abandoned reservations. It is nil for new
	// events.
	resumed *resumedEffects
	// swept is set, in addition to resumed, if the effects are abandoned reservations.
	swept *sweptReservations
}

func (w *chunkWork) isResumed() bool { return w.resumed != nil }

func (w *chunkWork) isTimeUp() bool { return w.isStopped() || time.Now().After(w.lastCallAt) }

// longestGrantWait is how long a provider lets a call wait for its rate. It is less than the margin of [Sender.Grace].
const longestGrantWait = 5 * time.Second

// isTooLateForGrantedCall is for a call that has waited for its provider. Under a low rate that wait can outlast the
// turn of a queue, or a whole slice. If the call were dropped, its grant would be lost, and so would the next one, for
// ever.
func (w *chunkWork) isTooLateForGrantedCall(isFirstCall bool) bool {
	mayStarve := w.Queue != nil && (isFirstCall || w.isResumed())
	if mayStarve && time.Now().Before(w.Deadline.Add(longestGrantWait)) {
		return w.isStopped()
	}
	return w.isTimeUp()
}

func (w *chunkWork) hasEnded() bool { return w.dispatchState != dispatchOpen }

func (w *chunkWork) hasYielded() bool { return w.dispatchState == dispatchYielded }

func (w *chunkWork) endCalls() { w.dispatchState = max(w.dispatchState, dispatchEnded) }

func (w *chunkWork) eventOf(task *effectTask) *projection.Event { return &w.chunk[task.eventIndex] }

func (w *chunkWork) versionOf(task *effectTask) int64 { return w.eventOf(task).Version }

// Settle sends the effects that the chunk's events want, and the corrections of effects that were sent before. In a
// simulation it determines the outcomes without sending. It returns when all remaining effects have to wait, when the
// run's deadline has passed, or when the run is stopped.
func (s *Sender) Settle(ctx context.Context, r *Run, chunk []projection.Event) (Settled, error) {
	work, err := s.newChunkWork(ctx, r, chunk)
	if err != nil {
		return Settled{}, err
	}
	if err := s.passGate(ctx, work); err != nil {
		return Settled{}, err
	}
	waiting := work.moveToQueue()
	events, tasks := concludedPrefix(chunk, work.tasks)
	settled := Settled{
		Events: events, Blocked: work.blocked, Cut: work.hasYielded(),
		chunk: chunk, tasks: tasks, unretractable: work.unretractable,
	}
	if r.Queue == nil || events == 0 {
		return settled, nil
	}

	// Another program may have set a live consumer's checkpoint back. The queue can then already have rows for these
	// events.
	var alreadyWaiting []waitingEffect
	if r.Live && r.Queue.Counted.Waiting > 0 {
		alreadyWaiting, err = s.readWaiting(ctx, r.Queue, positionsOf(chunk[:events]))
	}
	checkpoint := chunk[events-1].Position
	waiting = slices.DeleteFunc(waiting, func(effect waitingEffect) bool { return effect.Position > checkpoint })
	settled.queueChanges = r.diffQueue(alreadyWaiting, waiting)
	return settled, err
}

// concludedPrefix counts the events that the checkpoint may pass, from the start of the chunk. It stops at the first
// event that has an effect with outcomeUnsent or outcomePending. It returns the count and the tasks of the counted
// events.
func concludedPrefix(chunk []projection.Event, tasks []effectTask) (int, []effectTask) {
	for i := range tasks {
		if tasks[i].outcome.isConcluded() {
			continue
		}
		openEvent := tasks[i].eventIndex
		for i > 0 && tasks[i-1].eventIndex == openEvent {
			i--
		}
		return openEvent, tasks[:i]
	}
	return len(chunk), tasks
}

func positionsOf(chunk []projection.Event) []int64 {
	positions := make([]int64, len(chunk))
	for i := range chunk {
		positions[i] = chunk[i].Position
	}
	return positions
}

// recomputeEvents reads events from the archive, and computes their results again.
func (s *Sender) recomputeEvents(ctx context.Context, run *Run, positions []int64) ([]projection.Event, error) {
	target := run.Target
	if run.wasRedeployed {
		// After a deploy, the current code must decide whether an effect is still wanted. The apply's id is cleared,
		// because for a fold Recompute would otherwise return the results that the apply stored before the deploy.
		target.Execution = ""
	}
	return write.New(s.Pool, s.Chunk, s.Log).Recompute(ctx, &target, positions, run.Live)
}
