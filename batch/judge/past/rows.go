package past

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// DifferingRow is a row that is missing, is not what its key's last state is, or cannot be compared with that.
type DifferingRow struct {
	record.DiffRow
	// Position and At are those of the event that gives the state, or keeps the row from being compared.
	Position int64
	At       time.Time
	// IsLagging says that the live consumer has yet to reach the event. The row may be wrong as well.
	IsLagging bool
	// IsAhead says that no archived event has the row's version, and HasFailed that its state cannot be computed.
	IsAhead, HasFailed bool
}

// CompareRows compares the rows of some keys with all of their events, and leaves the effects out. It serves the
// rotation. It also counts the rows that exist and have had their turn.
func (c *Comparer) CompareRows(ctx context.Context, keys []string, lagLimit time.Duration,
) (differing []DifferingRow, compared int64, err error) {
	rows, err := c.judgeKeys(ctx, keys, lagLimit)
	for _, row := range rows {
		// Nothing tells which events a lagging row of version 0 should hold.
		isUnjudged := row.Outcome == Ahead || (row.IsLag && row.BeforeVersion != nil && *row.BeforeVersion == 0)
		isJudged := row.HasRow() && !isUnjudged
		isOnlyCounted := row.Outcome == Marked || row.Outcome == Stateless
		if isJudged || isOnlyCounted {
			compared++
		}
		if slices.Contains([]RowOutcome{Wrong, Lacks, Skipped, Lags, Ahead, Failed}, row.Outcome) {
			differing = append(differing, DifferingRow{
				DiffRow: row.DiffRow, Position: row.Event.Position, At: row.Event.At,
				IsLagging: row.Waits, IsAhead: row.Outcome == Ahead, HasFailed: row.Outcome == Failed,
			})
		}
	}
	return differing, compared, err
}

// RightRows returns those of some keys whose rows are proven right.
func (c *Comparer) RightRows(ctx context.Context, keys []string) (right []string, err error) {
	rows, err := c.judgeKeys(ctx, keys, 0)
	for _, row := range rows {
		if row.Outcome == Agrees && row.HasRow() && row.Standing != teamrows.Behind {
			right = append(right, row.OrderID)
		}
	}
	return right, err
}

func (c *Comparer) judgeKeys(ctx context.Context, keys []string, lagLimit time.Duration) ([]JudgedRow, error) {
	const fewestToShare = 1000
	rows := make([][]JudgedRow, 1)
	if len(keys) >= fewestToShare {
		rows = make([][]JudgedRow, c.mostWorkers())
	}
	err := db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) error {
		if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
			return err
		}
		return c.inParallel(ctx, tx, len(rows), func(ctx context.Context, tx pgx.Tx, at int) error {
			session, err := c.NewSession(ctx, tx, lagLimit, "")
			if err == nil {
				rows[at], err = session.JudgeKeys(ctx, record.Scope{}, shareOf(keys, at, len(rows)))
			}
			return err
		})
	})
	return slices.Concat(rows...), err
}
