package provider

import (
	"context"
	"errors"
	"sync"
	"time"

	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/ledger"
)

// Statements share transactions, and a transaction can hold only the effects that are in flight. So a provider whose
// concurrency nobody has set gets more places while its statements end quickly, and loses them when they do not.

const (
	// widestStatements lets one full transaction wait while another runs.
	widestStatements = 256
	// quickStatement is the time, with that of the wait for its turn, within which a statement earns another place.
	quickStatement = 100 * time.Millisecond
	// longestExtraWait is how long an effect in an added place waits for its turn. It then goes back to its run, so
	// that a sudden lock or slow rows keep no more effects in flight than the default concurrency would.
	longestExtraWait = 2 * time.Second
)

// statementWidth adjusts the places of such a provider. It is safe for concurrent use.
type statementWidth struct {
	mu              sync.Mutex
	added, inFlight int
	// inUsualPlaces counts those of the effects in flight that wait as long as it takes.
	inUsualPlaces int
}

// hasSetConcurrency is true for a configuration that a program has built, because nothing shows what that has meant.
func (c *Config) hasSetConcurrency() bool {
	return c.OwnKeys == nil || c.hasOwn("concurrency") || c.Concurrency != Default().Concurrency
}

// statementCall carries out one effect.
type statementCall func(context.Context) (ledger.Outcome, error)

// around returns a call that also adjusts the places.
func (w *statementWidth) around(call statementCall, of *limits, mayGrow bool) statementCall {
	return func(ctx context.Context) (ledger.Outcome, error) {
		isExtra, leave := w.enter(of)
		waiting := ctx
		if isExtra {
			var stopWaiting context.CancelFunc
			waiting, stopWaiting = context.WithTimeout(ctx, longestExtraWait)
			defer stopWaiting()
		}
		out, err := call(waiting)
		leave(mayGrow && out.Did == ledger.DidApply)
		hasWaitedTooLong := waiting.Err() != nil && ctx.Err() == nil
		if hasWaitedTooLong && errors.Is(err, context.DeadlineExceeded) {
			return withoutTurn(statement.ErrNoTurn), nil
		}
		return out, err
	}
}

// enter reports whether an effect has an added place. Call leave when its statement has ended.
func (w *statementWidth) enter(of *limits) (isExtra bool, leave func(mayGrow bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	isExtra = w.inUsualPlaces >= of.Concurrency
	if !isExtra {
		w.inUsualPlaces++
	}
	w.inFlight++
	// Places that nobody uses, as under a throttle, show nothing about further ones.
	isBusy := 2*w.inFlight > of.Concurrency+w.added
	began := time.Now()
	return isExtra, func(mayGrow bool) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.inFlight--
		if !isExtra {
			w.inUsualPlaces--
		}
		if !mayGrow || time.Since(began) > quickStatement {
			w.added = max(w.added-1, 0)
		} else if isBusy {
			w.added = min(w.added+1, widestStatements-of.Concurrency)
		}
		of.places.resize(of.Concurrency + w.added)
	}
}
