package check

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/judge/internal/arrival"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/logrange"
)

// A day is checked again, with a new simulation, when the results of its last simulation are outdated. The statements
// in this file ask for that by setting the column refazer, and [Outdated] hands those checks to the runner.

// recheckAfterDeploySQL marks a day for a new check if a deploy or an acceptance has made the day's open verdict
// outdated.
const recheckAfterDeploySQL = `
	update verificacao set refazer = true where numero in (
		select (select max(newest.numero) from verificacao newest
			join reprocessamento newest_run on newest_run.id = newest.execucao_id and newest_run.manipulador = @handler
			where (newest.agenda, newest.dia) = (verdict.agenda, verdict.dia) and newest.removida_em is null)
		from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and simulation.manipulador = @handler
			-- A check that is under way has computed some of its results before the acceptance.
			and (verdict.estado = 'aberta' or (verdict.estado = 'pendente' and simulation.planejado_em < @accepted))
			-- While the deploy's finding is open, checks from before the deploy are not repeated. Their verdicts show
			-- which faults are older than the deploy.
			and (simulation.planejado_em < @undecided_since) is not true
			-- The check was queued before the acceptance, or ran with earlier code on a day that the deploy may have
			-- changed.
			and (simulation.criado_em < @accepted or (simulation.planejado_em < @seen and exists (
				select from unnest(@begins::timestamptz[], @ends::timestamptz[]) day(begins, ends)
				where day.begins < simulation.janela_ate and day.ends > simulation.janela_de))))`

// recheckCoveredSQL marks days for a new check after a deploy's finding has closed. A day is marked if that finding
// replaced the day's verdict.
//
// Such a day may still have faults that were never part of the finding. That is because [replaceByDeploySQL] compares
// only the numbers of faults, and not the faults themselves.
const recheckCoveredSQL = `
	update verificacao verdict set refazer = true
	from reprocessamento simulation
	where verdict.estado = 'substituida' and verdict.removida_em is null
		and simulation.id = verdict.execucao_id and simulation.manipulador = @handler
		-- This selects the verdicts that were replaced by a deploy's finding. The only other thing that replaces a
		-- verdict is a later check of the same day, so it is enough to rule that out.
		and not exists (
			select from verificacao newer
			left join reprocessamento newer_run on newer_run.id = newer.execucao_id and newer.removida_em is null
			-- A schedule may check several handlers. If a simulation was removed, its handler is unknown.
			where coalesce(newer_run.manipulador, @handler) = @handler
				and (newer.agenda, newer.dia) = (verdict.agenda, verdict.dia) and newer.numero > verdict.numero)
		-- The day is skipped if a person has acknowledged the deploy's finding, because that decision applies to the
		-- replaced verdict's faults too.
		and (select estado from mudanca where manipulador = @handler and vista_em <= simulation.planejado_em
			order by numero desc limit 1) <> 'reconhecida'`

// recheckCarriedSQL marks a day for a new check if its open verdict has wrong rows of a fold that later events have
// built on. Only a new simulation can tell whether somebody has mended them since. They probably stay wrong, and may
// get events all the time, so they cause at most one new check in 24 hours.
const recheckCarriedSQL = `
	update verificacao set refazer = true where numero = (
		select numero from verificacao
		where julgada_em < now() - interval '1 day' and numero = (
			select max(newest.numero) from verificacao verdict
			join verificacao newest on (newest.agenda, newest.dia) = (verdict.agenda, verdict.dia)
			join reprocessamento newest_run on newest_run.id = newest.execucao_id and newest_run.manipulador = @handler
			where verdict.execucao_id = @check and verdict.estado = 'aberta'
				and verdict.removida_em is null and newest.removida_em is null)
		-- Whoever judges the newest verdict may be waiting for this one. The next comparison tries again.
		for no key update skip locked)`

const recheckAfterOverrideSQL = `
	update verificacao verdict set refazer = true
	from reprocessamento simulation, excecao decision
	where decision.numero = @override and decision.vigente_em is not null
		and simulation.id = verdict.execucao_id and simulation.manipulador = decision.manipulador
		and verdict.removida_em is null and verdict.estado <> 'substituida'
		-- A new override can only remove faults, so it affects only open verdicts and checks that are under way.
		-- Lifting an override can add faults, so it affects closed verdicts too.
		and (verdict.estado = 'aberta' or (verdict.estado = 'pendente' and simulation.planejado_em is not null)
			or decision.suspensa_em is not null)
		-- The day has an event of an overridden key.
		and exists (
			select from excecao_valor kept
			cross join lateral (select * from evento_arquivado where pedido_id = kept.chave offset 0) event
			where kept.excecao = @override and kept.efeitos is not null
				-- Lifting an override affects the key's events from the overridden version onward. If the override also
				-- covered sent effects, lifting it affects the earlier events too.
				and (decision.suspensa_em is null or event.versao >= kept.versao or kept.efeitos <> '{}'
					-- The state of a raised row comes from an earlier event, whose day has had a finding about the row.
					or exists (
						select from verificacao finding, lateral (select * from reprocessamento_diff
							where execucao_id = finding.execucao_id and pedido_id = kept.chave offset 0) diff
						where (finding.agenda, finding.dia) = (verdict.agenda, verdict.dia)
							and finding.aberta_em is not null and (diff.antes_estado @> kept.valores) is not false
							and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)))
				and event.ocorrido_em >= simulation.janela_de and event.ocorrido_em < simulation.janela_ate)`

// AfterOverride marks the days that an override affects for a new check. Call it when the override comes into force or
// is lifted, because the expected results change in both cases.
func AfterOverride(ctx context.Context, tx pgx.Tx, override int64) error {
	if _, err := tx.Exec(ctx, recheckAfterOverrideSQL, pgx.StrictNamedArgs{"override": override}); err != nil {
		return fmt.Errorf("verdicts that an override outdates: %w", err)
	}
	return nil
}

// recheckAfterEditSQL marks a check as outdated if its apply failed on a row that somebody had edited. The check's
// simulation no longer matches the table, so approving it again would not help.
const recheckAfterEditSQL = `
	update verificacao set refazer = true
	where execucao_id = (select simulacao_id from reprocessamento where id = @apply) and removida_em is null
		and estado <> 'substituida'
		and exists (select from reprocessamento_falha
			where execucao_id = @apply and motivo_msg->>'codigo' = @edited_code::text)`

// recheckBlockingDaySQL marks the day of an event that has kept an apply from writing a fold's row, if a person has put
// that day's finding off. No finding would otherwise offer the repair that has to come first.
const recheckBlockingDaySQL = `
	update verificacao verdict set refazer = true
	from reprocessamento apply, reprocessamento simulation
	where apply.id = @apply and simulation.manipulador = apply.manipulador and simulation.id = verdict.execucao_id
		and ` + PutOffSQL + ` and exists (
			select from reprocessamento_falha failure, lateral (
				select * from evento_arquivado where posicao = (failure.motivo_msg #>> '{args,posicao}')::bigint offset 0) event
			where failure.execucao_id = @apply and failure.motivo_msg->>'codigo' = @blocked_code::text
				and event.ocorrido_em >= simulation.janela_de and event.ocorrido_em < simulation.janela_ate)`

// recheckAfterRevertSQL marks the days of a reverted apply for a new check, if their checks ran after the apply had
// begun. Such a simulation has seen the apply's values, so it does not list the faults that the revert brings back.
const recheckAfterRevertSQL = `
	update verificacao verdict set refazer = true
	where verdict.removida_em is null and verdict.estado <> 'substituida' and verdict.execucao_id = any(array(
		select simulation.id from reprocessamento apply, lateral (
			select id from reprocessamento
			where manipulador = apply.manipulador and faixa && apply.faixa
				and coalesce(terminado_em, 'infinity') > apply.criado_em
			offset 0) simulation
		where apply.id = @apply and apply.revertido_em is not null and not apply.revertendo))`

// watchedChecksSQL returns the checks that may have to be repeated. Only the newest check of each day is considered.
// That check is returned if it is marked as outdated, or if the day's events are due to be counted again.
const watchedChecksSQL = `
	select id, refazer or has_new_work as is_outdated, janela_de as from, janela_ate as to,
		coalesce(contada_em, criado_em) as counted_at
	from (
		select distinct on (verdict.dia) simulation.id, simulation.estado as simulation_state,
			simulation.janela_ate <= simulation.criado_em as is_whole_day,
			verdict.estado in ('aberta', 'reparada') and ` + debt.HasNewWorkSQL + ` as has_new_work,
			simulation.janela_de, simulation.janela_ate, simulation.criado_em, verdict.*
		from (
			select *, bool_or(refazer or estado = 'aberta' or julgada_em > clock_timestamp() - @watched_for::interval)
				over (partition by dia) as is_watched_day
			from (select * from verificacao where agenda = @schedule
				order by dia desc, numero desc limit 2000) newest) verdict,
			lateral (select * from reprocessamento
				where id = verdict.execucao_id and verdict.removida_em is null limit 1) simulation
		where verdict.is_watched_day and simulation.manipulador = @handler
		order by verdict.dia desc, verdict.numero desc) verdict
	where estado <> 'pendente' and (refazer or has_new_work or (
		-- A day is watched for new events only if its check was queued after the day had ended.
		is_whole_day and simulation_state in ('concluido', 'parcial')
		and julgada_em > clock_timestamp() - @watched_for::interval
		-- Counting takes time for each event, so large days wait longer between two counts.
		and coalesce(contada_em, julgada_em) + eventos / 10000 * interval '30 seconds' < @since))`

// recheckIfGrownSQL marks a check whose day has more events now than its simulation read, or for which reviewers have
// made new work.
const recheckIfGrownSQL = `
	update verificacao verdict set contada_em = now(), refazer = refazer
		or (verdict.estado in ('aberta', 'reparada') and ` + debt.HasNewWorkSQL + `) or verdict.eventos < (
		select count(*) from` + logrange.View + `
		where event.ocorrido_em >= simulation.janela_de and event.ocorrido_em < simulation.janela_ate
			and (simulation.tipos = '{}' or event.tipo = any(simulation.tipos)))
	from reprocessamento simulation
	where simulation.id = @check and verdict.execucao_id = @check and verdict.removida_em is null
	returning refazer`

type watchedCheck struct {
	ID         string
	IsOutdated bool
	From, To   *time.Time
	CountedAt  time.Time
}

func (c watchedCheck) mayBeOutdated(arrivals arrival.Arrivals) bool {
	return c.IsOutdated || c.From == nil || c.To == nil || arrivals.MayHaveGrown(*c.From, *c.To, c.CountedAt)
}

// Outdated returns the ids of the checks that have to be repeated, for one schedule and handler. A check is repeated if
// it was marked as outdated, or if its day has gained events.
//
// The argument since is a cut-off time. If a day's events were counted after that time, they are not counted again.
func Outdated(ctx context.Context, pool *pgxpool.Pool, schedule, handler string, days int, since time.Time,
	arrivals arrival.Arrivals,
) (ids []string, err error) {
	watched, err := db.Collect(ctx, roundtrip.Unprepared(pool), pgx.RowToStructByName[watchedCheck], watchedChecksSQL,
		pgx.StrictNamedArgs{
			"schedule": schedule, "handler": handler, "watched_for": time.Duration(days) * 24 * time.Hour, "since": since,
		})
	if err != nil {
		return nil, fmt.Errorf("checks of %s: %w", schedule, err)
	}
	for _, check := range watched {
		if !check.mayBeOutdated(arrivals) {
			continue
		}
		var isOutdated bool
		err := db.LongTx(ctx, pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, recheckIfGrownSQL, pgx.StrictNamedArgs{"check": check.ID}).Scan(&isOutdated)
		})
		if err != nil && !db.IsNoRows(err) {
			return nil, fmt.Errorf("late events of %s: %w", check.ID, err)
		}
		if isOutdated {
			ids = append(ids, check.ID)
		}
	}
	return ids, nil
}
