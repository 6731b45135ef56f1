package config

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/batch/send/forestalled"
)

// A repair file runs beside the handlers of the main configuration. These methods tell it where it meets them.

func (c *Config) destinations() map[string][]string {
	byKind := map[string][]string{}
	for kind, effect := range c.Effects {
		if contract, isConfigured := c.Providers[effect.Provider]; isConfigured {
			contract.Name = effect.Provider
			byKind[kind] = contract.Destinations()
		}
	}
	return byKind
}

// NoteDestinations tells the ledger where the effects of each kind go, so that it holds those which a repair has sent.
func (c *Config) NoteDestinations(ctx context.Context, q db.Querier) error {
	_, err := forestalled.NoteDestinations(ctx, q, c.destinations())
	return err
}

// CheckAt returns a schedule that checks a kind of effect with one of some destinations, and that kind. Both may be
// empty.
func (c *Config) CheckAt(destinations []string) (schedule, kind string) {
	ofKinds := c.destinations()
	isShared := func(destination string) bool { return slices.Contains(destinations, destination) }
	for _, s := range c.Schedules {
		for _, name := range c.checked(s) {
			for _, kind := range kinds.Of(c.Handlers()[name], c.Handlers(), c.Rules()) {
				if slices.ContainsFunc(ofKinds[kind], isShared) {
					return s.Name, kind
				}
			}
		}
	}
	return "", ""
}

// SentByReplays counts the steps of a kind in a plan that may repeat what a handler's replay has sent lately, and names
// such a replay.
func (c *Config) SentByReplays(ctx context.Context, pool *pgxpool.Pool, plan, step string, destinations []string) (
	count int64, apply string, err error,
) {
	return forestalled.SentByReplays(ctx, pool, plan, step, destinations)
}

// HasState reports whether the configuration describes a handler with a table, or has a check of any.
func (c *Config) HasState() bool {
	for name, h := range c.Handlers() {
		_, isDescribed := c.Described[name]
		if h.State() != nil && (isDescribed || slices.ContainsFunc(c.Schedules, Schedule.checks)) {
			return true
		}
	}
	return false
}

// eachTable visits the table of each handler that has one. It goes on after an error.
func (c *Config) eachTable(ctx context.Context, q db.Querier, visit func(handler string,
	table *state.Table) error,
) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
		h := c.Handlers()[name]
		if h.State() == nil {
			continue
		}
		table, err := state.Read(ctx, q, h.Name(), *h.State())
		if err == nil {
			err = visit(h.Name(), table)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// TablesWrittenBy returns, by handler, the tables that a statement may write, also through functions and triggers.
func (c *Config) TablesWrittenBy(ctx context.Context, q db.Querier, text string) (map[string]string, error) {
	parsed, err := statement.Parse(text)
	if err != nil {
		return nil, err
	}
	names, mayWriteAny, err := parsed.WrittenTables(ctx, q)
	if err != nil {
		return nil, err
	}
	written := map[string]string{}
	return written, c.eachTable(ctx, q, func(handler string, table *state.Table) error {
		if mayWriteAny || repaired.IsAmong(table, names) {
			written[handler] = c.Handlers()[handler].State().Name
		}
		return nil
	})
}

// CollectRepairedRows notes the rows of handlers' tables that repair files have written.
func (c *Config) CollectRepairedRows(ctx context.Context, pool *pgxpool.Pool) error {
	return c.eachTable(ctx, pool, func(handler string, table *state.Table) error {
		return db.LongTx(ctx, pool, func(tx pgx.Tx) error { return repaired.Collect(ctx, tx, handler, table, nil) })
	})
}

// RowNoter returns the function with which a step notes its rows in the handlers' tables, inside its own transaction.
// A table that cannot be read stops no repair: [Config.CollectRepairedRows] meets it later, and reports it.
func (c *Config) RowNoter() func(context.Context, pgx.Tx, slips.NotedStep) error {
	var tables sync.Map
	noteRows := func(ctx context.Context, tx pgx.Tx, h replay.Handler, step slips.NotedStep) error {
		known, isKnown := tables.Load(h.Name())
		table, _ := known.(*state.Table)
		if !isKnown {
			var err error
			table, err = state.Read(ctx, tx, h.Name(), *h.State())
			if err != nil {
				return err
			}
			tables.Store(h.Name(), table)
		}
		return repaired.CollectInStep(ctx, tx, h.Name(), table, step)
	}
	return func(ctx context.Context, tx pgx.Tx, step slips.NotedStep) error {
		for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
			h := c.Handlers()[name]
			if h.State() == nil {
				continue
			}
			if pgx.BeginFunc(ctx, tx, func(part pgx.Tx) error { return noteRows(ctx, part, h, step) }) != nil {
				tables.Delete(h.Name()) // The table may have been altered.
			}
		}
		return ctx.Err()
	}
}

// ForgetRightRows compares the rows that a repair has written with their events. Those that are right need nothing, and
// a later fault in them is not the repair's.
func (c *Config) ForgetRightRows(ctx context.Context, pool *pgxpool.Pool, repair string) error {
	const keysAtOnce = 2000
	return c.eachTable(ctx, pool, func(handler string, table *state.Table) error {
		var began time.Time
		if err := pool.QueryRow(ctx, `select clock_timestamp()`).Scan(&began); err != nil {
			return err
		}
		written, err := repaired.KeysOf(ctx, pool, handler, repair)
		if err != nil {
			return err
		}
		comparer := past.Comparer{Pool: pool, Handler: c.Handlers()[handler], Table: table, Rules: c.Rules()}
		for keys := range slices.Chunk(written, keysAtOnce) {
			right, err := comparer.RightRows(ctx, keys)
			if err == nil {
				err = db.InTx(ctx, pool, func(tx pgx.Tx) error {
					return repaired.ForgetKeys(ctx, tx, handler, right, began)
				})
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
