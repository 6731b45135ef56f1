package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/gapsearch"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/sleep"
)

// waitForGaps waits at missing positions until all transactions that were open have ended: only those could still fill
// a gap, since a position is assigned inside a transaction. The wait is bounded; it returns the gaps that are still
// open.
func (e *Engine) waitForGaps(ctx context.Context, r replay.Replay, parts []replay.Partition) (missing int64,
	open message.Message, err error,
) {
	last := parts[len(parts)-1].Last
	first, err := e.firstFillable(ctx, r.Scope, parts[0].First, last)
	if err != nil {
		return 0, open, err
	}
	err = db.LongTx(ctx, e.pool, func(tx pgx.Tx) (err error) {
		_, missing, err = query.MissingPositions(ctx, tx, first, last, 1)
		return err
	})
	if err != nil {
		return 0, open, fmt.Errorf("count gaps of %s: %w", r.ID, err)
	}
	if missing == 0 {
		return 0, open, nil
	}
	deadline := time.Now().Add(e.opts.GapWait)
	for writers := []string(nil); ; {
		if writers, err = e.writers(ctx, writers); err != nil {
			return missing, open, err
		}
		if len(writers) == 0 {
			return missing, open, nil
		}
		if time.Now().After(deadline) {
			return missing, message.OpenGap(missing, e.opts.GapWait), nil
		}
		if err := e.store.WaitFor(ctx, r.ID, message.Gap(missing)); err != nil {
			return missing, open, err
		}
		select {
		case <-ctx.Done():
			return missing, open, ctx.Err()
		case <-e.stopping:
			return missing, open, replay.ErrStopped
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// firstFillable returns where the search for gaps begins. It may leave out old positions only after the open
// transactions have ended, because one of them could fill any gap. It gives them a second.
func (e *Engine) firstFillable(ctx context.Context, s replay.Scope, first, last int64) (int64, error) {
	start, err := gapsearch.Start(ctx, e.pool, s, first, last)
	if err != nil || start == nil {
		return first, err
	}
	var writers []string
	for range 20 {
		if writers, err = e.writers(ctx, writers); err != nil || len(writers) == 0 {
			return *start, err
		}
		sleep.For(ctx, 50*time.Millisecond)
	}
	return first, nil
}

// firstMissing is [firstGap] without the positions that an import ignored: no event is expected there.
func (e *Engine) firstMissing(ctx context.Context, chunk []projection.Event, after int64) (int, error) {
	gap := firstGap(chunk, after)
	if gap == len(chunk) {
		return gap, nil
	}
	ignored, err := db.Collect(ctx, e.pool, pgx.RowToStructByName[replay.Gap], ignoredSQL, after+1,
		chunk[len(chunk)-1].Position)
	if err != nil {
		return 0, fmt.Errorf("ignored positions: %w", err)
	}
	// Judge by the chunk, not by the archive, where an event may have filled a gap since the chunk was read.
	for i := range chunk {
		for ; len(ignored) > 0 && ignored[0].First <= after+1; ignored = ignored[1:] {
			after = max(after, ignored[0].Last)
		}
		if chunk[i].Position > after+1 {
			return i, nil
		}
		after = max(after, chunk[i].Position)
	}
	return len(chunk), nil
}

const ignoredSQL = `
	select de as first, ate as last from posicao_ignorada where de between $1::bigint & -1024 and $2 order by de`

// A writer holds a row-exclusive lock on the table, or on the sequence that assigned the position, until its
// transaction ends. Prepared transactions cannot be among them, because the archive's trigger uses NOTIFY, which they
// do not allow.
const writersSQL = `
	select coalesce(array_agg(distinct l.virtualtransaction), '{}')
	from pg_locks l join pg_class c on c.oid = l.relation
	where l.database = (select oid from pg_database where datname = current_database())
		and l.mode = 'RowExclusiveLock' and l.granted and c.relkind in ('r', 'p', 'S')
		and c.relnamespace <> 'pg_catalog'::regnamespace and l.pid <> pg_backend_pid()
		and ($1::text[] is null or l.virtualtransaction = any($1))`

// writers returns the open transactions that have written to this database, or which of the given ones are still open.
// Transactions in other databases of the server cannot fill a gap here.
func (e *Engine) writers(ctx context.Context, of []string) (open []string, err error) {
	if err := e.pool.QueryRow(ctx, writersSQL, of).Scan(&open); err != nil {
		return nil, fmt.Errorf("open transactions: %w", err)
	}
	return open, nil
}
