// Package archive appends events to evento_arquivado, for files, pipes and sources alike. Under one lock, which is held
// to the commit, it finds out which events the archive has, under any of their names, and gives the others the numbers
// that they lack. The SQL function evento_arquivado_acrescenta does the same for a single event.
package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/copyin"
	"reprise.dev/reprise/batch/events/decode"
)

// Appender appends batches. It must not be used concurrently.
type Appender struct {
	Held     bool     // another connection holds the lock for it: see [Hold]
	Dry      bool     // see [Rehearse]
	Prefixes []string // that sources put before ids
	Renaming Renaming

	// careful looks every key up before it writes. Otherwise the unique indexes do, at no extra cost, and the first
	// violation turns it on.
	careful bool
	buf     copyin.Buffer
}

// Outcome is what became of a row: it is new, known, or rejected.
type Outcome struct {
	New     bool
	History bool // it is known, and archived as history

	ID                []byte // as archived; nil if the archive does not have it
	Position, Version int64

	Fault       *value.Fault // why it is rejected
	Edited      bool         // it is archived with another payload, and otherwise the same
	Moved       bool         // it is archived with another key, type or version
	SameVersion string       // the event that has its version of the order
}

const (
	// A batch takes about a second; a statement that takes this long has stalled. A table that was empty when it was
	// analyzed would be scanned for each key.
	limitsSQL = `
		set local statement_timeout = '10min'; set local enable_seqscan = off; set local jit = off;
		set constraints all immediate`

	partitionedSQL = `select relkind = 'p' from pg_class where oid = 'evento_arquivado'::regclass`
)

// Append archives rows in their order, as news for live consumers or as history. It leaves the rows unchanged.
func (a *Appender) Append(ctx context.Context, tx pgx.Tx, rows []decode.Row, news bool) ([]Outcome, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	begin := limitsSQL
	if !a.Held && !a.Dry {
		begin = lockSQL + ";" + limitsSQL
	}
	if _, err := tx.Exec(ctx, begin); err != nil {
		return nil, err
	}
	rows, err := a.rename(ctx, tx, rows)
	if err != nil {
		return nil, err
	}
	var partitioned bool
	if err := tx.QueryRow(ctx, partitionedSQL).Scan(&partitioned); err != nil {
		return nil, err
	}
	a.careful = a.careful || a.Dry || partitioned // partitions have no common unique index
	out := make([]Outcome, len(rows))
	if err := a.settle(ctx, tx, rows, out, news); err != nil {
		return nil, err
	}
	a.careful = slices.ContainsFunc(out, func(o Outcome) bool { return !o.New })
	return out, nil
}

// errUnsure: a row seems to be in conflict, and may just be known.
var errUnsure = errors.New("the batch needs a look-up")

// settle bisects a batch to find the rows that the server refuses.
func (a *Appender) settle(ctx context.Context, tx pgx.Tx, rows []decode.Row, out []Outcome, news bool) error {
	try := func(tx pgx.Tx) error { return a.try(ctx, tx, rows, out, news) }
	err := pgx.BeginFunc(ctx, tx, try)
	var pg *pgconn.PgError
	// A careful attempt is repeated too: a program that inserts without the lock may have come in between.
	if errors.Is(err, errUnsure) || errors.As(err, &pg) && (pg.Code == pgerrcode.UniqueViolation ||
		!a.careful && concernsData(pg)) {
		a.careful = true
		err = pgx.BeginFunc(ctx, tx, try)
	}
	switch {
	case !errors.As(err, &pg) || !concernsData(pg):
		return err
	case len(rows) == 1:
		out[0] = Outcome{Fault: &value.Fault{Code: value.CodeRefused, Reason: refusal(pg)}}
		return nil
	}
	half := len(rows) / 2
	if err := a.settle(ctx, tx, rows[:half], out[:half], news); err != nil {
		return err
	}
	return a.settle(ctx, tx, rows[half:], out[half:], news)
}

func (a *Appender) try(ctx context.Context, tx pgx.Tx, rows []decode.Row, out []Outcome, news bool) error {
	v, err := a.look(ctx, tx, rows)
	if err != nil {
		return err
	}
	for i := range rows {
		if out[i] = v.judge(&rows[i]); out[i].Fault != nil && !a.careful {
			return errUnsure
		}
	}
	return a.write(ctx, tx, rows, out, news)
}

// Compare tells which rows the archive has, and which with another content. It takes no lock and writes nothing.
func (a *Appender) Compare(ctx context.Context, tx pgx.Tx, rows []decode.Row) ([]Outcome, error) {
	if _, err := tx.Exec(ctx, limitsSQL); err != nil {
		return nil, err
	}
	rows, err := a.rename(ctx, tx, rows)
	if err != nil {
		return nil, err
	}
	v := a.newView(tx)
	if err := v.readNames(ctx, rows, true); err != nil {
		return nil, err
	}
	out := make([]Outcome, len(rows))
	for i := range rows {
		out[i] = v.identify(&rows[i])
	}
	return out, nil
}

// concernsData reports whether a server's error concerns a row, not the database or the connection: bad data, a
// constraint, a limit of an index or a type, a trigger's error, an allocation that is too large.
func concernsData(pg *pgconn.PgError) bool {
	return pgerrcode.IsDataException(pg.Code) || pgerrcode.IsIntegrityConstraintViolation(pg.Code) ||
		pgerrcode.IsProgramLimitExceeded(pg.Code) || pgerrcode.IsPLpgSQLError(pg.Code) ||
		pg.Code == pgerrcode.InternalError
}

func refusal(pg *pgconn.PgError) error {
	if pg.Detail == "" {
		return fmt.Errorf("%s (%s)", pg.Message, pg.Code)
	}
	return fmt.Errorf("%s: %s (%s)", pg.Message, value.Excerpt(pg.Detail), pg.Code)
}
