package send

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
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
	// changedEvents has the indexes of the events for which the handler no longer returns an effect that waited.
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
	queue.pageSize = min(max(queue.pageSize, smallestPage), largestPage, s.Chunk)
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
	// The queue may contain an original effect or a correction of one. In both cases the original's key goes into
	// isConcerned, so that the original is checked for corrections. The key goes into needsTask only if the original
	// itself waited, because only then may the original be sent now.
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

// addVanishedEffects adds a task for each waiting effect that did not get one when its event was computed again, for
// example because a deploy changed the handler. The task records what became of the effect, so that no effect leaves
// the queue unnoticed.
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
				Position: effect.Position, ID: eventID, Fate: projection.Poison, Reason: message.Of(replay.ErrNotFound),
			})
		}
		eventIndex := indexByPosition[effect.Position]
		if needsTask[w.originalKey(effect.Key)] || w.chunk[eventIndex].Fate == projection.Poison {
			added = append(added, w.newVanishedTask(eventIndex, effect))
		}
	}
	w.tasks = mergeTasks(w.tasks, added)
}

// newVanishedTask returns the task for a waiting effect that did not get one when its event was computed again. The
// effect is withdrawn if it is certainly unwanted, suppressed or superseded. If that cannot be decided, as for a poison
// event, the effect is barred so that a person sees it.
func (w *chunkWork) newVanishedTask(eventIndex int, effect waitingEffect) effectTask {
	event := &w.chunk[eventIndex]
	rule, hasRule := replay.RuleOf(w.Rules, effect.Kind)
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

// concludeObserved makes sure that retrying an event's waiting effects does not send the event's other effects too.
// There is one exception: if a changed handler returns a new effect in place of one that waited, the new effect is
// sent.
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
