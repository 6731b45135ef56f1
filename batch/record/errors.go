package record

import (
	"errors"
	"time"

	"reprise.dev/reprise/batch/message"
)

// ClosedError says that a provider takes no calls now, why, and when to retry.
type ClosedError struct {
	Why   message.Message
	Until time.Time
	// Failing is true if the provider fails (its circuit breaker is open), and false if a rule such as sending hours
	// applies.
	Failing bool
}

func (c *ClosedError) Error() string { return c.Why.String() }

// Errors that the command line maps to exit codes. They are wrapped with the action and the replay's id.
var (
	// ErrNotFound: there is no replay of that id.
	ErrNotFound error = message.NewError(message.NotFound())
	// ErrExists: a replay with that id and other content exists; choose another id.
	ErrExists error = message.NewError(message.Exists())
	// ErrHeld: another process works the replay or overlapping positions; wait for it or stop it.
	ErrHeld error = message.NewError(message.Held())
	// ErrState: the replay's state does not allow this; look at it again.
	ErrState error = message.NewError(message.WrongState())
	// ErrNotAllowed: a rule such as four-eyes forbids this; another person has to do it.
	ErrNotAllowed error = message.NewError(message.NotAllowed())
	// ErrUsage: the request itself is wrong; correct it.
	ErrUsage error = message.NewError(message.Usage())

	// ErrFenced: another slice claimed the partition; the uncommitted work of this one is void.
	ErrFenced = errors.New("partition was claimed by another slice")
	// ErrStopped: the replay was paused, cancelled or taken over.
	ErrStopped = errors.New("replay stopped")
)
