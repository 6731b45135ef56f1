package write

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record/scopesql"
)

// isOfRotationSQL reports whether a replay is a check of the rotation, or the repair of one.
const isOfRotationSQL = `
	select exists (select from reprocessamento simulation where ` + scopesql.IsOfRotation + `
		and id = (select coalesce(simulacao_id, id) from reprocessamento where id = $1))`

// stopRotationAtRows keeps a replay of the rotation from taking rows past later events. It suppresses effects only
// because its own events are old. The consumer still owes those of later events, and would skip them.
func (t *writerTurn) stopRotationAtRows(ctx context.Context, tx pgx.Tx, threads []scopedThread) error {
	if len(t.target.Scope.Orders) == 0 {
		return nil
	}
	var isOfRotation bool
	if err := tx.QueryRow(ctx, isOfRotationSQL, t.target.Execution).Scan(&isOfRotation); err != nil || !isOfRotation {
		return err
	}
	keys := make([]string, len(threads))
	for i, thread := range threads {
		keys[i] = thread.Order
	}
	rowVersions, err := readVersions(ctx, tx, t.target.Table, keys)
	for i, version := range versionsOf(keys, rowVersions) {
		threads[i].Until = min(threads[i].Until, max(threads[i].lastInScope, version))
	}
	return err
}
