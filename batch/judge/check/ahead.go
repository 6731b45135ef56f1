package check

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
)

// This file finds rows of the team's table that are ahead of the archive.
//
// A simulation skips a row that is newer than the simulated events. It assumes that a later event wrote the row. The
// archive may still lack that event, simply because the event reached the live consumer first. So the verdict records
// the row, and reports it only if the event does not arrive in time.
//
// The statements in this file are format strings with three arguments: the table's name, the condition that joins the
// table to an event, and the version column's name.

var noteRowsAheadSQL = `
	update verificacao set adiante = (
		select jsonb_object_agg(pedido_id, versao) from (
			select event.pedido_id, stored.%[3]s as versao
			from (
				select pedido_id, versao from evento_arquivado event
				where event.tipo = any(@types::text[]) and` + scopesql.HasEvent + `
					-- Events that failed in the simulation are skipped, because the check already reports them as
					-- faults.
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
			-- The event may still arrive if the check was first judged less than archive_lag ago, and the archive has
			-- no later version of the key.
			coalesce(clock_timestamp() - verdict.julgada_em, '0') < @archive_lag::interval and not exists (
				select from evento_arquivado later
				where later.pedido_id = event.pedido_id and later.versao > event.versao::bigint offset 0) as may_arrive
		from verdict, jsonb_each_text(verdict.adiante) event(pedido_id, versao),
			lateral (select * from %[1]s stored where %[2]s offset 0) stored
		-- A row stops counting as ahead once its event is archived. The row may have changed since the check recorded
		-- its version, so look for an event with either the recorded version or the current one. The rotation renews
		-- its own check of a changed row, whose values have yet to be compared.
		where not exists (select from evento_arquivado later
			where later.pedido_id = event.pedido_id
				and later.versao in (event.versao::bigint,
					case when not @of_rotation::boolean then stored.%[3]s end) offset 0)
	), noted as (
		update verificacao set adiante = (select jsonb_object_agg(pedido_id, versao) from ahead)
		where numero = (select numero from verdict) and adiante is not null)
	select count(*) filter (where not may_arrive), count(*) filter (where may_arrive), (
		select jsonb_build_object('Count', (select count(*) from ahead),
			'Since', (select coalesce(julgada_em, clock_timestamp()) from verdict),
			'Rows', jsonb_agg(jsonb_build_object('Key', pedido_id, 'Version', versao, 'EventVersion', (
				select max(versao) from evento_arquivado where pedido_id = named.pedido_id and versao < named.versao))))
		from (select * from ahead order by pedido_id limit 20) named having count(*) > 0)
	from ahead`

// countRowsAhead counts the state rows whose version matches no archived event. It looks only at the check's keys.
// While the missing event may still arrive, the row counts as awaited. After that time, the row counts as unexplained
// and is a fault.
func (c *endedCheck) countRowsAhead(ctx context.Context, tx pgx.Tx, now *record.Findings) error {
	names := []any{c.table.Name, c.table.MatchEvent("stored", "event.pedido_id"), c.table.Version}
	isOfRotation := c.verdict.IsOfRotation() && c.Scope.From == nil
	// A simulation omits a row from its diff if the row is newer than the simulated events. If the diff has a row for
	// every computed state, nothing was omitted, and the search can be skipped.
	mayHaveSkipped := c.Summary.Orders < c.Summary.Written || isOfRotation
	if c.isFirstJudgement() && mayHaveSkipped {
		_, err := tx.Exec(ctx, fmt.Sprintf(noteRowsAheadSQL, names...),
			scopesql.Args(c.Scope, pgx.StrictNamedArgs{"check": c.ID, "types": c.handler.Types()}))
		if err != nil {
			return fmt.Errorf("rows ahead of the archive: %w", err)
		}
	}
	archiveLag := cmp.Or(c.verdict.Tolerance.Lag, lag.DefaultOfArchive)
	if c.Summary.Orders == 0 {
		// The check compared no rows. This happens if all its rows are ahead of the archive. Such rows normally get a
		// grace period, so that their events can still arrive. Here the default grace period would make the verdict
		// clean although nothing was compared. So the rows get a grace period only if the schedule sets one.
		archiveLag = c.verdict.Tolerance.Lag
	}
	return tx.QueryRow(ctx, fmt.Sprintf(countRowsAheadSQL, names...),
		pgx.StrictNamedArgs{"check": c.ID, "archive_lag": archiveLag, "of_rotation": isOfRotation}).
		Scan(&now.Unexplained, &now.Ahead, &now.RowsAhead)
}
