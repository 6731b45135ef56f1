package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/failpoint"
)

// ErrOverlap means that another apply is working on some of the same positions. A constraint in the database detects
// that.
var ErrOverlap = errors.New("another apply works some of these positions")

// Plan fixes the scope of a replay, cuts it into partitions and inserts their jobs, in one transaction. It returns
// [ErrOverlap] if another apply is working on some of the positions.
func (e *Engine) Plan(ctx context.Context, a job.PlanArgs) error {
	day, err := e.sift(ctx, a)
	if err != nil {
		return fmt.Errorf("plan %s: %w", a.Execution, err)
	}
	needsPlan := false
	err = db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		locked, err := lifecycle.LockReplay(ctx, tx, a.Execution)
		if err != nil {
			return err
		}
		isActive := locked.State == record.Queued || locked.State == record.Running
		needsPlan = isActive && locked.Generation == a.Generation && locked.PlannedAt == nil
		if !needsPlan {
			return nil
		}
		return e.planReplay(ctx, tx, locked, day)
	})
	failpoint.Hit(failpoint.AfterPlan)
	if errors.Is(err, errImpure) {
		return e.store.Fail(ctx, a.Execution, message.Of(err))
	}
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == pgerrcode.ExclusionViolation {
		return ErrOverlap
	}
	if err != nil {
		return fmt.Errorf("plan %s: %w", a.Execution, err)
	}
	if needsPlan {
		e.tracePlanned(ctx, a.Execution)
	}
	return nil
}

const markPlannedSQL = `
	update reprocessamento set estado = 'executando', eventos = @events, faixa = int8range(@first, @beyond, '[)'),
		versao_codigo = @version, em_etapas = @staged,
		planejado_em = clock_timestamp(), iniciado_em = coalesce(iniciado_em, clock_timestamp()),
		espera = null, espera_msg = null, atualizado_em = clock_timestamp()
	where id = @execution`

// beginCheckpointSQL creates the replay's checkpoint, or resets one that another program has stored under the same id.
const beginCheckpointSQL = `
	insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ($1, $2)
	on conflict (execucao_id) do update set ultima_posicao = excluded.ultima_posicao, atualizado_em = now()`

// planReplay takes the comparison of a check's day, or nil.
func (e *Engine) planReplay(ctx context.Context, tx pgx.Tx, r record.Replay, day *past.Sifted) (err error) {
	var layout partitionLayout
	if day == nil {
		layout, err = e.cutIntoPartitions(ctx, tx, r)
	} else {
		layout = layoutOfSifted(day)
		err = check.NoteSifted(ctx, tx, r, day)
	}
	if err != nil {
		return err
	}
	layout.coverAllPositions(r.Scope)
	handler, err := e.handlerOf(r)
	if err != nil {
		return err
	}
	hasState := handler.State() != nil
	isStaged := r.Mode == record.Apply || (hasState && handler.State().Fold)
	first, last := layout.positionRange()
	_, err = tx.Exec(ctx, markPlannedSQL, pgx.StrictNamedArgs{
		"execution": r.ID, "events": layout.events, "first": first, "beyond": last + 1,
		"version": e.opts.Version, "staged": isStaged,
	})
	if err != nil {
		return err
	}
	if err := checkPurity(ctx, tx, r, handler, layout.partitions); err != nil {
		return err
	}
	if err := insertPartitions(ctx, tx, r.ID, layout.partitions, hasState); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, beginCheckpointSQL, r.ID, first-1); err != nil {
		return err
	}
	if hasState {
		if err := write.InsertParts(ctx, tx, r.ID, write.BordersFor(layout.events, layout.sampledKeys)); err != nil {
			return err
		}
	}
	r.PlannedAt = &r.CreatedAt
	r.Events = &layout.events
	r.Staged = isStaged
	if err := e.store.EnqueueNextStage(ctx, tx, r); err != nil {
		return err
	}
	return lifecycle.Notify(ctx, tx, r.ID)
}

func insertPartitions(ctx context.Context, tx pgx.Tx, id string, partitions []record.Partition, hasState bool) error {
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_particao"},
		[]string{
			"execucao_id", "particao", "posicao_de", "posicao_ate", "ultima_posicao", "eventos", "projetada_ate",
			"concluida", "contadores", "projecao",
		},
		pgx.CopyFromSlice(len(partitions), func(i int) ([]any, error) {
			part := partitions[i]
			// A handler without a state has nothing to project, so that stage counts as finished.
			var projectedUpTo *int64
			if !hasState || part.Done {
				projectedUpTo = &part.Last
			}
			checkpoint := part.First - 1
			if part.Done {
				checkpoint = part.Last
			}
			return []any{
				id, i, part.First, part.Last, checkpoint, part.Events, projectedUpTo, part.Done,
				part.Counters, part.Projection,
			}, nil
		}))
	return err
}
