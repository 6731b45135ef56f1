package provider

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"reprise.dev/reprise/ledger"
)

// tenants keep one customer of a provider from costing the others. Each has its own breaker, its own pauses, and a
// number of calls in flight that grows only while its calls end quickly.
type tenants struct {
	mu     sync.Mutex
	byName map[string]*tenant
	// hosts has the breakers of looked-up URLs. A fixed URL has the provider's own.
	hosts map[string]*breaker
	// usual is the moving average of the time that a successful call takes.
	usual time.Duration
	// slowPlaces counts the places that slow tenants have together.
	slowPlaces int
	// prunedTo is the number of tenants that the last pruning has left.
	prunedTo int
}

type tenant struct {
	breaker, host *breaker
	holds         holds
	// places counts its calls from their admission, and calling only while they are on the wire. It may have one place
	// more than it has earned.
	places, calling, earned int
	// heardAt is when a call has last ended, or has begun while none was on the wire.
	heardAt time.Time
	wasSlow bool
	// isCounted says that its host's breaker knows of a failure since its last success.
	isCounted bool
}

const (
	// failuresOfTenant is lower than the usual breaker_after, because each such failure may cost a person a decision.
	failuresOfTenant = 3
	// A call is slow if it takes slowFactor times the usual, and slowMargin more.
	slowFactor = 4
	slowMargin = 50 * time.Millisecond
	// Slow tenants together get one of this many places.
	placesPerSlowPlace = 4
)

// ErrTenantBusy says that a tenant has all the calls in flight that it may have now.
var ErrTenantBusy = errors.New("the tenant has its share of the calls")

// of returns a tenant, and adds it if it is new. The caller holds the lock.
func (all *tenants) of(name string, c *Config) *tenant {
	if known := all.byName[name]; known != nil {
		return known
	}
	all.prune()
	all.byName[name] = &tenant{breaker: newBreaker(c, name, failuresOfTenant), heardAt: time.Now()}
	return all.byName[name]
}

// prune forgets the tenants that have long been quiet, so that a runner's memory does not grow with its past.
func (all *tenants) prune() {
	const fewestToPrune = 1024
	if len(all.byName) < max(fewestToPrune, 2*all.prunedTo) {
		return
	}
	maps.DeleteFunc(all.byName, func(_ string, t *tenant) bool {
		isIdle := t.places+t.calling == 0 && time.Since(t.heardAt) > time.Minute
		return isIdle && t.closure() == nil
	})
	maps.DeleteFunc(all.hosts, func(_ string, host *breaker) bool { return host.isUntroubled() })
	all.prunedTo = len(all.byName)
}

func newTenants() *tenants {
	return &tenants{byName: map[string]*tenant{}, hosts: map[string]*breaker{}}
}

// closure returns a [*record.ClosedError] while the tenant or its host takes no calls.
func (t *tenant) closure() error {
	closed := cmp.Or(t.breaker.failing(), t.holds.on(everybody))
	if closed != nil || t.host == nil {
		return closed
	}
	return t.host.failing()
}

// exceedsUsual needs the lock.
func (all *tenants) exceedsUsual(took time.Duration) bool {
	return took > slowFactor*all.usual+slowMargin
}

// isSlow is also true for a tenant whose calls have just begun to hang. The caller holds the lock.
func (all *tenants) isSlow(t *tenant) bool {
	return t.wasSlow || (t.calling > 0 && all.exceedsUsual(time.Since(t.heardAt)))
}

// AdmitTenant takes one of a tenant's places without waiting. Its error is [ErrTenantBusy] or a [*record.ClosedError].
func (p *Provider) AdmitTenant(name string) (leave func(), err error) {
	// An outage of the whole provider explains the failures of its tenants, and [Provider.Acquire] waits it out.
	isInOutage := p.limits.outage.isUnderWay()
	all := p.limits.tenants
	all.mu.Lock()
	defer all.mu.Unlock()
	t := all.of(name, &p.Config)
	if err := t.closure(); err != nil && !isInOutage {
		return nil, err
	}
	slowPlaces := 0
	if all.isSlow(t) {
		slowPlaces = 1
	}
	lacksSlowPlace := t.places > 0 || all.slowPlaces >= max(1, p.Concurrency/placesPerSlowPlace)
	if t.places > t.earned || (slowPlaces > 0 && lacksSlowPlace) {
		return nil, ErrTenantBusy
	}
	t.places++
	all.slowPlaces += slowPlaces
	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		t.places--
		all.slowPlaces -= slowPlaces
	}, nil
}

// IsSlowTenant reports whether a tenant's calls take much longer than those of the others.
func (p *Provider) IsSlowTenant(name string) bool {
	all := p.limits.tenants
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byName[name] != nil && all.isSlow(all.byName[name])
}

// ForgetTenants gives each tenant a fresh start, as after a person has mended something.
func (p *Provider) ForgetTenants() { p.limits.tenants.forget() }

func (all *tenants) forget() {
	all.mu.Lock()
	defer all.mu.Unlock()
	clear(all.byName)
	clear(all.hosts)
}

// holdsOf returns the pauses that concern a call.
func (l *limits) holdsOf(ctx context.Context) *holds {
	name := tryOf(ctx).Tenant
	if name == "" {
		return &l.holds
	}
	l.tenants.mu.Lock()
	defer l.tenants.mu.Unlock()
	return &l.tenants.of(name, l.Config).holds
}

// errNoCall is what a breaker learns of a call that says nothing about it.
var errNoCall = &ledger.NotSentError{Err: errNoWeight, Wait: true}

// allow asks the breakers about the call of an effect, and done takes its result. host is empty for a fixed URL.
func (l *limits) allow(try Try, key, host string) (done func(error), err error) {
	if try.Tenant == "" {
		return l.breaker.allow(key, try.Again)
	}
	all := l.tenants
	all.mu.Lock()
	defer all.mu.Unlock()
	t := all.of(try.Tenant, l.Config)
	ofHost := l.breaker
	if host != "" {
		if all.hosts[host] == nil {
			all.hosts[host] = newBreaker(l.Config, host, l.BreakerAfter)
		}
		ofHost = all.hosts[host]
		t.host = ofHost
	}
	tellTenant, err := t.breaker.allow(key, try.Again)
	if err != nil {
		return nil, err
	}
	tellHost, err := ofHost.allow(try.Tenant, false)
	if err != nil {
		tellTenant(errNoCall)
		return nil, err
	}
	began := time.Now()
	if t.calling == 0 {
		t.heardAt = began
	}
	t.calling++
	return func(failure error) {
		tellTenant(failure)
		tellHost(all.endCall(t, time.Since(began), failure))
	}, nil
}

// endCall adjusts a tenant's places, and returns what its host's breaker is to learn. A tenant counts once there, so
// that it can neither open that breaker nor keep it open.
func (all *tenants) endCall(t *tenant, took time.Duration, failure error) (ofHost error) {
	const callsInAverage = 8
	all.mu.Lock()
	defer all.mu.Unlock()
	t.calling--
	t.heardAt = time.Now()
	if failure == nil {
		all.usual = cmp.Or(all.usual, took)
	}
	t.wasSlow = all.exceedsUsual(took)
	t.earned++
	if t.wasSlow || failure != nil {
		t.earned = 0
	}
	switch blame := blameOf(failure); {
	case failure == nil:
		all.usual += (took - all.usual) / callsInAverage
		t.isCounted = false
	case t.isCounted, blame == ofNobody, blame == ofEffect:
		return errNoCall
	default:
		t.isCounted = true
	}
	return failure
}
