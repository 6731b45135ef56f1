package check

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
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
		-- The newer check must normally be free of lag, because lag may still turn into faults. Lag is allowed if
		-- the older verdict reports values that a person has declared right between the two checks. That is so if one
		-- of its rows was overridden, or if it ran with code that was then accepted.
		and ((newer.restante->>'Lag')::bigint = 0 or exists (
			select from excecao decision join excecao_valor kept on kept.excecao = decision.numero
			where decision.manipulador = older_run.manipulador and decision.mudanca is null
				and decision.vigente_em between older_run.planejado_em and newer_run.planejado_em
				and exists (select from reprocessamento_diff
					where execucao_id = older.execucao_id and pedido_id = kept.chave offset 0)
		) or exists (
			select from mudanca version
			where version.manipulador = older_run.manipulador and version.aceito is not null
				and older_run.planejado_em between version.vista_em and version.aceita_em
				and newer_run.planejado_em > version.aceita_em))
		-- A check leaves out a row that is ahead of the archive, but the faulty row of a fold is still faulty then. So
		-- the newer check must have compared each row that the older one counts.
		and not exists (
			select from unnest(older.linhas_contadas) counted(posicao)
			cross join lateral (select * from evento_arquivado where posicao = counted.posicao limit 1) event
			-- Neither an acceptance nor the end of doubted code has made the older check's results obsolete.
			where not exists (
					select from mudanca version
					where version.manipulador = older_run.manipulador and (version.aceita_em > older_run.planejado_em
						or (version.substituida_em > older_run.planejado_em and version.duvidosa)))
				-- A check also leaves out a key that rightly has no row, after an override or an event that deletes it.
				and (counted.posicao = any(older.linhas_ausentes)) is not true
				-- The newer check has found a key right that it has not simulated.
				and (event.pedido_id = any(newer_run.pedidos_simulados)) is not false
				and not exists (select from reprocessamento_diff
					where execucao_id = newer.execucao_id and pedido_id = event.pedido_id offset 0))
		-- A fold may have built on a row that lacked an event. While the code of both checks is undecided, the newer
		-- check cannot tell that row from those that the deploy has changed.
		and not (older.linhas_contadas is not null
			and (older.restante->>'Absent')::bigint > (newer.restante->>'Absent')::bigint
			and exists (select from mudanca
				where manipulador = older_run.manipulador and substituida_em is null
					and vista_em <= older_run.planejado_em and estado` + isUndecidedSQL + `))
		-- New code may have been deployed since the older check. A check with the new code could hide the faults that
		-- the older check found. The older verdict therefore stays open in the two cases below.
		and not exists (
			select from mudanca present, lateral (
				select * from mudanca where manipulador = older_run.manipulador and vista_em <= older_run.planejado_em
				order by numero desc limit 1) finder
			where present.manipulador = older_run.manipulador and present.substituida_em is null
				-- Faults that undecided code has found may be false, but a further deploy in doubt cannot show that.
				and (finder.estado not` + isUndecidedSQL + ` or (present.duvidosa and present.numero > finder.numero))
				-- If the older verdict reports wrong values, it stays open until the latest deploy's finding closes. A
				-- check with the new code could not tell those wrong values from the values that the deploy changed.
				and ((present.estado` + isUndecidedSQL + ` and finder.estado not` + isUndecidedSQL + `
						and (older.restante->>'Wrong')::bigint + (older.restante->>'OtherValue')::bigint > 0)
					-- Newer code may find fewer faults just because it skips events. So if newer code finds fewer
					-- faults, the verdict also stays open until that code is trusted.
					or ((present.estado` + isUndecidedSQL + ` or present.duvidosa) and present.numero > finder.numero
						-- Code that agrees with the record is better evidence than the doubted code before it, even
						-- if it has inherited that doubt. Nobody could repair by the older check anyway.
						and not (finder.duvidosa and present.estado in ('igual', 'reparada'))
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
		-- A verdict stays open if it reports an empty day, an unfinished simulation or a vanished event type. A
		-- deploy's finding cannot include those problems. A verdict with lag stays open too, because lag could still
		-- become a fault.
		and not verdict.restante ?| '{Usual,Unfinished,Vanished}' and (verdict.restante->>'Lag')::bigint = 0
		-- The deploy's fault counts for the day are used below, so they must be up to date. They are used only if no
		-- apply has run since the day was compared, because an apply may have repaired some faults.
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
	for _, fault := range record.Faults() {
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
	// UnsettledSince is set only while this deploy's finding is open. It is the time of the oldest deploy with an open
	// finding, which may be this deploy. Checks from before that time are not repeated, because only their verdicts
	// show which faults already existed then.
	UnsettledSince *time.Time
}

// Outdate updates a handler's verdicts after a deploy's finding has changed.
//
// If the finding includes all faults of an open verdict, Outdate marks that verdict as replaced. Once the finding has
// closed, Outdate marks the day of that verdict for a new check.
//
// The deploy or its acceptance may also have made a day's verdict outdated. Such a day is marked for a new check too.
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
		err = ReplaceByLaterChecks(ctx, tx, d.Handler)
	}
	if err == nil && d.UnsettledSince == nil {
		_, err = tx.Exec(ctx, recheckCoveredSQL, pgx.StrictNamedArgs{"handler": d.Handler})
	}
	if err != nil {
		return fmt.Errorf("verdicts that the change of %s outdates: %w", d.Handler, err)
	}
	return nil
}

// ReplaceByLaterChecks closes the verdicts of a handler that have only waited for a decision about its code.
func ReplaceByLaterChecks(ctx context.Context, tx pgx.Tx, handler string) error {
	_, err := tx.Exec(ctx, replaceByLaterCheckSQL+` and older.vigiada and older_run.manipulador = @handler`,
		pgx.StrictNamedArgs{"faults": faultNames(), "handler": handler})
	return err
}
