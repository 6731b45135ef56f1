package app

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/ledger"
)

// ContractOf returns the contract of an effect's provider; the zero value if this host has none.
func (a *App) ContractOf(key string) provider.Config {
	_, kind, _ := ledger.SplitKey(key)
	return a.Config.Providers[a.Config.Rules()[kind].Provider]
}

var transports = map[string]provider.Transport{}

// AddTransport makes a transport known to every configuration that is loaded afterwards.
func AddTransport(name string, t provider.Transport) {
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

// OpenProviders returns the clients, after it has started the command of each that has one.
func (a *App) OpenProviders(ctx context.Context, c *config.Config) (map[string]*provider.Provider, error) {
	providers, err := c.OpenProviders(a.Log, &a.Clock)
	for _, name := range slices.Sorted(maps.Keys(providers)) {
		err = errors.Join(err, providers[name].Try(ctx))
	}
	return providers, err
}
