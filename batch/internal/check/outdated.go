package check

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// coveredSQL replaces the open verdicts whose faults are a part of an open change's finding: one change is one finding.
// Faults that the change does not count keep their verdict.
const coveredSQL = `
	update verificacao v set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false
	from reprocessamento r, mudanca m
	where v.vigiada and v.estado = 'aberta' and r.id = v.execucao_id
		and m.manipulador = r.manipulador and m.substituida_em is null and m.estado = 'aberta'
		and (v.restante->>'First')::timestamptz >= (m.restante->>'First')::timestamptz
		and (v.restante->>'Last')::timestamptz <= (m.restante->>'Last')::timestamptz
		and not v.restante ?| '{Usual,Unfinished,Unexplained}' and (v.restante->>'Lag')::bigint = 0
		and not exists (
			select from unnest('{Missing,Absent,Failures,Unwanted}'::text[]) k
			where (v.restante->>k)::bigint > coalesce((m.restante->>k)::bigint, 0))`

// The other open verdicts of those days were made by other code, or before a decision.
const outdatedSQL = `
	update verificacao v set refazer = true
	from reprocessamento r
	where v.vigiada and v.estado = 'aberta' and r.id = v.execucao_id and r.manipulador = $1
		and (r.planejado_em < $2 or r.criado_em < $5)
		and exists (select from unnest($3::timestamptz[], $4::timestamptz[]) d(de, ate)
			where d.de < r.janela_ate and d.ate > r.janela_de)`

// Outdate replaces the open verdicts that a change of a handler's code covers. Other open ones of the days from begins
// to ends are checked again, if they began before the change was seen or accepted.
func Outdate(ctx context.Context, tx pgx.Tx, handler string, seen time.Time, accepted *time.Time,
	begins, ends []time.Time,
) error {
	_, err := tx.Exec(ctx, coveredSQL+` and r.manipulador = $1`, handler)
	if err == nil {
		_, err = tx.Exec(ctx, outdatedSQL, handler, seen, begins, ends, accepted)
	}
	if err != nil {
		return fmt.Errorf("verdicts that the change of %s outdates: %w", handler, err)
	}
	return nil
}

const (
	// The newest check of each day may be outdated. A day that had not ended when it was queued keeps its one check.
	// Counting costs time for each event, so large days wait longer, as in dueSQL. $1: the schedule; $2: the handler;
	// $3: for how long a day is watched; $4: counts since then are recent enough.
	watchedSQL = `
		select id from (
			select distinct on (v.dia) r.id, r.estado as run, r.janela_ate <= r.criado_em as whole, v.*
			from (select * from verificacao where agenda = $1 order by dia desc, numero desc limit 2000) v,
				lateral (select * from reprocessamento where id = v.execucao_id and v.removida_em is null limit 1) r
			where r.manipulador = $2 order by v.dia desc, v.numero desc) v
		where estado <> 'pendente' and (refazer or whole and run in ('concluido', 'parcial')
			and julgada_em > clock_timestamp() - $3::interval
			and coalesce(contada_em, julgada_em) + eventos / 10000 * interval '30 seconds' < $4)`
	grownSQL = `
		update verificacao v set contada_em = clock_timestamp(), refazer = refazer or v.eventos < (
			select count(*) from evento_arquivado e
			where e.ocorrido_em >= r.janela_de and e.ocorrido_em < r.janela_ate and (r.tipos = '{}' or e.tipo = any(r.tipos)))
		from reprocessamento r
		where r.id = $1 and v.execucao_id = $1 and v.removida_em is null
		returning refazer`
)

// Outdated returns a handler's checks of a schedule whose days have to be checked again: they have gained events, or a
// change of code has outdated their findings. Each is counted at most once since an instant.
func Outdated(ctx context.Context, on interface {
	db.Querier
	db.Beginner
}, schedule, handler string, days int, since time.Time,
) (ids []string, err error) {
	watched, err := db.Collect(ctx, on, pgx.RowTo[string], watchedSQL, schedule, handler,
		time.Duration(days)*24*time.Hour, since)
	if err != nil {
		return nil, fmt.Errorf("checks of %s: %w", schedule, err)
	}
	for _, id := range watched {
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
