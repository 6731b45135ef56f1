package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/write"
)

// chooseJoinSQL turns nested loops off if the team's table is large and the simulation includes at least a quarter of
// its rows. Scanning the whole table is then much faster than a look-up for each row. The planner would not choose the
// scan by itself, because it has no statistics for a new diff.
const chooseJoinSQL = `
	select set_config('enable_nestloop', 'off', true) from reprocessamento, pg_class
	where id = $1 and pg_class.oid = $2::text::regclass and reltuples between 10000 and 4 * (resumo->>'Orders')::bigint`

// findDeviatingRows checks that an approved apply has written the values that its simulation showed. For each row that
// differs, it returns one event of the row's order, marked as a failure. It reads the team's table directly, so it
// finds a difference whatever the cause. For example, a trigger may have altered the row, or the handler may have read
// changed data.
func (e *Engine) findDeviatingRows(ctx context.Context, r record.Replay) ([]projection.Event, error) {
	if r.Simulation == "" {
		return nil, nil
	}
	handler, err := e.handlerOf(r)
	if err != nil {
		return nil, err
	}
	table, err := e.store.Table(ctx, handler)
	if err != nil || table == nil {
		return nil, err
	}
	borders, err := write.ReadBorders(ctx, e.pool, r.ID)
	if err != nil {
		return nil, err
	}
	ranges := splitInHalves(borders)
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
	deviating := slices.Concat(found...)
	for i := range deviating {
		deviating[i].Fate = projection.Poison
		deviating[i].Reason = message.RowAstray(r.Simulation)
	}
	return deviating, nil
}

// keyRange is a range of keys as the database sorts them. An end that is nil is open.
type keyRange struct{ from, before *string }

// splitInHalves divides the keys of a large apply into two ranges, which are compared with the simulation in parallel.
// A second database connection is available for that, because the apply's other workers are idle by then.
func splitInHalves(borders write.Borders) []keyRange {
	if len(borders) == 0 {
		return []keyRange{{}}
	}
	middle := &borders[len(borders)/2]
	return []keyRange{{before: middle}, {from: middle}}
}
