package provider

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sony/gobreaker/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// breaker stops the calls to a provider that fails for all, and then lets single calls through. One effect counts once,
// so that it can neither open the breaker nor keep it open.
type breaker struct {
	*Config
	// tenant names the tenant or the host whose calls it stops, and is empty if it stops all.
	tenant string
	// mostFailures is the number that opens it, unless the provider has only put those effects off.
	mostFailures int

	circuit *gobreaker.TwoStepCircuitBreaker[struct{}]
	opensAt atomic.Pointer[time.Time] // when the open breaker lets the next call through
	probing atomic.Bool               // that call is running

	mu       sync.Mutex
	counted  map[string]bool // keys of the effects that have failed since the last success
	failures int             // since the last success or refusal
	refusals int             // since the last success
	probes   int             // that were put off since it opened
	why      message.Message // it opened
	words    message.Message // of the last failure that counted
}

// What the circuit is told about a call; nil closes it.
var (
	errTrips    = errors.New("the provider fails")
	errNoWeight = errors.New("the call changes nothing")
)

// Refusals are answers, and some in a row are usual. So it takes this many times more of them than of failures.
const refusalsPerFailure = 2

func newBreaker(c *Config, tenant string, mostFailures int) *breaker {
	b := &breaker{Config: c, tenant: tenant, mostFailures: mostFailures, counted: map[string]bool{}}
	if c.BreakerAfter != Default().BreakerAfter {
		b.mostFailures = c.BreakerAfter
	}
	b.circuit = gobreaker.NewTwoStepCircuitBreaker[struct{}](gobreaker.Settings{
		Name: c.Name, MaxRequests: 1, Timeout: c.BreakerWait,
		ReadyToTrip:   func(gobreaker.Counts) bool { return true },
		IsExcluded:    func(err error) bool { return errors.Is(err, errNoWeight) },
		OnStateChange: func(_ string, _, to gobreaker.State) { b.changed(to) },
	})
	return b
}

func (b *breaker) changed(to gobreaker.State) {
	log := b.Log
	level := slog.LevelWarn
	if b.tenant != "" && b.Step != nil {
		level = slog.LevelDebug // The end of a repair names each such tenant.
	}
	if b.tenant != "" {
		log = log.With("tenant", ShortWords(message.Text(b.tenant)))
	}
	switch to {
	case gobreaker.StateOpen:
		at := time.Now().Add(b.BreakerWait)
		b.opensAt.Store(&at)
		log.Log(context.Background(), level, "provider fails; calls stop",
			"provider", b.Name, "until", at, "why", b.closed(at, false).Why)
	case gobreaker.StateClosed:
		log.Log(context.Background(), min(level, slog.LevelInfo), "provider answers again", "provider", b.Name)
	case gobreaker.StateHalfOpen:
	}
}

// allow begins the call of an effect; done takes its result. again: the effect's last try was not sent.
func (b *breaker) allow(key string, again bool) (done func(error), err error) {
	tell, err := b.circuit.Allow()
	if err != nil {
		return nil, b.closed(time.Now(), false)
	}
	probe := b.circuit.State() == gobreaker.StateHalfOpen
	return func(err error) { tell(b.weigh(key, again, probe, err)) }, nil
}

// weigh counts the result of a call, and returns what follows for the circuit.
func (b *breaker) weigh(key string, again, probe bool, err error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err == nil {
		clear(b.counted)
		b.failures, b.refusals, b.probes = 0, 0, 0
		return nil
	}
	blame := blameOf(err)
	switch {
	case blame == ofNobody:
		return errNoWeight
	case errors.As(err, new(*ledger.RefusedError)) && !mayHaveLeft(err):
		b.failures = 0
		b.refusals++
		if b.refusals/refusalsPerFailure < b.BreakerAfter {
			return nil
		}
		b.why = message.Refusing(b.refusals)
	case blame == ofEffect, blame == ofEither && (b.counted[key] || again && !mayHaveLeft(err)):
		return errNoWeight
	case blame == ofAccount:
		b.why = message.ShutOut()
	default:
		b.counted[key] = true
		b.failures++
		if !b.enough(probe, blame == ofEither && !mayHaveLeft(err)) {
			return errNoWeight
		}
		b.why = message.Failing(b.failures)
	}
	b.words, b.probes = wordsOf(err), 0
	return errTrips
}

// enough reports whether a failure opens the breaker. A probe that is put off costs nothing, and may have met one more
// of a run of bad effects, so others follow it.
func (b *breaker) enough(probe, putOff bool) bool {
	if probe && putOff {
		b.probes++
		return b.probes >= b.BreakerAfter
	}
	if putOff {
		return b.failures >= b.BreakerAfter
	}
	return probe || b.failures >= b.mostFailures
}

func (b *breaker) isUntroubled() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failures+b.refusals == 0
}

// closed returns the reason why no call may start.
func (b *breaker) closed(until time.Time, probing bool) *record.ClosedError {
	b.mu.Lock()
	defer b.mu.Unlock()
	why := b.why
	if probing {
		why = message.Probing()
	}
	return &record.ClosedError{Why: message.LastSaid(why, b.words), Until: until, Failing: true}
}

// failing returns a [*record.ClosedError] while the breaker is open.
func (b *breaker) failing() error {
	if b.circuit.State() != gobreaker.StateOpen {
		return nil
	}
	return b.closed(*b.opensAt.Load(), false)
}

// trouble returns why the breaker has opened, until a call has succeeded; else nil.
func (b *breaker) trouble() *record.ClosedError {
	if b.circuit.State() == gobreaker.StateClosed {
		return nil
	}
	return b.closed(*b.opensAt.Load(), false)
}

// admit lets one caller at a time through while the breaker is half-open.
func (b *breaker) admit() (endProbe func(), err error) {
	if b.circuit.State() != gobreaker.StateHalfOpen {
		return func() {}, nil
	}
	if !b.probing.CompareAndSwap(false, true) {
		return nil, b.closed(time.Now().Add(time.Second), true)
	}
	return func() { b.probing.Store(false) }, nil
}
