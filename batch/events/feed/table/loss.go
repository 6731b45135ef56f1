package table

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	anchorSQL    = `select row_to_json(t.*)::text from TABLE where COLUMN = $1::bigint limit 2`
	rowAtTimeSQL = `select exists (select from TABLE where COLUMN = $1::text::TYPE)`
	highestSQL   = `select coalesce(max(COLUMN)::bigint, $1::bigint) from TABLE`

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

// readAnew stops the source until a person lets it start another backfill.
func readAnew(why error) error {
	return &feed.LossError{Reason: bilingual.Errorf("%w; once accepted, it is read again from its start, as history",
		"%w; depois de aceito, é lida de novo desde o início, como histórico", why)}
}

// checkCursor returns a [feed.LossError] if the cursor no longer divides the rows that were read from the others.
func (r *reader) checkCursor(ctx context.Context) (err error) {
	var found evidence
	moved := r.Identity != r.table.identity
	switch {
	case r.After == start:
	case !r.table.timed():
		found, err = r.compareNumber(ctx)
	case moved: // a time cursor keeps nothing of its row but the time
		err = r.tx.QueryRow(ctx, r.table.sql(rowAtTimeSQL), r.table.text(r.After)).Scan(&found.sameRow)
	}
	switch {
	case err != nil:
		return err
	case moved:
		return r.judgeMove(found)
	case found.contradiction != nil:
		return readAnew(found.contradiction)
	}
	return nil
}

// compareNumber compares a cursor of numbers with the table's last number, and with the row that it has read last.
func (r *reader) compareNumber(ctx context.Context) (found evidence, err error) {
	t := r.table
	issued, err := r.lastIssued(ctx)
	last := issued
	if err == nil && (issued == start || !t.Plain) { // a view may compute its numbers
		err = r.tx.QueryRow(ctx, t.sql(highestSQL), int64(start)).Scan(&last)
	}
	if err != nil {
		return found, err
	}
	if last != start && last < r.After {
		why := bilingual.Errorf("%s was read up to %d, and its numbers are back at %d",
			"%s foi lida até %d, e os números dela voltaram a %d", t.Name, r.After, last)
		if t.Sequence == nil || !t.Plain {
			why = bilingual.Errorf("%w, or a clean-up has left only older rows, which only a table's sequence could tell",
				"%w, ou uma limpeza deixou só linhas mais antigas, o que só a sequência de uma tabela poderia dizer", why)
		}
		return evidence{contradiction: why}, nil
	}
	found.sequenceAhead = issued >= r.After
	rows, err := db.Collect(ctx, r.tx, pgx.RowTo[[]byte], t.sql(anchorSQL), r.After)
	if err != nil {
		return found, err
	}
	if len(rows) == 1 {
		releasedDiffers := r.Anchor != "" && releasedAnchor(rows[0]) != r.Anchor
		mayBeUpdated := r.Ordinary && r.Identity == t.identity
		if releasedDiffers || !mayBeUpdated && r.Row.differs(rows[0]) {
			return evidence{contradiction: bilingual.Errorf("%s has another row at %d than was read there",
				"%s tem em %d outra linha que não a que foi lida", t.Name, r.After)}, nil
		}
		found.sameRow = r.Anchor != "" || r.Row.agrees(rows[0], r.Column)
	}
	if r.Anchor == "" {
		return found, nil
	}
	r.Anchor = ""
	if len(rows) == 1 {
		r.Row = anchorOf(rows[0])
	}
	return found, r.recall(ctx)
}
