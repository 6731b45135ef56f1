package exit

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Exit codes.
const (
	Done        = 0
	Error       = 1
	Usage       = 2 // usage or configuration
	Partial     = 3 // finished, but something needs a person
	Refused     = 4 // held by another process, outdated, or not allowed
	Interrupted = 130
)

// UsageError marks an error in the command line or the configuration.
type UsageError struct{ error }

func (e UsageError) Unwrap() error { return e.error }

// Silent is an exit code whose reason is printed already.
type Silent int //nolint:errname // It is read as exit.Silent(code).

func (Silent) Error() string { return "" }

func CodeOf(err error) int {
	var code Silent
	var usage UsageError
	switch {
	case errors.As(err, &code):
		return int(code)
	case errors.Is(err, context.Canceled):
		return Interrupted
	case errors.As(err, &usage), errors.Is(err, record.ErrUsage):
		return Usage
	case errors.Is(err, record.ErrHeld), errors.Is(err, record.ErrState), errors.Is(err, record.ErrNotAllowed),
		errors.Is(err, record.ErrExists),
		errors.Is(err, ledger.ErrStale), errors.Is(err, ledger.ErrQuarantined), errors.Is(err, ledger.ErrNotUncertain),
		errors.Is(err, ledger.ErrSecondPerson), errors.Is(err, ledger.ErrFollowed), errors.Is(err, ledger.ErrBuiltOn),
		errors.Is(err, ledger.ErrEarlierAttempt), errors.Is(err, schema.ErrEnvironment):
		return Refused
	default:
		return Error
	}
}

// Interruption returns the error of a command whose context a signal has cancelled. A connection that closes meanwhile
// reports another error than the context's.
func Interruption(ctx context.Context, err error) error {
	code := CodeOf(err)
	switch {
	case ctx.Err() == nil:
		return err
	case errors.Is(err, context.Canceled) && code == Interrupted:
		return bilingual.New("interrupted", "interrompido").Because(context.Canceled)
	case code == Error:
		return bilingual.Errorf("interrupted: %w", "interrompido: %w", err).Because(context.Canceled)
	}
	return err
}

// OfReplay returns the exit code for an ended replay; the reason is printed already.
func OfReplay(r record.Replay) error {
	switch r.State {
	case record.Partial:
		return Silent(Partial)
	case record.Failed:
		return Silent(Error)
	case record.Paused, record.Cancelled:
		return Silent(Refused)
	}
	return nil
}

// AsUsage marks an error as one of the command line or the configuration.
func AsUsage(err error) error { return UsageError{err} }
