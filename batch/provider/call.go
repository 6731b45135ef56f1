package provider

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"reprise.dev/reprise/ledger"
)

// Stored reasons of failures. For an answer with another status the reason is "resposta-" and the status.
const (
	ReasonNoAnswer    = "sem-resposta"        // no answer in time
	ReasonInterrupted = "interrompida"        // we stopped waiting
	ReasonDropped     = "conexao-caiu"        // the connection broke before an answer
	ReasonGarbled     = "resposta-invalida"   // an answer outside the protocol
	ReasonIncomplete  = "resposta-incompleta" // a 2xx whose body did not end
	reasonLong        = "resposta-longa"      // an answer that must be read, and exceeds maxAnswer
	ReasonNoReceipt   = "sem-recibo"          // a 2xx without the required receipt
	ReasonPending     = "pendente"            // a 2xx that says that the provider may have acted
	ReasonSaidNo      = "disse-nao"           // a 2xx that reports a refusal
	ReasonBadKey      = "chave-invalida"      // no header can hold the key; only its digest can be sent

	ReasonNotUnderstood = "nao-entendida"          // the program that reads answers fails on this one
	ReasonUnknownStatus = "sem-sucesso"            // a 2xx to an unlisted request of "like" that shows no success
	reasonInternational = "endereco-internacional" // a mail server without SMTPUTF8 cannot take the address
)

// Call sends the effect once. The transport neither follows redirects nor retries.
func (p *Provider) Call(ctx context.Context, kind string, a ledger.Attempt) (answer json.RawMessage, err error) {
	ctx, ended := p.observe(ctx, kind, a)
	defer func() { ended(err) }()
	key := a.Key
	a.Key = p.sentKeyIn(key, a.Context)
	if p.shaper.way == byHTTP && !validValue(a.Key) {
		return nil, ledger.RefusedBy(ReasonBadKey, nil)
	}
	r, err := p.requestOf(ctx, kind, a)
	if err != nil { // [Provider.Check] reports this earlier
		return nil, &ledger.NotSentError{Err: err, Wait: true}
	}
	if r.refusal != "" {
		return nil, ledger.RefusedBy(r.refusal, nil)
	}
	if err := p.limits.holdsOf(ctx).on(a.Key); err != nil { // since this call got its place
		return nil, &ledger.NotSentError{Err: err, Wait: true}
	}
	done, err := p.limits.allow(tryOf(ctx), a.Key, r.lookedUpHost)
	if err != nil {
		return nil, &ledger.NotSentError{Err: err, Wait: true}
	}
	defer func() { done(err) }()
	// The ledger's deadline is usually as near, and then a second context would only cost time.
	if deadline, hasDeadline := ctx.Deadline(); !hasDeadline || time.Until(deadline) > p.Timeout {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.Timeout)
		defer cancel()
	}
	answer, err = p.transport.send(ctx, a, r)
	if err != nil {
		p.backOff(err, a.Number)
		if blameOf(err) == ofEffect && !tryOf(ctx).Again {
			p.Log.Warn("provider puts an effect off", "provider", p.Name, "effect", key, "why", wordsOf(err))
		}
	}
	return answer, err
}

// longestBackoff limits the wait between two attempts.
const longestBackoff = 5 * time.Minute

// backOff spreads the retries after ambiguous failures over the time in which the provider may still be at work. Each
// wait is four times the one before, and the fourth is all of that time.
func (p *Provider) backOff(failure error, attempt int) {
	var ambiguous *ledger.AmbiguousError
	if errors.As(failure, &ambiguous) {
		ambiguous.RetryAfter = min(p.ActsWithin, longestBackoff) >> (2 * max(4-attempt, 0))
	}
}
