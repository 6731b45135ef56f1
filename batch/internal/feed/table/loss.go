package table

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/feed"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	anchorSQL  = `select row_to_json(t.*)::text from TABLE where COLUMN = $1::bigint limit 2`
	highestSQL = `select coalesce(max(COLUMN)::bigint, $1::bigint) from TABLE`

	// pg_sequence_last_value would take a writer's lock.
	issuedSQL = `select case when is_called then last_value else $1::bigint end from `
)

// lastIssued returns the last number of the table's sequence; start if it has none, or it cannot be read.
func (r *reader) lastIssued(ctx context.Context) (last int64, err error) {
	if r.table.Sequence == nil {
		return start, nil
	}
	err = r.tx.QueryRow(ctx, issuedSQL+*r.table.Sequence, int64(start)).Scan(&last)
	return last, err
}

// lastNumber returns that, or else the highest number of the rows. A view may compute its numbers.
func (r *reader) lastNumber(ctx context.Context) (int64, error) {
	last, err := r.lastIssued(ctx)
	if err == nil && (last == start || !r.table.Plain) {
		err = r.tx.QueryRow(ctx, r.table.sql(highestSQL), int64(start)).Scan(&last)
	}
	return last, err
}

// checkCursor returns a [feed.LossError] if the cursor no longer divides the rows that were read from the others.
func (r *reader) checkCursor(ctx context.Context) error {
	t := r.table
	anew := func(why error) error {
		return &feed.LossError{Reason: bilingual.Errorf("%w; once accepted, it is read again from its start, as history",
			"%w; depois de aceito, é lida de novo desde o início, como histórico", why)}
	}
	if r.Identity != t.identity {
		return anew(bilingual.Errorf("%s was made anew, or is on another server",
			"%s foi recriada, ou está em outro servidor", t.Name))
	}
	if t.timed() || r.After == start {
		return nil
	}
	last, err := r.lastNumber(ctx)
	if err != nil {
		return err
	}
	if last != start && last < r.After {
		why := bilingual.Errorf("%s was read up to %d, and its numbers are back at %d",
			"%s foi lida até %d, e os números dela voltaram a %d", t.Name, r.After, last)
		if t.Sequence == nil || !t.Plain {
			why = bilingual.Errorf("%w, or a clean-up has left only older rows, which only a table's sequence could tell",
				"%w, ou uma limpeza deixou só linhas mais antigas, o que só a sequência de uma tabela poderia dizer", why)
		}
		return anew(why)
	}
	rows, err := db.Collect(ctx, r.tx, pgx.RowTo[[]byte], t.sql(anchorSQL), r.After)
	if err != nil {
		return err
	}
	if len(rows) == 1 && (r.Row.differs(rows[0]) || r.Anchor != "" && releasedAnchor(rows[0]) != r.Anchor) {
		return anew(bilingual.Errorf("%s has another row at %d than was read there",
			"%s tem em %d outra linha que não a que foi lida", t.Name, r.After))
	}
	if r.Anchor == "" {
		return nil
	}
	r.Anchor = ""
	if len(rows) == 1 {
		r.Row = anchorOf(rows[0])
	}
	return r.recall(ctx)
}
