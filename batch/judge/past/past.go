package past

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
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
	// LostTypes are types of event that the handler no longer takes. Their events count as having no results.
	LostTypes []string
	// OnlySentKinds leaves out the kinds of effect that are suppressed on purpose, as a check does.
	OnlySentKinds bool
	// mostKeys, unless it is 0, asks for [Result.keys]. The comparison fails if there are more.
	mostKeys int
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
	common := rangeWork{
		Comparer: c, Query: q, within: *cmp.Or(q.Within, &q.Scope), eventsRead: new(atomic.Int64),
		ends: &keyEnds{byKey: map[string]keyEnd{}},
	}
	if err := cmp.Or(common.scanLedger(ctx, tx, all.Events), db.DisableSeqScan(ctx, tx)); err != nil {
		return r, err
	}
	common.excuse, err = lag.Read(ctx, tx, c.Handler.Name(), q.Lag, "")
	if err != nil {
		return r, err
	}
	if err := tx.QueryRow(ctx, hasPartsSQL).Scan(&common.ledgerHasParts); err != nil {
		return r, err
	}
	workers := 1
	if all.Events > readAtOnce {
		workers = c.mostWorkers()
	}
	ranges := common.splitInto(all, workers)
	if err := c.inParallel(ctx, tx, len(ranges), func(ctx context.Context, tx pgx.Tx, at int) error {
		return ranges[at].compareRange(ctx, tx)
	}); err != nil {
		return r, err
	}
	keys := slices.Sorted(maps.Keys(common.ends.byKey))
	err = c.inParallel(ctx, tx, len(ranges), func(ctx context.Context, tx pgx.Tx, at int) error {
		return ranges[at].compareEnds(ctx, tx, common.ends.byKey, shareOf(keys, at, len(ranges)), common.ends.wasSplit)
	})
	if err != nil {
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

// mostWorkers returns how many workers compare in parallel, at most four. It aims at one worker more than there are
// CPU cores, so that the cores stay busy while a worker waits for the database. The pool's size also limits the number,
// because each worker may need two connections.
func (c *Comparer) mostWorkers() int {
	return max(1, min(runtime.GOMAXPROCS(0)+1, 4, int(c.Pool.Config().MaxConns)/3))
}

// shareOf returns one of so many equal parts of some keys.
func shareOf(keys []string, part, parts int) []string {
	return keys[part*len(keys)/parts : (part+1)*len(keys)/parts]
}

// splitInto divides the scope's positions into n ranges of equal length.
func (p rangeWork) splitInto(all scopeExtent, n int) []*rangeWork {
	ranges := make([]*rangeWork, n)
	step := all.Last/int64(n) - all.First/int64(n)
	for i := range ranges {
		one := p
		one.after = all.First - 1 + int64(i)*step
		one.last = all.First - 1 + int64(i+1)*step
		one.begin()
		if i > 0 { // Only the first range reports progress, so that Watch is never called concurrently.
			one.Watch = nil
		}
		ranges[i] = &one
	}
	ranges[n-1].last = all.Last
	return ranges
}

// inParallel does the first piece of some work in tx, and each other one in a transaction that shares its snapshot.
func (c *Comparer) inParallel(ctx context.Context, tx pgx.Tx, pieces int,
	work func(ctx context.Context, tx pgx.Tx, piece int) error,
) error {
	if pieces == 1 {
		return work(ctx, tx, 0)
	}
	var snapshot string
	if err := tx.QueryRow(ctx, `select pg_export_snapshot()`).Scan(&snapshot); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return work(ctx, tx, 0) })
	for piece := 1; piece < pieces; piece++ {
		group.Go(func() error {
			return db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
				if _, err := tx.Exec(ctx, "set transaction snapshot '"+snapshot+"'"); err != nil {
					return err
				}
				if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
					return err
				}
				return work(ctx, tx, piece)
			})
		})
	}
	return group.Wait()
}
