package statement

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// noteTransaction lets package repaired find the rows that a step has written. A team may set up its first check
// only after the repair, so every step does this.
func (s *Statement) noteTransaction(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt, results []Result,
	former *formerValues,
) error {
	if s.Step == nil || len(results) == 0 {
		return nil
	}
	var noted slips.NotedStep
	keys := make([]string, len(attempts))
	for i, attempt := range attempts {
		keys[i] = attempt.Key
		noted.Values = append(noted.Values, attempt.Content, results[i].Row)
	}
	err := tx.QueryRow(ctx, `select * from reparo_anota_transacao($1::text[], $2::text[], $3::jsonb)`, keys,
		s.environment.reach.Load().assignedNames, db.JSON(results[0].keptRows)).Scan(&noted.Number, &noted.InProgress)
	if err == nil && former != nil {
		_, err = tx.Exec(ctx, `update reparo_transacao set antes = $2::jsonb where numero = $1`, noted.Number, db.JSON(former))
	}
	if err != nil || s.Step.NoteRows == nil {
		return err
	}
	return s.Step.NoteRows(ctx, tx, noted)
}

// keptRowsOf returns how many rows some work has inserted or updated, by table.
func keptRowsOf(writes []tableWrites) map[string]int64 {
	rows := map[string]int64{}
	for _, table := range writes {
		if kept := table.Inserted + table.Changed - table.Deleted; kept > 0 {
			rows[table.Name] = kept
		}
	}
	return rows
}

// countKeptRows goes by the server's replies if no statistics were read. Those cost a plain update a third of its
// speed, so they are read only until they have agreed with the replies.
func (s *Statement) countKeptRows(writes []tableWrites, results []Result) map[string]int64 {
	var repliedRows int64
	for _, result := range results {
		repliedRows += result.Rows
	}
	if len(writes) == 0 && s.watch.soleTable != "" {
		return map[string]int64{s.watch.soleTable: repliedRows}
	}
	kept := keptRowsOf(writes)
	tables := s.environment.reach.Load()
	writesOneTable := tables.isCountedByTag && !tables.mayWriteAny && len(tables.written) == 1 && len(writes) == 1
	if writesOneTable && kept[writes[0].Name] == repliedRows {
		s.watch.soleTable = writes[0].Name
	}
	return kept
}
