package write

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
)

// An apply does not bring back a row that the team's consumer has deleted for a later event. Only the handler can tell
// such an event, and it must not run while rows are locked. So a batch that is written at once rolls back if it has
// created a row that has later events, and is then written stepwise.

const hasLaterEventSQL = `
	select exists (select from unnest($1::text[], $2::bigint[]) u(pedido_id, versao) where exists (
		select from evento_arquivado
		where pedido_id = u.pedido_id and versao > u.versao and tipo = any($3::text[]) offset 0))`

// doubtCreated returns [stepwise.ErrNeeded] if the consumer may have deleted one of the rows that a write has created.
// numbers are those of their states, from 1.
func (t *writerTurn) doubtCreated(ctx context.Context, tx pgx.Tx, states []*projection.Event, numbers []int64) error {
	if len(numbers) == 0 || t.target.Table.Folds() {
		return nil
	}
	keys := make([]string, len(numbers))
	versions := make([]int64, len(numbers))
	for i, number := range numbers {
		keys[i] = states[number-1].Order
		versions[i] = states[number-1].Version
	}
	var hasLaterEvent bool
	err := tx.QueryRow(ctx, hasLaterEventSQL, keys, versions, t.target.Events.Types).Scan(&hasLaterEvent)
	if hasLaterEvent {
		return errStepsNeeded
	}
	return err
}

// skipDeleted takes the state from each key of a batch whose row the consumer has deleted. Its events then count as
// superseded.
func (t *writerTurn) skipDeleted(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if t.target.Table.Folds() {
		return nil
	}
	// A tombstone is no row: the consumer may have created and deleted the key since.
	hasRow, err := db.Pairs[string, bool](ctx, tx, `select key, true from (`+t.target.Table.States+`) stored`,
		keysOf(batch.keys))
	if err != nil {
		return err
	}
	missing := map[string]int64{}
	for _, p := range batch.pendingStates() {
		if !hasRow[p.Order] && !p.Delete {
			missing[p.Order] = p.Version
		}
	}
	deleted, err := t.rows.Deleted(ctx, tx, missing)
	for i, p := range batch.states {
		if deleted[p.Order] {
			batch.states[i] = nil
		}
	}
	return err
}
