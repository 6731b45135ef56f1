package table

import (
	"cmp"
	"context"
	"hash/maphash"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	pageRows     = feed.MaxMessages / 2
	overlapEvery = 5 * time.Second
)

const pageSQL = `
	select n, document from (
		select COLUMN as c, NUMBER as n, TIE as tie, row_to_json(t.*)::text as document from TABLE
		where COLUMN > $1::text::TYPE and COLUMN <= $2::text::TYPE
		order by COLUMN fetch first ($3::int) rows with ties) p
	order by c, tie`

type reader struct {
	Log
	cursor
	pool  *pgxpool.Pool
	again bool // it reads what the cursor has passed
	table relation
	moved error // tells that it has followed the table to another server, until a batch has said so

	missed      error // tells that rows may have escaped it, until a batch has said so
	recountedAt time.Time

	// newestRows limits a reading of what the cursor has passed. It is 0 for all rows, and once the reading has begun.
	newestRows int64

	round, last *round
	seed        maphash.Seed

	// The open page.
	tx    pgx.Tx
	rows  pgx.Rows
	room  int   // for more rows
	value int64 // of its latest row; more rows may have the same
	row   []byte
	ties  int64 // rows that have that value, until the cursor passes it

	passed []byte // the row at the cursor, until it is its anchor
}

// Read implements [feed.Reader].
func (r *reader) Read(ctx context.Context) (b feed.Batch, err error) {
	if r.tx == nil {
		if err := r.openPage(ctx); err != nil {
			return b, r.explained(err)
		}
	}
	o := r.round
	b.Unordered = r.unordered()
	full, err := r.fill(&b)
	if err != nil {
		return b, err
	}
	if !full {
		if err := r.endPage(ctx, &b); err != nil {
			return b, err
		}
	}
	switch {
	case b.CaughtUp:
		b.Warning = r.blindness()
		r.round, r.last, r.Backfill = nil, o, nil
	case r.table.timed() || o.at == start:
		b.Behind = max(r.table.Estimate-o.read, 1)
	default:
		b.Behind = max(o.goal-o.at, 1)
	}
	if !full && o.blocked {
		b.Waiting = o.writers[0].blocks()
	} else if b.CaughtUp && o.void {
		b.Waiting = bilingual.Errorf("some rows have no finite value in %s, and are not read",
			"algumas linhas não têm valor finito em %s, e não são lidas", r.Column)
		if r.Ordinary && r.table.timed() { // like an unpaid bill, such a row may never get its time
			b.Warning, b.Waiting = b.Waiting, nil
		}
	}
	b.Warning, r.moved = cmp.Or(r.moved, b.Warning), nil
	b.Missed = r.missed
	r.missed = nil
	if r.passed != nil {
		r.Row, r.passed = anchorOf(r.passed), nil
	}
	b.Cursor = r.stored()
	return b, nil
}

func (r *reader) openPage(ctx context.Context) (err error) {
	if r.round == nil && r.last != nil && r.table.timed() {
		sleep.For(ctx, overlapEvery-time.Since(r.last.began))
	}
	if err := r.begin(ctx, pgx.ReadCommitted); err != nil {
		return err
	}
	if r.table, err = r.describe(ctx, r.tx); err != nil {
		return err
	}
	if r.round == nil {
		if err := r.beginRound(ctx); err != nil {
			return err
		}
	}
	if err := r.skipOlderRows(ctx); err != nil {
		return err
	}
	if err := r.outlast(ctx); err != nil {
		return err
	}
	// Rows are read after their writers have ended, and in the snapshot in which they are judged.
	if err := r.begin(ctx, pgx.RepeatableRead); err != nil {
		return err
	}
	if err := r.check(ctx); err != nil {
		return err
	}
	o := r.round
	if r.table.timed() && !r.again && !o.recounted {
		o.recounted = true
		if err := r.findLateRows(ctx); err != nil {
			return err
		}
	}
	end := o.goal
	// Gaps are looked into in this snapshot, and an earlier row of the same key may have any number. A gap that is
	// passed too soon does no harm here.
	if r.unordered() && !r.again && len(o.writers) == 0 {
		if err := r.tx.QueryRow(ctx, r.table.sql(highestSQL), end).Scan(&end); err != nil {
			return err
		}
	}
	if r.room, r.value = pageRows, o.at; o.blocked && len(o.writers) > 0 {
		r.room = 1 // enough to see that the gap is still there
	}
	r.rows, err = r.tx.Query(ctx, r.table.sql(pageSQL), r.table.text(o.at), r.table.text(end), r.room)
	return err
}

// beforeNewestSQL returns the value that has so many rows after it, up to a value. It is null if there are fewer.
const beforeNewestSQL = `
	select (select NUMBER from TABLE where VALID and COLUMN <= $1::text::TYPE order by COLUMN desc offset $2 limit 1)`

func (r *reader) skipOlderRows(ctx context.Context) error {
	if r.newestRows == 0 {
		return nil
	}
	var before *int64
	err := r.tx.QueryRow(ctx, r.table.sql(beforeNewestSQL), r.table.text(r.round.goal), r.newestRows).Scan(&before)
	if r.newestRows = 0; before != nil {
		r.round.at = *before
	}
	return err
}

func (r *reader) begin(ctx context.Context, level pgx.TxIsoLevel) (err error) {
	r.closePage(ctx)
	r.tx, err = r.pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: level, AccessMode: pgx.ReadOnly})
	return err
}

// check returns a [feed.LossError] if the page may lack rows.
func (r *reader) check(ctx context.Context) error {
	if r.again {
		return nil
	}
	if err := r.checkCursor(ctx); err != nil || r.table.timed() || len(r.round.writers) > 0 {
		return err
	}
	r.round.goal = max(r.round.goal, r.round.issued)
	return r.checkCleanUp(ctx)
}

// endPage follows the last row of a page.
func (r *reader) endPage(ctx context.Context, b *feed.Batch) (err error) {
	defer r.closePage(ctx)
	o := r.round
	r.rows.Close()
	r.pass()
	b.CaughtUp = o.at >= o.goal || r.room > 0 && len(o.writers) == 0
	o.blocked = !b.CaughtUp && r.room > 0
	if r.again || !b.CaughtUp {
		return nil
	}
	// Without a row that was read, a later round may learn more about the same numbers.
	if len(o.writers) == 0 && len(r.Latest) > 0 && o.goal > r.After && (r.Cleared == nil || o.goal > *r.Cleared) {
		r.noteMissing(o.goal)
		r.Cleared = new(o.goal)
	}
	more, err := r.lookAgain(ctx, b)
	b.CaughtUp = b.CaughtUp && !more
	if err != nil || more {
		return err
	}
	if r.table.timed() {
		r.Hours.To = max(r.Hours.To, o.settled)
	}
	return r.judgeDeletions(ctx)
}

// fill adds rows of the page to a batch, until the batch is full, the page ends, or a gap may not be passed.
func (r *reader) fill(b *feed.Batch) (full bool, err error) {
	o, timed := r.round, r.table.timed()
	var n int64
	for size := 0; r.rows.Next(); {
		var row []byte
		if err := r.rows.Scan(&n, &row); err != nil {
			return false, err
		}
		next := n == r.value+1 || r.value == start && n == 1
		if len(o.writers) > 0 && (!next || !r.table.Unique || r.unordered()) {
			return false, nil
		}
		m := feed.Message{Document: row, Offset: r.table.text(n), Backfill: r.Backfill != nil && n <= *r.Backfill}
		m.Rank, m.Sole = n, r.table.Unique
		if m.Again = n <= o.known || timed && n > o.now; !timed {
			if m.Number = n; r.value != start {
				m.Unused = max(n-r.value-1, 0)
			}
		}
		full = len(b.Messages)+1 >= feed.MaxMessages || size+len(row) >= feed.MaxBytes
		if n > r.value {
			r.pass()
		}
		r.value, r.row, r.room, o.read = n, row, r.room-1, o.read+1
		r.ties++
		if !timed || r.unseen(n, row) {
			b.Messages, size = append(b.Messages, m), size+len(row)
		}
		if full {
			return true, nil
		}
	}
	return false, r.rows.Err()
}

// pass moves the cursor over the latest value, of which all rows are read.
func (r *reader) pass() {
	rows := r.ties
	r.ties = 0
	switch r.round.at = r.value; {
	case r.table.timed(): // a row with a wrong date must not move it into the future
		r.After = max(r.After, min(r.value, r.round.now))
		if !r.again && r.value <= r.round.settled {
			r.Hours.add(r.value, rows)
		}
	case r.value > r.After:
		r.Gaps.add(r.After, r.value)
		r.noteMissing(r.value - 1)
		r.Deletions.noteRead(rows)
		// Rows that are read before the round is judged may be the very ones that a clean-up has spared.
		if len(r.round.writers) == 0 || r.Backfill != nil {
			r.witness(r.value)
		}
		r.After, r.passed = r.value, r.row
	}
}

// unseen spares the archive the rows of the overlap that the last round delivered.
func (r *reader) unseen(n int64, row []byte) bool {
	o, sum := r.round, maphash.Bytes(r.seed, row)
	if !r.again && n > min(o.goal, o.now)-r.overlap() {
		o.seen[sum] = true
	}
	return r.last == nil || !r.last.seen[sum]
}

func (r *reader) closePage(ctx context.Context) {
	if r.rows != nil {
		r.rows.Close()
	}
	if r.tx != nil {
		_ = r.tx.Rollback(ctx) // it has only read
	}
	r.tx, r.rows = nil, nil
}

// Close implements [feed.Reader].
func (r *reader) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	r.closePage(ctx)
	r.pool.Close()
}
