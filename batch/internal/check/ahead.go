package check

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/internal/scopesql"
)

// A simulation skips each row that has a newer version than the simulated events. That is right only if a later event
// has that version. The archive may get that event later than the consumer does, so a verdict notes such rows, and
// reports them only if the event does not arrive.
//
// The statements in this file are format strings. They take the name of the team's table, the condition that joins it
// to an event, and the name of its version column.

var noteRowsAheadSQL = `
	update verificacao set adiante = (
		select jsonb_object_agg(pedido_id, versao) from (
			select event.pedido_id, stored.%[3]s as versao
			from (
				select pedido_id, versao from evento_arquivado event
				where event.tipo = any(@types::text[]) and` + scopesql.HasEvent + `
					-- An event that failed is a fault already.
					and not exists (
						select from reprocessamento_falha where execucao_id = @check and posicao = event.posicao)
				offset 0) event,
				lateral (select * from %[1]s stored where %[2]s offset 0) stored
			-- The row is newer than the event, and no archived event has its version.
			where stored.%[3]s > event.versao and not exists (
				select from evento_arquivado later
				where later.pedido_id = event.pedido_id and later.versao = stored.%[3]s offset 0)
			limit 10000) ahead)
	where execucao_id = @check and removida_em is null`

const countRowsAheadSQL = `
	with verdict as (select * from verificacao where execucao_id = @check and removida_em is null), ahead as (
		select event.pedido_id, event.versao::bigint,
			-- The event may still arrive if the time is not up, and the archive has no later version of the key.
			coalesce(clock_timestamp() - verdict.julgada_em, '0') < @archive_lag::interval and not exists (
				select from evento_arquivado later
				where later.pedido_id = event.pedido_id and later.versao > event.versao::bigint offset 0) as may_arrive
		from verdict, jsonb_each_text(verdict.adiante) event(pedido_id, versao),
			lateral (select * from %[1]s stored where %[2]s offset 0) stored
		-- A row is in order once the archive has an event with its version, either as the check first saw it or as it
		-- is now.
		where not exists (select from evento_arquivado later
			where later.pedido_id = event.pedido_id and later.versao in (event.versao::bigint, stored.%[3]s) offset 0)
	), noted as (
		update verificacao set adiante = (select jsonb_object_agg(pedido_id, versao) from ahead)
		where numero = (select numero from verdict) and adiante is not null)
	select count(*) filter (where not may_arrive), count(*) filter (where may_arrive) from ahead`

// countRowsAhead counts the rows of a check's keys whose version no archived event has. It counts apart those that are
// a fault, and those whose event may still arrive.
func (c *endedCheck) countRowsAhead(ctx context.Context, tx pgx.Tx) (unexplained, awaited int64, err error) {
	names := []any{c.table.Name, c.table.MatchEvent("stored", "event.pedido_id"), c.table.Version}
	isFirstJudgement := c.verdict.JudgedAt.IsZero() || c.verdict.Left.Unfinished
	// If the diff has a row for each event, the simulation has skipped none.
	mayHaveSkipped := c.Summary.Orders < c.Summary.Written
	if isFirstJudgement && mayHaveSkipped {
		_, err := tx.Exec(ctx, fmt.Sprintf(noteRowsAheadSQL, names...),
			scopesql.Args(c.Scope, pgx.StrictNamedArgs{"check": c.ID, "types": c.types}))
		if err != nil {
			return 0, 0, fmt.Errorf("rows ahead of the archive: %w", err)
		}
	}
	archiveLag := cmp.Or(c.verdict.Tolerance.Lag, lag.DefaultOfArchive)
	if c.Summary.Orders == 0 {
		// The check could not compare a single row. Waiting the default time for their events would show a clean
		// verdict without any evidence, so it waits only if the schedule says so.
		archiveLag = c.verdict.Tolerance.Lag
	}
	err = tx.QueryRow(ctx, fmt.Sprintf(countRowsAheadSQL, names...),
		pgx.StrictNamedArgs{"check": c.ID, "archive_lag": archiveLag}).Scan(&unexplained, &awaited)
	return unexplained, awaited, err
}
