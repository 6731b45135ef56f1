package teamrows

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
)

// This file amends the diff of a simulation with what is known of the team's consumer.

// forEachPage reads the result of a query through a cursor, so that a diff of any size is read once.
func forEachPage[Row any](ctx context.Context, tx pgx.Tx, query string, args pgx.StrictNamedArgs,
	visit func([]Row) error,
) error {
	if _, err := tx.Exec(ctx, `declare diff_rows no scroll cursor for `+query, args); err != nil {
		return err
	}
	for {
		// The cursor has other columns for each query, so the statement must not be prepared.
		page, err := db.Collect(ctx, tx, pgx.RowToStructByName[Row], `fetch 5000 from diff_rows`,
			pgx.QueryExecModeSimpleProtocol)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			_, err = tx.Exec(ctx, `close diff_rows`)
			return err
		}
		if err := visit(page); err != nil {
			return err
		}
	}
}

const (
	newRowsSQL = `
		select pedido_id as key, depois_versao as version from reprocessamento_diff
		where execucao_id = @simulation and antes_versao is null`
	dropRowsSQL = `delete from reprocessamento_diff where execucao_id = $1 and pedido_id = any($2::text[])`
)

// DropDeleted removes the keys of [Rows.Deleted] from the diff of a simulation, as if their rows were newer.
func (r *Rows) DropDeleted(ctx context.Context, tx pgx.Tx, simulation string) error {
	if may, err := r.MayBeDeleted(ctx, tx); err != nil || !may {
		return err
	}
	type newRow struct {
		Key     string
		Version int64
	}
	return forEachPage(ctx, tx, newRowsSQL, pgx.StrictNamedArgs{"simulation": simulation}, func(page []newRow) error {
		missing := map[string]int64{}
		for _, row := range page {
			missing[row.Key] = row.Version
		}
		deleted, err := r.Deleted(ctx, tx, missing)
		if err == nil && len(deleted) > 0 {
			_, err = tx.Exec(ctx, dropRowsSQL, simulation, slices.Collect(maps.Keys(deleted)))
		}
		return err
	})
}

const (
	// toleranceSQL returns no row for a simulation that is not a check.
	toleranceSQL = `
		select coalesce((select tolerancia from verificacao where execucao_id = $1 and removida_em is null), '{}')
		from reprocessamento where id = $1 and agenda is not null`

	// laggingRowsSQL also returns some rows that are behind without an excuse, to be compared at their own versions.
	laggingRowsSQL = `
		select diff.pedido_id as key, stored, case when event.is_lag then diff.depois_versao else stored end as waiting
		from reprocessamento_diff diff
		cross join lateral (select coalesce(diff.antes_versao, @no_version) as stored) version
		cross join lateral (
			select posicao, ` + lag.CoversSQL + ` as is_lag from evento_arquivado
			where pedido_id = diff.pedido_id and versao = diff.depois_versao limit 1) event
		where diff.execucao_id = @simulation and stored < diff.depois_versao
			and (event.is_lag or (diff.antes_versao is not null and (
				-- The event has waited too long, but is lag again if a stalled consumer resumes.
				event.posicao > @lag_after
				-- The wrong row of a fold may lack only events that give no state.
				or (@is_fold and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)))))`

	noteExpectedSQL = `
		update reprocessamento_diff set antes_esperado = @expected::jsonb->pedido_id
		where execucao_id = @simulation and pedido_id = any(@keys::text[])`
)

// NoteWrongBehind adds the expected values of [Rows.WrongAtDueVersion] to the diff of a check. Only a check tells lag
// from faults. Any other simulation shows both as rows to change.
func (r *Rows) NoteWrongBehind(ctx context.Context, tx pgx.Tx, simulation record.Replay) error {
	var tolerance record.Tolerance
	err := tx.QueryRow(ctx, toleranceSQL, simulation.ID).Scan(&tolerance)
	if db.IsNoRows(err) {
		return nil
	}
	if err != nil {
		return err
	}
	excuse, err := lag.Read(ctx, tx, simulation.Handler, tolerance.Lag, simulation.ID)
	if err != nil {
		return err
	}
	args := pgx.StrictNamedArgs{
		"simulation": simulation.ID, "no_version": int64(NoVersion), "is_fold": r.Events.Table.Folds(),
	}
	maps.Copy(args, excuse.Args())
	return forEachPage(ctx, tx, laggingRowsSQL, args, func(page []LaggingRow) error {
		wrong, err := r.WrongAtDueVersion(ctx, tx, simulation.Scope, excuse, page)
		if err != nil || len(wrong) == 0 {
			return err
		}
		lags := map[string]bool{}
		for _, row := range page {
			lags[row.Key] = row.Waiting > row.Stored
		}
		expected := map[string]any{}
		for _, row := range wrong {
			expected[row.OrderID] = expectationOf(row.DiffRow, *row.AfterVersion, lags[row.OrderID])
		}
		_, err = tx.Exec(ctx, noteExpectedSQL, pgx.StrictNamedArgs{
			"simulation": simulation.ID, "keys": slices.Collect(maps.Keys(expected)), "expected": db.JSON(expected),
		})
		return err
	})
}

// expectationOf returns the value of the column antes_esperado for a row that was compared with the state of a version.
func expectationOf(row record.DiffRow, version int64, lagged bool) map[string]any {
	return map[string]any{
		"Version": version, "Measure": row.After, "State": row.AfterState, "Deleted": row.Deleted(), "Lagged": lagged,
	}
}

const positionsSQL = `
	select coalesce(lower(faixa), 0), coalesce(upper(faixa), 0) - 1 from reprocessamento where id = $1`

var addRaisedSQL = `
	insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, antes_estado,
		depois_estado, antes_esperado, instante)
	select @simulation, event.pedido_id, raised."Before", raised."After", raised."Version", raised."Version",
		nullif(raised."BeforeState", '')::jsonb, nullif(raised."AfterState", '')::jsonb, raised."Expected",
		raised."Instant"
	from jsonb_to_recordset(@rows::jsonb) raised("Position" bigint, "Before" bigint, "After" bigint, "Version" bigint,
		"BeforeState" text, "AfterState" text, "Expected" jsonb, "Instant" bigint)
	cross join lateral (select * from evento_arquivado where posicao = raised."Position" limit 1) event
	where` + scopesql.HasEvent + `
	-- The diff has the key already if a later event of the simulation gives it a state.
	on conflict do nothing`

// AddRaised adds the raised rows to the diff of a simulation, which has left them out as newer. So a new check of the
// day reports them too, and an approval repairs them.
func (r *Rows) AddRaised(ctx context.Context, tx pgx.Tx, simulation record.Replay) error {
	if r.Events.Table.Folds() {
		return nil
	}
	var first, last int64
	if err := tx.QueryRow(ctx, positionsSQL, simulation.ID).Scan(&first, &last); err != nil {
		return err
	}
	unrepaired, err := ReadUnrepaired(ctx, tx, simulation.Handler, simulation.Scope, first, last)
	if err != nil {
		return err
	}
	raised, err := r.Raised(ctx, tx, unrepaired.Between(first, last), nil)
	if err != nil {
		return err
	}
	wrong, err := r.CompareRaised(ctx, tx, raised)
	if err != nil || len(wrong) == 0 {
		return err
	}
	var rows []map[string]any
	for _, row := range wrong {
		state := raised[row.OrderID].State
		rows = append(rows, map[string]any{
			"Position": state.Position, "Instant": state.At.UnixMicro(), "Version": state.Version,
			"Before": row.Before, "After": row.After,
			"BeforeState": string(row.BeforeState), "AfterState": string(row.AfterState),
			"Expected": expectationOf(row, raised[row.OrderID].StateVersion, false),
		})
	}
	_, err = tx.Exec(ctx, addRaisedSQL,
		scopesql.Args(simulation.Scope, pgx.StrictNamedArgs{"simulation": simulation.ID, "rows": db.JSON(rows)}))
	return err
}
