package source

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// A reader may find that it has missed rows, where a stop would bring none of them back. The source then goes on, and
// keeps the finding until a person accepts it.

// noteMissedSQL keeps the first hundred findings and the last, for a table that misses rows all the time.
const noteMissedSQL = `
	update fonte set achados = coalesce(achados - 100, '[]')
		|| jsonb_build_object('at', clock_timestamp(), 'text', @text::text[])
	where nome = @source`

// noteMissed stores a batch's finding. It shares the transaction of the cursor, which does not show the finding again.
func (s *readSession) noteMissed(ctx context.Context, tx pgx.Tx, batch messageBatch) error {
	if batch.Missed == nil {
		return nil
	}
	_, err := tx.Exec(ctx, noteMissedSQL, pgx.StrictNamedArgs{"source": s.Name, "text": inBothLanguages(batch.Missed)})
	return err
}

const listMissedSQL = `
	select finding #>> '{text,0}', finding #>> '{text,1}' from fonte, jsonb_array_elements(achados) finding
	where nome = $1`

// closeMissed removes the findings of a source whose row is locked, and returns them. The message is zero without any.
func (s *Source) closeMissed(ctx context.Context, tx pgx.Tx) (message.Message, error) {
	findings, err := db.Collect(ctx, tx, func(row pgx.CollectableRow) (error, error) {
		var english, portuguese string
		err := row.Scan(&english, &portuguese)
		return bilingual.New(english, portuguese), err
	}, listMissedSQL, s.Name)
	if err != nil || len(findings) == 0 {
		return message.Message{}, err
	}
	_, err = tx.Exec(ctx, `update fonte set achados = null where nome = $1`, s.Name)
	return message.Of(bilingual.List(findings)), err
}
