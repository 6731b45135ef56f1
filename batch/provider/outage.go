package provider

import (
	"context"
	"sync"
)

// outage holds a provider's calls while look-ups find out what has become of its unanswered ones. A look-up costs
// nothing, and each further call during an outage would leave one more effect in doubt. Once the provider is back, one
// call tests it before the others go on.
type outage struct {
	mu     sync.Mutex
	asking int
	// needsTest says that the provider was down, and isTesting that the call which tests it runs.
	needsTest, isTesting bool
	// changed is closed at each change, and is nil while nobody waits.
	changed chan struct{}
}

// HoldCalls keeps further calls from starting until resume is called. wasDown says that a look-up has met an outage.
func (p *Provider) HoldCalls() (resume func(wasDown bool)) {
	o := &p.limits.outage
	o.change(func() { o.asking++ })
	return func(wasDown bool) {
		o.change(func() {
			o.asking--
			o.needsTest = o.needsTest || wasDown
		})
	}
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

// awaitAnswers waits until no look-up holds the calls.
func (o *outage) awaitAnswers(ctx context.Context) error {
	err := o.lockWhen(ctx, func() bool { return o.asking == 0 })
	if err == nil {
		o.mu.Unlock()
	}
	return err
}

// admit also waits for the call that tests the provider, or makes this one that call. endCall has to follow it.
func (o *outage) admit(ctx context.Context) (endCall func(), err error) {
	if err := o.lockWhen(ctx, func() bool { return o.asking == 0 && !o.isTesting }); err != nil {
		return nil, err
	}
	defer o.mu.Unlock()
	if !o.needsTest {
		return func() {}, nil
	}
	o.needsTest = false
	o.isTesting = true
	return func() { o.change(func() { o.isTesting = false }) }, nil
}
