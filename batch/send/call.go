package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/rows/throttle"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// effectCall is one attempt to send an effect, under one reservation. It has its own copy of the [effectTask], because
// the call may still be running after the chunk's results have been stored.
type effectCall struct {
	task     effectTask
	provider Provider
	// wasPutOff says that the provider has put off the previous attempt.
	wasPutOff bool
	// remainingTries is how often the provider may put the effect off before the reservation is given back.
	remainingTries int
	// usesPermit says that the call counts towards the replay's limit of effects.
	usesPermit bool
	// takesOtherCredential says that a reviewer has resent the effect, knowing that its credential has changed.
	takesOtherCredential bool
	// admission is that of the apply's throttle. A statement corrects it by the rows that it has written.
	admission throttle.Admission

	// row is nil unless the effect is the first step for a row of a repair file.
	row slips.WatchedRow
	// hasTurn is closed by noteTurn, once the reads for that row wait for no rate any more.
	hasTurn  chan struct{}
	noteTurn func()
	// resumeCalls is nil unless the provider's other calls wait for the look-up of this effect.
	resumeCalls func(provider.Probe) (isAwaited bool)
	// isExplainedByOutage says that this look-up has found the provider down, and that the calls wait for its end.
	isExplainedByOutage bool
}

// triesWithoutQueue limits the tries in one [effectCall] when the provider keeps putting the effect off. The limit
// applies to sweeps and resends, which have no queue.
//
// A run with a queue tries only once, because it can retry from the queue later. A sweep or a resend also tries only
// once if its previous attempt was already put off.
const triesWithoutQueue = 3

func newEffectCall(work *chunkWork, ready readyTask, provider Provider) *effectCall {
	call := &effectCall{task: *ready.task, provider: provider, wasPutOff: ready.wasPutOff, remainingTries: 1}
	call.row = work.watchedRowOf(ready.task)
	switch {
	case call.row != nil: // It gets one try, because a further one would go by an old reading.
		call.hasTurn = make(chan struct{})
		call.noteTurn = sync.OnceFunc(func() { close(call.hasTurn) })
	case work.Queue == nil && !ready.wasPutOff:
		call.remainingTries = triesWithoutQueue
	}
	return call
}

// statementProvider is a [Provider] that may carry out its effects in the ledger's own transaction.
type statementProvider interface {
	Commits() bool
	Commit(ctx context.Context, l *ledger.Ledger, pool *pgxpool.Pool, e ledger.Effect, body json.RawMessage) (
		ledger.Outcome, error)
}

// reserveAndCall has the ledger reserve an effect, carry it out, and store the result.
func (s *Sender) reserveAndCall(ctx context.Context, call *effectCall, release func() bool) (ledger.Outcome, error) {
	task := &call.task
	var correctionBody json.RawMessage
	if task.correction != nil {
		correctionBody = task.correction.Body()
	}
	if committer, ok := s.Providers[task.rule.Provider].(statementProvider); ok && committer.Commits() {
		// An effect that waits for a person is reserved and refused in one transaction. With two transactions, a crash
		// between them would make the effect uncertain, which must never happen when the provider is a statement.
		if standIn, isRefused := call.provider.(refuser); isRefused {
			return s.Ledger.Transactor(standIn.refuseStatement).Do(ctx, task.effect, nil)
		}
		ctx = provider.WithTry(ctx, provider.Try{Again: call.wasPutOff, Last: true})
		if call.row != nil {
			ctx = statement.WithRow(ctx, call.row)
		}
		var rows int64
		defer func() { call.admission.Settle(rows) }()
		return committer.Commit(statement.CountRows(ctx, &rows), s.Ledger, s.Pool, task.effect, correctionBody)
	}
	return s.Ledger.Relay(ctx, task.effect, func(ctx context.Context, attempt ledger.Attempt) (json.RawMessage, error) {
		if correctionBody != nil {
			attempt.Content = correctionBody
		}
		attempt, err := call.reveal(attempt)
		if err != nil {
			return nil, err
		}
		answer, err := s.callUnlessRepeated(ctx, call, attempt)
		s.holdCallsAfter(call, err)
		return answer, err
	}, release)
}

// tryOnce makes one request. If the provider puts the effect off and no tries remain, the returned error tells the
// ledger to give the reservation back.
func (c *effectCall) tryOnce(ctx context.Context, attempt ledger.Attempt) (json.RawMessage, error) {
	c.remainingTries--
	try := provider.Try{Again: c.wasPutOff, Last: c.remainingTries <= 0, Tenant: c.task.tenant}
	answer, err := c.provider.Call(provider.WithTry(ctx, try), c.task.effect.Kind, attempt)
	if notSent, ok := errors.AsType[*ledger.NotSentError](err); ok && try.Last {
		return answer, giveBackError{signal: &ledger.NotSentError{Err: notSent.Err, Wait: true}, cause: err}
	}
	return answer, err
}

// giveBackError wraps two errors: signal tells the ledger to give the reservation back at once, and cause is the
// provider's original error.
type giveBackError struct{ signal, cause error }

func (e giveBackError) Error() string   { return e.cause.Error() }
func (e giveBackError) Unwrap() []error { return []error{e.signal, e.cause} }

func (s *Sender) handleLedgerResult(ctx context.Context, run *Run, call *effectCall, result ledger.Outcome) error {
	task := &call.task
	if errors.Is(result.Err, statement.ErrNoTurn) {
		task.outcome = outcomeUnsent // The gate's next round takes it again.
		return s.returnPermit(ctx, run, call)
	}
	task.status = result.Status
	if errors.Is(result.Err, statement.ErrRowLeft) {
		task.drop(outcomeSuperseded, message.WithdrawnSuperseded)
		return s.returnPermit(ctx, run, call)
	}
	switch result.Did {
	case ledger.DidApply:
		task.outcome = outcomeApplied
	case ledger.DidRefuse:
		task.outcome = outcomeRefused
	case ledger.DidUncertain:
		task.outcome = outcomeUncertain
	default:
		task.setStatus(result.Status)
		if task.outcome == outcomeUnsent {
			task.outcome = outcomePending
		}
		if result.Attempt == 0 {
			return s.returnPermit(ctx, run, call)
		}
	}
	return nil
}

func (s *Sender) handleLedgerError(ctx context.Context, run *Run, call *effectCall, result ledger.Outcome,
	err error,
) error {
	task := &call.task
	task.outcome = outcomePending
	switch {
	case errors.Is(err, ledger.ErrLostOwnership):
		// Another process has taken the reservation over. The ledger has logged this call's late answer.
		return nil
	case errors.Is(err, ledger.ErrInterrupted):
		return errors.Join(err, s.returnPermit(ctx, run, call))
	case errors.Is(err, ledger.ErrStopped), isApplyEnded(err):
		task.outcome = outcomeUnsent
		return errors.Join(err, s.returnPermit(ctx, run, call))
	case errors.Is(err, ledger.ErrInvalid), schema.RefusedRow(err):
		if result.Attempt > 0 {
			// The call was made, but its answer cannot be stored. A sweep will treat the reservation as abandoned.
			return nil
		}
		task.bar(err)
		return s.returnPermit(ctx, run, call)
	}
	return fmt.Errorf("effect %s: %w", task.effect.Key(), err)
}
