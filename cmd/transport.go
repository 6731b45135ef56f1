package cmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/tui/screen/review"
)

var transports = map[string]provider.Transport{}

// RegisterTransport adds a transport for providers with transport = "NAME". Call it before [Main]. It panics if the
// name is empty or taken.
func RegisterTransport(name string, t provider.Transport) { addTransport(name, t) }

// addTransport makes a transport known to every configuration that is loaded afterwards.
func addTransport(name string, t provider.Transport) {
	if name == "" || t == nil || transports[name] != nil {
		panic(fmt.Sprintf("RegisterTransport(%q): it needs a function and a name of its own", name))
	}
	transports[name] = t
}

func addTransports(c *config.Config) {
	for name, p := range c.Providers {
		p.Transports = transports
		c.Providers[name] = p
	}
}

// openProviders returns the clients, after it has started the command of each that has one.
func (a *app) openProviders(ctx context.Context, c *config.Config) (map[string]*provider.Provider, error) {
	providers, err := c.OpenProviders(a.log, &a.clock)
	for _, name := range slices.Sorted(maps.Keys(providers)) {
		err = errors.Join(err, providers[name].Try(ctx))
	}
	return providers, err
}

// NeedsReceipt implements [review.Receipts].
func (d dashboardData) NeedsReceipt(kind string) bool { return d.app.config.NeedsReceipt(kind) }

var _ review.Receipts = dashboardData{}
