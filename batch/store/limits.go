package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

const (
	// The database records the change, and takes it as an approval if a second person makes it.
	setLimitsSQL = `update reprocessamento set limites = $2 where id = $1`
	whoLimitsSQL = `select session_user, exists (select from quatro_olhos where acao = 'aplicar')`
)

// ownLimitError refuses a requester's change of the limit that another person approved.
type ownLimitError struct{ error }

func (e ownLimitError) Unwrap() error { return e.error }

// changeLimits replaces the limits of an apply whose row the caller has locked.
func (s *Store) changeLimits(ctx context.Context, tx pgx.Tx, apply replay.Replay, to replay.Limits) error {
	switch {
	case apply.Mode == replay.Simulate:
		return message.Refuse(message.FixedLimits(), replay.ErrNotAllowed)
	case to.Effects < 0:
		return message.Refuse(message.BadLimit(to.Effects), replay.ErrUsage)
	case to == apply.Limits:
		return nil
	}
	var who string
	var hasDatabaseRule bool
	if err := tx.QueryRow(ctx, whoLimitsSQL).Scan(&who, &hasDatabaseRule); err != nil {
		return err
	}
	raises := apply.Limits.Effects > 0 && (to.Effects == 0 || to.Effects > apply.Limits.Effects)
	needsSecondPerson := hasDatabaseRule || (s.fourEyes && raises)
	if needsSecondPerson && apply.Simulation != "" && who == apply.RequestedBy {
		return ownLimitError{message.Refuse(message.OwnLimit(who), replay.ErrNotAllowed)}
	}
	if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, setLimitsSQL, apply.ID, db.JSON(to))
	return err
}
