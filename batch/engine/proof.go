package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
)

// chooseJoinSQL has the table $2 read as a whole if the simulation $1 covers a good part of it, which is much faster
// than a look-up for each row. The planner has no statistics of a new diff, and would not see that.
const chooseJoinSQL = `
	select set_config('enable_nestloop', 'off', true) from reprocessamento, pg_class
	where id = $1 and pg_class.oid = $2::text::regclass and reltuples between 10000 and 4 * (resumo->>'Orders')::bigint`

// findAstray compares the rows of an approved apply with its simulation. For each row that has not ended as shown it
// returns the key's event as a failure. It reads the table itself, so the cause does not matter: a trigger, a handler
// whose data has changed, or a write that took two values for equal.
func (e *Engine) findAstray(ctx context.Context, r replay.Replay) ([]projection.Event, error) {
	if r.Simulation == "" {
		return nil, nil
	}
	h, err := e.handlerOf(r)
	if err != nil {
		return nil, err
	}
	table, err := e.store.Table(ctx, h)
	if err != nil || table == nil {
		return nil, err
	}
	borders, err := write.ReadBorders(ctx, e.pool, r.ID)
	if err != nil {
		return nil, err
	}
	ranges := halvesOf(borders)
	found := make([][]projection.Event, len(ranges))
	group, ctx := errgroup.WithContext(ctx)
	for i, keys := range ranges {
		group.Go(func() error {
			return db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, chooseJoinSQL, r.Simulation, table.Name)
				if err == nil {
					found[i], err = db.Collect(ctx, tx, pgx.RowToStructByNameLax[projection.Event], table.Astray,
						r.Simulation, r.ID, keys.from, keys.before)
				}
				return err
			})
		})
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("compare the rows of %s with its simulation: %w", r.ID, err)
	}
	astray := slices.Concat(found...)
	for i := range astray {
		astray[i].Fate, astray[i].Reason = projection.Poison, message.RowAstray(r.Simulation)
	}
	return astray, nil
}

// keyRange is a range of keys in the database's order. An end that is nil is open.
type keyRange struct{ from, before *string }

// halvesOf divides the keys of a large apply between two connections, because nothing else runs while it is proved.
func halvesOf(borders write.Borders) []keyRange {
	if len(borders) == 0 {
		return []keyRange{{}}
	}
	middle := &borders[len(borders)/2]
	return []keyRange{{before: middle}, {from: middle}}
}
