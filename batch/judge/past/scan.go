package past

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// isMostOfArchiveSQL goes by positions, which needs no count.
const isMostOfArchiveSQL = `
	select 2 * $1::numeric > max(posicao)::numeric - min(posicao) from` + logrange.View

// scanRecord reads ledger and table in one pass each if the scope is most of the archive, because a look-up in an index
// costs several times as much for each row.
func (p *rangeWork) scanRecord(ctx context.Context, tx pgx.Tx, events int64) error {
	const mostEffects = 1_500_000 // These take about 60 MB. A larger ledger is asked by its index.
	if p.DigestsOnly || len(p.Scope.Orders) > 0 || events <= readAtOnce || events > mostEffects {
		return nil
	}
	var isMostOfArchive bool
	if err := tx.QueryRow(ctx, isMostOfArchiveSQL, events).Scan(&isMostOfArchive); err != nil || !isMostOfArchive {
		return err
	}
	sent, read, err := readSent(ctx, tx, int(events), ` from efeito_aplicado limit $1`, mostEffects+1)
	if err != nil || read > mostEffects {
		return err
	}
	p.scannedLedger = sent
	p.scannedRows, err = p.scanRows(ctx, tx)
	return err
}

// rowScan has the versions of a table's rows by key, read in one pass. It spares the look-ups for events that their
// rows have passed. Those could only show that no archived event has the row's version, and the comparison of most of
// the archive usually meets that event anyway.
type rowScan map[string]*scannedRow

type scannedRow struct {
	version                    int64
	isMet, hasEvent, wasSpared atomic.Bool
}

const mostScannedRows = 250_000

func hasPlainRows(table *state.Table) bool {
	return table != nil && !table.Folds() && !table.MarksDeletions() && !table.ParsesKeys()
}

// MayScanAllRows reports whether a comparison of the whole archive is likely to set [Result.HasMetAllRows], provided
// that each row has an event.
func MayScanAllRows(ctx context.Context, q db.Querier, table *state.Table) (may bool, err error) {
	if !hasPlainRows(table) {
		return false, nil
	}
	err = q.QueryRow(ctx, `select reltuples < $2 from pg_class where oid = $1::text::regclass`, table.Name,
		float32(mostScannedRows)).Scan(&may)
	return may, err
}

// hasMetAllRows reports whether the scan has the whole table, and the comparison has met an event of each row.
func (s rowScan) hasMetAllRows() bool {
	for _, row := range s {
		if !row.isMet.Load() {
			return false
		}
	}
	return s != nil && len(s) < mostScannedRows
}

// scanRows may leave rows out, which are then looked up as usual.
func (p *rangeWork) scanRows(ctx context.Context, tx pgx.Tx) (rowScan, error) {
	if !hasPlainRows(p.Table) || p.Within != nil {
		return nil, nil
	}
	sql := fmt.Sprintf("select (%s)::text, stored.%s from %s stored where (%[1]s, stored.%[2]s) is not null limit $1",
		p.Table.KeyOf("stored"), p.Table.Version, p.Table.Name)
	scan := rowScan{}
	var key string
	var version int64
	rows, _ := tx.Query(ctx, sql, mostScannedRows) // The loop returns the error.
	_, err := pgx.ForEachRow(rows, []any{&key, &version}, func() error {
		scan[key] = &scannedRow{version: version}
		return nil
	})
	return scan, err
}

// spares reports whether an event's row is newer than the event, and notes that.
func (s rowScan) spares(event *projection.Event) bool {
	row := s[event.Order]
	if row == nil {
		return false
	}
	row.isMet.Store(true)
	if row.version < event.Version {
		return false
	}
	if row.version == event.Version {
		row.hasEvent.Store(true)
		return false
	}
	row.wasSpared.Store(true)
	return true
}

// judgeSpared judges the spared rows whose own events the comparison has not met.
func (p *rangeWork) judgeSpared(ctx context.Context, tx pgx.Tx) error {
	p.found.HasMetAllRows = p.scannedRows.hasMetAllRows()
	anyVersion := map[string]int64{}
	for key, row := range p.scannedRows {
		if row.wasSpared.Load() && !row.hasEvent.Load() {
			anyVersion[key] = math.MinInt64
		}
	}
	newest, err := p.rows.NewestStates(ctx, tx, p.Scope, anyVersion)
	maps.DeleteFunc(newest, func(_ string, event *projection.Event) bool { return !p.scannedRows.spares(event) })
	if err != nil || len(newest) == 0 {
		return err
	}
	_, given := projection.GivenBy(p.Table, newest)
	ahead, err := db.Collect(ctx, tx, pgx.RowToStructByName[record.DiffRow], p.Table.Compare, given...)
	return cmp.Or(err, p.judgeAhead(ctx, tx, newest, ahead))
}
