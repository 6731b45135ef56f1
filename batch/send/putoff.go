package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"reprise.dev/reprise/batch/internal/deferral"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// An effect whose request was not sent waits alone in its queue, with growing pauses.

// triesInPlace is how often a sweep or a resend, which have no queue, try a request that does not leave.
const triesInPlace = 3

// impatient makes the calls of one reservation.
type impatient struct {
	Provider
	tries int // that are left
	again bool
}

func (w *work) impatient(p Provider, t *task) *impatient {
	if w.Queue == nil && !t.putOff {
		return &impatient{Provider: p, tries: triesInPlace}
	}
	return &impatient{Provider: p, tries: 1, again: t.putOff}
}

func (p *impatient) Call(ctx context.Context, kind string, a ledger.Attempt) (json.RawMessage, error) {
	p.tries--
	try := deferral.Try{Again: p.again, Last: p.tries <= 0}
	answer, err := p.Provider.Call(deferral.With(ctx, try), kind, a)
	if unsent, ok := errors.AsType[*ledger.NotSentError](err); ok && try.Last {
		return answer, hurriedError{&ledger.NotSentError{Err: unsent.Err, Wait: true}, err}
	}
	return answer, err
}

// hurriedError asks the ledger to give an effect back at once, and keeps all that the provider's error says.
type hurriedError struct{ wait, cause error }

func (h hurriedError) Error() string   { return h.cause.Error() }
func (h hurriedError) Unwrap() []error { return []error{h.wait, h.cause} }

// putOff reports whether the effect's last try was not sent. While its provider is closed, it keeps the count of its
// tries.
func (x waiter) putOff() bool {
	return x.Reason == message.AwaitsDelivery || x.Reason == message.AwaitsProvider && x.Looks > 0
}

// The longest pauses between two tries. A replay has less, because it gives up after some minutes.
const (
	longestLiveDelay   = 5 * time.Minute
	longestReplayDelay = 30 * time.Second
)

// firstDelay is the pause after the first try. Each later one is four times the one before.
const firstDelay = time.Second

// delay sets the count of further tries and the pause of an effect that was put off.
func (r *Run) delay(x *waiter, was waiter) {
	switch {
	case x.Reason == message.AwaitsProvider && was.putOff():
		x.Looks = max(was.Looks, 1)
	case x.Reason == message.AwaitsDelivery:
		longest := longestReplayDelay
		if r.Live {
			longest = longestLiveDelay
		}
		if was.putOff() {
			x.Looks = was.Looks + 1
		}
		x.Pause = min(firstDelay<<(2*min(x.Looks, 10)), longest).Seconds()
	}
}

// failingLooks is the number of further tries after which a run says that an effect is kept waiting.
const failingLooks = 2

// troubleOf reports a provider that fails for all, although no call has been turned away yet. Nobody should discard an
// effect for its provider's fault.
func (s *Sender) troubleOf(provider string) (c closure, fails bool) {
	if p, ok := s.Providers[provider].(interface{ Trouble() *replay.ClosedError }); ok {
		c.Closed = p.Trouble()
	}
	if c.Closed == nil {
		return c, false
	}
	c.Why = message.Provider(provider, c.Closed.Why)
	return c, true
}

const lastWordsSQL = `
	select coalesce((select detalhe from efeito_ocorrencia where chave = $1 and tipo = 'nao-enviado'
		order by id desc limit 1), '')`

// keptWaiting describes an effect that its provider puts off again and again. A replay that has nothing else to do
// gives up, as with a provider that fails.
func (s *Sender) keptWaiting(ctx context.Context, provider, key string) (*Blocked, error) {
	var said string
	if err := s.Pool.QueryRow(ctx, lastWordsSQL, key).Scan(&said); err != nil {
		return nil, fmt.Errorf("why effect %s was not sent: %w", key, err)
	}
	words := deferral.Words(message.Text(strings.TrimPrefix(said, "not sent: ")))
	why := message.LastSaid(message.PutOff(key), words)
	return &Blocked{Why: message.Provider(provider, why), Closed: &replay.ClosedError{Why: why, Failing: true}}, nil
}
