package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// These statements tell whether a run has events to read beyond the chunk that one of its partitions is working on.
const (
	replayHasUnreadSQL = `
		select exists (select from reprocessamento_particao
			where execucao_id = @execution
				and posicao_ate > case when particao = @partition then @last_read else ultima_posicao end)`
	liveHasUnreadSQL = `
		select exists (select from reprocessamento_particao
			where execucao_id = @execution and particao = @partition
				and (select max(posicao) from evento_arquivado) > @last_read)`
)

// attachQueue gives a run the queue of the partition that it has leased.
func (e *Engine) attachQueue(ctx context.Context, run *sliceRun, lease *partitionLease, hasUnreadSQL string) {
	run.Queue = &send.Queue{
		Checkpoint: lease.execution, Partition: lease.partition, Counted: &lease.Counters, Turn: e.opts.Slice / 4,
		Unread: func(ctx context.Context) bool {
			var hasUnread bool
			err := e.pool.QueryRow(ctx, hasUnreadSQL, pgx.StrictNamedArgs{
				"execution": lease.execution, "partition": lease.partition, "last_read": run.lastRead,
			}).Scan(&hasUnread)
			// The sender asks this to decide whether to stop waiting for a slow provider and read more events. After an
			// error the answer is false, which is safe: the sender just keeps waiting.
			return err == nil && hasUnread
		},
		Landed: func() {
			if !run.Live {
				e.refreshSummary(ctx, run.Execution)
			}
		},
	}
}

const countResumedSQL = `
	update reprocessamento_particao set contadores = @counters, ocupada_ate = clock_timestamp() + @duration,
		atualizado_em = case when contadores = @counters then atualizado_em else clock_timestamp() end
	where` + holdsLeaseSQL

// resumeWaiting tries the due effects of a partition's queue once, and records the result.
func (e *Engine) resumeWaiting(ctx context.Context, run *sliceRun, lease *partitionLease) (send.Settled, error) {
	run.lastRead = lease.Checkpoint
	if lease.Counters.Waiting == 0 || run.Halted() {
		return send.Settled{}, nil
	}
	settled, err := e.sender.Resume(ctx, &run.Run)
	if err != nil || settled.Empty() {
		return settled, err
	}
	counters := lease.Counters.Plus(settled.Counters())
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.grace)
	defer cancel()
	err = db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		// Lap is set for the queue of a finished partition. Sending from that queue may change the replay's summary,
		// which needs a lock on the replay. The lock is taken first, because every transaction locks a replay before
		// its partitions to avoid deadlocks.
		if run.Queue.Lap {
			if _, err := lifecycle.LockReplay(ctx, tx, lease.execution); err != nil {
				return err
			}
		}
		tag, err := tx.Exec(ctx, countResumedSQL,
			lease.fencedArgs(pgx.StrictNamedArgs{"counters": db.JSON(counters), "duration": e.leaseDuration()}))
		if err != nil {
			return fmt.Errorf("count the effects that waited: %w", err)
		}
		if tag.RowsAffected() == 0 {
			return record.ErrFenced
		}
		result := chunkResult{run: run, lease: *lease, settled: &settled}
		if err := result.recordWith(ctx, tx, run.steps.afterResume); err != nil {
			return err
		}
		failpoint.Hit(failpoint.BeforeWaited)
		return lifecycle.MoveCheckpoint(ctx, tx, lease.execution)
	})
	if err == nil {
		lease.Counters = counters
	}
	return settled, err
}

// These constants let a slice poll its queue a few more times after it has made progress. If the slice ended at once,
// the remaining effects would wait a second for the next slice.
const (
	extraPolls     = 4
	extraPollPause = 60 * time.Millisecond
)

// drainQueue works the queue of a partition that has read all its events. The partition is done when the queue is
// empty, or when all that remains in it needs a person.
func (e *Engine) drainQueue(ctx context.Context, run *sliceRun, lease *partitionLease, madeProgress bool) (
	SliceEnd, error,
) {
	for idlePolls := 0; !run.Halted(); idlePolls++ {
		before := lease.Counters
		settled, err := e.resumeWaiting(ctx, run, lease)
		if err != nil || settled.Blocked != nil {
			return e.endBlockedSlice(ctx, run, settled.Blocked, err)
		}
		if lease.Counters.Waiting < before.Waiting {
			if err := e.noteProgress(ctx, run, before, lease.Counters); err != nil {
				return SliceWait, err
			}
		}
		if settled.Cut && run.Queue.Unread(ctx) {
			// This partition waits for a slow provider, while another one has unread events and may need the worker.
			if e.sender.HasTenants(&run.Run) {
				// A slow tenant is given up at once, so the next slice would follow without a pause.
				return SliceWait, nil
			}
			break
		}
		if lease.Counters.Waiting > 0 && (settled.Moved || settled.Cut) {
			idlePolls = 0
			madeProgress = true
			continue
		}
		blocked, err := e.sender.Outlook(ctx, &run.Run)
		if blocked != nil && blocked.Rest > 0 {
			e.nextRetryIn.Store(run.Holder, blocked.Rest)
		}
		switch {
		case err != nil:
			return SliceWait, err
		case blocked == nil || blocked.Stuck:
			return e.finishPartition(ctx, *lease)
		case blocked.Closed != nil:
			// A closed provider can cause the replay to end as partial, or the runner's pass to end. Neither should
			// happen while other partitions have unread events, because those events may have effects for other
			// providers. Follows is set in that case, so that this partition only waits.
			blocked.Follows = run.Queue.Unread(ctx)
			leaves, err := e.sender.LeavesRetries(ctx, &run.Run, blocked)
			if leaves {
				return sliceStopped, e.endAsPartial(ctx, run, blocked.Why)
			}
			return e.endBlockedSlice(ctx, run, blocked, err)
		case !madeProgress || idlePolls >= extraPolls || blocked.Rest > extraPolls*extraPollPause:
			return e.endBlockedSlice(ctx, run, blocked, nil)
		}
		sleep.For(ctx, extraPollPause)
	}
	return SliceYield, nil
}

// longestRest is the longest pause between two slices of a partition. It stays below five seconds because of River, the
// job queue. River passes jobs with a longer pause to its scheduler, and the scheduler adds a further delay.
const longestRest = 4 * time.Second

// Rest returns how long a partition should wait after a slice that ended with [SliceWait]. That is a second, or longer
// if none of its effects is due by then.
func (e *Engine) Rest(a job.SliceArgs) time.Duration {
	stored, _ := e.nextRetryIn.LoadAndDelete(partitionName(a))
	rest, _ := stored.(time.Duration)
	return min(max(rest, time.Second), longestRest)
}

func (e *Engine) finishPartition(ctx context.Context, lease partitionLease) (SliceEnd, error) {
	lease.Counters.InHand = nil
	err := db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
		if err := e.advanceStage(ctx, tx, effectsStage, lease, true); err != nil {
			return err
		}
		return lifecycle.MoveCheckpoint(ctx, tx, lease.execution)
	})
	if err != nil {
		return SliceWait, err
	}
	return sliceDone, nil
}
