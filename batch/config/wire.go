package config

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Location returns the time zone for reading and printing times without a zone.
func (c *Config) Location() *time.Location { return location(c.Zone) }

func location(zone string) *time.Location {
	loc, err := schedule.Zone(zone)
	if err != nil {
		return time.UTC
	}
	return loc
}

// SmallestPool returns the number of connections that an executing process needs: one for each worker and each group
// commit, and one each for River, its leader election, the watcher and the heartbeat.
func (c *Config) SmallestPool() int { return c.Run.Workers + 8 }

// PoolSize returns the maximum number of database connections.
func (c *Config) PoolSize() int {
	if c.Run.PoolSize != 0 {
		return c.Run.PoolSize
	}
	return 2*c.Run.Workers + 10
}

// Rules returns the rule of each kind of effect. A kind without a rule is suppressed and reported.
func (c *Config) Rules() map[string]record.Rule {
	rules := make(map[string]record.Rule, len(c.Effects))
	for kind := range c.Effects {
		rules[kind] = c.rule(kind)
	}
	for later, first := range c.renamed["effects"] {
		rule := rules[first]
		rule.StoredAs = first
		rules[later] = rule
	}
	return rules
}

func (c *Config) rule(kind string) record.Rule {
	e := c.Effects[kind]
	p := c.Providers[e.Provider]
	policy := ledger.Policy{
		OnFailure: ledger.OnFailure(e.OnFailure), CallTimeout: p.Timeout, MaxAttempts: e.MaxAttempts,
		Quarantine: max(cmp.Or(c.Review.Quarantine, c.Ledger.SweepAge), c.lifetime(p)),
	}
	if policy.OnFailure == ledger.Release {
		policy.DedupWindow, policy.Deduplicator = p.DedupWindow, p.Deduplicator()
	}
	var memory time.Duration
	if p.Deduplicates {
		memory = cmp.Or(p.DedupWindow, ledger.DefaultDedupWindow)
	}
	return record.Rule{
		LacksMode: c.lacksKey(kind, "mode"), LacksWhen: c.lacksKey(kind, "when"),
		ProvidersMemory: memory,
		Recipient:       e.Recipient,
		Tenant:          e.Tenant,
		Mode:            e.Mode, When: e.When, Provider: e.Provider, Policy: policy, Correction: e.Correction,
		Retraction: e.Retraction, After: e.After, MaxAge: e.MaxAge, IsStep: e.IsStep, IsNotice: e.IsNotice,
	}
}

// lacksKey reports whether the file leaves out a key of a stored kind, which may have another name there.
func (c *Config) lacksKey(kind, key string) bool {
	return slices.ContainsFunc(c.unsaid, func(path string) bool {
		name, isOfKey := strings.CutSuffix(path, "."+key)
		return isOfKey && c.StoredName("effects", name) == kind
	})
}

// lifetime returns how long a call may take effect, counted from its start, with the margin.
func (c *Config) lifetime(p provider.Config) time.Duration {
	return p.Timeout + p.ActsWithin + c.Ledger.Margin
}

// LedgerOptions returns the options of the ledger.
func (c *Config) LedgerOptions() ledger.Options {
	// Group commits are small: after ten seconds without an answer the statement is retried.
	return ledger.Options{
		SweepAge: c.Ledger.SweepAge, Margin: c.Ledger.Margin, StatementTimeout: 10 * time.Second,
		Environment: c.Environment,
	}
}

// OpenProviders returns the clients of the providers, with their secrets. The clock decides sending hours; nil is the
// host's.
func (c *Config) OpenProviders(log *slog.Logger, clock *clock.Clock) (map[string]*provider.Provider, error) {
	providers := make(map[string]*provider.Provider, len(c.Providers))
	var problems []error
	for name, p := range c.Providers {
		p.Name, p.Log, p.Clock = name, log, clock
		p.Sharers = c.Run.Workers
		if len(p.Command) > 0 {
			p.Folder = c.beside(p.Folder)
			if err := trustedCommand("providers."+name, p.Folder, p.Command, 0); err != nil {
				problems = append(problems, err)
				continue
			}
		}
		opened, err := provider.New(p)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		providers[name] = opened
	}
	return providers, errors.Join(problems...)
}
