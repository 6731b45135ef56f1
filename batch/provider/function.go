package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Transport sends one effect with a team's own Go code, and returns its receipt as JSON, or nil. The attempt's content
// is the result of the request program, if there is one.
//
// It is called concurrently. It must make at most one request, and none after the context has ended: turn off the
// retries and buffers of an SDK. Every error is ambiguous, except those of [ledger.NotSent] and [ledger.RefusedBy].
type Transport func(ctx context.Context, kind string, a ledger.Attempt) (receipt json.RawMessage, err error)

// function is the transport through a [Transport].
type function struct {
	limits *limits
	call   Transport
}

func newFunction(l *limits) (*function, []error) {
	if call := l.Transports[l.Transport]; call != nil {
		return &function{l, call}, nil
	}
	return nil, []error{bilingual.Errorf(
		"transport = %q: this program has none of that name; see cmd.RegisterTransport",
		"transport = %q: este programa não tem nenhum com esse nome; veja cmd.RegisterTransport", l.Transport)}
}

func (*function) close() {}

func (f *function) send(ctx context.Context, a ledger.Attempt, r request) (receipt json.RawMessage, err error) {
	if err := tooLate(ctx); err != nil {
		return nil, ledger.NotSent(err)
	}
	defer func() { // here and not in the ledger, so that the breaker counts it
		if p := recover(); p != nil {
			f.limits.Log.Error("transport panicked", "effect", a.Key, "panic", p, "stack", string(debug.Stack()))
			err = &ledger.AmbiguousError{Reason: ledger.ReasonPanic, Err: fmt.Errorf("panic: %v", p)}
		}
	}()
	a.Content = r.body
	receipt, err = f.call(ctx, r.kind, a)
	var unsent *ledger.NotSentError
	switch {
	case err == nil && len(receipt) > 0:
		return beside("recibo", evidence(storable(receipt), secret.Mask{}), nil), nil
	case err == nil, errors.As(err, new(*ledger.AmbiguousError)), errors.As(err, new(*ledger.RefusedError)):
		return nil, err
	case errors.As(err, &unsent):
		return nil, f.limits.turnedAway(ctx, unsent.Err, ofEither, unsent.Wait)
	}
	return nil, &ledger.AmbiguousError{Reason: silence(ctx, ledger.ReasonUnknown), Err: err}
}
