package config

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// queryDatabase leads the queries of handlers to a database that is named after they were opened.
type queryDatabase struct{ connect handler.ConnectQueries }

func (d *queryDatabase) pool(ctx context.Context) (*pgxpool.Pool, error) {
	if d.connect == nil {
		return nil, bilingual.New("a handler that is a query needs a database: see Config.ConnectQueries",
			"um handler que é uma consulta precisa de um banco de dados: veja Config.ConnectQueries")
	}
	return d.connect(ctx)
}

func (c *Config) queryDatabase() *queryDatabase {
	if c.queries == nil {
		c.queries = new(queryDatabase)
	}
	return c.queries
}

// ConnectQueries gives the handlers that are queries their pool. connect is called concurrently, before each run. The
// pool must be another than the engine's, whose workers hold a connection while they wait for a handler.
func (c *Config) ConnectQueries(connect func(context.Context) (*pgxpool.Pool, error)) {
	c.queryDatabase().connect = connect
}

func (h *Handler) isQuery() bool { return h.Query != "" || h.QueryFile != "" }

// openQuery returns the query of a handler. The user with this id may change its file too.
func (c *Config) openQuery(where string, h Handler, uid int) (handler.Source, error) {
	text, where := h.Query, where+".query"
	if h.QueryFile != "" {
		var err error
		where += "_file"
		if text, err = secret.ReadTrustedWith(c.beside(h.QueryFile), uid); err != nil {
			return nil, fmt.Errorf("%s: %w", where, err)
		}
	}
	query, err := handler.NewQuery(text, h.Events, h.Timeout, c.queryDatabase().pool)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", where, err)
	}
	return query, nil
}

// statements yields the statements that some kind of effect uses, each with its key.
func (c *Config) statements() iter.Seq2[string, *statement.Statement] {
	used := map[string]bool{}
	for _, e := range c.Effects {
		used[e.Provider] = used[e.Provider] || e.Mode == record.ModeApply
	}
	return func(yield func(string, *statement.Statement) bool) {
		for _, name := range slices.Sorted(maps.Keys(c.Providers)) {
			s, err := statement.Parse(c.Providers[name].Statement)
			if err == nil {
				s.Step = c.Providers[name].Step
			}
			if hasOne := err == nil; hasOne && used[name] && !yield("providers."+name+".statement", s) {
				return
			}
		}
	}
}

// CheckStatements reports the statements of providers that are invalid, or that this role would have to run and may
// not.
func (c *Config) CheckStatements(ctx context.Context, pool *pgxpool.Pool) error {
	var bad problems
	for where, s := range c.statements() {
		bad.at(where, s.Check(ctx, pool))
	}
	return errors.Join(bad...)
}
