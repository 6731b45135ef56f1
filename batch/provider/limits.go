package provider

import (
	"cmp"
	"context"
	"math"
	"time"

	"golang.org/x/time/rate"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/sleep"
)

// limits decide when a provider may be called, whatever its transport: concurrency, rate, sending hours, the circuit
// breaker, and pauses that it asks for.
type limits struct {
	*Config
	hours  hours
	places *places
	*turnstile
	breaker *breaker
	holds   holds
	outage  *outage
	tenants *tenants
}

func newLimits(c *Config) *limits {
	l := &limits{
		Config: c, places: newPlaces(c.Concurrency, c.Sharers, c.Timeout),
		turnstile: cmp.Or(c.sharedRate, newTurnstile(c)), outage: new(outage), tenants: newTenants(),
	}
	l.breaker = newBreaker(c, "", c.BreakerAfter)
	l.hours, _ = parseHours(c.Hours, c.Zone) // [Config.Problems] reports it
	return l
}

// longestWait is how long [Provider.Acquire] waits for the rate limit before it returns to the caller.
const longestWait = 5 * time.Second

func (l *limits) acquire(ctx context.Context, holder string) (release func(), err error) {
	if err := l.openNow(); err != nil {
		return nil, err
	}
	giveBack, err := l.places.take(ctx, holder)
	if err != nil {
		return nil, err
	}
	// The rate comes second, or the calls that an outage has held would all leave at once. An outage may begin
	// meanwhile.
	endTest, err := l.outage.admit(ctx, l.ActsWithin, l.tenants.forget)
	if err != nil {
		giveBack()
		return nil, err
	}
	leave := func() { endTest(); giveBack() }
	// It may have closed meanwhile.
	if err := cmp.Or(l.waitForRate(ctx), l.outage.awaitAnswers(ctx), l.openNow()); err != nil {
		leave()
		return nil, err
	}
	endProbe, err := l.breaker.admit()
	if err != nil {
		leave()
		return nil, err
	}
	return func() { endProbe(); leave() }, nil
}

func (l *limits) openNow() error {
	now := l.Clock.Now()
	if open, until := l.hours.open(now); !open {
		why := message.ClosedHours(l.hours.text, l.hours.zone)
		return &record.ClosedError{Why: why, Until: time.Now().Add(until.Sub(now))}
	}
	if err := l.holds.on(everybody); err != nil {
		return err
	}
	return l.breaker.failing()
}

func (l *limits) waitForRate(ctx context.Context) error {
	if l.Rate <= 0 {
		return nil
	}
	turn, wait := l.takeTurn(longestWait)
	if wait > longestWait {
		why := message.RateUsedUp(l.Rate)
		return &record.ClosedError{Why: why, Until: time.Now().Add(wait)}
	}
	if wait > 0 && !sleep.For(ctx, wait) {
		turn.Cancel()
		return ctx.Err()
	}
	return nil
}

// takeTurn reserves the next turn if it comes soon enough. The lock prevents later reservations meanwhile: the limiter
// cannot return a turn once a later one is reserved.
func (l *limits) takeTurn(within time.Duration) (turn *rate.Reservation, wait time.Duration) {
	l.turns.Lock()
	defer l.turns.Unlock()
	turn = l.limiter.Reserve()
	if wait = turn.Delay(); wait > within {
		turn.Cancel()
	}
	return turn, wait
}

// turnedAway returns the error of a request that the provider did not accept.
func (l *limits) turnedAway(ctx context.Context, why error, whose blame, askedToWait bool) error {
	if askedToWait {
		return &ledger.NotSentError{Err: why, Wait: true}
	}
	if !tryOf(ctx).Last { // the ledger retries without waiting for the rate limit, so wait for that call's turn here
		_, wait := l.takeTurn(math.MaxInt64)
		sleep.For(ctx, wait)
	}
	return blamedError{error: ledger.NotSent(why), blame: whose}
}
