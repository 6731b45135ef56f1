// Package past compares the expected results of a handler with what ledger and state record. It only reads, and serves
// "reprise verify", the comparison after a deploy, and overrides.
//
// A comparison has six answers for a result. It agrees, and nothing is kept of it. It differs in some members, is
// missing, or is unwanted: these are a [replay.Fault]. The consumer has not reached it, which package lag decides. Or
// it cannot be compared, and [change.Omitted] says why.
//
// Who caused a difference is a second question. Each version of the code leaves a [Digest] of its results by day and
// member. If a deploy changes the digest of "mail.text" and not that of "total", then a wrong text is its doing, and a
// wrong total was there before: see [Evidence] and [Counts.Causes].
package past

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/ledger"
)

// Comparer compares one handler.
type Comparer struct {
	Pool     *pgxpool.Pool
	Ledger   *ledger.Ledger
	Handler  replay.Handler
	Handlers replay.Handlers // all, to tell whose effects are whose
	Table    *state.Table    // nil: the handler has effects only
	Rules    map[string]replay.Rule
}

// Query selects what is compared.
type Query struct {
	Scope replay.Scope
	// Within, unless nil, has the events that Scope is a part of. Only these are compared, and a key's state only with
	// the newest of them. All events of Scope are in the digests. A fold needs all of Within in its Scope.
	Within *replay.Scope
	Days   []Day // whose results are counted apart, oldest first; they cover Scope

	Probes      []Probe
	ByMember    bool // the digests have members
	DigestsOnly bool // ledger and state are not read
	ListsKeys   bool // the result names all that differs, so the scope must be small

	LostTypes []string           // their events count as those for which the handler gives nothing
	Lag       time.Duration      // how long an unprocessed event is no difference; 0: the default
	Watch     func(events int64) // may be nil
}

const (
	extentSQL = `
		select count(*) as events, coalesce(min(e.posicao), 0) as first, coalesce(max(e.posicao), -1) as last
		from evento_arquivado e where` + query.InScope
	// Without a window the ends are in the primary key.
	endsSQL = `
		select -1 as events, coalesce(min(e.posicao), 0) as first, coalesce(max(e.posicao), -1) as last
		from evento_arquivado e where` + query.InScope
	hasPartsSQL = `select exists (select from efeito_aplicado where chave <> evento_id || ':' || tipo_efeito)`
)

type extent struct{ Events, First, Last int64 }

// Run compares the events of a scope, in one snapshot.
func (c *Comparer) Run(ctx context.Context, q Query) (r Result, err error) {
	err = db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
		if err := db.RaiseLimits(ctx, tx); err != nil {
			return err
		}
		r, err = c.run(ctx, tx, q)
		return err
	})
	if err != nil {
		return r, fmt.Errorf("compare %s with the past: %w", c.Handler.Name(), err)
	}
	return r, nil
}

func (c *Comparer) run(ctx context.Context, tx pgx.Tx, q Query) (r Result, err error) {
	sql := extentSQL
	if q.Scope.From == nil {
		sql = endsSQL
	}
	first, last := query.Bounds(q.Scope)
	all, err := db.One[extent](ctx, tx, sql, query.ScopeArgs(q.Scope, first, last)...)
	if err != nil {
		return r, err
	}
	if err := db.DisableSeqScan(ctx, tx); err != nil {
		return r, err
	}
	common := rangeWork{Comparer: c, Query: q, within: *cmp.Or(q.Within, &q.Scope), read: new(atomic.Int64)}
	common.excuse, err = lag.Read(ctx, tx, c.Handler.Name(), q.Lag, "")
	if err != nil {
		return r, err
	}
	if err := tx.QueryRow(ctx, hasPartsSQL).Scan(&common.ledgerHasParts); err != nil {
		return r, err
	}
	parts := common.cut(all, c.workers(all))
	if err := c.inParallel(ctx, tx, parts); err != nil {
		return r, err
	}
	r = c.newResult(q)
	r.At, r.FirstPosition, r.LastPosition = common.excuse.Now, all.First, all.Last
	for _, p := range parts {
		r.add(&p.found)
	}
	return r, nil
}

// workers returns how many connections compare side by side. One more than there are cores keeps them busy, because
// each waits for the database in turn. Each may need a second connection.
func (c *Comparer) workers(all extent) int {
	events := all.Events
	if events < 0 {
		events = all.Last/2 - all.First/2
	}
	if events <= readAtOnce {
		return 1
	}
	return max(1, min(runtime.GOMAXPROCS(0)+1, 4, int(c.Pool.Config().MaxConns)/3))
}

// cut divides the positions among n parts.
func (p rangeWork) cut(all extent, n int) []*rangeWork {
	parts := make([]*rangeWork, n)
	step := all.Last/int64(n) - all.First/int64(n)
	for i := range parts {
		one := p
		one.after, one.last = all.First-1+int64(i)*step, all.First-1+int64(i+1)*step
		one.found = p.newResult(p.Query)
		parts[i] = &one
	}
	parts[n-1].last = all.Last
	return parts
}

// inParallel compares the first part in tx, and the others in transactions with its snapshot.
func (c *Comparer) inParallel(ctx context.Context, tx pgx.Tx, parts []*rangeWork) error {
	if len(parts) == 1 {
		return parts[0].compare(ctx, tx)
	}
	var snapshot string
	if err := tx.QueryRow(ctx, `select pg_export_snapshot()`).Scan(&snapshot); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return parts[0].compare(ctx, tx) })
	for _, p := range parts[1:] {
		p.Watch = nil // one caller at a time
		group.Go(func() error {
			return db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
				if _, err := tx.Exec(ctx, "set transaction snapshot '"+snapshot+"'"); err != nil {
					return err
				}
				if err := db.RaiseLimits(ctx, tx); err != nil {
					return err
				}
				if err := db.DisableSeqScan(ctx, tx); err != nil {
					return err
				}
				return p.compare(ctx, tx)
			})
		})
	}
	return group.Wait()
}
