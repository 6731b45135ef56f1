package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/effects/debt"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

const failSQL = `update reprocessamento set erro = $2::text, erro_msg = $3::jsonb, condutor = null, condutor_ate = null where id = $1`

// Fail ends a replay that cannot continue, with the reason.
func (s *Store) Fail(ctx context.Context, id string, why message.Message) error {
	return pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		r, err := LockReplay(ctx, tx, id)
		if err != nil || r.State != replay.Queued && r.State != replay.Running {
			return err
		}
		return fail(ctx, tx, id, why)
	})
}

// fail ends a replay whose row the caller has locked.
func fail(ctx context.Context, tx pgx.Tx, id string, why message.Message) error {
	r, err := query.ReadReplay(ctx, tx, id)
	if err == nil {
		err = countAhead(ctx, tx, r)
	}
	if err == nil {
		err = debt.AtStop(ctx, tx, r)
	}
	if err != nil {
		return err
	}
	text, coded := why.Columns()
	if _, err := tx.Exec(ctx, failSQL, id, text, coded); err != nil {
		return fmt.Errorf("replay %s: %w", id, err)
	}
	if err := SetState(ctx, tx, id, replay.Failed); err != nil {
		return err
	}
	return Notify(ctx, tx, id)
}

// End moves a replay to Done or, if something is missing, to Partial.
func (s *Store) End(ctx context.Context, tx pgx.Tx, r replay.Replay, sum replay.Summary) error {
	state := replay.Done
	if len(sum.Missing) > 0 {
		state = replay.Partial
	}
	_, err := tx.Exec(ctx, `
		update reprocessamento set estado = $2, resumo = $3, resumo_msg = $4::jsonb, terminado_em = clock_timestamp(),
			espera = null, espera_msg = null,
			condutor = null, condutor_ate = null, atualizado_em = clock_timestamp()
		where id = $1`, r.ID, state, db.JSON(sum), query.MissingColumn(sum.Missing))
	if err != nil {
		return fmt.Errorf("finish %s: %w", r.ID, err)
	}
	if err := s.judge(ctx, tx, r); err != nil {
		return err
	}
	return Notify(ctx, tx, r.ID)
}

// The summary holds the texts of what is missing; their codes are in a column beside it.
const amendSummarySQL = `update reprocessamento set resumo = $2, resumo_msg = $3::jsonb where id = $1`

// AmendSummary writes the summary of a replay that has ended or is about to end.
func AmendSummary(ctx context.Context, tx pgx.Tx, id string, sum replay.Summary) error {
	if _, err := tx.Exec(ctx, amendSummarySQL, id, db.JSON(sum), query.MissingColumn(sum.Missing)); err != nil {
		return fmt.Errorf("account of %s: %w", id, err)
	}
	return nil
}

// EnqueueJobs raises the replay's generation and inserts the jobs that continue it: the plan, the unfinished
// partitions, or the finish. Jobs of older generations become void. The caller holds the replay's row lock.
func (s *Store) EnqueueJobs(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	var planned bool
	err := tx.QueryRow(ctx, `
		update reprocessamento set geracao = geracao + 1, espera = null, espera_msg = null,
			atualizado_em = clock_timestamp()
		where id = $1 returning geracao, planejado_em is not null`, r.ID).Scan(&r.Generation, &planned)
	if err != nil {
		return fmt.Errorf("replay %s: %w", r.ID, err)
	}
	if !planned {
		_, err := s.jobs.InsertTx(ctx, tx, PlanArgs{r.ID, r.Generation}, insertOpts(ReplayQueue(r.ID), r.Priority))
		return err
	}
	return s.EnqueueNextStage(ctx, tx, r)
}

func (s *Store) insertFinish(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	pass, err := passOf(ctx, tx, r.ID)
	if err != nil {
		return err
	}
	if _, err := s.jobs.InsertTx(ctx, tx, FinishArgs{r.ID, r.Generation, pass},
		insertOpts(ReplayQueue(r.ID), r.Priority)); err != nil {
		return fmt.Errorf("hand out %s: %w", r.ID, err)
	}
	return nil
}

// transition changes a replay's state under its row lock, if its current state is one of from. asked names the command
// for the refusal.
func (s *Store) transition(ctx context.Context, id string, asked message.Message, from []replay.State,
	fn func(pgx.Tx, replay.Replay) error,
) (replay.Replay, error) {
	var out replay.Replay
	err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		r, err := LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		if !slices.Contains(from, r.State) {
			return message.Wrap(asked, message.Wrap(message.IsInState(message.Word(r.State)), replay.ErrState))
		}
		if err := fn(tx, r); err != nil {
			return message.Wrap(asked, err)
		}
		if err := Notify(ctx, tx, id); err != nil {
			return err
		}
		out, err = query.ReadReplay(ctx, tx, id)
		return err
	})
	return out, err
}

// SetState also deletes the stored results of a cancelled replay, and the account of one that continues.
func SetState(ctx context.Context, tx pgx.Tx, id string, to replay.State) error {
	if to == replay.Cancelled {
		if _, err := tx.Exec(ctx, ForgetProjectionSQL, id); err != nil {
			return err
		}
	}
	if to == replay.Running || to == replay.Queued {
		if err := reactivate(ctx, tx, id); err != nil {
			return err
		}
	}
	_, err := tx.Exec(ctx, `
		update reprocessamento set estado = $2, espera = null, espera_msg = null, atualizado_em = clock_timestamp(),
			terminado_em = case when $2 in ('concluido', 'parcial', 'falhou', 'cancelado') then clock_timestamp() end
		where id = $1`, id, to)
	return err
}

const reopenPartitionSQL = `
	update reprocessamento_particao
	set posicao_de = $3::bigint, posicao_ate = $4, concluida = false, passagens = passagens + 1, epoca = epoca + 1,
		ocupada_ate = null, dono = null,
		ultima_posicao = case when $5 then $3::bigint - 1 else ultima_posicao end,
		contadores = case when $5 then '{}' else contadores end
	where execucao_id = $1 and particao = $2`

// ForgetEffectsSQL deletes the stored effects of a partition.
const ForgetEffectsSQL = `delete from reprocessamento_efeito where execucao_id = $1 and particao = $2`

const (
	forgetWaitingSQL   = `delete from efeito_espera where execucao_id = $1 and particao = $2`
	forgetUnwrittenSQL = `delete from reprocessamento_evento where execucao_id = $1 and particao = $2`
	// An apply that writes state counts its events anew when it starts over; any other run, when it reopens partitions.
	forgetAllUnwrittenSQL = `
		delete from reprocessamento_evento where execucao_id = $1
			and exists (select from reprocessamento_parte where execucao_id = $1)
			and exists (select from reprocessamento where id = $1 and modo = 'aplicar')`
)

// ReopenPartition makes a finished partition workable again, up to p.Last: from its checkpoint, or with restart from
// p.First. A slice that still works it is fenced off.
func ReopenPartition(ctx context.Context, tx pgx.Tx, id string, p replay.Partition, restart bool) error {
	if _, err := tx.Exec(ctx, reopenPartitionSQL, id, p.Index, p.First, p.Last, restart); err != nil {
		return fmt.Errorf("reopen partition %d of %s: %w", p.Index, id, err)
	}
	if restart {
		for _, sql := range []string{ForgetEffectsSQL, forgetUnwrittenSQL, forgetWaitingSQL} {
			if _, err := tx.Exec(ctx, sql, id, p.Index); err != nil {
				return fmt.Errorf("reopen partition %d of %s: %w", p.Index, id, err)
			}
		}
	}
	return nil
}

// ReopenIncomplete reopens the incomplete partitions of a partial replay: a newer program may be able to read its
// poison events, uncertain effects may have been decided, and the handler may return vanished effects again.
func (s *Store) ReopenIncomplete(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	parts, err := query.Partitions(ctx, tx, r.ID)
	if err != nil {
		return err
	}
	hasVanishedEffects, err := debt.PartitionsWithVanished(ctx, tx, r.ID)
	if err != nil {
		return err
	}
	for _, p := range parts {
		left := p.Counters.Poison
		for _, c := range p.Counters.Effects {
			left += c.Uncertain + c.Pending + c.TooOld
		}
		if left == 0 && !hasVanishedEffects[p.Index] {
			continue
		}
		if err := ReopenPartition(ctx, tx, r.ID, p, true); err != nil {
			return err
		}
	}
	if _, err = tx.Exec(ctx, `delete from reprocessamento_falha where execucao_id = $1`, r.ID); err != nil ||
		!r.Staged {
		return err
	}
	return StartOver(ctx, tx, r.ID)
}

// writers is the number of parallel jobs that write the states of an apply, over all hosts.
const writers = 4

const (
	OpenProjectionSQL = `
		select particao, passagens from reprocessamento_particao
		where execucao_id = $1 and projetada_ate is distinct from posicao_ate order by particao`
	OpenWorkSQL = `
		select particao, passagens from reprocessamento_particao
		where execucao_id = $1 and not concluida order by particao`
	OpenPartsSQL = `select count(*) from reprocessamento_parte where execucao_id = $1 and not concluida`
	// An apply without effects is done once its states are written.
	settleAllSQL = `
		update reprocessamento_particao
		set ultima_posicao = posicao_ate, contadores = projecao, concluida = true, ocupada_ate = null, dono = null,
			atualizado_em = clock_timestamp()
		where execucao_id = $1 and not concluida and exists (select from reprocessamento_parte where execucao_id = $1)`
	// A handler with effects only has nothing to project first: its replays have no shards.
	startOverSQL = `
		update reprocessamento_particao
		set projetada_ate = case when not exists (select from reprocessamento_parte
			where execucao_id = $1) then posicao_ate end,
			projecao = '{}', passagens = passagens + 1, epoca = epoca + 1, ocupada_ate = null, dono = null
		where execucao_id = $1`
	reopenPartsSQL = `
		update reprocessamento_parte
		set concluida = false, escritos = null, iguais = null, mais_novos = null, falhas = null,
			escritor = null, lotes = 0, chaves_passadas = 0, chaves_ocupadas = '{}', chaves_recusadas = 0
		where execucao_id = $1`
)

// EnqueueNextStage inserts the jobs that continue a replay: those of the first unfinished stage, or the finish. The
// caller holds the replay's row lock.
func (s *Store) EnqueueNextStage(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	if err := s.enqueueStage(ctx, tx, r); err != nil {
		return err
	}
	return MoveCheckpoint(ctx, tx, r.ID) // partitions may have been settled or reopened
}

func (s *Store) enqueueStage(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	if r.Staged {
		n, err := s.insertSlices(ctx, tx, r, replay.Projecting, OpenProjectionSQL)
		if err != nil || n > 0 {
			return err
		}
		open, err := s.insertWriters(ctx, tx, r)
		if err != nil || open {
			return err
		}
		if r.Mode == replay.Apply && !replay.Sends(r.Rules) {
			if _, err := tx.Exec(ctx, settleAllSQL, r.ID); err != nil {
				return fmt.Errorf("settle %s: %w", r.ID, err)
			}
		}
	}
	n, err := s.insertSlices(ctx, tx, r, replay.Working, OpenWorkSQL)
	if err != nil || n > 0 {
		return err
	}
	return s.insertFinish(ctx, tx, r)
}

// insertSlices inserts a job for each partition with work in this stage.
func (s *Store) insertSlices(ctx context.Context, tx pgx.Tx, r replay.Replay, stage replay.Stage, sql string) (int,
	error,
) {
	rows, err := tx.Query(ctx, sql, r.ID)
	if err != nil {
		return 0, fmt.Errorf("partitions of %s: %w", r.ID, err)
	}
	opts := insertOpts(ReplayQueue(r.ID), r.Priority)
	jobs, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (river.InsertManyParams, error) {
		a := SliceArgs{Execution: r.ID, Generation: r.Generation, Stage: stage}
		err := row.Scan(&a.Partition, &a.Pass)
		return river.InsertManyParams{Args: a, InsertOpts: opts}, err
	})
	if err != nil {
		return 0, fmt.Errorf("partitions of %s: %w", r.ID, err)
	}
	if len(jobs) == 0 {
		return 0, nil
	}
	if _, err := s.jobs.InsertManyTx(ctx, tx, jobs); err != nil {
		return 0, fmt.Errorf("hand out %s: %w", r.ID, err)
	}
	return len(jobs), nil
}

// insertWriters inserts the jobs that write the states, unless all are written.
func (s *Store) insertWriters(ctx context.Context, tx pgx.Tx, r replay.Replay) (open bool, err error) {
	var left int
	if err := tx.QueryRow(ctx, OpenPartsSQL, r.ID).Scan(&left); err != nil || left == 0 {
		return false, err
	}
	pass, err := passOf(ctx, tx, r.ID)
	if err != nil {
		return true, err
	}
	jobs := make([]river.InsertManyParams, min(writers, left))
	for i := range jobs {
		jobs[i] = river.InsertManyParams{
			Args:       StateArgs{r.ID, r.Generation, pass, i},
			InsertOpts: insertOpts(ReplayQueue(r.ID), r.Priority),
		}
	}
	if _, err := s.jobs.InsertManyTx(ctx, tx, jobs); err != nil {
		return true, fmt.Errorf("hand out %s: %w", r.ID, err)
	}
	return true, nil
}

func passOf(ctx context.Context, q db.Querier, id string) (pass int, err error) {
	err = q.QueryRow(ctx, `select coalesce(max(passagens), 1) from reprocessamento_particao where execucao_id = $1`,
		id).Scan(&pass)
	if err != nil {
		return 0, fmt.Errorf("hand out %s: %w", id, err)
	}
	return pass, nil
}

// StartOver makes an apply project its events again and write the missing states. Effects continue from the partitions'
// checkpoints. The caller holds the replay's row lock.
func StartOver(ctx context.Context, tx pgx.Tx, id string) error {
	// Checkpoints first: a running slice then finds its epoch outdated and stores nothing more.
	for _, sql := range []string{startOverSQL, reopenPartsSQL, forgetAllUnwrittenSQL, ForgetProjectionSQL} {
		if _, err := tx.Exec(ctx, sql, id); err != nil {
			return fmt.Errorf("start %s over: %w", id, err)
		}
	}
	return nil
}

// ForgetProjectionSQL deletes the stored projections of events.
const ForgetProjectionSQL = `
	with dobrado as (delete from reprocessamento_dobrado where execucao_id = $1)
	delete from reprocessamento_projetado where execucao_id = $1`

// Notify wakes every runner after a change of a replay. Runners also poll, so this only saves time.
func Notify(ctx context.Context, tx pgx.Tx, id string) error {
	_, err := tx.Exec(ctx, `select pg_notify('reprocessamento', $1)`, id)
	return err
}

// moveCheckpointSQL moves the checkpoint of a replay or live consumer to the end of its settled prefix. Only the first
// unfinished partition writes it, so the others do not wait for each other. A live consumer continues from its
// checkpoint, so that one passes the effects that wait.
const moveCheckpointSQL = `
	update reprocessamento_checkpoint c set ultima_posicao = p.posicao, atualizado_em = clock_timestamp()
	from (select least(coalesce(
		(select ultima_posicao from reprocessamento_particao where execucao_id = $1 and not concluida
			order by particao limit 1),
		(select posicao_ate from reprocessamento_particao where execucao_id = $1
			order by particao desc limit 1)),
		(select min(posicao) - 1 from efeito_espera
			where execucao_id = $1 and split_part($1, '/', 1) <> 'ao-vivo')) as posicao) p
	where c.execucao_id = $1 and c.ultima_posicao <> p.posicao`

// MoveCheckpoint updates the checkpoint that other programs read, after those of the partitions.
func MoveCheckpoint(ctx context.Context, tx pgx.Tx, id string) error {
	if _, err := tx.Exec(ctx, moveCheckpointSQL, id); err != nil {
		return fmt.Errorf("checkpoint of %s: %w", id, err)
	}
	return nil
}

// LockReplay reads a replay and locks its row until the transaction ends.
func LockReplay(ctx context.Context, tx pgx.Tx, id string) (replay.Replay, error) {
	if _, err := tx.Exec(ctx, `select 1 from reprocessamento where id = $1 for update`, id); err != nil {
		return replay.Replay{}, fmt.Errorf("replay %s: %w", id, err)
	}
	return query.ReadReplay(ctx, tx, id)
}
