package store

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// This file forwards the commands that people give about replays to package internal/lifecycle.

// Pause stops a replay after the calls in flight. Its partitions keep their checkpoints.
func (s *Store) Pause(ctx context.Context, id string) (replay.Replay, error) {
	return s.lifecycleService().Pause(ctx, id)
}

// Resume continues a paused, partial or failed replay from its checkpoints. limits, if not nil, replaces its limits;
// with four-eyes on, that takes another database role than the requester's.
func (s *Store) Resume(ctx context.Context, id string, limits *replay.Limits) (replay.Replay, error) {
	return s.lifecycleService().Resume(ctx, id, limits)
}

// Cancel ends a replay that is not done for good, after the calls in flight. Its results stay, and the
// effects that it has not sent are withdrawn.
func (s *Store) Cancel(ctx context.Context, id string) (replay.Replay, error) {
	return s.lifecycleService().Cancel(ctx, id)
}

// Preview describes a replay before it is queued.
func (s *Store) Preview(ctx context.Context, request replay.Request) (replay.Preview, error) {
	return s.lifecycleService().Preview(ctx, request)
}

// Queue stores a replay and its first job in one transaction. Queueing the same request twice gives one replay; a
// different request or configuration with an existing id fails with [replay.ErrExists].
func (s *Store) Queue(ctx context.Context, q replay.Request) (replay.Replay, error) {
	return s.Try(ctx, q, nil)
}

// Try queues a simulation with this store's configuration for runners that have another one. experiment is that
// configuration. If it is nil, Try does what [Store.Queue] does.
func (s *Store) Try(ctx context.Context, request replay.Request, experiment json.RawMessage) (replay.Replay, error) {
	return s.lifecycleService().Try(ctx, request, experiment)
}

// Throttle changes the throttle of an apply, also while it runs or is reverted. A nil limit stays, and 0 lifts one.
func (s *Store) Throttle(ctx context.Context, id string, rowsPerSecond *int64, maxReplicaLag *time.Duration) (
	replay.Replay, error,
) {
	return s.lifecycleService().Throttle(ctx, id, rowsPerSecond, maxReplicaLag)
}

// ThrottleCalls changes how many requests an apply may make in a second, also while it runs. 0 lifts the limit.
func (s *Store) ThrottleCalls(ctx context.Context, id string, callsPerSecond int64) (replay.Replay, error) {
	return s.lifecycleService().ThrottleCalls(ctx, id, callsPerSecond)
}

// ReplicasHold returns why an apply with a greatest lag would wait now; it is empty if it would not.
func ReplicasHold(ctx context.Context, pool *pgxpool.Pool, maxReplicaLag time.Duration) (message.Message, error) {
	return lifecycle.ReplicasHold(ctx, pool, maxReplicaLag)
}

// Delete removes a finished simulation with all its rows, in batches, and returns their number. progress, unless nil,
// gets the number so far. Its verdict stays. After an interruption, another call or a runner removes the rest.
func (s *Store) Delete(ctx context.Context, id string, progress func(rows int64)) (int64, error) {
	return s.lifecycleService().Delete(ctx, id, progress)
}

// Void removes what was computed from events that leave the archive: the simulations over some positions, an
// int8multirange, with their verdicts, and the digests of the handlers of some types. It returns the
// simulations, whose rows [Store.Delete] or a runner clears after the commit.
func (s *Store) Void(ctx context.Context, tx pgx.Tx, positions string, types []string) ([]string, error) {
	return s.lifecycleService().Void(ctx, tx, positions, types)
}

// FormerConsumer names a live checkpoint that may be the handler's own from before a rename. The message is empty if
// there is none. skips reports that a start at the end of the archive would leave events out.
func (s *Store) FormerConsumer(ctx context.Context, handler replay.Handler) (
	warning message.Message, skips bool, err error,
) {
	return s.lifecycleService().FormerConsumer(ctx, handler)
}

// QueueIn queues a simulation in the caller's transaction, under an id that is free.
func (s *Store) QueueIn(ctx context.Context, tx pgx.Tx, request replay.Request) (_ replay.Replay, err error) {
	return s.lifecycleService().QueueIn(ctx, tx, request)
}
