package teamrows

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
)

// This file amends the diff of a simulation with what is known of the team's consumer.

const (
	newRowsSQL = `
		select pedido_id as key, depois_versao as version from reprocessamento_diff diff
		where execucao_id = @simulation and antes_versao is null and exists (
			select from evento_arquivado where pedido_id = diff.pedido_id and versao > diff.depois_versao offset 0)`
	dropRowsSQL = `delete from reprocessamento_diff where execucao_id = $1 and pedido_id = any($2::text[])`
)

// DropDeleted removes the keys of [Rows.Deleted] from the diff of a simulation, as if their rows were newer.
func (r *Rows) DropDeleted(ctx context.Context, tx pgx.Tx, simulation string) error {
	if r.Events.Table.Folds() {
		return nil
	}
	type newRow struct {
		Key     string
		Version int64
	}
	return db.ForEachPage(ctx, tx, newRowsSQL, pgx.StrictNamedArgs{"simulation": simulation}, func(page []newRow) error {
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
	return db.ForEachPage(ctx, tx, laggingRowsSQL, args, func(page []LaggingRow) error {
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

// ComparedVersionSQL is the version of the state with which a simulation has compared the row "diff". It is below the
// row's own version if the simulation shows a raised row.
const ComparedVersionSQL = `
	(case when (diff.antes_esperado->'Version')::bigint < diff.antes_versao
		then (diff.antes_esperado->'Version')::bigint else diff.depois_versao end)`

const (
	// omittedStatesSQL returns the newest stored result of each key that the diff lacks.
	omittedStatesSQL = `
		select distinct on (key) key, version, instant, coalesce(value, 0) as value, coalesce(list, '') as list,
			value is null and list is null as deletes
		from (
			select unnest(pedidos), unnest(versoes), unnest(instantes), unnest(depois), unnest(valores)
			from reprocessamento_projetado where execucao_id = @simulation) result(key, version, instant, value, list)
		where key in (
			select unnest(pedidos) from reprocessamento_projetado where execucao_id = @simulation
			except select pedido_id from reprocessamento_diff where execucao_id = @simulation)
		order by key, version desc`
	addRaisedSQL = `
		insert into reprocessamento_diff (
			execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, antes_estado,
			depois_estado, antes_esperado, instante)
		select @simulation, "Key", "Before", "After", "Version", "Version", nullif("BeforeState", '')::jsonb,
			nullif("AfterState", '')::jsonb, "Expected", "Instant"
		from jsonb_to_recordset(@rows::jsonb) raised("Key" text, "Before" bigint, "After" bigint, "Version" bigint,
			"BeforeState" text, "AfterState" text, "Expected" jsonb, "Instant" bigint)`
)

// AddRaised adds the wrong raised rows to the diff of a simulation, which has left them out as newer.
func (r *Rows) AddRaised(ctx context.Context, tx pgx.Tx, simulation string) error {
	type omittedState struct {
		Key, List      string
		Version, Value int64
		Instant        *int64
		Deletes        bool
	}
	args := pgx.StrictNamedArgs{"simulation": simulation}
	return db.ForEachPage(ctx, tx, omittedStatesSQL, args, func(page []omittedState) error {
		states := make([]*projection.Event, len(page))
		instants := map[string]*int64{}
		for i, stored := range page {
			instants[stored.Key] = stored.Instant
			states[i] = &projection.Event{
				Order: stored.Key, Version: stored.Version, Value: stored.Value, Values: stored.List,
				Delete: stored.Deletes,
			}
		}
		wrong, err := r.WrongRaised(ctx, tx, states)
		if err != nil || len(wrong) == 0 {
			return err
		}
		rows := make([]map[string]any, len(wrong))
		for i, row := range wrong {
			rows[i] = map[string]any{
				"Key": row.OrderID, "Instant": instants[row.OrderID], "Version": row.AfterVersion,
				"Before": row.Before, "After": row.After,
				"BeforeState": string(row.BeforeState), "AfterState": string(row.AfterState),
				"Expected": expectationOf(row.DiffRow, row.State.StateVersion(), false),
			}
		}
		_, err = tx.Exec(ctx, addRaisedSQL, pgx.StrictNamedArgs{"simulation": simulation, "rows": db.JSON(rows)})
		return err
	})
}
