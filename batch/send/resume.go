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

// These limit how many events of a queue are resumed at a time, for each reason of waiting.
const (
	smallestPage = 256
	largestPage  = 2048
)

// resumedEffects describes the effects that are tried again after they have waited.
type resumedEffects struct {
	waited []waitingEffect
	// callingTime is the time for which the work starts new calls.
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

// Resume takes effects from the run's queue whose turn may have come, and treats them like those of a new chunk.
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

// restrictToWaiting restricts the work to the effects that have waited, and to their corrections. The other effects of
// the same events were counted when the checkpoint passed them, so they are only observed.
func (w *chunkWork) restrictToWaiting(waited []waitingEffect, callingTime time.Duration) {
	w.resumed = &resumedEffects{
		waited: waited, callingTime: callingTime, putOffKeys: map[string]bool{}, changedEvents: map[int]bool{},
	}
	// The first map has the effects to check for corrections: those that waited, and those whose correction waited. The
	// second has only the effects that waited themselves, and so may be sent now.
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

// addVanishedEffects covers the waiting effects that are missing from their events' present results, as after a deploy.
// Each gets a task that records its end, so that no effect disappears from the queue unnoticed.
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

// newVanishedTask ends a waiting effect that is missing from its event's present result. The effect is withdrawn if it
// is certainly unwanted, suppressed or superseded. Otherwise it is barred, so that a person sees it.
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

// concludeObserved keeps those effects of a resumed event from being sent that were not in the queue. There is one
// exception: if a changed handler returns a new effect in place of one that waited, the new effect is sent.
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
