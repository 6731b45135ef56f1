package past

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// DifferingRow is a row that is missing, or is not what its key's newest event gives.
type DifferingRow struct {
	record.DiffRow
	// Position and At are those of that event, or of a skipped one whose values the row has.
	Position int64
	At       time.Time
	// IsLagging says that the live consumer has yet to reach the event. The row may be wrong as well.
	IsLagging bool
	// IsAhead says that no archived event has the row's version.
	IsAhead bool
}

// CompareRows compares the rows of some keys with all of their events, and leaves the effects out. It serves the
// rotation. It also counts the rows that exist and could be compared.
func (c *Comparer) CompareRows(ctx context.Context, keys []string, lagLimit time.Duration,
) (differing []DifferingRow, compared int64, err error) {
	return c.compareRows(ctx, keys, lagLimit, func(string) {})
}

func (c *Comparer) compareRows(ctx context.Context, keys []string, lagLimit time.Duration, noteRight func(key string),
) (differing []DifferingRow, compared int64, err error) {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return c.Table.CheckKey(key) != nil })
	err = db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) (err error) {
		if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
			return err
		}
		work := &rangeWork{Comparer: c, Query: Query{ListsKeys: true, Lag: lagLimit}, found: c.newResult(Query{})}
		work.events = projection.NewReader(c.Handler, c.Table)
		work.rows = teamrows.Rows{Events: work.events}
		work.excuse, err = lag.Read(ctx, tx, c.Handler.Name(), lagLimit, "")
		if err != nil {
			return err
		}
		states, err := work.compareNewestStates(ctx, tx, keys)
		if err != nil {
			return err
		}
		versions, err := db.Pairs[string, int64](ctx, tx, c.Table.Versions, keys)
		if err != nil {
			return err
		}
		differing, compared = work.listDiffering(states, versions, noteRight)
		skipped, err := work.listSkipped(ctx, tx, states, versions, differing)
		differing = append(differing, skipped...)
		return err
	})
	return differing, compared, err
}

func (p *rangeWork) compareNewestStates(ctx context.Context, tx pgx.Tx, keys []string) ([]projection.Event, error) {
	if p.isFold() {
		threads := make([]*projection.Thread, len(keys))
		for i, key := range keys {
			threads[i] = projection.NewThread(key)
		}
		skipEffects := func(context.Context, pgx.Tx, []projection.Event) error { return nil }
		return p.compareThreads(ctx, tx, threads, skipEffects)
	}
	anyVersion := make(map[string]int64, len(keys))
	for _, key := range keys {
		anyVersion[key] = math.MinInt64
	}
	newest, err := p.rows.NewestStates(ctx, tx, p.Scope, anyVersion)
	if err != nil || len(newest) == 0 {
		return nil, err
	}
	states := make([]projection.Event, 0, len(newest))
	byPosition := func(a, b *projection.Event) int { return cmp.Compare(a.Position, b.Position) }
	for _, event := range slices.SortedFunc(maps.Values(newest), byPosition) {
		states = append(states, *event)
	}
	p.unrepaired, err = teamrows.ReadUnrepaired(ctx, tx, p.Handler.Name(), p.Scope, states[0].Position,
		states[len(states)-1].Position)
	if err != nil {
		return nil, err
	}
	return states, p.compareStates(ctx, tx, states, nil)
}

func (p *rangeWork) listDiffering(states []projection.Event, storedVersions map[string]int64, noteRight func(string),
) (differing []DifferingRow, compared int64) {
	found := map[string]DifferingRow{}
	for _, key := range p.found.Lagging {
		found[key] = DifferingRow{DiffRow: record.DiffRow{OrderID: key}, IsLagging: true}
	}
	for _, row := range p.found.Rows {
		found[row.OrderID] = DifferingRow{DiffRow: row, IsLagging: found[row.OrderID].IsLagging}
	}
	for _, row := range p.found.ahead {
		found[row.OrderID] = DifferingRow{DiffRow: row, IsAhead: true}
	}
	for i := range states {
		event := &states[i]
		stored, hasRow := storedVersions[event.Order]
		// Nothing tells which events a lagging row of version 0 should hold.
		isUnjudged := hasRow && stored == 0 && found[event.Order].IsLagging
		if hasRow && !isUnjudged && !event.Delete && (stored <= event.Version || stored == state.MarkedVersion) {
			compared++
		}
		if row, differs := found[event.Order]; differs {
			row.Position = event.Position
			row.At = event.At
			row.IsLagging = row.IsLagging || (*row.AfterVersion < event.Version && p.isLag(event))
			differing = append(differing, row)
		} else if hasRow && stored == event.Version {
			noteRight(event.Order)
		}
	}
	return differing, compared
}

const eventsAtVersionsSQL = `
	select event.posicao from unnest(@keys::text[], @versions::bigint[]) stored(key, version), lateral (
		select * from evento_arquivado where pedido_id = stored.key and versao = stored.version offset 0) event
	where event.tipo = any(@types::text[])`

// listSkipped looks at the rows that have not been compared, because their versions are beyond their keys' last states.
func (p *rangeWork) listSkipped(ctx context.Context, tx pgx.Tx, states []projection.Event,
	storedVersions map[string]int64, differing []DifferingRow,
) (skipped []DifferingRow, err error) {
	uncompared := maps.Clone(storedVersions)
	for i := range states {
		if key := states[i].Order; p.isFold() || states[i].Version >= uncompared[key] {
			delete(uncompared, key)
		}
	}
	for _, row := range differing {
		delete(uncompared, row.OrderID)
	}
	if len(uncompared) == 0 {
		return nil, nil
	}
	var keys []string
	var versions []int64
	for key, version := range uncompared {
		keys = append(keys, key)
		versions = append(versions, version)
	}
	positions, err := db.Collect(ctx, tx, pgx.RowTo[int64], eventsAtVersionsSQL,
		pgx.StrictNamedArgs{"keys": keys, "versions": versions, "types": p.Handler.Types()})
	if err != nil {
		return nil, err
	}
	wrong, err := p.rows.SkippedAt(ctx, tx, positions)
	for _, row := range wrong {
		skipped = append(skipped, DifferingRow{DiffRow: row.DiffRow, Position: row.Position, At: row.At})
	}
	return skipped, err
}

// RightRows returns those of some keys whose rows are proven right. A row is not if its state cannot be computed, or if
// its version is not that of its newest state.
func (c *Comparer) RightRows(ctx context.Context, keys []string) (right []string, err error) {
	_, _, err = c.compareRows(ctx, keys, 0, func(key string) { right = append(right, key) })
	return right, err
}
