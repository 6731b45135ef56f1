package statement

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/ledger"
)

// noteTransaction lets package repaired find the rows that a step has written. A team may set up its first check
// only after the repair, so every step does this.
func (s *Statement) noteTransaction(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt, results []Result) error {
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
