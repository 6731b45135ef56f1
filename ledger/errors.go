package ledger

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Errors of the ledger, wrapped with the action and the effect's key.
var (
	// ErrLostOwnership: another attempt owns the reservation by now, or a sweep or a person settled it. The late report
	// changed nothing and is in the log of occurrences. Look at the effect again.
	ErrLostOwnership = errors.New("reservation no longer owned")
	// ErrTooOld: a call made now could outlive the reservation. Give the reservation back and reserve again.
	ErrTooOld = errors.New("reservation too old for a call")
	// ErrInterrupted: the database was restored or failed over, and may lack rows of effects that were sent last.
	// Nothing is sent until a person states what is in doubt ("reprise recover"). Retry after that.
	ErrInterrupted = errors.New("the ledger may know less than was sent")
	// ErrStopped: a person has stopped all sending, or that of this kind ("reprise stop"). Nothing was sent. Retry after
	// the stop is lifted.
	ErrStopped = errors.New("an emergency stop is in force")
	// ErrClosed: the ledger was closed.
	ErrClosed = errors.New("ledger is closed")
	// ErrInvalid: the effect or its policy is malformed; nothing was written. Correct it, do not retry.
	ErrInvalid = errors.New("invalid effect")

	// ErrStale: the row changed since the reviewer saw it; see [*StaleError]. Show it again.
	ErrStale = errors.New("changed since it was shown")
	// ErrQuarantined: a call could still be in flight; see [*QuarantineError]. Wait, or force the decision.
	ErrQuarantined = errors.New("a call could still be in flight")
	// ErrEarlierAttempt: an earlier version recorded the refusal of a retry as final. Ask the provider, then force the
	// decision.
	ErrEarlierAttempt error = bilingual.Errorf(
		"an attempt before the refusal may have been delivered: ask the provider, then use review decide --force",
		"uma tentativa antes da recusa pode ter sido entregue: consulte o provedor e use review decide --force")
	// ErrNotUncertain: there is nothing to decide.
	ErrNotUncertain = errors.New("not uncertain")
	// ErrSecondPerson: two people must decide this, and this person already did.
	ErrSecondPerson = errors.New("a second person must decide the same: you decided it already")
	// ErrNoNote: a decision needs a note that says why.
	ErrNoNote = errors.New("a decision needs a note")
	// ErrNoDecision: there is no decision of that number about an effect.
	ErrNoDecision = errors.New("no such decision")
	// ErrFollowed: the decision cannot be undone, because an attempt, an answer or another decision followed it.
	ErrFollowed = errors.New("the decision had consequences")
	// ErrBuiltOn: the decision cannot be undone, because a replay has processed its event since, or a run has dropped
	// an effect that comes after the discarded one.
	ErrBuiltOn = errors.New("a replay may depend on the decision")
)

// StaleError says how a row changed after a reviewer saw it. It is an [ErrStale].
type StaleError struct {
	State State // of the row now
	// the decision on the version that the reviewer saw, or the newest one; nil if the row changed for another reason
	Decision *DecisionRecord
}

func (e *StaleError) Error() string {
	if e.Decision == nil {
		return fmt.Sprintf("%v: it is %v now", ErrStale, e.State)
	}
	return fmt.Sprintf("%v: %s decided %q at %s", ErrStale, e.Decision.Reviewer, e.Decision.Verdict,
		e.Decision.At.UTC().Format(time.RFC3339))
}

// Is makes it an [ErrStale].
func (e *StaleError) Is(target error) bool { return target == ErrStale }

// QuarantineError says how long a row cannot be decided yet. It is an [ErrQuarantined].
type QuarantineError struct{ Left time.Duration }

func (e *QuarantineError) Error() string {
	return fmt.Sprintf("%v for %s", ErrQuarantined, e.Left.Round(time.Second))
}

// Is makes it an [ErrQuarantined].
func (e *QuarantineError) Is(target error) bool { return target == ErrQuarantined }

// NotSentError is a failure before anything of the request left.
type NotSentError struct {
	Err  error
	Wait bool // a retry within seconds is useless: give the effect back at once
}

// NotSent marks err as a failure before anything of the request left, so that a retry is safe.
func NotSent(err error) error { return &NotSentError{Err: err} }

func (e *NotSentError) Error() string { return fmt.Sprintf("not sent: %v", e.Err) }
func (e *NotSentError) Unwrap() error { return e.Err }

// RefusedError is a definite refusal: the provider did not act, and never will for this content.
type RefusedError struct {
	Reason string          // machine-readable
	Answer json.RawMessage // the provider's, or nil
	// IsReplayed says that the provider has marked the answer as the one that it has stored for the request's key.
	IsReplayed bool
}

// RefusedBy marks an answer as a definite refusal.
func RefusedBy(reason string, answer json.RawMessage) error {
	return &RefusedError{Reason: reason, Answer: answer}
}

func (e *RefusedError) Error() string { return "refused by the provider: " + e.Reason }

// inconclusive is the refusal of one request, which says nothing about an earlier one.
func (e *RefusedError) inconclusive() error {
	return &AmbiguousError{Reason: ReasonRefusedRetry, Answer: e.Answer, Err: errors.New(e.Reason)}
}

// AmbiguousError is a failure after which the provider may or may not have acted. Every error that is neither
// [NotSent] nor [RefusedBy] counts as one, with the reason [ReasonUnknown].
type AmbiguousError struct {
	Reason string          // machine-readable, e.g. "sem-resposta", "resposta-503", "sem-recibo"
	Answer json.RawMessage // the provider's, or nil
	Err    error           // or nil
	// RetryAfter delays the automatic retry under [Release], for every process; by at most half of what is left of the
	// deduplication window.
	RetryAfter time.Duration
}

func (e *AmbiguousError) Error() string {
	if e.Err == nil {
		return "ambiguous: " + e.Reason
	}
	return fmt.Sprintf("ambiguous: %s: %v", e.Reason, e.Err)
}
func (e *AmbiguousError) Unwrap() error { return e.Err }

// An error that claims both "may have left" and "not sent" is ambiguous.

func ambiguous(err error) bool {
	var e *AmbiguousError
	return errors.As(err, &e)
}

func notSent(err error) bool {
	var e *NotSentError
	return errors.As(err, &e) && !ambiguous(err) && definite(err) == nil
}

func inVain(err error) bool {
	var e *NotSentError
	return errors.As(err, &e) && e.Wait
}

func definite(err error) *RefusedError {
	var e *RefusedError
	if errors.As(err, &e) && !ambiguous(err) {
		return e
	}
	return nil
}
