package table

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema/bilingual"
)

// A clean-up may take unread rows and spare those that were read last. Then only the server's count of deletions tells
// the missing numbers from rollbacks, or from a sequence that has jumped.

// statisticsDelay is how long a session may keep its deletions from the server's statistics, in microseconds.
const statisticsDelay = int64(time.Minute / time.Microsecond)

// deletionWatch is stored in the cursor of a table with numbers.
type deletionWatch struct {
	// Deleted is the server's count when no missing numbers were in question.
	Deleted int64 `json:"deleted"`
	// Balance is the sum of that count and of the rows up to the cursor, as it is if only rows that were read get
	// deleted. It is nil if the rows were too many to count.
	Balance *int64 `json:"balance,omitempty"`
	// Files are those of the table when Balance was counted. Rows that go with a file are not counted as deleted.
	Files string `json:"files,omitempty"`

	// Missing counts the numbers from First to Last that were passed without a row.
	Missing int64 `json:"missing,omitempty"`
	First   int64 `json:"first,omitempty"`
	Last    int64 `json:"last,omitempty"`
	// Awaited is how many of them have waited for the statistics, and Since is when that began.
	Awaited int64 `json:"awaited,omitempty"`
	Since   int64 `json:"since,omitempty"`
	// Weighed says that the rows were counted during that wait, which is too costly for each poll.
	Weighed bool `json:"weighed,omitempty"`
}

// noteRead adds rows that the cursor has taken to the balance.
func (w *deletionWatch) noteRead(rows int64) {
	if w != nil && w.Balance != nil {
		*w.Balance += rows
	}
}

// noteMissing counts the numbers after the cursor and up to last, which have no rows.
func (r *reader) noteMissing(last int64) {
	from := r.After
	if r.Cleared != nil {
		from = max(from, *r.Cleared)
	}
	w := r.Deletions
	if w == nil || from == start || last <= from {
		return
	}
	if w.Missing == 0 {
		w.First = from + 1
	}
	w.Missing += last - from
	w.Last = last
}

// judgeDeletions ends a round. It sets r.missed if many numbers are missing, and as many rows were deleted that the
// source has not read.
func (r *reader) judgeDeletions(ctx context.Context) error {
	t := r.table
	w := r.Deletions
	if r.Ordinary || t.Filtered || t.timed() {
		r.Deletions = nil
		return nil
	}
	if w == nil {
		return r.watchDeletions(ctx)
	}
	if t.Deleted < w.Deleted { // The statistics were reset, as by a crash.
		w.Deleted = 0
		w.Files = ""
	}
	if w.Missing > fewMissing {
		return r.judgeMissing(ctx)
	}
	if w.Files != t.Files {
		return r.watchDeletions(ctx)
	}
	w.Missing = 0
	// Without a sequence, deleted rows at the table's end show only when another row follows them.
	if t.counted() || r.round.read > 0 {
		w.Deleted = r.round.deleted
	}
	return nil
}

// judgeMissing decides about many missing numbers, or leaves them until the statistics must have their deletions.
func (r *reader) judgeMissing(ctx context.Context) error {
	t := r.table
	w := r.Deletions
	if w.Awaited == 0 {
		w.Awaited = w.Missing
		w.Since = r.round.now
	}
	waitIsOver := r.round.now-w.Since >= statisticsDelay
	if deleted := t.Deleted - w.Deleted; deleted > fewMissing && (waitIsOver || !w.Weighed) {
		w.Weighed = true
		balance, err := r.countBalance(ctx)
		if err != nil {
			return err
		}
		isComparable := balance != nil && w.Balance != nil && w.Files == t.Files
		if !isComparable || *balance-*w.Balance > fewMissing {
			r.missed = bilingual.Errorf(
				"%s has no rows for %d of its numbers from %d to %d, and %d rows were deleted meanwhile: a "+
					"clean-up may have taken them unread. Import them if you have them, and let the clean-up keep "+
					"some days",
				"%s não tem linhas para %d dos números de %d a %d, e %d linhas foram apagadas nesse tempo: "+
					"uma limpeza pode tê-las levado sem leitura. Importe-as se as tiver, e faça a limpeza guardar "+
					"alguns dias",
				t.Name, w.Missing, w.First, w.Last, deleted)
			r.Deletions = &deletionWatch{Deleted: t.Deleted, Balance: balance, Files: t.Files}
			return nil
		}
	}
	if waitIsOver { // The numbers that went missing during the wait get one of their own.
		w.Missing -= w.Awaited
		w.Awaited = 0
		w.Since = 0
		w.Weighed = false
	}
	return nil
}

func (r *reader) watchDeletions(ctx context.Context) error {
	balance, err := r.countBalance(ctx)
	r.Deletions = &deletionWatch{Deleted: r.round.deleted, Balance: balance, Files: r.table.Files}
	return err
}

const countReadSQL = `select count(*) from TABLE where COLUMN <= $1::bigint`

// countBalance returns what [deletionWatch.Balance] is now, or nil if the count takes so long that the poll would fail.
func (r *reader) countBalance(ctx context.Context) (*int64, error) {
	savepoint, err := r.tx.Begin(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := savepoint.Exec(ctx, `set local statement_timeout = '10s'`); err != nil {
		return nil, err
	}
	var rows int64
	err = savepoint.QueryRow(ctx, r.table.sql(countReadSQL), r.After).Scan(&rows)
	if said, ok := errors.AsType[*pgconn.PgError](err); ok && said.Code == pgerrcode.QueryCanceled {
		return nil, savepoint.Rollback(ctx)
	}
	return new(rows + r.table.Deleted), errors.Join(err, savepoint.Rollback(ctx))
}
