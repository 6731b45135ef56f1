package past

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/teamrows"
	"reprise.dev/reprise/ledger"
)

// Comparer compares the expected results of one handler with ledger and state.
type Comparer struct {
	Pool    *pgxpool.Pool
	Ledger  *ledger.Ledger
	Handler replay.Handler
	// Handlers has all configured handlers. Without them, the comparison could mistake another handler's effects for
	// unwanted ones.
	Handlers record.Handlers
	// Table is nil if the handler has effects only.
	Table *state.Table
	Rules map[string]record.Rule
}

// Query selects what is compared.
type Query struct {
	Scope record.Scope
	// Within is set when a comparison is split into several queries. Within then covers the whole comparison, and Scope
	// covers only this query.
	//
	// For example, Within is the 30 days up to a deploy at noon today, and Scope is all of today. The digests include
	// all of today's events. Only the events before noon are compared with ledger and state. To compare a state row,
	// the query uses only the key's newest event in those 30 days.
	//
	// The comparison of a fold cannot be split, so for a fold Scope must include all of Within.
	Within *record.Scope
	// Days divides Scope into windows whose results are counted apart, oldest first.
	Days []Day

	Probes []Probe
	// ByMember asks for a digest of each member, in addition to that of all results.
	ByMember bool
	// DigestsOnly skips the comparison with ledger and state.
	DigestsOnly bool
	// ListsKeys makes the result list every key that differs. These lists have no size limit, so the scope must be
	// small.
	ListsKeys bool
	// FindsSkipped asks for [Result.Skipped]. No replay can repair those rows, so they are no [record.Fault].
	FindsSkipped bool

	// LostTypes are types of event that the handler no longer takes. Their events count as having no results.
	LostTypes []string
	// Lag is how long an event may wait for the live consumer before its results count as missing. Zero selects the
	// default.
	Lag time.Duration
	// Watch is told how many events have been read. It may be nil.
	Watch func(events int64)
}

const hasPartsSQL = `select exists (select from efeito_aplicado where chave <> evento_id || ':' || tipo_efeito)`

// extentSQL takes an expression for the number of events.
var extentSQL = `
	select %s as events, coalesce(min(event.posicao), 0) as first, coalesce(max(event.posicao), -1) as last
	from evento_arquivado event where` + scopesql.HasEvent

type scopeExtent struct{ Events, First, Last int64 }

// Run compares the events of a scope, in one snapshot.
func (c *Comparer) Run(ctx context.Context, q Query) (r Result, err error) {
	err = db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
		r, err = c.compareScope(ctx, tx, q)
		return err
	})
	if err != nil {
		return r, fmt.Errorf("compare %s with the past: %w", c.Handler.Name(), err)
	}
	return r, nil
}

func (c *Comparer) compareScope(ctx context.Context, tx pgx.Tx, q Query) (r Result, err error) {
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return r, err
	}
	countSQL := "count(*)"
	if q.Scope.From == nil { // This estimate needs only two look-ups in the primary key.
		countSQL = "least(coalesce(max(event.posicao)::numeric - min(event.posicao), 0), 1e18)::bigint"
	}
	all, err := db.One[scopeExtent](ctx, tx, fmt.Sprintf(extentSQL, countSQL), scopesql.Args(q.Scope, nil))
	if err != nil {
		return r, err
	}
	common := rangeWork{Comparer: c, Query: q, within: *cmp.Or(q.Within, &q.Scope), eventsRead: new(atomic.Int64)}
	if err := cmp.Or(common.scanRecord(ctx, tx, all.Events), db.DisableSeqScan(ctx, tx)); err != nil {
		return r, err
	}
	common.excuse, err = lag.Read(ctx, tx, c.Handler.Name(), q.Lag, "")
	if err != nil {
		return r, err
	}
	if err := tx.QueryRow(ctx, hasPartsSQL).Scan(&common.ledgerHasParts); err != nil {
		return r, err
	}
	if c.Table != nil && !c.Table.Folds() && !q.DigestsOnly {
		common.unrepaired, err = teamrows.ReadUnrepaired(ctx, tx, c.Handler.Name(), common.within, all.First, all.Last)
		if err != nil {
			return r, err
		}
	}
	ranges := common.splitInto(all, c.chooseWorkers(all))
	if err := c.compareInParallel(ctx, tx, ranges); err != nil {
		return r, err
	}
	if err := ranges[0].judgeSpared(ctx, tx); err != nil {
		return r, err
	}
	r = c.newResult(q)
	r.At = common.excuse.Now
	r.FirstPosition = all.First
	r.LastPosition = all.Last
	for _, p := range ranges {
		r.add(&p.found)
	}
	return r, nil
}

// chooseWorkers returns how many workers compare in parallel, at most four. It aims at one worker more than there are
// CPU cores, so that the cores stay busy while a worker waits for the database. The pool's size also limits the number,
// because each worker may need two connections.
func (c *Comparer) chooseWorkers(all scopeExtent) int {
	if all.Events <= readAtOnce {
		return 1
	}
	return max(1, min(runtime.GOMAXPROCS(0)+1, 4, int(c.Pool.Config().MaxConns)/3))
}

// splitInto divides the scope's positions into n ranges of equal length.
func (p rangeWork) splitInto(all scopeExtent, n int) []*rangeWork {
	ranges := make([]*rangeWork, n)
	step := all.Last/int64(n) - all.First/int64(n)
	for i := range ranges {
		one := p
		one.after = all.First - 1 + int64(i)*step
		one.last = all.First - 1 + int64(i+1)*step
		one.found = p.newResult(p.Query)
		ranges[i] = &one
	}
	ranges[n-1].last = all.Last
	return ranges
}

// compareInParallel compares the first range in tx, and each other one in a transaction that shares its snapshot.
func (c *Comparer) compareInParallel(ctx context.Context, tx pgx.Tx, ranges []*rangeWork) error {
	if len(ranges) == 1 {
		return ranges[0].compareRange(ctx, tx)
	}
	var snapshot string
	if err := tx.QueryRow(ctx, `select pg_export_snapshot()`).Scan(&snapshot); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return ranges[0].compareRange(ctx, tx) })
	for _, p := range ranges[1:] {
		// Only the first range reports progress, so that Watch is never called concurrently.
		p.Watch = nil
		group.Go(func() error {
			return db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
				if _, err := tx.Exec(ctx, "set transaction snapshot '"+snapshot+"'"); err != nil {
					return err
				}
				if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
					return err
				}
				return p.compareRange(ctx, tx)
			})
		})
	}
	return group.Wait()
}
