package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger/sleep"
)

// gapReport describes the positions in a replay's range that have no event.
type gapReport struct {
	missingPositions int64
	// warning is set if a transaction that could fill a gap was still open after [Options.GapWait].
	warning message.Message
}

// waitForGaps looks for gaps among the replay's positions. If it finds any, it waits until the transactions that are
// open now have ended, but no longer than [Options.GapWait]. An event gets its position inside the transaction that
// inserts it, and later transactions get later positions. So only a transaction that is already open can still fill a
// gap.
func (e *Engine) waitForGaps(ctx context.Context, r record.Replay, partitions []record.Partition) (gapReport, error) {
	var report gapReport
	last := partitions[len(partitions)-1].Last
	first, err := e.startOfGapSearch(ctx, r.Scope, partitions[0].First, last)
	if err != nil {
		return report, err
	}
	err = db.LongTx(ctx, e.pool, func(tx pgx.Tx) (err error) {
		_, report.missingPositions, err = gapsearch.MissingPositions(ctx, tx, first, last, 1)
		return err
	})
	if err != nil {
		return report, fmt.Errorf("count gaps of %s: %w", r.ID, err)
	}
	if report.missingPositions == 0 {
		return report, nil
	}
	deadline := time.Now().Add(e.opts.GapWait)
	var writers []string
	for {
		writers, err = e.openWriters(ctx, writers)
		if err != nil || len(writers) == 0 {
			return report, err
		}
		if time.Now().After(deadline) {
			report.warning = message.OpenGap(report.missingPositions, e.opts.GapWait)
			return report, nil
		}
		if err := e.store.WaitFor(ctx, r.ID, message.Gap(report.missingPositions)); err != nil {
			return report, err
		}
		select {
		case <-ctx.Done():
			return report, ctx.Err()
		case <-e.stopping:
			return report, record.ErrStopped
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// startOfGapSearch returns the position at which the search for gaps begins.
//
// A scope of a few orders may span years of the archive, so the function tries to shorten the search in that case. A
// gap is worth waiting for only while an open transaction could fill it. The function therefore waits up to a second
// for the open transactions to end. If they end in time, the search covers only the newest positions. Otherwise it
// covers the whole range.
func (e *Engine) startOfGapSearch(ctx context.Context, scope record.Scope, first, last int64) (int64, error) {
	start, err := gapsearch.Start(ctx, e.pool, scope, first, last)
	if err != nil || start == nil {
		return first, err
	}
	var writers []string
	for range 20 {
		writers, err = e.openWriters(ctx, writers)
		if err != nil || len(writers) == 0 {
			return *start, err
		}
		sleep.For(ctx, 50*time.Millisecond)
	}
	return first, nil
}

// countConsecutive counts the chunk's events up to the first gap, starting at position after+1. For example, if after
// is 10 and the chunk has the positions 11, 12 and 14, it returns 2.
func countConsecutive(chunk []projection.Event, after int64) int {
	for i := range chunk {
		if chunk[i].Position != after+1 {
			return i
		}
		after = chunk[i].Position
	}
	return len(chunk)
}

const ignoredPositionsSQL = `
	select de as first, ate as last from posicao_ignorada where de between $1::bigint & -1024 and $2 order by de`

// countBeforeOpenGap counts the chunk's events up to the first gap, like [countConsecutive]. Positions that an import
// has ignored do not count as a gap, because no event is expected there.
func (e *Engine) countBeforeOpenGap(ctx context.Context, chunk []projection.Event, after int64) (int, error) {
	if countConsecutive(chunk, after) == len(chunk) {
		return len(chunk), nil
	}
	ignored, err := db.Collect(ctx, e.pool, pgx.RowToStructByName[record.Gap], ignoredPositionsSQL, after+1,
		chunk[len(chunk)-1].Position)
	if err != nil {
		return 0, fmt.Errorf("ignored positions: %w", err)
	}
	// The loop looks for gaps in the chunk itself. A query of the archive could miss one, because an event may have
	// filled it since the chunk was read.
	for i := range chunk {
		for len(ignored) > 0 && ignored[0].First <= after+1 {
			after = max(after, ignored[0].Last)
			ignored = ignored[1:]
		}
		if chunk[i].Position > after+1 {
			return i, nil
		}
		after = max(after, chunk[i].Position)
	}
	return len(chunk), nil
}

// openWritersSQL lists the open transactions that may be inserting an event. A prepared transaction cannot have
// inserted one: the archive's trigger uses NOTIFY, and PostgreSQL refuses to prepare a transaction after a NOTIFY.
const openWritersSQL = `
	select coalesce(array_agg(distinct held.virtualtransaction), '{}')
	from pg_locks held join pg_class class on class.oid = held.relation
	-- Transactions in other databases of the server cannot fill a gap here.
	where held.database = (select oid from pg_database where datname = current_database())
		-- Until a writing transaction ends, it has this lock on the table, or on the sequence that assigned the
		-- position.
		and held.mode = 'RowExclusiveLock' and held.granted and class.relkind in ('r', 'p', 'S')
		and class.relnamespace <> 'pg_catalog'::regnamespace and held.pid <> pg_backend_pid()
		-- A repeated query checks only the transactions that the previous one found. Newer transactions get later
		-- positions, so they cannot fill the gap.
		and (@among::text[] is null or held.virtualtransaction = any(@among))`

// openWriters returns the open transactions that have written to this database. Given the result of an earlier call, it
// returns those of them that are still open.
func (e *Engine) openWriters(ctx context.Context, among []string) ([]string, error) {
	var open []string
	if err := e.pool.QueryRow(ctx, openWritersSQL, pgx.StrictNamedArgs{"among": among}).Scan(&open); err != nil {
		return nil, fmt.Errorf("open transactions: %w", err)
	}
	return open, nil
}
