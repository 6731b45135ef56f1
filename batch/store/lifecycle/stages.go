package lifecycle

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// EnqueueJobs raises the replay's generation and inserts the jobs that continue it: the plan, the unfinished
// partitions, or the finish. Jobs of older generations become void. The caller holds the replay's row lock.
func (s Keeper) EnqueueJobs(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	var planned bool
	err := tx.QueryRow(ctx, `
		update reprocessamento set geracao = geracao + 1, espera = null, espera_msg = null,
			atualizado_em = clock_timestamp()
		where id = $1 returning geracao, planejado_em is not null`, run.ID).Scan(&run.Generation, &planned)
	if err != nil {
		return fmt.Errorf("replay %s: %w", run.ID, err)
	}
	if !planned {
		_, err := s.Jobs.InsertTx(ctx, tx, job.PlanArgs{Execution: run.ID, Generation: run.Generation},
			job.InsertOpts(job.ReplayQueue(run.ID), run.Priority))
		return err
	}
	return s.EnqueueNextStage(ctx, tx, run)
}

// insertFinish inserts the job that counts the archive again and ends the replay.
func (s Keeper) insertFinish(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	pass, err := passOf(ctx, tx, run.ID)
	if err != nil {
		return err
	}
	if _, err := s.Jobs.InsertTx(ctx, tx, job.FinishArgs{Execution: run.ID, Generation: run.Generation, Pass: pass},
		job.InsertOpts(job.ReplayQueue(run.ID), run.Priority)); err != nil {
		return fmt.Errorf("hand out %s: %w", run.ID, err)
	}
	return nil
}

// parallelWriters is the number of parallel jobs that write the states of an apply, over all hosts.
const parallelWriters = 4

const (
	// OpenProjectionSQL lists the partitions of the replay $1 that have events left to project.
	OpenProjectionSQL = `
		select particao, passagens from reprocessamento_particao
		where execucao_id = $1 and projetada_ate is distinct from posicao_ate order by particao`
	// OpenWorkSQL lists the partitions of the replay $1 that are not finished.
	OpenWorkSQL = `
		select particao, passagens from reprocessamento_particao
		where execucao_id = $1 and not concluida order by particao`
	// OpenPartsSQL counts the shards of the replay $1 that are not finished.
	OpenPartsSQL = `select count(*) from reprocessamento_parte where execucao_id = $1 and not concluida`
)

const (
	// An apply without effects is done once its states are written.
	settleAllSQL = `
		update reprocessamento_particao
		set ultima_posicao = posicao_ate, contadores = projecao, concluida = true, ocupada_ate = null, dono = null,
			atualizado_em = clock_timestamp()
		where execucao_id = @replay and not concluida
			and exists (select from reprocessamento_parte where execucao_id = @replay)`
)

// EnqueueNextStage inserts the jobs that continue a replay: those of the first unfinished stage, or the finish. The
// caller holds the replay's row lock.
func (s Keeper) EnqueueNextStage(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	if err := s.enqueueStage(ctx, tx, run); err != nil {
		return err
	}
	// Partitions may have been settled or reopened, which moves the replay's checkpoint.
	return MoveCheckpoint(ctx, tx, run.ID)
}

// enqueueStage inserts the jobs of the first stage that has work left. The stages project the events, write the states,
// send the effects, and finish the replay.
func (s Keeper) enqueueStage(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	if run.Staged {
		n, err := s.insertSlices(ctx, tx, run, record.Projecting, OpenProjectionSQL)
		if err != nil || n > 0 {
			return err
		}
		open, err := s.insertWriters(ctx, tx, run)
		if err != nil || open {
			return err
		}
		if run.Mode == record.Apply && !record.Sends(run.Rules) {
			if _, err := tx.Exec(ctx, settleAllSQL, pgx.StrictNamedArgs{"replay": run.ID}); err != nil {
				return fmt.Errorf("settle %s: %w", run.ID, err)
			}
		}
	}
	n, err := s.insertSlices(ctx, tx, run, record.Working, OpenWorkSQL)
	if err != nil || n > 0 {
		return err
	}
	return s.insertFinish(ctx, tx, run)
}

// insertSlices inserts a job for each partition with work in this stage.
func (s Keeper) insertSlices(ctx context.Context, tx pgx.Tx, run record.Replay, stage record.Stage, sql string) (
	int, error,
) {
	rows, err := tx.Query(ctx, sql, run.ID)
	if err != nil {
		return 0, fmt.Errorf("partitions of %s: %w", run.ID, err)
	}
	opts := job.InsertOpts(job.ReplayQueue(run.ID), run.Priority)
	jobs, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (river.InsertManyParams, error) {
		a := job.SliceArgs{Execution: run.ID, Generation: run.Generation, Stage: stage}
		err := row.Scan(&a.Partition, &a.Pass)
		return river.InsertManyParams{Args: a, InsertOpts: opts}, err
	})
	if err != nil {
		return 0, fmt.Errorf("partitions of %s: %w", run.ID, err)
	}
	if len(jobs) == 0 {
		return 0, nil
	}
	if _, err := s.Jobs.InsertManyTx(ctx, tx, jobs); err != nil {
		return 0, fmt.Errorf("hand out %s: %w", run.ID, err)
	}
	return len(jobs), nil
}

// insertWriters inserts the jobs that write the states, unless all are written.
func (s Keeper) insertWriters(ctx context.Context, tx pgx.Tx, run record.Replay) (open bool, err error) {
	var left int
	if err := tx.QueryRow(ctx, OpenPartsSQL, run.ID).Scan(&left); err != nil || left == 0 {
		return false, err
	}
	pass, err := passOf(ctx, tx, run.ID)
	if err != nil {
		return true, err
	}
	jobs := make([]river.InsertManyParams, min(parallelWriters, left))
	for i := range jobs {
		jobs[i] = river.InsertManyParams{
			Args:       job.StateArgs{Execution: run.ID, Generation: run.Generation, Pass: pass, Writer: i},
			InsertOpts: job.InsertOpts(job.ReplayQueue(run.ID), run.Priority),
		}
	}
	if _, err := s.Jobs.InsertManyTx(ctx, tx, jobs); err != nil {
		return true, fmt.Errorf("hand out %s: %w", run.ID, err)
	}
	return true, nil
}

// passOf returns the number of a replay's latest pass. It is among a job's arguments, so that the queue does not take
// the job of a new pass for a duplicate.
func passOf(ctx context.Context, q db.Querier, id string) (pass int, err error) {
	err = q.QueryRow(ctx, `select coalesce(max(passagens), 1) from reprocessamento_particao where execucao_id = $1`,
		id).Scan(&pass)
	if err != nil {
		return 0, fmt.Errorf("hand out %s: %w", id, err)
	}
	return pass, nil
}
