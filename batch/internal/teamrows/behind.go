package teamrows

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// Lag excuses a row for the events that it lacks, but not for the values that it has. So a row that is behind its
// events is also compared at its own version.

// foldedAtOnce is the number of events that are in memory while keys are folded.
const foldedAtOnce = 4096

// WrongRow is a row that differs from the expected state of its own version.
type WrongRow struct {
	replay.DiffRow
	// Event has that version.
	Event *projection.Event
}

// WrongAtOwnVersion compares some rows, given by their keys and versions, and returns the wrong ones. A fold's row has
// all earlier events in it, so it is compared whatever the scope. Any other row is compared if its event is in scope.
func (r *Rows) WrongAtOwnVersion(ctx context.Context, q db.Querier, scope replay.Scope, versions map[string]int64,
) (wrong []WrongRow, err error) {
	if len(versions) == 0 {
		return nil, nil
	}
	states, err := r.statesAt(ctx, q, scope, versions)
	if err != nil {
		return nil, fmt.Errorf("states of rows that are behind: %w", err)
	}
	expected := map[string]*projection.Event{}
	for i := range states {
		// A row of version 0 is from before its consumer wrote versions, so nothing says which events it holds.
		if state := &states[i]; state.Leads() && !state.Delete && state.Version != 0 {
			expected[state.Order] = state
		}
	}
	_, given := projection.GivenBy(r.Events.Table, expected)
	differing, err := db.Collect(ctx, q, pgx.RowToStructByName[replay.DiffRow],
		r.Events.Table.Wrong+" order by order_id", given...)
	for _, row := range differing {
		if row.BeforeVersion != nil && *row.BeforeVersion == *row.AfterVersion {
			wrong = append(wrong, WrongRow{row, expected[row.OrderID]})
		}
	}
	if err != nil || len(wrong) == 0 {
		return nil, err
	}
	// Beside a consumer that writes no versions, a row may rightly hold later events than its version says.
	if writesVersions, err := r.HasConsumer(ctx, q); err != nil || !writesVersions {
		return nil, err
	}
	return wrong, nil
}

// statesAt returns the expected results of keys at the given versions.
func (r *Rows) statesAt(ctx context.Context, q db.Querier, scope replay.Scope, versions map[string]int64,
) ([]projection.Event, error) {
	keys := slices.Sorted(maps.Keys(versions))
	if r.Events.Table.Folds() {
		threads := make([]*projection.Thread, len(keys))
		for i, key := range keys {
			threads[i] = projection.NewThread(key)
			threads[i].Until = versions[key]
		}
		err := r.Events.NewFolder(replay.Scope{}, foldedAtOnce, nil).Retrace(nil).Fold(ctx, q, threads)
		return projection.Ended(threads), err
	}
	var above, below []int64
	for _, key := range keys {
		above = append(above, versions[key]-1)
		below = append(below, versions[key]+1)
	}
	first, last := query.Bounds(scope)
	args := append(query.ScopeArgs(scope, first, last), keys, above, below, r.Events.Types)
	events, _, err := r.Events.ReadSome(ctx, q, betweenSQL, args)
	return events, err
}

const (
	rowsBehindSQL = `
		declare rows_behind no scroll cursor for
		select pedido_id, antes_versao from reprocessamento_diff
		where execucao_id = $1 and antes_versao < depois_versao
			-- Only a check tells lag from faults. Any other simulation shows both as rows to change.
			and exists (select from reprocessamento where id = $1 and agenda is not null)`
	nextRowsBehindSQL = `fetch 5000 from rows_behind`
	noteExpectedSQL   = `
		update reprocessamento_diff set antes_esperado = @expected::jsonb->pedido_id
		where execucao_id = @simulation and pedido_id = any(@keys::text[])`
)

// NoteWrongBehind adds the expected values of [Rows.WrongAtOwnVersion] to the diff of a check. A transaction calls it
// once.
func (r *Rows) NoteWrongBehind(ctx context.Context, tx pgx.Tx, simulation replay.Replay) error {
	if _, err := tx.Exec(ctx, rowsBehindSQL, simulation.ID); err != nil {
		return err
	}
	for {
		versions, err := db.Pairs[string, int64](ctx, tx, nextRowsBehindSQL)
		if err != nil || len(versions) == 0 {
			return err
		}
		wrong, err := r.WrongAtOwnVersion(ctx, tx, simulation.Scope, versions)
		if err != nil {
			return err
		}
		expected := map[string]any{}
		for _, row := range wrong {
			expected[row.OrderID] = map[string]any{"Measure": row.After, "State": row.AfterState}
		}
		_, err = tx.Exec(ctx, noteExpectedSQL, pgx.StrictNamedArgs{
			"simulation": simulation.ID, "keys": slices.Collect(maps.Keys(expected)), "expected": db.JSON(expected),
		})
		if err != nil {
			return err
		}
	}
}
