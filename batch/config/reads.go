package config

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/feed/table"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/roles"
)

const relationNamesSQL = `
	select quote_ident(n.nspname) as schema, format('%I.%I', n.nspname, c.relname) as name, true as read_only
	from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.oid = any($1::oid[]) order by 2`

// Reads returns what sources and recipient queries read in the pool's database. The error names those that it cannot
// make out; the others are returned all the same.
func (c *Config) Reads(ctx context.Context, pool *pgxpool.Pool) (sources, recipients []roles.Table, err error) {
	var bad problems
	var pulled, asked []uint32
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		if s := c.Sources[name]; s.Table != "" && s.URL == "" {
			found, err := table.Log{Own: pool, Table: s.Table, Column: s.Cursor}.Relations(ctx)
			if err == nil && len(found) == 0 {
				err = bilingual.Errorf("there is no table or view %s", "não existe tabela nem view %s", s.Table)
			}
			bad.at("sources."+name+".table", err)
			pulled = append(pulled, found...)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		if query, err := recipient.Parse(c.Effects[kind].Recipient); err == nil { // else it has none
			found, err := query.Relations(ctx, pool)
			bad.at("effects."+kind+".recipient", err)
			asked = append(asked, found...)
		}
	}
	sources, err = db.Collect(ctx, pool, pgx.RowToStructByName[roles.Table], relationNamesSQL, pulled)
	if err == nil {
		recipients, err = db.Collect(ctx, pool, pgx.RowToStructByName[roles.Table], relationNamesSQL, asked)
	}
	return sources, recipients, errors.Join(append(bad, err)...)
}

// relationReader is a handler in Go that reads a team's tables, as that of a repair file does.
type relationReader interface {
	Relations(context.Context, *pgxpool.Pool) ([]uint32, error)
}

// Uses adds to a place what the queries of handlers read, and what statements read and write. Its error is as that of
// [Config.Reads].
func (c *Config) Uses(ctx context.Context, pool *pgxpool.Pool, place *roles.Place) error {
	var bad problems
	named := func(where string, relations func(context.Context, *pgxpool.Pool) ([]uint32, error)) []roles.Table {
		found, err := relations(ctx, pool)
		bad.at(where, err)
		tables, err := db.Collect(ctx, pool, pgx.RowToStructByName[roles.Table], relationNamesSQL, found)
		bad.at(where, err)
		return tables
	}
	handlers := c.Handlers()
	for _, name := range slices.Sorted(maps.Keys(handlers)) {
		if query := handler.QueryOf(handlers[name]); query != nil {
			place.Queried = append(place.Queried, named("handlers."+name+".query", query.Relations)...)
		}
		if file, isFile := handlers[name].(relationReader); isFile {
			place.Queried = append(place.Queried, named("rows", file.Relations)...)
		}
	}
	for where, s := range c.statements() {
		writes, err := s.Writes(ctx, pool)
		if bad.at(where, err); err != nil {
			continue
		}
		for _, table := range named(where, s.Relations) {
			use := roles.Use{Table: table, Privileges: []string{"select"}}
			for _, w := range writes {
				if w.Table == table.Name && !slices.Contains(use.Privileges, w.Privilege) {
					use.Privileges = append(use.Privileges, w.Privilege)
				}
			}
			place.Statements = append(place.Statements, use)
		}
	}
	return errors.Join(bad...)
}
