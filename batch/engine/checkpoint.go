package engine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/failpoint"
)

// partitionStage has the SQL for one of the two stages that a replay runs on each partition: computing states, or
// sending effects. A partition has a separate checkpoint for each stage.
type partitionStage struct {
	checkpointSQL, unfinishedPartitionsSQL string
}

var (
	projectionStage = partitionStage{projectionCheckpointSQL, lifecycle.OpenProjectionSQL}
	effectsStage    = partitionStage{effectsCheckpointSQL, lifecycle.OpenWorkSQL}
)

const (
	projectionCheckpointSQL = `
		update reprocessamento_particao
		set projetada_ate = @checkpoint, projecao = @counters,` + renewOrEndLeaseSQL + `
		where` + holdsLeaseSQL

	effectsCheckpointSQL = `
		update reprocessamento_particao
		set ultima_posicao = @checkpoint, contadores = @counters, concluida = @done,` + renewOrEndLeaseSQL + `
		where` + holdsLeaseSQL

	renewOrEndLeaseSQL = `
		atualizado_em = clock_timestamp(),
		ocupada_ate = case when not @done then clock_timestamp() + @duration::interval end,
		dono = case when not @done then dono end`
)

// advanceStage moves a partition's checkpoint. Call it in the transaction that stores the results of the events which
// the checkpoint passes. When the last partition finishes the stage, advanceStage inserts the jobs of the next stage.
func (e *Engine) advanceStage(ctx context.Context, tx pgx.Tx, stage partitionStage, lease partitionLease,
	partitionIsDone bool,
) error {
	if !partitionIsDone {
		return e.writeCheckpoint(ctx, tx, stage, lease, false)
	}
	// Without this lock, two partitions that finish at the same time would each see the other as unfinished.
	locked, err := lifecycle.LockReplay(ctx, tx, lease.execution)
	if err != nil {
		return err
	}
	if err := e.writeCheckpoint(ctx, tx, stage, lease, true); err != nil || locked.State != record.Running {
		return err
	}
	var othersRemain bool
	err = tx.QueryRow(ctx, `select exists (`+stage.unfinishedPartitionsSQL+`)`, lease.execution).Scan(&othersRemain)
	if err != nil || othersRemain {
		return err
	}
	return e.store.EnqueueNextStage(ctx, tx, locked)
}

func (e *Engine) writeCheckpoint(ctx context.Context, tx pgx.Tx, stage partitionStage, lease partitionLease,
	partitionIsDone bool,
) error {
	failpoint.Hit(failpoint.BeforeCheckpoint)
	tag, err := tx.Exec(ctx, stage.checkpointSQL, lease.fencedArgs(pgx.StrictNamedArgs{
		"checkpoint": lease.Checkpoint, "counters": db.JSON(lease.Counters), "done": partitionIsDone,
		"duration": e.leaseDuration(),
	}))
	if err != nil {
		return fmt.Errorf("checkpoint of partition %d of %s: %w", lease.partition, lease.execution, err)
	}
	if tag.RowsAffected() == 0 {
		return record.ErrFenced
	}
	return nil
}

const noteAttemptSQL = `
	update reprocessamento_particao set tentada_ate = greatest(tentada_ate, $3)
	where execucao_id = $1 and particao = $2`

// noteAttempt stores the last position of a chunk before the chunk's effects are sent. If the replay stops in the
// middle of the chunk, effects may have been sent beyond the checkpoint. [lifecycle.SummarizeStopped] searches for them
// up to the stored position.
func (e *Engine) noteAttempt(ctx context.Context, lease partitionLease, chunk []projection.Event) error {
	if len(chunk) == 0 {
		return nil
	}
	last := chunk[len(chunk)-1].Position
	if _, err := e.pool.Exec(ctx, noteAttemptSQL, lease.execution, lease.partition, last); err != nil {
		return fmt.Errorf("begin the effects up to position %d: %w", last, err)
	}
	return nil
}
