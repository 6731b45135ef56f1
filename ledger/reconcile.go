package ledger

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// reconcileSQL compares every effect that a person settled or released for another send with its newest decision, in
// both directions. $1: how many are listed.
const reconcileSQL = `
with efeito as (
    select * from efeito_aplicado
), decidido as (` + selectDecisions + `order by chave, id desc` + selectUnreconciled

// reconcileSinceSQL does so for the effects that are unfinished, or that were changed or decided since $2.
const reconcileSinceSQL = `
with efeito as materialized (
    select chave, desfecho, reenvio from efeito_concluidos($2::timestamptz)
    where desfecho in ('confirmado', 'descartado') or reenvio
    union all
    select chave, desfecho, reenvio from efeito_aplicado where estado = 'reservado'
    union all
    select chave, desfecho, reenvio from efeito_aplicado where estado = 'incerto'
), decidido as (` + selectDecisions + `
        and chave = any(array(select chave from efeito union select chave from efeito_revisao where criado_em >= $2))
    order by chave, id desc` + selectUnreconciled

const selectDecisions = `
    select distinct on (chave) chave, decisao from efeito_revisao
    where decisao in ('confirmar', 'reenviar', 'descartar', 'desfazer') `

const selectUnreconciled = `
), erro as (
    select e.chave,
        format('it is %s, and no decision says so', coalesce(e.desfecho, 'allowed to be sent once more')) as problema
    from efeito e left join decidido d using (chave)
    where (e.desfecho in ('confirmado', 'descartado') or e.reenvio)
      and d.decisao is distinct from case e.desfecho
          when 'confirmado' then 'confirmar' when 'descartado' then 'descartar' else 'reenviar' end
    union all
    select d.chave, case when e.chave is null then format('it was decided (%s), and its row is gone', d.decisao)
        else format('it was decided (%s), and is %s', d.decisao, coalesce(e.desfecho, e.estado)) end
    from decidido d left join lateral (select * from efeito_aplicado where chave = d.chave offset 0) e on true
    where e.chave is null
       or d.decisao in ('confirmar', 'descartar')
          and (e.estado <> 'concluido'
              or e.desfecho is distinct from case d.decisao when 'confirmar' then 'confirmado' else 'descartado' end)
)
select chave, problema, count(*) over () from erro order by chave, problema limit $1`

// Unreconciled is an effect that contradicts its newest decision.
type Unreconciled struct{ Key, Problem string }

// Reconcile compares effects that people settled or released for another send with their decisions. count is the number
// of mismatches, and list holds the first hundred. It only reads.
func (l *Ledger) Reconcile(ctx context.Context) (list []Unreconciled, count int64, err error) {
	return l.reconcile(ctx, reconcileSQL, listedUnreconciled)
}

// ReconcileSince is [Ledger.Reconcile] for the effects that are unfinished, or that were changed or decided since an
// instant. It does not read the older ones, and needs schema 86.
func (l *Ledger) ReconcileSince(ctx context.Context, since time.Time) (list []Unreconciled, count int64, err error) {
	return l.reconcile(ctx, reconcileSinceSQL, listedUnreconciled, since)
}

const listedUnreconciled = 100

func (l *Ledger) reconcile(ctx context.Context, sql string, args ...any) (list []Unreconciled, count int64, err error) {
	list, err = collect(ctx, l, sql, func(row pgx.CollectableRow) (Unreconciled, error) {
		var u Unreconciled
		err := row.Scan(&u.Key, &u.Problem, &count)
		return u, err
	}, args...)
	if err != nil {
		return nil, 0, fmt.Errorf("reconcile effects with decisions: %w", err)
	}
	return list, count, nil
}
