package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/rows/teamrows"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send/hold"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/failpoint"
)

// Finish ends a replay whose partitions are all done. It first counts the scope's events again. If some became visible
// after a checkpoint had passed their positions, it reopens those partitions instead.
func (e *Engine) Finish(ctx context.Context, a job.FinishArgs) error {
	r, err := e.store.Replay(ctx, a.Execution)
	if err != nil || !isCurrent(r, a.Generation) {
		return err
	}
	partitions, err := query.Partitions(ctx, e.pool, r.ID)
	if err != nil {
		return err
	}
	var gaps gapReport
	if len(partitions) == 0 {
		return e.endReplay(ctx, r, gaps)
	}
	isComplete, err := e.hasReadEveryPosition(ctx, r, partitions)
	if err != nil {
		return err
	}
	if !isComplete {
		gaps, err = e.waitForGaps(ctx, r, partitions)
		if err != nil {
			return err
		}
		if reopened, err := e.reopenForLateEvents(ctx, r, partitions); err != nil || reopened {
			return err
		}
	}
	if record.Total(partitions).Waiting > 0 {
		if _, _, err := e.sendUnblocked(ctx, r.ID, time.Now().Add(longestUnblocking)); err != nil {
			return err
		}
	}
	failpoint.Hit(failpoint.BeforeConclude)
	return e.endReplay(ctx, r, gaps)
}

// endingsAtOnce keeps the ends of replays from waiting for each other for ever. Each holds one connection while it
// needs two more, so many of them would take the whole pool.
const endingsAtOnce = 2

// awaitEnding returns [record.ErrStopped] if the job should come back later.
func (e *Engine) awaitEnding(ctx context.Context) (leave func(), err error) {
	const longestWait = time.Minute // It leaves the job most of its time.
	select {
	case e.endings <- struct{}{}:
		return func() { <-e.endings }, nil
	case <-time.After(longestWait):
		return nil, record.ErrStopped
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// endReplay writes the replay's diff, its summary and its final state.
func (e *Engine) endReplay(ctx context.Context, r record.Replay, gaps gapReport) error {
	leave, err := e.awaitEnding(ctx)
	if err != nil {
		return err
	}
	defer leave()
	deviating, err := e.findDeviatingRows(ctx, r)
	if err != nil {
		return err
	}
	return db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := e.completeDiff(ctx, tx, r); err != nil {
			return fmt.Errorf("make the diff of %s: %w", r.ID, err)
		}
		locked, err := lifecycle.LockReplay(ctx, tx, r.ID)
		if err != nil || !isCurrent(locked, r.Generation) {
			return err
		}
		if err := write.RecordPoison(ctx, tx, r.ID, deviating); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, lifecycle.ForgetProjectionSQL, r.ID); err != nil {
			return fmt.Errorf("make the diff of %s: %w", r.ID, err)
		}
		unmet, err := debt.AtEnd(ctx, tx, locked)
		if err != nil {
			return err
		}
		summary, err := query.Summarize(ctx, tx, locked, gaps.missingPositions == 0)
		if err != nil {
			return err
		}
		summary.Unmet = unmet
		if err := hold.NoteSearch(ctx, tx, locked.Rules); err != nil {
			return err
		}
		if err := e.closeRepairedFailures(ctx, tx, locked, summary); err != nil {
			return err
		}
		if !gaps.warning.IsZero() {
			summary.Missing = append(summary.Missing, gaps.warning)
		}
		return e.store.End(ctx, tx, locked, summary)
	})
}

// completeDiff computes the diff of a simulation. It does nothing for an apply, because an apply writes its diff while
// it writes the states.
func (e *Engine) completeDiff(ctx context.Context, tx pgx.Tx, r record.Replay) error {
	if r.Mode == record.Apply {
		return nil
	}
	simulation, err := e.newReplayRun(ctx, r)
	if err != nil || simulation.Table == nil {
		return err
	}
	if err := e.writer.Diff(ctx, tx, r, simulation.Table); err != nil {
		return err
	}
	rows := teamrows.Rows{Events: simulation.Events}
	if err := rows.NoteWrongBehind(ctx, tx, r); err != nil {
		return err
	}
	if err := rows.AddRaised(ctx, tx, r.ID); err != nil {
		return err
	}
	return rows.DropDeleted(ctx, tx, r.ID)
}

// endAsPartial ends a replay early, with the reason. It does nothing if a person has stopped or resumed the replay
// since the slice began.
func (e *Engine) endAsPartial(ctx context.Context, run *sliceRun, reason message.Message) error {
	return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
		locked, err := lifecycle.LockReplay(ctx, tx, run.Execution)
		if err != nil || !isCurrent(locked, run.generation) {
			return err
		}
		summary, err := lifecycle.SummarizeStopped(ctx, tx, locked)
		if err != nil {
			return err
		}
		if err := debt.AtStop(ctx, tx, locked); err != nil {
			return err
		}
		summary.Missing = append([]message.Message{reason}, summary.Missing...)
		return e.store.End(ctx, tx, locked, summary)
	})
}

// endedEarlySQL reports whether the replay ended while slices may still have been working, in which case its summary
// may be out of date.
//
// The query does not look for checkpoints that are newer than the replay's end, because that would miss some. A slice
// may write its checkpoint just before the end, and commit just after it. The checkpoint then looks older than the end,
// although the summary does not include its counts.
const endedEarlySQL = `
	select resumo is not null and (estado = 'cancelado' or (estado = 'parcial' and exists (
		select from reprocessamento_particao part where part.execucao_id = replay.id and not part.concluida)))
	-- If another transaction is writing the summary, "for share" makes this query wait for it.
	from reprocessamento replay where id = @execution for share`

// refreshSummary updates the summary of a replay that was cancelled or reached its limit while calls were in flight.
func (e *Engine) refreshSummary(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	var endedEarly bool
	err := e.pool.QueryRow(ctx, endedEarlySQL, pgx.StrictNamedArgs{"execution": id}).Scan(&endedEarly)
	if err == nil && endedEarly {
		err = pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
			if err := amendSummary(ctx, tx, id); err != nil {
				return err
			}
			// The calls that were in flight have begun further events.
			stopped, err := query.ReadReplay(ctx, tx, id)
			if err != nil {
				return err
			}
			return debt.AtStop(ctx, tx, stopped)
		})
	}
	if err != nil {
		e.log.Warn("the summary of an ended replay lacks the effects that were in flight", "replay", id, "error", err)
	}
}

// amendSummary recomputes the summary of a partial or cancelled replay. For a partial replay, the summary's Missing
// list starts with the reasons why the replay ended early. newReasons come first, followed by the reasons stored
// earlier.
func amendSummary(ctx context.Context, tx pgx.Tx, id string, newReasons ...message.Message) error {
	locked, err := lifecycle.LockReplay(ctx, tx, id)
	isIncomplete := locked.State == record.Partial || locked.State == record.Cancelled
	if err != nil || locked.Summary == nil || !isIncomplete {
		return err
	}
	summary, err := lifecycle.SummarizeStopped(ctx, tx, locked)
	if err != nil {
		return err
	}
	summary.Elapsed = locked.Summary.Elapsed
	if locked.State == record.Partial {
		earlierReasons := slices.DeleteFunc(locked.Summary.Missing, func(line message.Message) bool {
			return !line.EndsRun() || slices.ContainsFunc(newReasons, line.Equal)
		})
		summary.Missing = slices.Concat(newReasons, earlierReasons, summary.Missing)
	}
	if err := lifecycle.AmendSummary(ctx, tx, id, summary); err != nil {
		return err
	}
	return lifecycle.Notify(ctx, tx, id)
}
