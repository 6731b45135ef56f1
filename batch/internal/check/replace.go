package check

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/replay"
)

// isUndecidedSQL is appended to the state column of a change. The condition is true while the change is being compared
// or has an open finding.
const isUndecidedSQL = ` in ('comparando', 'aberta')`

// replaceByLaterCheckSQL marks an open verdict as replaced once a later check has gone through the same day in full.
// Otherwise the same fault would appear in two findings. The caller appends a condition that selects the check or the
// handler.
const replaceByLaterCheckSQL = `
	update verificacao older set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false
	from verificacao newer, reprocessamento older_run, reprocessamento newer_run
	where older.estado = 'aberta' and older.removida_em is null and newer.removida_em is null
		-- Both checks have the same schedule, day, handler and scope.
		and (newer.agenda, newer.dia) = (older.agenda, older.dia) and newer.numero > older.numero
		and older_run.id = older.execucao_id and newer_run.id = newer.execucao_id
		and (older_run.manipulador, older_run.janela_ate, older_run.posicao_de, older_run.posicao_ate,
				older_run.tipos, older_run.pedidos)
			is not distinct from (newer_run.manipulador, newer_run.janela_ate, newer_run.posicao_de,
				newer_run.posicao_ate,
				newer_run.tipos, newer_run.pedidos)
		-- The newer check went through all its events, and has been judged.
		and newer.julgada_em is not null and newer_run.estado in ('concluido', 'parcial')
		-- Results that count as lag may still turn out to be faults, so a newer check with lag does not normally
		-- replace the older verdict. There is one exception: the older check ran between a deploy and its acceptance,
		-- and the newer check ran after the acceptance. The older verdict is then replaced despite the lag, because it
		-- reports values that have been accepted since and are no longer faults.
		and ((newer.restante->>'Lag')::bigint = 0 or exists (
			select from mudanca version
			where version.manipulador = older_run.manipulador and version.aceito is not null
				and older_run.planejado_em between version.vista_em and version.aceita_em
				and newer_run.planejado_em > version.aceita_em))
		-- If code was deployed after the older check, a check with that code could hide the older one's faults. So the
		-- older verdict stays open in the two cases below.
		and not exists (
			select from mudanca present, lateral (
				select * from mudanca where manipulador = older_run.manipulador and vista_em <= older_run.planejado_em
				order by numero desc limit 1) finder
			where present.manipulador = older_run.manipulador and present.substituida_em is null
				and finder.estado not` + isUndecidedSQL + `
				-- A verdict with wrong values stays open until the deploy's finding closes. A check with the new code
				-- would mix those values up with the ones that the deploy has changed.
				and ((present.estado` + isUndecidedSQL + `
						and (older.restante->>'Wrong')::bigint + (older.restante->>'OtherValue')::bigint > 0)
					-- A verdict also stays open if newer code that is not trusted yet finds fewer faults, because that
					-- code may be skipping events.
					or ((present.estado` + isUndecidedSQL + ` or present.duvidosa) and present.numero > finder.numero
						and exists (select from unnest(@faults::text[]) fault
							where (older.restante->>fault)::bigint > coalesce((newer.restante->>fault)::bigint, 0)))))`

// replaceByDeploySQL marks an open verdict as replaced if all its faults are part of a deploy's open finding. Otherwise
// one deploy would also leave a separate finding for each checked day. The caller appends a condition that selects the
// check or the handler.
const replaceByDeploySQL = `
	update verificacao verdict set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false
	from reprocessamento simulation, mudanca version, mudanca_dia day
	where verdict.vigiada and verdict.estado = 'aberta' and simulation.id = verdict.execucao_id
		-- The handler's current code has an open finding, and the check ran with that code.
		and version.manipulador = simulation.manipulador and version.substituida_em is null and version.estado = 'aberta'
		and simulation.planejado_em > version.vista_em
		-- The deploy's comparison has covered the same day, and found no fault from before the deploy.
		and (day.mudanca, day.dia, day.fim) = (version.numero, simulation.janela_de, simulation.janela_ate)
		and day.resultado ? 'Evidence' and not day.resultado ? 'Earlier'
		-- The verdict reports no empty day, unfinished simulation or vanished event type, since a deploy's finding
		-- cannot include those. It also has no lag, which could still become a fault.
		and not verdict.restante ?| '{Usual,Unfinished,Vanished}' and (verdict.restante->>'Lag')::bigint = 0
		-- No apply has run since the deploy's comparison of the day. Otherwise the deploy's counts, which are used
		-- below, could include faults that have been repaired since.
		and not exists (
			select from reprocessamento repair
			where repair.manipulador = version.manipulador and repair.modo = 'aplicar'
				and greatest(repair.terminado_em, repair.atualizado_em) > day.comparado_em)
		-- The deploy's finding has at least as many faults of each sort on that day.
		and not exists (
			select from unnest(@faults::text[]) fault
			where (verdict.restante->>fault)::bigint > least(coalesce((version.restante->>fault)::bigint, 0),
				coalesce((day.resultado->'Values'->>fault)::bigint, 0) + coalesce((day.resultado->'Presence'->>fault)::bigint, 0)))`

func faultNames() []string {
	var names []string
	for _, fault := range replay.Faults() {
		names = append(names, string(fault))
	}
	return names
}

// Deploy has the facts about a change of a handler's code that [Outdate] needs to update the handler's verdicts.
type Deploy struct {
	Handler    string
	SeenAt     time.Time
	AcceptedAt *time.Time
	// Begins and Ends are the windows of the days whose results the deploy may have changed.
	Begins, Ends []time.Time
	// UnsettledSince is the time of the oldest deploy whose finding is still open, or nil if this deploy's finding is
	// not open. Checks from before that time are not repeated, because their verdicts are the only evidence of which
	// faults are older than the deploy.
	UnsettledSince *time.Time
}

// Outdate updates a handler's verdicts after the finding of its deploy has changed. An open verdict is marked as
// replaced if the finding includes all its faults. A day is marked for a new check if the deploy or its acceptance has
// made the day's verdict outdated. Once the finding has closed, the days whose verdicts it replaced are marked for a
// new check too.
func Outdate(ctx context.Context, tx pgx.Tx, d Deploy) error {
	args := pgx.StrictNamedArgs{"faults": faultNames(), "handler": d.Handler}
	_, err := tx.Exec(ctx, replaceByDeploySQL+` and simulation.manipulador = @handler`, args)
	if err == nil {
		_, err = tx.Exec(ctx, recheckAfterDeploySQL, pgx.StrictNamedArgs{
			"handler": d.Handler, "seen": d.SeenAt, "accepted": d.AcceptedAt, "undecided_since": d.UnsettledSince,
			"begins": d.Begins, "ends": d.Ends,
		})
	}
	if err == nil {
		_, err = tx.Exec(ctx, replaceByLaterCheckSQL+` and older.vigiada and older_run.manipulador = @handler`, args)
	}
	if err == nil && d.UnsettledSince == nil {
		_, err = tx.Exec(ctx, recheckCoveredSQL, pgx.StrictNamedArgs{"handler": d.Handler})
	}
	if err != nil {
		return fmt.Errorf("verdicts that the change of %s outdates: %w", d.Handler, err)
	}
	return nil
}
