// Package throttle holds back the state and the statements of an apply, and a revert: to a number of rows a second, and
// while a replica lags. Both limits are in the replay's row, so they hold for all hosts together, and a change reaches
// the next batch. A second rate holds back the calls of an apply in the same way.
package throttle

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// batchesPerSecond cuts the rows of a second into batches, so that the load is even.
const batchesPerSecond = 10

// Gate decides whether a replay may write its next batch. It is safe for concurrent use.
type Gate struct {
	pool     *pgxpool.Pool
	replicas replicas
	meter    meter
}

// meter says what a gate counts: how it reads and charges its rate, and what it says when that is used up.
type meter struct {
	limitsSQL, chargeSQL string
	usedUp               func(rate int64) message.Message
}

// New returns a gate for the replays of a database.
func New(pool *pgxpool.Pool) *Gate {
	return &Gate{pool: pool, meter: meter{limitsSQL, chargeSQL, message.RowRateUsedUp}}
}

// Permit is the answer of a [Gate].
type Permit struct {
	Held message.Message // why no batch may be written now; empty: one may
	Wait time.Duration   // how long the rate holds it; 0 where that is unknown, as for a replica

	execution string
	rate      int64
	at        time.Time // on the database's clock
}

// Paced reports whether a rate will hold the next batch too.
func (p Permit) Paced() bool { return p.rate > 0 }

// Rows bounds the size of a batch.
func (p Permit) Rows(size int) int {
	if p.rate == 0 {
		return size
	}
	return int(min(int64(size), max(p.rate/batchesPerSecond, 1)))
}

const limitsSQL = `
	select linhas_por_segundo as rate, atraso_maximo as most_lag, clock_timestamp() as now,
		greatest(grava_apos - clock_timestamp(), '0') as wait
	from reprocessamento where id = $1`

// Ask reads the limits of a replay, and compares them with its writes and with the replicas.
func (g *Gate) Ask(ctx context.Context, execution string) (Permit, error) {
	limits, err := db.One[struct {
		Rate          int64
		MostLag, Wait time.Duration
		Now           time.Time
	}](ctx, g.pool, g.meter.limitsSQL, execution)
	if db.IsNoRows(err) { // a program may write shards that belong to no stored replay
		return Permit{}, nil
	} else if err != nil {
		return Permit{}, fmt.Errorf("throttle of %s: %w", execution, err)
	}
	permit := Permit{execution: execution, rate: limits.Rate, at: limits.Now}
	if limits.Rate > 0 && limits.Wait > 0 {
		permit.Held, permit.Wait = g.meter.usedUp(limits.Rate), limits.Wait
	} else if limits.MostLag > 0 {
		permit.Held, err = g.Lag(ctx, limits.MostLag)
	}
	return permit, err
}

// Lag returns why the replicas hold back writes under a greatest lag; it is empty if they do not.
func (g *Gate) Lag(ctx context.Context, most time.Duration) (message.Message, error) {
	return g.replicas.judge(ctx, g.pool, most)
}

// chargeSQL uses today's rate: a batch that began under a lower one must not outlast its change.
const chargeSQL = `
	update reprocessamento
	set grava_apos = greatest(grava_apos, $2) + $3::bigint * interval '1 second' / linhas_por_segundo
	where id = $1 and linhas_por_segundo > 0`

// Charge counts the rows that a batch has written. Rows that were right already cost nothing.
func (g *Gate) Charge(ctx context.Context, p Permit, rows int64) error {
	if p.rate == 0 || rows == 0 {
		return nil
	}
	if _, err := g.pool.Exec(ctx, g.meter.chargeSQL, p.execution, p.at, rows); err != nil {
		return fmt.Errorf("throttle of %s: %w", p.execution, err)
	}
	return nil
}
