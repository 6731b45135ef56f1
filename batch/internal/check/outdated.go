package check

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/arrival"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/replay"
)

// replacedSQL replaces the open verdicts of a day that has been checked again in full, so that one fault is one
// finding. A check with lag is not a full one, and replaces only what an acceptance has made void.
//
// A later deploy must not close what the code before it has found. So wrong values stay while that deploy is unsettled,
// because its code cannot tell them from its own doing. Any fault stays if code that nobody has vouched for no longer
// sees it, because that code may have lost the event. $1: the names of the faults.
const replacedSQL = `
	update verificacao older set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false
	from verificacao newer, reprocessamento a, reprocessamento b
	where older.estado = 'aberta' and older.removida_em is null and newer.removida_em is null
		and (newer.agenda, newer.dia) = (older.agenda, older.dia) and newer.numero > older.numero
		and a.id = older.execucao_id and b.id = newer.execucao_id
		and (a.manipulador, a.janela_ate, a.posicao_de, a.posicao_ate, a.tipos, a.pedidos)
			is not distinct from (b.manipulador, b.janela_ate, b.posicao_de, b.posicao_ate, b.tipos, b.pedidos)
		and newer.julgada_em is not null and b.estado in ('concluido', 'parcial')
		and ((newer.restante->>'Lag')::bigint = 0 or exists (
			select from mudanca version
			where version.manipulador = a.manipulador and version.aceito is not null
				and a.planejado_em between version.vista_em and version.aceita_em
				and b.planejado_em > version.aceita_em))
		and not exists (
			select from mudanca present, lateral (
				select * from mudanca where manipulador = a.manipulador and vista_em <= a.planejado_em
				order by numero desc limit 1) finder
			where present.manipulador = a.manipulador and present.substituida_em is null
				and finder.estado not` + unsettled + `
				and (present.estado` + unsettled + `
						and (older.restante->>'Wrong')::bigint + (older.restante->>'OtherValue')::bigint > 0
					or (present.estado` + unsettled + ` or present.duvidosa) and present.numero > finder.numero
						and exists (select from unnest($1::text[]) fault
							where (older.restante->>fault)::bigint > coalesce((newer.restante->>fault)::bigint, 0))))`

const unsettled = ` in ('comparando', 'aberta')`

// coveredSQL replaces the open verdicts that an open change's finding holds in full, so that one change is one finding.
// The new code has made such a verdict, the comparison of its day has met no fault from before the deploy, and that
// comparison has as many faults of each kind. Counts from before a repair prove nothing. $1: the names of the faults.
const coveredSQL = `
	update verificacao verdict set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false
	from reprocessamento simulation, mudanca version, mudanca_dia day
	where verdict.vigiada and verdict.estado = 'aberta' and simulation.id = verdict.execucao_id
		and version.manipulador = simulation.manipulador and version.substituida_em is null and version.estado = 'aberta'
		and simulation.planejado_em > version.vista_em
		and (day.mudanca, day.dia, day.fim) = (version.numero, simulation.janela_de, simulation.janela_ate)
		and day.resultado ? 'Evidence' and not day.resultado ? 'Earlier'
		and not verdict.restante ?| '{Usual,Unfinished,Vanished}' and (verdict.restante->>'Lag')::bigint = 0
		and not exists (
			select from reprocessamento repair
			where repair.manipulador = version.manipulador and repair.modo = 'aplicar'
				and greatest(repair.terminado_em, repair.atualizado_em) > day.comparado_em)
		and not exists (
			select from unnest($1::text[]) fault
			where (verdict.restante->>fault)::bigint > least(coalesce((version.restante->>fault)::bigint, 0),
				coalesce((day.resultado->'Values'->>fault)::bigint, 0) + coalesce((day.resultado->'Presence'->>fault)::bigint, 0)))`

// The other open verdicts of those days were made by other code, or before an acceptance. A day is checked again in the
// name of its newest verdict.
const outdatedSQL = `
	update verificacao set refazer = true where numero in (
		select (select max(newest.numero) from verificacao newest
			join reprocessamento its on its.id = newest.execucao_id and its.manipulador = @handler
			where (newest.agenda, newest.dia) = (verdict.agenda, verdict.dia) and newest.removida_em is null)
		from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = @handler
			and (simulation.planejado_em < @unsettled) is not true
			and (simulation.criado_em < @accepted or simulation.planejado_em < @seen and exists (
				select from unnest(@begins::timestamptz[], @ends::timestamptz[]) day(begins, ends)
				where day.begins < simulation.janela_ate and day.ends > simulation.janela_de)))`

// uncoveredSQL has the days checked again whose last verdict went into the finding of a deploy, once that finding is
// gone. It covered them by counts alone, and only a comparison shows that nothing is left. An acknowledged finding was
// a decision about them. $1: the handler.
const uncoveredSQL = `
	update verificacao verdict set refazer = true
	from reprocessamento simulation
	where verdict.estado = 'substituida' and verdict.removida_em is null
		and simulation.id = verdict.execucao_id and simulation.manipulador = $1
		and not exists (
			select from verificacao newer
			where (newer.agenda, newer.dia) = (verdict.agenda, verdict.dia) and newer.numero > verdict.numero)
		and (select estado from mudanca where manipulador = $1 and vista_em <= simulation.planejado_em
			order by numero desc limit 1) <> 'reconhecida'`

// Deploy is a change of a handler's code, as its checks see it.
type Deploy struct {
	Handler      string
	SeenAt       time.Time
	AcceptedAt   *time.Time
	Begins, Ends []time.Time // of the days whose results it may have changed
	// UnsettledSince is set while its finding is open. Verdicts from before then stay as they are, because they are the
	// only evidence of which faults are older than the deploy.
	UnsettledSince *time.Time
}

// Outdate replaces the open verdicts that a deploy's finding covers. Other open ones are checked again if they began
// before the deploy was seen or accepted, and so are the covered ones when no finding is open any more.
func Outdate(ctx context.Context, tx pgx.Tx, d Deploy) error {
	_, err := tx.Exec(ctx, coveredSQL+` and simulation.manipulador = $2`, faultNames(), d.Handler)
	if err == nil {
		_, err = tx.Exec(ctx, outdatedSQL, pgx.NamedArgs{
			"handler": d.Handler, "seen": d.SeenAt, "accepted": d.AcceptedAt, "unsettled": d.UnsettledSince,
			"begins": d.Begins, "ends": d.Ends,
		})
	}
	if err == nil {
		_, err = tx.Exec(ctx, replacedSQL+` and older.vigiada and a.manipulador = $2`, faultNames(), d.Handler)
	}
	if err == nil && d.UnsettledSince == nil {
		_, err = tx.Exec(ctx, uncoveredSQL, d.Handler)
	}
	if err != nil {
		return fmt.Errorf("verdicts that the change of %s outdates: %w", d.Handler, err)
	}
	return nil
}

func faultNames() (names []string) {
	for _, fault := range replay.Faults() {
		names = append(names, string(fault))
	}
	return names
}

// An override may end the faults of open verdicts. Lifting one may bring faults to any day on which its keys have an
// event from its version on. $1: the override.
const overriddenSQL = `
	update verificacao verdict set refazer = true
	from reprocessamento simulation, excecao decision
	where decision.numero = $1 and decision.vigente_em is not null
		and simulation.id = verdict.execucao_id and simulation.manipulador = decision.manipulador
		and verdict.removida_em is null and verdict.estado <> 'substituida'
		and (verdict.estado = 'aberta' or decision.suspensa_em is not null)
		and exists (
			select from excecao_valor kept
			cross join lateral (select * from evento_arquivado where pedido_id = kept.chave offset 0) event
			where kept.excecao = $1 and kept.efeitos is not null
				and (decision.suspensa_em is null or event.versao >= kept.versao or kept.efeitos <> '{}')
				and event.ocorrido_em >= simulation.janela_de and event.ocorrido_em < simulation.janela_ate)`

// AfterOverride has the days checked again whose expected results have changed, since an override came into force or
// was lifted.
func AfterOverride(ctx context.Context, tx pgx.Tx, override int64) error {
	if _, err := tx.Exec(ctx, overriddenSQL, override); err != nil {
		return fmt.Errorf("verdicts that an override outdates: %w", err)
	}
	return nil
}

const (
	// The newest check of each day may be outdated. A day that had not ended when it was queued keeps its one check.
	// Counting costs time for each event, so large days wait longer, as in dueSQL. $1: the schedule; $2: the handler;
	// $3: for how long a day is watched; $4: counts since then are recent enough.
	watchedSQL = `
		select id, refazer as is_outdated, janela_de as from, janela_ate as to,
			coalesce(contada_em, criado_em) as counted_at
		from (
			select distinct on (v.dia) r.id, r.estado as run, r.janela_ate <= r.criado_em as whole,
				r.janela_de, r.janela_ate, r.criado_em, v.*
			from (
				select *, bool_or(refazer or julgada_em > clock_timestamp() - $3::interval)
					over (partition by dia) as is_watched_day
				from (select * from verificacao where agenda = $1 order by dia desc, numero desc limit 2000) newest) v,
				lateral (select * from reprocessamento where id = v.execucao_id and v.removida_em is null limit 1) r
			where v.is_watched_day and r.manipulador = $2 order by v.dia desc, v.numero desc) v
		where estado <> 'pendente' and (refazer or whole and run in ('concluido', 'parcial')
			and julgada_em > clock_timestamp() - $3::interval
			and coalesce(contada_em, julgada_em) + eventos / 10000 * interval '30 seconds' < $4)`
	grownSQL = `
		update verificacao v set contada_em = now(), refazer = refazer or v.eventos < (
			select count(*) from evento_arquivado e
			where e.ocorrido_em >= r.janela_de and e.ocorrido_em < r.janela_ate and (r.tipos = '{}' or e.tipo = any(r.tipos)))
		from reprocessamento r
		where r.id = $1 and v.execucao_id = $1 and v.removida_em is null
		returning refazer`
)

// watchedCheck is a row of watchedSQL.
type watchedCheck struct {
	ID         string
	IsOutdated bool
	From, To   *time.Time
	CountedAt  time.Time
}

func (c watchedCheck) mayBeOutdated(arrivals arrival.Arrivals) bool {
	return c.IsOutdated || c.From == nil || c.To == nil || arrivals.MayHaveGrown(*c.From, *c.To, c.CountedAt)
}

// Outdated returns a handler's checks of a schedule whose days have to be checked again: they have gained events, or a
// change of code has outdated their findings. A day is counted only if events may have arrived for it, and at most
// once since an instant.
func Outdated(ctx context.Context, on interface {
	db.Querier
	db.Beginner
}, schedule, handler string, days int, since time.Time, arrivals arrival.Arrivals,
) (ids []string, err error) {
	watched, err := db.Collect(ctx, roundtrip.Unprepared(on), pgx.RowToStructByName[watchedCheck], watchedSQL,
		schedule, handler, time.Duration(days)*24*time.Hour, since)
	if err != nil {
		return nil, fmt.Errorf("checks of %s: %w", schedule, err)
	}
	for _, c := range watched {
		if !c.mayBeOutdated(arrivals) {
			continue
		}
		id := c.ID
		var outdated bool
		err := db.InTx(ctx, on, func(tx pgx.Tx) error {
			if err := db.RaiseLimits(ctx, tx); err != nil {
				return err
			}
			return tx.QueryRow(ctx, grownSQL, id).Scan(&outdated)
		})
		if err != nil && !db.IsNoRows(err) {
			return nil, fmt.Errorf("late events of %s: %w", id, err)
		}
		if outdated {
			ids = append(ids, id)
		}
	}
	return ids, nil
}
