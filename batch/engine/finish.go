package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/teamrows"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/schema/failpoint"
)

// Finish ends a replay whose partitions are all done. It counts the archive in scope again, and has events processed
// that became visible behind a checkpoint.
func (e *Engine) Finish(ctx context.Context, a store.FinishArgs) error {
	r, err := e.store.Replay(ctx, a.Execution)
	if err != nil {
		return err
	}
	if r.Generation != a.Generation || r.State != replay.Running {
		return nil
	}
	parts, err := query.Partitions(ctx, e.pool, r.ID)
	if err != nil {
		return err
	}
	if len(parts) == 0 {
		return e.conclude(ctx, r, true, message.Message{})
	}
	complete, err := e.readEveryPosition(ctx, r, parts)
	if err != nil {
		return err
	}
	var missing int64
	var open message.Message
	if !complete {
		if missing, open, err = e.waitForGaps(ctx, r, parts); err != nil {
			return err
		}
		if again, err := e.reopenLate(ctx, r, parts); err != nil || again {
			return err
		}
	}
	if replay.Total(parts).Waiting > 0 {
		if _, _, err := e.unblock(ctx, r.ID, time.Now().Add(unblockFor)); err != nil {
			return err
		}
	}
	failpoint.Hit(failpoint.BeforeConclude)
	return e.conclude(ctx, r, missing == 0, open)
}

// conclude writes the diff, the summary and the final state. whole: no position is missing.
func (e *Engine) conclude(ctx context.Context, r replay.Replay, whole bool, openGaps message.Message) error {
	astray, err := e.findAstray(ctx, r)
	if err != nil {
		return err
	}
	return db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := e.completeDiff(ctx, tx, r); err != nil {
			return fmt.Errorf("make the diff of %s: %w", r.ID, err)
		}
		now, err := store.LockReplay(ctx, tx, r.ID)
		if err != nil || now.State != replay.Running || now.Generation != r.Generation {
			return err
		}
		if err := write.RecordPoison(ctx, tx, r.ID, astray); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, store.ForgetProjectionSQL, r.ID); err != nil {
			return fmt.Errorf("make the diff of %s: %w", r.ID, err)
		}
		s, err := query.Summarize(ctx, tx, now, whole)
		if err != nil {
			return err
		}
		if err := e.closeRepaired(ctx, tx, now, s); err != nil {
			return err
		}
		if !openGaps.IsZero() {
			s.Missing = append(s.Missing, openGaps)
		}
		return e.store.End(ctx, tx, now, s)
	})
}

// completeDiff computes the diff of a simulation. An apply writes its diff with its states.
func (e *Engine) completeDiff(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	if r.Mode == replay.Apply {
		return nil
	}
	simulation, err := e.runOf(ctx, r)
	if err != nil || simulation.Table == nil {
		return err
	}
	if err := e.writer.Diff(ctx, tx, r, simulation.Table); err != nil {
		return err
	}
	rows := teamrows.Rows{Events: simulation.Events}
	return rows.DropDeleted(ctx, tx, r.ID)
}

// stopRun ends a replay early as partial, with the reason, unless it was resumed since the slice began.
func (e *Engine) stopRun(ctx context.Context, of *run, why message.Message) error {
	return pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
		r, err := store.LockReplay(ctx, tx, of.Execution)
		if err != nil || r.State != replay.Running || r.Generation != of.generation {
			return err
		}
		s, err := store.SummarizeStopped(ctx, tx, r)
		if err != nil {
			return err
		}
		s.Missing = append([]message.Message{why}, s.Missing...)
		return e.store.End(ctx, tx, r, s)
	})
}

// endedSQL reports whether the replay was cancelled or reached its limit while slices were still working. Timestamps
// cannot tell: a checkpoint that the summary lacks may have been written before the end and committed after it. The
// lock waits for a summary that is being written.
const endedSQL = `
	select resumo is not null and (estado = 'cancelado' or estado = 'parcial' and exists (
		select from reprocessamento_particao c where c.execucao_id = r.id and not c.concluida))
	from reprocessamento r where id = $1 for share`

// refreshSummary updates the summary of a replay that was cancelled or reached its limit while calls were in flight.
func (e *Engine) refreshSummary(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	var ended bool
	err := e.pool.QueryRow(ctx, endedSQL, id).Scan(&ended)
	if err == nil && ended {
		err = pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error { return e.amendSummary(ctx, tx, id) })
	}
	if err != nil {
		e.log.Warn("the summary of an ended replay lacks the effects that were in flight", "replay", id, "error", err)
	}
}

// amendSummary sums up an ended replay again. reasons are new ones for which it cannot go on.
func (e *Engine) amendSummary(ctx context.Context, tx pgx.Tx, id string, reasons ...message.Message) error {
	r, err := store.LockReplay(ctx, tx, id)
	if err != nil || r.Summary == nil || r.State != replay.Partial && r.State != replay.Cancelled {
		return err
	}
	s, err := store.SummarizeStopped(ctx, tx, r)
	if err != nil {
		return err
	}
	s.Elapsed = r.Summary.Elapsed
	if r.State == replay.Partial { // the reason for the end comes first
		earlier := slices.DeleteFunc(r.Summary.Missing, func(m message.Message) bool {
			return !m.EndsRun() || slices.ContainsFunc(reasons, m.Equal)
		})
		s.Missing = slices.Concat(reasons, earlier, s.Missing)
	}
	if err := store.AmendSummary(ctx, tx, id, s); err != nil {
		return err
	}
	return store.Notify(ctx, tx, id)
}
