package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// This file forwards the steps by which the engine and the runners move a replay on to package internal/lifecycle.

// SummarizeStopped sums up a replay that ends before its partitions do. The caller holds the replay's row lock.
func SummarizeStopped(ctx context.Context, tx pgx.Tx, run replay.Replay) (replay.Summary, error) {
	return lifecycle.SummarizeStopped(ctx, tx, run)
}

// ReplaceLostJobs finds, among replays to be worked, those without an unfinished job. It gives new jobs to those whose
// job was deleted, and returns them. Those whose job used up its attempts fail with the job's last error.
func (s *Store) ReplaceLostJobs(ctx context.Context, ids []string) (replaced []string, err error) {
	return s.lifecycleService().ReplaceLostJobs(ctx, ids)
}

// Fail ends a replay that cannot continue, with the reason.
func (s *Store) Fail(ctx context.Context, id string, why message.Message) error {
	return s.lifecycleService().Fail(ctx, id, why)
}

// End moves a replay to Done or, if something is missing, to Partial.
func (s *Store) End(ctx context.Context, tx pgx.Tx, run replay.Replay, sum replay.Summary) error {
	return s.lifecycleService().End(ctx, tx, run, sum)
}

// AmendSummary writes the summary of a replay that has ended or is about to end.
func AmendSummary(ctx context.Context, tx pgx.Tx, id string, sum replay.Summary) error {
	return lifecycle.AmendSummary(ctx, tx, id, sum)
}

// SetState moves a replay to another state. It also deletes the stored results of a cancelled replay, and the account
// of one that continues.
func SetState(ctx context.Context, tx pgx.Tx, id string, to replay.State) error {
	return lifecycle.SetState(ctx, tx, id, to)
}

// Notify wakes every runner after a change of a replay. Runners also poll, so this only saves time.
func Notify(ctx context.Context, tx pgx.Tx, id string) error {
	return lifecycle.Notify(ctx, tx, id)
}

// MoveCheckpoint updates the checkpoint that other programs read, after those of the partitions.
func MoveCheckpoint(ctx context.Context, tx pgx.Tx, id string) error {
	return lifecycle.MoveCheckpoint(ctx, tx, id)
}

// LockReplay reads a replay and locks its row until the transaction ends.
func LockReplay(ctx context.Context, tx pgx.Tx, id string) (replay.Replay, error) {
	return lifecycle.LockReplay(ctx, tx, id)
}

// EnqueueJobs raises the replay's generation and inserts the jobs that continue it: the plan, the unfinished
// partitions, or the finish. Jobs of older generations become void. The caller holds the replay's row lock.
func (s *Store) EnqueueJobs(ctx context.Context, tx pgx.Tx, run replay.Replay) error {
	return s.lifecycleService().EnqueueJobs(ctx, tx, run)
}

const (
	// OpenProjectionSQL lists the partitions of the replay $1 that have events left to project.
	OpenProjectionSQL = lifecycle.OpenProjectionSQL
	// OpenWorkSQL lists the partitions of the replay $1 that are not finished.
	OpenWorkSQL = lifecycle.OpenWorkSQL
	// OpenPartsSQL counts the shards of the replay $1 that are not finished.
	OpenPartsSQL = lifecycle.OpenPartsSQL
)

// EnqueueNextStage inserts the jobs that continue a replay: those of the first unfinished stage, or the finish. The
// caller holds the replay's row lock.
func (s *Store) EnqueueNextStage(ctx context.Context, tx pgx.Tx, run replay.Replay) error {
	return s.lifecycleService().EnqueueNextStage(ctx, tx, run)
}

// ForgetEffectsSQL deletes the stored effects of a partition.
const ForgetEffectsSQL = lifecycle.ForgetEffectsSQL

// ReopenPartition makes a finished partition workable again, up to p.Last: from its checkpoint, or with restart from
// p.First. A slice that still works it is fenced off.
func ReopenPartition(ctx context.Context, tx pgx.Tx, id string, partition replay.Partition, restart bool) error {
	return lifecycle.ReopenPartition(ctx, tx, id, partition, restart)
}

// ReopenIncomplete reopens the incomplete partitions of a partial replay: a newer program may be able to read its
// poison events, uncertain effects may have been decided, and the handler may return vanished effects again.
func (s *Store) ReopenIncomplete(ctx context.Context, tx pgx.Tx, run replay.Replay) error {
	return s.lifecycleService().ReopenIncomplete(ctx, tx, run)
}

// StartOver makes an apply project its events again and write the missing states. Effects continue from the partitions'
// checkpoints. The caller holds the replay's row lock.
func StartOver(ctx context.Context, tx pgx.Tx, id string) error {
	return lifecycle.StartOver(ctx, tx, id)
}

// ForgetProjectionSQL deletes the stored projections of events.
const ForgetProjectionSQL = lifecycle.ForgetProjectionSQL

// WaitFor records why a replay waits, or clears the reason.
func (s *Store) WaitFor(ctx context.Context, id string, why message.Message) error {
	return s.lifecycleService().WaitFor(ctx, id, why)
}

// WaitWhileRunning is [Store.WaitFor] for a job that may have outlived its replay, whose revert may wait by then.
func (s *Store) WaitWhileRunning(ctx context.Context, id string, why message.Message) error {
	return s.lifecycleService().WaitWhileRunning(ctx, id, why)
}

// WaitForOverlap records the applies that a queued one waits for.
func (s *Store) WaitForOverlap(ctx context.Context, id string) error {
	return s.lifecycleService().WaitForOverlap(ctx, id)
}

// Holders lists the other applies of its handler that hold positions of a replay's scope. A queued apply waits for
// them.
func (s *Store) Holders(ctx context.Context, run replay.Replay) ([]string, error) {
	return s.lifecycleService().Holders(ctx, run)
}

// WaitForHost records that no runner has the replay's configuration, unless one does.
func (s *Store) WaitForHost(ctx context.Context, run replay.Replay) error {
	return s.lifecycleService().WaitForHost(ctx, run)
}

// FoundHost clears the reason that [Store.WaitForHost] recorded, and that of a replay that waited for its code.
func (s *Store) FoundHost(ctx context.Context, id string) error {
	return s.lifecycleService().FoundHost(ctx, id)
}

// ReportEnded inserts report jobs for replays that ended in one of these states and were not reported yet, and for
// checks whose finding has opened.
func (s *Store) ReportEnded(ctx context.Context, states []replay.State, targets []string) error {
	return s.lifecycleService().ReportEnded(ctx, states, targets)
}
