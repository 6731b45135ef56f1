// Package provider is the client of an external provider, as configured. A call makes at most one request on the wire,
// and its error claims only what is certain: that nothing left, that the provider refused, or that the outcome is
// unknown. Each part of a call has its own file: building the request, the limits, and a transport for HTTP, SMTP,
// SQL or the team's code. They share the contract, which keeps them in one package.
package provider

import (
	"context"
	"errors"
	"fmt"

	"reprise.dev/reprise/batch/record"
)

// Provider is the client. It implements send.Provider, and is safe for concurrent use.
type Provider struct {
	Config
	shaper    *shaper
	limits    *limits
	transport transport
	streaks   statusStreaks
	reads     readPace
	// searcher is nil without a table look_up.
	searcher *searcher
}

// New returns a client; it does not connect yet. The error lists everything that is wrong with the contract.
func New(c Config) (*Provider, error) {
	p := &Provider{Config: c.WithContract().withDefaults()}
	p.limits = newLimits(&p.Config)
	problems := p.Problems("providers." + c.Name)
	var errs []error
	p.transport, errs = openTransport(p.limits)
	var unopened []error
	for _, err := range errs {
		if err != nil {
			unopened = append(unopened, fmt.Errorf("providers.%s.%w", c.Name, err))
		}
	}
	if len(unopened) > 0 && c.MayLackSecrets && c.lacksSecret() {
		p.transport = lockedTransport{errors.Join(unopened...)}
	} else {
		problems = append(problems, unopened...)
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	asked, _, _ := c.programs("")
	p.shaper = p.newShaper(asked)
	return p, p.openSearcher()
}

// Acquire waits for one of the holder's places and for the rate limit. It returns a [*record.ClosedError] outside
// sending hours, while the breaker is open, or if the rate limit requires a long wait.
func (p *Provider) Acquire(ctx context.Context, holder string) (release func(), err error) {
	return p.limits.acquire(ctx, holder)
}

// Trouble returns why the circuit breaker has opened, also while single calls test the provider; nil if it is closed.
func (p *Provider) Trouble() *record.ClosedError { return p.limits.breaker.trouble() }

// Close ends the connections and processes that no call is using.
func (p *Provider) Close() {
	p.transport.close()
	if p.searcher != nil {
		p.searcher.Close()
	}
}

// Try starts the provider's command, if it has one, and reports a failure. It sends nothing.
func (p *Provider) Try(ctx context.Context) error {
	c, ok := p.transport.(*command)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	process, err := c.take(ctx)
	if err != nil {
		return fmt.Errorf("providers.%s.command: %w", p.Name, err)
	}
	c.giveBack(process)
	return nil
}
