package engine

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/recheck"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/schema/failpoint"
)

// SliceEnd is the way in which a slice ended.
type SliceEnd int

const (
	sliceDone SliceEnd = iota // The partition has finished its stage.
	// The partition has more work, and need not wait.
	SliceYield
	SliceWait    // The partition has more work, but has to wait first.
	sliceStopped // The replay has stopped, or the job is outdated.
)

// Slice works one partition of a replay for some seconds.
func (e *Engine) Slice(ctx context.Context, a job.SliceArgs) (SliceEnd, error) {
	run, unwatch, err := e.loadRun(ctx, a.Execution, a.Generation)
	if err != nil || run == nil {
		return sliceStopped, err
	}
	defer unwatch()
	run.Holder = partitionName(a)
	if a.Stage == record.Projecting || run.Mode == record.Simulate {
		run.Borders, err = write.ReadBorders(ctx, e.pool, run.Execution)
		if err != nil {
			return SliceWait, err
		}
	}
	lease, ok, err := e.leasePartition(ctx, a)
	if err != nil || !ok {
		return SliceWait, err
	}
	workStage := e.sendPartition
	if a.Stage == record.Projecting {
		workStage = e.projectPartition
	}
	readBefore := lease.Counters.Read
	tracedCtx, span := trace.Start(run.traced.Within(ctx), "slice", "replay", a.Execution, "partition",
		strconv.Itoa(a.Partition), "stage", string(a.Stage))
	end, err := workStage(tracedCtx, run, &lease)
	span.End(spanStatus(err))
	if end != sliceDone {
		e.releaseLease(ctx, lease)
	}
	if lease.Counters.Read != readBefore || run.Mode == record.Apply {
		e.refreshSummary(ctx, run.Execution)
	}
	switch {
	case errors.Is(err, record.ErrFenced):
		e.log.Warn("another slice took the partition over", "replay", a.Execution, "partition", a.Partition)
		return SliceWait, nil
	case errors.Is(err, state.ErrAltered):
		// The team has altered its table. The next slice reads the table's definition again.
		return SliceYield, nil
	case err != nil:
		return SliceWait, fmt.Errorf("partition %d of %s: %w", a.Partition, a.Execution, err)
	}
	return end, nil
}

func partitionName(a job.SliceArgs) string { return fmt.Sprintf("%s/%d", a.Execution, a.Partition) }

// projectPartition works the projection stage: it computes new states and stores them, without writing the team's
// table.
func (e *Engine) projectPartition(ctx context.Context, run *sliceRun, lease *partitionLease) (SliceEnd, error) {
	chunkSize := e.opts.Chunk
	for !run.Halted() {
		began := time.Now()
		chunk, bytes, hasMore, err := e.readStates(ctx, run, lease.Checkpoint, lease.LastPosition, chunkSize)
		if err != nil {
			return SliceWait, err
		}
		advanced := *lease
		advanced.Counters = lease.Counters.Plus(countEvents(run, chunk))
		advanced.Checkpoint = lease.LastPosition
		if hasMore {
			advanced.Checkpoint = chunk[len(chunk)-1].Position
		}
		result := chunkResult{run: run, lease: *lease, chunk: chunk}
		err = db.InTx(ctx, e.pool, func(tx pgx.Tx) error {
			if err := result.recordWith(ctx, tx, run.steps.afterProjection); err != nil {
				return err
			}
			return e.advanceStage(ctx, tx, projectionStage, advanced, !hasMore)
		})
		if err != nil {
			return SliceWait, err
		}
		failpoint.Hit(failpoint.AfterCheckpoint)
		*lease = advanced
		if !hasMore {
			return sliceDone, nil
		}
		chunkSize = e.nextChunkSize(len(chunk), bytes, time.Since(began))
	}
	return SliceYield, nil
}

// sendPartition sends a partition's effects for one slice. While the partition has unread events, it alternates between
// resuming the waiting effects and processing the next chunk. After the last chunk it drains the queue.
func (e *Engine) sendPartition(ctx context.Context, run *sliceRun, lease *partitionLease) (SliceEnd, error) {
	e.attachQueue(ctx, run, lease, replayHasUnreadSQL)
	run.Deadline = time.Now().Add(e.opts.Slice)
	chunkSize := run.steps.firstChunkSize
	hadUnread := lease.hasUnread()
	for round := 0; lease.hasUnread(); round++ {
		before := lease.Counters
		resumed, err := e.resumeWaiting(ctx, run, lease)
		if err != nil || resumed.Blocked != nil {
			return e.endBlockedSlice(ctx, run, resumed.Blocked, err)
		}
		// After a slow query a chunk has a time of its own, so a slice has only one.
		if run.Halted() || (round > 0 && run.hasSlowQuery()) {
			return SliceYield, nil
		}
		if wide, isKnown := e.wideChunks.Load(run.Execution); isKnown && run.hasSlowQuery() {
			chunkSize = wide.(int)
		}
		if e.sender.HasTenants(&run.Run) {
			chunkSize = max(chunkSize, min(smallestChunkOfTenants, e.opts.Chunk))
		}
		if run.Mode == record.Apply {
			chunkSize = recheck.AtOnce(run.Handler, chunkSize)
		}
		began := time.Now()
		chunk, bytes, hasMore, err := run.steps.readChunk(ctx, lease.Checkpoint, lease.LastPosition, chunkSize)
		if err != nil {
			return SliceWait, err
		}
		if round == 0 {
			// The first read does not count towards the slice's time. Otherwise a slow handler could use up every slice
			// before any effect is sent.
			run.Deadline = run.Deadline.Add(time.Since(began))
		}
		blocked, err := e.workChunk(ctx, run, lease, chunk, !hasMore)
		if err != nil || blocked != nil {
			return e.endBlockedSlice(ctx, run, blocked, err)
		}
		if err := e.noteProgress(ctx, run, before, lease.Counters); err != nil {
			return SliceWait, err
		}
		chunkSize = e.nextChunkSize(len(chunk), bytes, time.Since(began))
	}
	if endedWithLastChunk := hadUnread && lease.Counters.Waiting == 0; endedWithLastChunk {
		return sliceDone, nil
	}
	return e.drainQueue(ctx, run, lease, hadUnread)
}

// noteProgress clears the replay's reason for waiting. If an effect was sent, it also resets the timer for
// [Options.GiveUpAfter].
func (e *Engine) noteProgress(ctx context.Context, run *sliceRun, before, after record.Counters) error {
	if after.AllEffects().Applied > before.AllEffects().Applied {
		e.watcher.clearDelays(run.Execution)
	}
	if !run.hasWaitReason {
		return nil
	}
	run.hasWaitReason = false
	return e.store.WaitFor(ctx, run.Execution, message.Message{})
}

// endBlockedSlice ends a slice that has failed or cannot go on. Usually the replay then waits, and shows operators why.
// The replay ends as partial instead if it has reached its limit of effects, or if a provider has been failing for too
// long.
func (e *Engine) endBlockedSlice(ctx context.Context, run *sliceRun, blocked *send.Blocked, err error) (
	SliceEnd, error,
) {
	if err != nil {
		return SliceWait, err
	}
	providerIsFailing := blocked.Closed != nil && blocked.Closed.Failing
	switch {
	case blocked.Follows:
		// This partition only waits for other work. If the replay already shows a reason for waiting, that reason is
		// kept, because it may name the real cause.
		if run.hasWaitReason {
			return SliceWait, nil
		}
	case blocked.Limited:
		return sliceStopped, e.endAsPartial(ctx, run, blocked.Why)
	case providerIsFailing:
		if e.watcher.noteFailure(run.Execution) > e.opts.GiveUpAfter {
			return sliceStopped, e.endAsPartial(ctx, run, blocked.Why)
		}
	default:
		e.watcher.clearDelays(run.Execution)
		if blocked.Closed != nil {
			e.watcher.noteClosedUntil(run.Execution, blocked.Closed.Until)
		}
	}
	return SliceWait, e.store.WaitFor(ctx, run.Execution, blocked.Why)
}
