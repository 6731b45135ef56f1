package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/schema/failpoint"
)

const extentSQL = `
	select count(*) as events, coalesce(min(e.posicao), 0) as first, coalesce(max(e.posicao), 0) as last
	from evento_arquivado e where` + query.InScope

type extent struct{ Events, First, Last int64 }

// cutSQL cuts the events in scope into $7 runs of equal length in archive order, or one for each event if there are
// fewer. It returns the first position of each run, the number of events before it, the last position and the total. It
// also returns every $8-th event, as a sample of the orders. Cutting by position instead would be uneven, because
// positions may be dense in one place and sparse in another.
const cutSQL = `
	select p.posicao as first, p.n - 1 as before, t.ultima as last, t.eventos as events, p.pedido_id as order,
		p.n = 1 or (p.n - 1) * $7::bigint / t.eventos > (p.n - 2) * $7 / t.eventos as begins
	from (select count(*) as eventos, max(e.posicao) as ultima from evento_arquivado e where` + query.InScope + `) t,
		(select e.posicao, e.pedido_id, row_number() over (order by e.posicao) as n from evento_arquivado e where` +
	query.InScope + `) p
	where p.n = 1 or (p.n - 1) * $7::bigint / t.eventos > (p.n - 2) * $7 / t.eventos or p.n % $8 = 0
	order by p.n`

// beginCheckpointSQL takes over a checkpoint that another program left under the replay's id.
const beginCheckpointSQL = `
	insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ($1, $2)
	on conflict (execucao_id) do update set ultima_posicao = excluded.ultima_posicao, atualizado_em = now()`

// ErrOverlap: another apply works some of the positions; a constraint in the database reports it.
var ErrOverlap = errors.New("another apply works some of these positions")

// Plan fixes the scope of a replay, cuts it into partitions and inserts their jobs, in one transaction. It returns
// [ErrOverlap] if another apply works some of the positions.
func (e *Engine) Plan(ctx context.Context, a store.PlanArgs) error {
	id, generation, planned := a.Execution, a.Generation, false
	err := db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		r, err := store.LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		if r.Generation != generation || r.State != replay.Queued && r.State != replay.Running || r.PlannedAt != nil {
			return nil
		}
		parts, events, orders, err := cut(ctx, tx, r)
		if err != nil {
			return err
		}
		// Positions between two partitions may not be visible yet. Each partition extends up to the next one, so that a
		// late event belongs to one.
		for i := range parts {
			if i+1 < len(parts) {
				parts[i].Last = parts[i+1].First - 1
			}
			if r.Scope.FirstPos != nil && i == 0 {
				parts[i].First = *r.Scope.FirstPos
			}
			if r.Scope.LastPos != nil && i+1 == len(parts) {
				parts[i].Last = *r.Scope.LastPos
			}
		}
		h, err := e.handlerOf(r)
		if err != nil {
			return err
		}
		stateless := h.State() == nil
		staged := r.Mode == replay.Apply || !stateless && h.State().Fold
		lo, hi := int64(0), int64(-1)
		if len(parts) > 0 {
			lo, hi = parts[0].First, parts[len(parts)-1].Last
		}
		// hi+1 must not overflow; a scope without an end stops at the last event that planning saw.
		_, err = tx.Exec(ctx, `
			update reprocessamento set estado = 'executando', eventos = $2, faixa = int8range($3, $4, '[)'),
				versao_codigo = $5, em_etapas = $6,
				planejado_em = clock_timestamp(), iniciado_em = coalesce(iniciado_em, clock_timestamp()),
				espera = null, atualizado_em = clock_timestamp()
			where id = $1`, id, events, lo, hi+1, e.version, staged)
		if err != nil {
			return err
		}
		if err := checkPure(ctx, tx, r, h, parts); err != nil {
			return err
		}
		_, err = tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_particao"},
			[]string{
				"execucao_id", "particao", "posicao_de", "posicao_ate", "ultima_posicao", "eventos",
				"projetada_ate",
			},
			pgx.CopyFromSlice(len(parts), func(i int) ([]any, error) {
				p := parts[i]
				var projected *int64
				if stateless {
					projected = &p.Last
				}
				return []any{id, i, p.First, p.Last, p.First - 1, p.Events, projected}, nil
			}))
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, beginCheckpointSQL, id, lo-1); err != nil {
			return err
		}
		if !stateless {
			if err := write.InsertParts(ctx, tx, id, write.BordersFor(events, orders)); err != nil {
				return err
			}
		}
		r.PlannedAt, r.Events, r.Staged, planned = &r.CreatedAt, &events, staged, true
		if err := e.store.EnqueueNextStage(ctx, tx, r); err != nil {
			return err
		}
		return store.Notify(ctx, tx, id)
	})
	failpoint.Hit(failpoint.AfterPlan)
	if errors.Is(err, errImpure) {
		return e.store.Fail(ctx, id, message.Of(err))
	}
	var pg *pgconn.PgError
	if errors.As(err, &pg) && pg.Code == pgerrcode.ExclusionViolation {
		return ErrOverlap
	}
	if err != nil {
		return fmt.Errorf("plan %s: %w", id, err)
	}
	if planned {
		e.tracePlanned(ctx, id)
	}
	return nil
}

const sampleSQL = `
	select pedido_id from evento_arquivado where posicao = any(array(select generate_series($1::bigint, $2, $3)))`

// cutting is the first event of a partition, or one of the sample.
type cutting struct {
	First, Last    int64 // positions of this event and of the last one in scope
	Before, Events int64 // events in scope: before this one, and in total
	Order          string
	Begins         bool
}

// cut cuts a replay's scope into partitions, counts its events and samples their orders.
func cut(ctx context.Context, tx pgx.Tx, r replay.Replay) (parts []replay.Partition, events int64, orders []string,
	err error,
) {
	first, last := query.Bounds(r.Scope)
	all, err := db.One[extent](ctx, tx, extentSQL, query.ScopeArgs(r.Scope, first, last)...)
	if err != nil || all.Events == 0 {
		return nil, 0, nil, err
	}
	events, lo, hi := all.Events, all.First, all.Last
	if n := min(int64(r.Partitions), events); hi-lo+1 == events {
		// No position is missing or out of scope: the cuts follow from arithmetic.
		for i := range n {
			from, to := lo+i*events/n, lo+(i+1)*events/n
			parts = append(parts, replay.Partition{First: from, Last: to - 1, Events: to - from})
		}
		orders, err = db.Collect(ctx, tx, pgx.RowTo[string], sampleSQL, lo, hi, write.SampledEvery)
		return parts, events, orders, err
	}
	rows, err := tx.Query(ctx, cutSQL,
		append(query.ScopeArgs(r.Scope, first, last), r.Partitions, write.SampledEvery)...)
	if err != nil {
		return nil, 0, nil, err
	}
	defer rows.Close()
	for rows.Next() { // a large scope has many
		c, err := pgx.RowToStructByName[cutting](rows)
		if err != nil {
			return nil, 0, nil, err
		}
		if (c.Before+1)%write.SampledEvery == 0 {
			orders = append(orders, c.Order)
		}
		if !c.Begins {
			continue
		}
		if n := len(parts); n > 0 {
			parts[n-1].Events -= c.Events - c.Before
		}
		parts = append(parts, replay.Partition{First: c.First, Last: c.Last, Events: c.Events - c.Before})
		events = c.Events
	}
	return parts, events, orders, rows.Err()
}
