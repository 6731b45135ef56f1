package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
)

// A row whose version only events without a state have raised gets the last state of its key, and keeps its version.
// Only the handler can tell such events, and it must not run while rows are locked. Most applies meet no newer row, so
// a turn looks for raised rows only once it has met one.

// shownWrongSQL returns those of some keys whose rows a simulation has shown as changing.
const shownWrongSQL = `
	select key, true from unnest(@keys::text[]) key
	where exists (
		select from reprocessamento_diff where execucao_id = @simulation and pedido_id = key
			and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0)`

const hasUnhandledEventSQL = `
	select exists (select from unnest(@keys::text[], @versions::bigint[]) folded(key, version) where exists (
		select from evento_arquivado
		where pedido_id = folded.key and versao > folded.version and tipo <> all(@types::text[]) offset 0))`

// requireNoRaised returns [errStepsNeeded] if a write may have passed over a raised row.
func (t *writerTurn) requireNoRaised(ctx context.Context, tx pgx.Tx, states []*projection.Event) error {
	var keys []string
	var versions []int64
	for _, final := range states {
		if final.Fate == projection.Newer {
			keys = append(keys, final.Order)
			versions = append(versions, final.Version)
		}
	}
	if t.meetsNewerRows || len(keys) == 0 {
		return nil
	}
	// Only an unhandled event raises a fold. One that has merely outrun the write is left to [writerTurn.failOutrun].
	if t.target.Table.Folds() {
		var mayBeRaised bool
		err := tx.QueryRow(ctx, hasUnhandledEventSQL,
			pgx.StrictNamedArgs{"keys": keys, "versions": versions, "types": t.target.Events.Types}).Scan(&mayBeRaised)
		if err != nil || !mayBeRaised {
			return err
		}
	}
	t.meetsNewerRows = true
	return errStepsNeeded
}

// raiseStates gives the states of a batch's wrong raised rows the versions of those rows. An approved apply does so only
// for rows that its approver has seen.
func (t *writerTurn) raiseStates(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	rows, err := t.rows.WrongRaised(ctx, tx, batch.pendingStates())
	if err != nil || len(rows) == 0 {
		return err
	}
	raised := make(map[string]*projection.Event, len(rows))
	for _, row := range rows {
		raised[row.OrderID] = row.State
	}
	if t.simulation != "" {
		wasShown, err := db.Pairs[string, bool](ctx, tx, shownWrongSQL,
			pgx.StrictNamedArgs{"simulation": t.simulation, "keys": slices.Collect(maps.Keys(raised))})
		if err != nil {
			return err
		}
		maps.DeleteFunc(raised, func(key string, _ *projection.Event) bool { return !wasShown[key] })
	}
	for i, final := range batch.states {
		if final != nil && raised[final.Order] != nil {
			batch.states[i] = raised[final.Order]
		}
	}
	return nil
}
