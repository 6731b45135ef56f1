package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/replay"
)

// notApprovedCode is the SQLSTATE of an apply that lacks a second person's approval.
const notApprovedCode = "RP001"

// nameOriginSQL stores the approver's host and user for the database, which adds the connected role itself.
const nameOriginSQL = `select set_config('reprise.origem', $1, true)`

const (
	recordRefusalSQL = `select reprocessamento_recusa($1, $2, $3, $4)`
	maySendSQL       = `select reprocessamento_liberado(r) from reprocessamento r where id = $1`
)

// MaySend reports whether a replay may send effects: either no rule requires a second person, or a second person
// approved exactly this scope, policy and limits.
func (s *Store) MaySend(ctx context.Context, id string) (may bool, err error) {
	err = s.pool.QueryRow(ctx, maySendSQL, id).Scan(&may)
	if err != nil {
		return false, fmt.Errorf("approval of %s: %w", id, err)
	}
	return may, nil
}

// recordIfUnapproved converts the database's refusal of an apply to [replay.ErrNotAllowed], and records it.
func (s *Store) recordIfUnapproved(ctx context.Context, id, what string, err error) error {
	if errors.As(err, new(ownLimitError)) {
		return s.recordRefusal(ctx, id, what, err)
	}
	var said *pgconn.PgError
	if !errors.As(err, &said) || said.Code != notApprovedCode {
		return err
	}
	return s.recordRefusal(ctx, id, what, fmt.Errorf("%s; %s: %w", said.Message, said.Hint, replay.ErrNotAllowed))
}

// recordRefusal writes a refusal into the chain of decisions after its transaction was rolled back. It returns the
// refusal, joined with any error of recording it.
func (s *Store) recordRefusal(ctx context.Context, id, what string, refusal error) error {
	if _, err := s.pool.Exec(context.WithoutCancel(ctx), recordRefusalSQL, id, what, refusal.Error(),
		s.origin); err != nil {
		return errors.Join(refusal, fmt.Errorf("and this refusal could not be recorded: %w", err))
	}
	return refusal
}

// ruleMoved reports whether the configured rule differs from a stored one. A value that this version of the program
// derives, and that the storing version left empty, does not count as a difference.
func ruleMoved(then, now replay.Rule) bool {
	then.Deduplicator = cmp.Or(then.Deduplicator, now.Deduplicator)
	then.Quarantine = cmp.Or(then.Quarantine, now.Quarantine)
	return then != now
}
