package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/cenkalti/backoff/v7"

	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// Call makes one attempt at the provider: at most one request on the wire, within the context's deadline. Its error is
// classified by [NotSent], [RefusedBy] and [AmbiguousError]; any other error is ambiguous. Beware of clients that
// repeat requests by themselves: net/http repeats requests with an Idempotency-Key unless GetBody is nil.
type Call func(ctx context.Context, a Attempt) (result json.RawMessage, err error)

// Attempt is the input of a [Call].
type Attempt struct {
	Key     string // the provider's idempotency key
	Number  int    // number of attempts that may have left, including this one
	Content json.RawMessage
	// Overlaps: an earlier attempt may still act. An answer that only says "I know this key" proves nothing yet; report
	// it as an [AmbiguousError] with [ReasonOverlap].
	Overlaps bool
	// RefusedBefore: the provider refused this key once, so it may know the key without having acted.
	RefusedBefore bool
	Context       json.RawMessage // as stored: see [Effect]
}

// Did is the result of [Ledger.Do].
type Did string

// The values of [Did].
const (
	DidApply     Did = "applied"    // the provider acted, and it is recorded
	DidRefuse    Did = "refused"    // the provider refused, and it is recorded
	DidUncertain Did = "uncertain"  // the attempt may have left; a look-up or a person decides
	DidFind      Did = "registered" // no call: the effect is done or uncertain already
	DidWait      Did = "pending"    // no call or no lasting result: in flight elsewhere, or given back; ask again later
	DidReview    Did = "review"     // no call: an abandoned reservation that only a sweep may settle
)

// Outcome describes how [Ledger.Do] ended for an effect.
type Outcome struct {
	Status
	Did     Did
	Answer  json.RawMessage // the provider's, when DidApply
	Attempt int             // 0: no attempt was made
	Err     error           // the provider's, unless DidApply
}

// notSentTries limits the calls under one reservation while no request leaves.
const notSentTries = 6

// Do runs the whole protocol for one effect: reserve, call, record. The error is the ledger's, never the provider's; it
// is [ErrLostOwnership] if the answer came too late to be recorded. Call Do again after an error and after [DidWait].
// After any other result the effect needs nothing more from the caller: an uncertain one waits for a look-up or a
// person.
//
// Cancelling ctx cancels the call; the outcome known by then is still recorded.
func (l *Ledger) Do(ctx context.Context, e Effect, call Call) (Outcome, error) {
	return l.Relay(ctx, e, call, nil)
}

// Relay is [Ledger.Do] for a caller that sends many new effects and limits how many are in flight. It needs one commit
// where Do needs two: a success is recorded together with the reservation of the effect that takes its place.
//
// Relay calls handOver when a success is queued for its write-back. handOver frees the effect's place, and reports
// whether another effect waits for it. No Relay that begins after that gets its reservation before the write-back has
// ended, so a crash leaves no more effects in doubt than there are places. After any other outcome handOver is not
// called, and the caller frees the place when Relay returns. A nil handOver makes it Do.
func (l *Ledger) Relay(ctx context.Context, e Effect, call Call, handOver func() (awaited bool)) (Outcome, error) {
	if err := l.begin(); err != nil {
		return Outcome{}, fmt.Errorf("reserve %s: %w", e.Key(), err)
	}
	defer l.inFlight.Done()
	r, status, err := l.reserve(ctx, e, handOver != nil)
	if err != nil {
		return Outcome{}, err
	}
	if status.Standing != Mine {
		return withoutAttempt(status), nil
	}
	r.handOver = handOver
	return l.attempt(ctx, r, call)
}

// withoutAttempt returns the outcome for a caller that got no reservation.
func withoutAttempt(status Status) Outcome {
	switch status.Standing {
	case AlreadyDone, AlreadyUncertain:
		return Outcome{Status: status, Did: DidFind}
	case NeedsReview:
		return Outcome{Status: status, Did: DidReview}
	default:
		return Outcome{Status: status, Did: DidWait}
	}
}

// TimeLeft returns how long a call under the reservation may take if it starts now: at most the policy's call timeout,
// and 0 if less time is left before the sweep age or before the provider's deduplication window ends. It counts from
// before the reservation was requested, so it never underestimates the age that the database computes.
func (l *Ledger) TimeLeft(r Reservation) time.Duration {
	age := max(time.Since(r.since), time.Since(r.since.Round(0))) // the monotonic clock stops while a host sleeps
	end := age + r.Policy.CallTimeout + l.Margin
	if end >= l.SweepAge || r.window > 0 && end > r.window {
		return 0
	}
	return r.Policy.CallTimeout
}

// attempt repeats the call until a request may have left, and records the result.
func (l *Ledger) attempt(ctx context.Context, r Reservation, call Call) (Outcome, error) {
	pause := &backoff.ExponentialBackOff{
		InitialInterval: 200 * time.Millisecond, RandomizationFactor: 0.3,
		Multiplier: 2, MaxInterval: 5 * time.Second,
	}
	pause.Reset()
	failure := NotSent(ErrTooOld)
	for try := 0; try < notSentTries && ctx.Err() == nil; try++ {
		if try > 0 && !sleep.For(ctx, pause.NextBackOff()) {
			break
		}
		now := time.Now() // before the check: a freeze after it must not move the deadline
		left := l.TimeLeft(r)
		if left == 0 {
			break
		}
		var answer json.RawMessage
		failpoint.Hit(failpoint.AfterReserve)
		answer, failure = l.callOnce(ctx, r, now.Add(left), call)
		failpoint.Hit(failpoint.AfterCall)
		if failure == nil {
			return l.applied(ctx, r, answer)
		}
		if !notSent(failure) {
			return l.failed(ctx, r, failure)
		}
		if inVain(failure) {
			break
		}
	}
	if ctx.Err() != nil && errors.Is(failure, ErrTooOld) {
		failure = NotSent(ctx.Err())
	}
	return l.gaveBack(ctx, r, failure)
}

// gaveBack records a failure before anything left.
func (l *Ledger) gaveBack(ctx context.Context, r Reservation, failure error) (Outcome, error) {
	if err := l.GiveBack(ctx, r, failure); err != nil {
		return Outcome{Attempt: r.Attempt, Err: failure, Did: DidWait}, err
	}
	return Outcome{
		Status: Status{Standing: Absent, Execution: r.Execution, Reason: ReasonNotSent}, Did: DidWait,
		Attempt: r.Attempt, Err: failure,
	}, nil
}

func (l *Ledger) callOnce(ctx context.Context, r Reservation, deadline time.Time, call Call) (answer json.RawMessage,
	err error,
) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	defer func() {
		if p := recover(); p != nil {
			l.Logger.Error("call panicked", "effect", r.Key(), "panic", p, "stack", string(debug.Stack()))
			err = &AmbiguousError{Reason: ReasonPanic, Err: fmt.Errorf("panic: %v", p)}
		}
	}()
	return call(ctx, r.attempt())
}

func (r Reservation) attempt() Attempt {
	return Attempt{
		Key: r.Key(), Number: r.Attempt, Content: r.Content, Overlaps: r.Overlaps, RefusedBefore: r.RefusedBefore,
		Context: r.Context,
	}
}

func (r Reservation) success(answer json.RawMessage) Outcome {
	return Outcome{
		Status: Status{Standing: AlreadyDone, Execution: r.Execution, Result: Applied}, Did: DidApply, Answer: answer,
		Attempt: r.Attempt,
	}
}

func (l *Ledger) applied(ctx context.Context, r Reservation, answer json.RawMessage) (Outcome, error) {
	err := l.Complete(ctx, r, answer)
	failpoint.Hit(failpoint.AfterRecord)
	return r.success(answer), err
}

// failed records a failure after which a request may have left.
func (l *Ledger) failed(ctx context.Context, r Reservation, failure error) (Outcome, error) {
	out := Outcome{Status: Status{Execution: r.Execution}, Attempt: r.Attempt, Err: failure}
	if refused := definite(failure); refused != nil && r.followsDoubt() {
		failure = refused.inconclusive()
		out.Err = failure
	} else if refused != nil {
		out.Did, out.Standing, out.Result, out.Reason = DidRefuse, AlreadyDone, Refused, refused.Reason
		return out, l.Refuse(ctx, r, refused)
	}
	state, reason, err := l.Doubt(ctx, r, failure)
	out.Did, out.Standing, out.Reason = DidUncertain, AlreadyUncertain, reason
	if state == Reserved {
		out.Did, out.Standing = DidWait, Absent
	}
	return out, err
}
