package send

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// sequenceKeeper is the handler of a repair file. Its replays have one partition if its rows keep a sequence.
type sequenceKeeper interface {
	KeepsSequence(eventType string) bool
	FindOvertakenRows(ctx context.Context, positions []int64) ([]int64, error)
}

// keepsSequenceOfRows is false for effects that have waited for a person. Later rows have left long before those.
func (w *chunkWork) keepsSequenceOfRows() bool {
	keeper, isOfFile := w.Handler.(sequenceKeeper)
	if !isOfFile || w.Mode != record.Apply || w.isResumed() {
		return false
	}
	return slices.ContainsFunc(w.Scope.Types, keeper.KeepsSequence)
}

// keepSequenceOfRows returns those ready tasks that belong to the first row with an open step. If that row has to wait,
// the whole run does. Its steps then stay out of the queue, so that the next slice begins with them.
func (s *Sender) keepSequenceOfRows(work *chunkWork, ready []*effectTask) []*effectTask {
	if !work.keepsSequenceOfRows() {
		return ready
	}
	first := slices.IndexFunc(work.tasks, func(task effectTask) bool {
		return task.role == roleOwned && !task.outcome.isConcluded() && !task.hasStuckBlocker()
	})
	if first < 0 {
		return nil
	}
	head := &work.tasks[first]
	if head.isReady() {
		return slices.DeleteFunc(ready, func(task *effectTask) bool { return task.eventIndex != head.eventIndex })
	}
	reason := Blocked{Why: waitingEffect{Key: head.effect.Key(), Reason: head.waitReason()}.describeWait(1)}
	if closure, isClosed := s.closureOfKind(work.Run, head.effect.Kind); isClosed && head.stage == stageProviderClosed {
		reason = closure.Blocked
	}
	work.blocked = cmp.Or(work.blocked, &reason)
	return nil
}

// holdOvertakenRows bars the steps that have waited while later rows wrote what those steps use. It returns the others.
func holdOvertakenRows(ctx context.Context, work *chunkWork, steps []*effectTask) ([]*effectTask, error) {
	keeper, isOfFile := work.Handler.(sequenceKeeper)
	if !isOfFile || !work.isResumed() {
		return steps, nil
	}
	var positions []int64
	for _, task := range steps {
		positions = append(positions, work.eventOf(task).Position)
	}
	overtaken, err := keeper.FindOvertakenRows(ctx, positions)
	var others []*effectTask
	for i, task := range steps {
		if slices.Contains(overtaken, positions[i]) {
			task.bar(message.NewError(message.RowOvertaken()))
		} else {
			others = append(others, task)
		}
	}
	return others, err
}
