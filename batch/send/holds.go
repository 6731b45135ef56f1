package send

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/hold"
)

// This file asks package hold about the effects of a chunk, and lets those pass for which an approver has answered.

func (w *chunkWork) describeForHold(task *effectTask) hold.Effect {
	event := w.eventOf(task)
	kind := record.StoredKind(w.Rules, task.effect.Kind)
	if task.correction != nil {
		kind = record.StoredKind(w.Rules, task.correction.original.Kind)
	}
	return hold.Effect{
		Key: task.effect.Key(), Kind: kind, IsCorrection: task.correction != nil,
		RowKey: event.Order, Position: event.Position, Version: event.Version, At: event.At,
	}
}

// findUnanswered runs a search, and drops what the approver of the run has accepted under a name.
func (s *Sender) findUnanswered(ctx context.Context, run *Run, name string, search func(pgx.Tx) (hold.Found, error)) (
	found hold.Found, err error,
) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, forceIndexScansSQL); err != nil {
			return err
		}
		found, err = search(tx)
		if err != nil || run.Simulation == "" {
			return err
		}
		isAccepted, err := hold.Accepted(ctx, tx, run.Execution, name, found.RowKeys())
		maps.DeleteFunc(found, func(_, rowKey string) bool { return isAccepted[rowKey] })
		return err
	})
	return found, err
}

// holdRepeats bars the effects that seem to have been sent under a former key.
func (s *Sender) holdRepeats(ctx context.Context, work *chunkWork, tasks []*effectTask) (err error) {
	repeats := hold.Found{}
	for _, task := range tasks {
		if task.isRepeat() {
			repeats[task.effect.Key()] = work.eventOf(task).Order
		}
	}
	if len(repeats) == 0 {
		return nil
	}
	repeats, err = s.findUnanswered(ctx, work.Run, record.AcceptRepeat,
		func(pgx.Tx) (hold.Found, error) { return repeats, nil })
	for _, task := range tasks {
		if _, isHeld := repeats[task.effect.Key()]; isHeld {
			task.bar(message.NewError(message.HeldRepeat(task.effect.Key(), task.orphans.repeatedKey)))
		}
	}
	return err
}

// consumersOf returns the consumers of a run's kinds. The search may read all that the run has sent, so its result
// serves for a while.
func (s *Sender) consumersOf(ctx context.Context, run *Run) (_ hold.Consumers, err error) {
	notes := s.destinationNotes.of(run)
	notes.Lock()
	defer notes.Unlock()
	if time.Since(notes.consumersReadAt) < time.Minute {
		return notes.consumers, nil
	}
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		notes.consumers, err = hold.ReadConsumers(ctx, tx, run.Rules)
		return err
	})
	if err == nil {
		notes.consumersReadAt = time.Now()
	}
	return notes.consumers, err
}

// holdUnrecorded bars the effects of an apply that may have left without the ledger.
func (s *Sender) holdUnrecorded(ctx context.Context, work *chunkWork, tasks []*effectTask) error {
	tasks = slices.DeleteFunc(slices.Clone(tasks), func(task *effectTask) bool {
		return task.outcome != outcomeUnsent || task.wasBegun() || task.correction != nil || task.rule.IsStep
	})
	if work.Live || len(tasks) == 0 {
		return nil
	}
	consumers, err := s.consumersOf(ctx, work.Run)
	if err != nil {
		return err
	}
	var asked []hold.Effect
	for _, task := range tasks {
		since, hasConsumer := consumers[record.StoredKind(work.Rules, task.effect.Kind)]
		if (hasConsumer && work.eventOf(task).At.Before(since)) || (!hasConsumer && work.Table != nil) {
			asked = append(asked, work.describeForHold(task))
		}
	}
	if len(asked) == 0 {
		return nil
	}
	apply := hold.Replay{ID: work.Execution, Handler: work.Handler.Name(), Table: work.Table}
	unrecorded, err := s.findUnanswered(ctx, work.Run, record.AcceptUnrecorded, func(tx pgx.Tx) (hold.Found, error) {
		return hold.These(asked).Unrecorded(ctx, tx, apply, consumers)
	})
	for _, task := range tasks {
		if _, isHeld := unrecorded[task.effect.Key()]; isHeld {
			task.bar(message.NewError(message.HeldUnrecorded(task.effect.Key(), task.effect.Kind)))
		}
	}
	return err
}

// findOvertaken returns the unsent effects that need a person, because later ones of their keys have left.
func (s *Sender) findOvertaken(ctx context.Context, work *chunkWork) (hold.Found, error) {
	var asked []hold.Effect
	for i := range work.tasks {
		task := &work.tasks[i]
		if task.outcome == outcomeUnsent && hold.AsksIfOvertaken(s.Rules, work.Handler.Name(), task.effect.Kind) {
			asked = append(asked, work.describeForHold(task))
		}
	}
	if len(asked) == 0 {
		return nil, nil
	}
	return s.findUnanswered(ctx, work.Run, record.AcceptOvertaken, func(tx pgx.Tx) (hold.Found, error) {
		return hold.These(asked).Overtaken(ctx, tx, s.Rules, work.Simulation)
	})
}
