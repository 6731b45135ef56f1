package provider

import (
	"context"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// outage holds a provider's calls while look-ups find out what has become of its unanswered ones. A look-up costs
// nothing, and each further call during an outage would leave one more effect in doubt. Once the provider is back, one
// call tests it before the others go on.
type outage struct {
	mu     sync.Mutex
	asking int
	// probes are the look-ups that have found the provider down. They are repeated from nextProbe on.
	probes           []Probe
	began, nextProbe time.Time
	// needsTest says that the provider was down, and isTesting that the call which tests it runs.
	needsTest, isTesting bool
	// hasProbed says that a repeated look-up has got its answer.
	hasProbed bool
	// changed is closed at each change, and is nil while nobody waits.
	changed chan struct{}
}

// Probe repeats a look-up, and reports whether the provider is still down.
type Probe func(context.Context) (isDown bool)

// longestProbePause bounds the time by which a run outlasts an outage.
const longestProbePause = 5 * time.Second

// HoldCalls keeps further calls from starting until resume is called. That takes nil, unless the look-up has met an
// outage. It reports whether calls go on waiting for that probe, which they do as long as a request may still act.
func (p *Provider) HoldCalls() (resume func(Probe) (isAwaited bool)) {
	o := p.limits.outage
	o.change(func() { o.asking++ })
	return func(probe Probe) (isAwaited bool) {
		o.change(func() {
			o.asking--
			if probe == nil && len(o.probes) == 0 {
				o.began = time.Time{}
			} else if o.began.IsZero() {
				o.began = time.Now()
			}
			isAwaited = probe != nil && time.Since(o.began) < p.ActsWithin
			if isAwaited {
				o.probes = append(o.probes, probe)
				o.putOffProbes()
			}
		})
		return isAwaited
	}
}

// KeepTroublesOf takes over an outage, and what is known of the tenants. It is for a provider that was opened anew, and
// has made no call yet. earlier may be nil.
func (p *Provider) KeepTroublesOf(earlier *Provider) {
	if earlier == nil {
		return
	}
	p.limits.tenants = earlier.limits.tenants
	if p.HasSearch() {
		p.limits.outage = earlier.limits.outage
	}
}

// TakeProbed reports once that a repeated look-up has been answered, after which the later steps of its row may follow.
func (p *Provider) TakeProbed() (hasProbed bool) {
	o := p.limits.outage
	o.change(func() {
		hasProbed = o.hasProbed
		o.hasProbed = false
	})
	return hasProbed
}

// putOffProbes makes the pauses grow with the outage. The caller holds the lock.
func (o *outage) putOffProbes() {
	o.nextProbe = time.Now().Add(min(max(time.Since(o.began), longestProbePause/16), longestProbePause))
}

// probe repeats the look-ups that are due, until one finds the provider down. If none does, it calls isOver.
func (o *outage) probe(ctx context.Context, patience time.Duration, isOver func()) error {
	if err := o.lockWhen(ctx, func() bool { return o.asking == 0 }); err != nil {
		return err
	}
	if len(o.probes) == 0 || time.Now().Before(o.nextProbe) {
		o.mu.Unlock()
		return nil
	}
	due := o.probes
	o.probes = nil
	o.asking++
	o.mu.Unlock()
	answered := 0
	for answered < len(due) && !due[answered](ctx) {
		answered++
	}
	if answered == len(due) {
		isOver()
	}
	o.change(func() {
		o.asking--
		o.needsTest = true
		o.hasProbed = o.hasProbed || answered > 0
		if answered == len(due) {
			o.began = time.Time{}
		} else if time.Since(o.began) < patience {
			o.probes = append(o.probes, due[answered:]...)
			o.putOffProbes()
		}
	})
	return nil
}

// closure returns nil unless a probe waits. The caller holds the lock.
func (o *outage) closure() error {
	if len(o.probes) == 0 {
		return nil
	}
	return &record.ClosedError{Why: message.LookUpIsDown(), Until: o.nextProbe}
}

func (o *outage) isUnderWay() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.asking > 0 || len(o.probes) > 0
}

func (o *outage) change(how func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	how()
	if o.changed != nil {
		close(o.changed)
		o.changed = nil
	}
}

// lockWhen waits for a condition, and returns with the lock unless the context ends first.
func (o *outage) lockWhen(ctx context.Context, holds func() bool) error {
	o.mu.Lock()
	for !holds() {
		if o.changed == nil {
			o.changed = make(chan struct{})
		}
		changed := o.changed
		o.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
		o.mu.Lock()
	}
	return nil
}

// awaitAnswers waits until no look-up holds the calls. During an outage it returns a [*record.ClosedError].
func (o *outage) awaitAnswers(ctx context.Context) error {
	if err := o.lockWhen(ctx, func() bool { return o.asking == 0 }); err != nil {
		return err
	}
	defer o.mu.Unlock()
	return o.closure()
}

// admit also waits for the call that tests the provider, or makes this one that call. endCall has to follow it.
func (o *outage) admit(ctx context.Context, patience time.Duration, isOver func()) (endCall func(), err error) {
	if err := o.probe(ctx, patience, isOver); err != nil {
		return nil, err
	}
	if err := o.lockWhen(ctx, func() bool { return o.asking == 0 && !o.isTesting }); err != nil {
		return nil, err
	}
	defer o.mu.Unlock()
	if len(o.probes) > 0 || !o.needsTest {
		return func() {}, o.closure()
	}
	o.needsTest = false
	o.isTesting = true
	return func() { o.change(func() { o.isTesting = false }) }, nil
}
