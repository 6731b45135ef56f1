package send

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/recheck"
	"reprise.dev/reprise/ledger"
)

// A queue is read in pages, with one page for each reason why effects wait. The size of a page stays within these
// bounds, unless the chunk size is smaller.
const (
	smallestPage = 256
	largestPage  = 2048
)

// resumedEffects describes the effects that are tried again after they have waited.
type resumedEffects struct {
	waited []waitingEffect
	// callingTime is how long the sender may keep starting calls for these effects.
	callingTime time.Duration
	putOffKeys  map[string]bool
	// changedEvents marks events by their index in the chunk. An event is marked if one of its effects waited in the
	// queue, and the handler no longer returns that effect.
	changedEvents map[int]bool
}

func (w *chunkWork) waitedBefore() []waitingEffect {
	if !w.isResumed() {
		return nil
	}
	return w.resumed.waited
}

func (w *chunkWork) wasPutOff(task *effectTask) bool {
	return w.isResumed() && w.resumed.putOffKeys[task.effect.Key()]
}

// Resume retries the waiting effects in the run's queue that may be ready now. It runs the handler on their events
// again, and passes the effects through the gate like those of a new chunk.
func (s *Sender) Resume(ctx context.Context, r *Run) (Settled, error) {
	queue := r.Queue
	queue.pageSize = recheck.AtOnce(r.Handler, min(max(queue.pageSize, smallestPage), largestPage, s.Chunk))
	positions, err := s.findDueEvents(ctx, r)
	if err != nil || len(positions) == 0 {
		return Settled{}, err
	}
	chunk, err := s.recomputeEvents(ctx, r, positions)
	if err != nil {
		return Settled{}, err
	}
	work, err := s.newChunkWork(ctx, r, chunk)
	if err != nil {
		return Settled{}, err
	}
	waited, err := s.readWaiting(ctx, queue, positions)
	if err != nil {
		return Settled{}, err
	}
	work.restrictToWaiting(waited, queue.Turn)
	if err := s.passGate(ctx, work); err != nil {
		return Settled{}, err
	}
	changes := r.diffQueue(waited, work.moveToQueue())
	queue.pageSize = 2 * len(changes.removed)
	return Settled{
		Blocked: work.blocked, Moved: changes.isProgress, Cut: work.hasYielded(),
		chunk: work.chunk, tasks: work.tasks, queueChanges: changes, isResumed: true,
	}, nil
}

// restrictToWaiting makes sure that only the effects from the queue, and their corrections, are sent and counted. The
// other effects of the same events were already counted when the checkpoint passed those events, so they get
// [roleObserved].
func (w *chunkWork) restrictToWaiting(waited []waitingEffect, callingTime time.Duration) {
	w.resumed = &resumedEffects{
		waited: waited, callingTime: callingTime, putOffKeys: map[string]bool{}, changedEvents: map[int]bool{},
	}
	// A waiting effect is either an original or a correction. Both maps below use the original's key. isConcerned marks
	// the originals to check for corrections, whether the original or its correction waited. needsTask marks only the
	// originals that waited themselves. No other original may be sent now.
	isConcerned := map[string]bool{}
	needsTask := map[string]bool{}
	for _, effect := range waited {
		w.resumed.putOffKeys[effect.Key] = effect.wasPutOff()
		original := w.originalKey(effect.Key)
		isConcerned[original] = true
		if w.Corrections[effect.Kind] == "" {
			needsTask[original] = true
		}
	}
	w.toCorrect = slices.DeleteFunc(w.toCorrect, func(sent sentEffect) bool {
		return !isConcerned[w.originalKey(sent.Key())]
	})
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.outcome == outcomeBarred {
			task.role = roleObserved
			continue
		}
		original := w.originalKey(task.effect.Key())
		if !needsTask[original] {
			task.role = roleObserved
		}
		task.correctionsChecked = !isConcerned[original]
		delete(needsTask, original)
	}
	w.addVanishedEffects(needsTask)
}

// addVanishedEffects makes sure that no effect leaves the queue unnoticed. When a waiting effect is resumed, its event
// is computed again. The effect may have vanished from the result, for example because a deploy changed the handler.
// Each vanished effect gets a task that records its outcome.
func (w *chunkWork) addVanishedEffects(needsTask map[string]bool) {
	indexByPosition := make(map[int64]int, len(w.chunk))
	for i := range w.chunk {
		indexByPosition[w.chunk[i].Position] = i
	}
	var added []effectTask
	for _, effect := range w.resumed.waited {
		if _, isArchived := indexByPosition[effect.Position]; !isArchived {
			eventID, _, _ := ledger.SplitKey(effect.Key)
			indexByPosition[effect.Position] = len(w.chunk)
			w.chunk = append(w.chunk, projection.Event{
				Position: effect.Position, ID: eventID, Fate: projection.Poison, Reason: message.Of(record.ErrNotFound),
			})
		}
		eventIndex := indexByPosition[effect.Position]
		if needsTask[w.originalKey(effect.Key)] || w.chunk[eventIndex].Fate == projection.Poison {
			added = append(added, w.newVanishedTask(eventIndex, effect))
		}
	}
	w.tasks = mergeTasks(w.tasks, added)
}

// newVanishedTask returns a task for a vanished effect, as described at [chunkWork.addVanishedEffects]. The effect is
// withdrawn if it is certainly unwanted, suppressed or superseded. In an unclear case, such as a poison event, the
// effect is barred so that a person sees it.
func (w *chunkWork) newVanishedTask(eventIndex int, effect waitingEffect) effectTask {
	event := &w.chunk[eventIndex]
	rule, hasRule := record.RuleOf(w.Rules, effect.Kind)
	task := effectTask{eventIndex: eventIndex, rule: &rule, effect: ledger.Effect{
		EventID: event.ID, Kind: effect.Kind, Part: ledger.PartOf(effect.Key), Execution: w.Execution,
	}}
	wantedIndex := w.indexOfWanted(event, effect.Key)
	mayBeAnotherPrograms := w.swept != nil && !w.swept.byKey[effect.Key].isOwnKind
	switch {
	case event.Fate == projection.Poison:
		task.bar(message.NewError(event.Reason))
	case wantedIndex < 0 && mayBeAnotherPrograms:
		task.bar(message.NewError(message.NoLongerSent(event.ID, effect.Kind)))
	case wantedIndex < 0:
		task.drop(outcomeSuppressed, message.WithdrawnUnwanted)
		w.resumed.changedEvents[eventIndex] = w.swept == nil
	case !hasRule:
		task.bar(message.NewError(message.NoPolicy([]string{effect.Kind})))
	default:
		task.effect.Content = event.Effects[wantedIndex].Content
		w.dropIfRuledOut(&task)
	}
	return task
}

// concludeObserved keeps the tasks with [roleObserved] from being sent. A retry of an event's waiting effects must not
// send the event's other effects too.
//
// There is one exception. A changed handler may return a new effect in place of a waiting one. That new effect is sent.
func (w *chunkWork) concludeObserved() {
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.role == roleOwned || task.outcome.isConcluded() {
			continue
		}
		replacesWaiting := w.isResumed() && w.resumed.changedEvents[task.eventIndex] && !task.wasBegun()
		if replacesWaiting {
			task.role = roleOwned
		} else {
			task.outcome = outcomeElsewhere
		}
	}
}
