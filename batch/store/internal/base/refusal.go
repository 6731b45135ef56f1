package base

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/record"
)

// OwnLimitError refuses a requester's change of the limit that another person approved.
type OwnLimitError struct{ Refusal error }

func (e OwnLimitError) Error() string { return e.Refusal.Error() }

func (e OwnLimitError) Unwrap() error { return e.Refusal }

// notApprovedCode is the SQLSTATE of an apply that lacks a second person's approval.
const notApprovedCode = "RP001"

// NameOriginSQL stores the approver's host and user for the database, which adds the connected role itself.
const NameOriginSQL = `select set_config('reprise.origem', $1, true)`

const recordRefusalSQL = `select reprocessamento_recusa($1, $2, $3, $4)`

// RecordIfUnapproved converts the database's refusal of an apply to [record.ErrNotAllowed], and records it.
func (e *Env) RecordIfUnapproved(ctx context.Context, id, what string, err error) error {
	if errors.As(err, new(OwnLimitError)) {
		return e.RecordRefusal(ctx, id, what, err)
	}
	var said *pgconn.PgError
	if !errors.As(err, &said) || said.Code != notApprovedCode {
		return err
	}
	return e.RecordRefusal(ctx, id, what, fmt.Errorf("%s; %s: %w", said.Message, said.Hint, record.ErrNotAllowed))
}

// RecordRefusal writes a refusal into the chain of decisions after its transaction was rolled back. It returns the
// refusal, joined with any error of recording it.
func (e *Env) RecordRefusal(ctx context.Context, id, what string, refusal error) error {
	if _, err := e.Pool.Exec(context.WithoutCancel(ctx), recordRefusalSQL, id, what, refusal.Error(),
		e.Origin); err != nil {
		return errors.Join(refusal, fmt.Errorf("and this refusal could not be recorded: %w", err))
	}
	return refusal
}
