package store

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/repaired"
)

// RowHolders returns, by key, the repair file or the override that holds some rows of a simulation's diff. Nothing
// holds the rows of an apply, whose diff has what it has written.
func (s *Store) RowHolders(ctx context.Context, id string, keys []string) (map[string]record.RowHolder, error) {
	run, err := s.Replay(ctx, id)
	if errors.Is(err, record.ErrNotFound) { // Another program may have stored the diff.
		return nil, nil
	}
	if err != nil || run.Mode == record.Apply || !run.Abilities().WritesState {
		return nil, err
	}
	return repaired.Holders(ctx, s.env.Pool, run, s.folds(run.Handler), keys)
}

// folds is false for a handler that this process does not know.
func (s *Store) folds(name string) bool {
	handler, err := s.env.Handlers.Get(name)
	return err == nil && handler.State() != nil && handler.State().Fold
}
