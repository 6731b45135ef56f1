package store

import (
	"context"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/store/revert"
)

// This file forwards to package internal/revert.

// RevertProgress says how far a revert is.
type RevertProgress struct {
	// Orders counts the orders that the apply changed, and Restored those of them that are restored.
	Restored, Orders int64
	// Waiting says why the revert waits. It is empty otherwise.
	Waiting message.Message
}

// Revert restores the state from before an apply, for orders that still have the applied state and to which nobody
// has added anything. It returns how many it restored and how many it left alone.
// Effects that were sent cannot be undone; those that were not are withdrawn. A paused apply ends as partial.
//
// It works in short batches under the apply's throttle, and tries a locked row again until ctx ends. If it is
// interrupted, the restored orders stay so, and the next call goes on with the others.
func (s *Store) Revert(ctx context.Context, id string) (reverted, left int64, err error) {
	return s.RevertWatched(ctx, id, func(RevertProgress) {})
}

// RevertWatched is [Store.Revert], and passes its progress to watch after each batch and while it waits.
func (s *Store) RevertWatched(ctx context.Context, id string, watch func(RevertProgress)) (
	reverted, left int64, err error,
) {
	return s.revertService().RevertWatched(ctx, id, func(progress revert.Progress) {
		watch(RevertProgress(progress))
	})
}
