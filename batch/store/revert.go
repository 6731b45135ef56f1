package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/internal/stepwise"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// Revert restores the state from before an apply, for orders that still have the applied state and to which nobody
// has added anything. It returns how many it restored and how many it left alone.
// Effects that were sent cannot be undone; those that were not are withdrawn. A paused apply ends as partial.
func (s *Store) Revert(ctx context.Context, id string) (reverted, left int64, err error) {
	r, err := s.Replay(ctx, id)
	if err != nil {
		return 0, 0, err
	}
	h, err := s.handlers.Get(r.Handler)
	if err != nil {
		return 0, 0, err
	}
	finished := []replay.State{replay.Done, replay.Partial, replay.Failed, replay.Cancelled, replay.Paused}
	_, err = s.transition(ctx, id, message.Reverting(id), finished, func(tx pgx.Tx, r replay.Replay) error {
		if r.Mode != replay.Apply {
			return message.Wrap(message.ChangedNothing(), replay.ErrState)
		}
		if h.State() == nil {
			return message.Wrap(message.NoState(h.Name()), replay.ErrState)
		}
		if err := db.RaiseLimits(ctx, tx); err != nil {
			return err
		}
		if r.State == replay.Paused && r.PlannedAt != nil {
			sum, err := SummarizeStopped(ctx, tx, r)
			if err != nil {
				return err
			}
			if err := errors.Join(AmendSummary(ctx, tx, id, sum), SetState(ctx, tx, id, replay.Partial)); err != nil {
				return err
			}
		}
		// If the replay is resumed, it writes its states again.
		if err := StartOver(ctx, tx, id); err != nil {
			return err
		}
		table, err := state.Read(ctx, tx, h.Name(), *h.State()) // with today's columns and foreign keys
		if err != nil {
			return err
		}
		if reverted, left, err = stepwise.Revert(ctx, tx, table, id); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, `
			update reprocessamento set revertido_em = clock_timestamp(), revertido_por = session_user, revertidos = $2,
				atualizado_em = clock_timestamp()
			where id = $1`, id, reverted)
		if err != nil {
			return err
		}
		return check.AfterApply(ctx, tx, s.Reader, id)
	})
	return reverted, left, err
}
