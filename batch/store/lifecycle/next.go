package lifecycle

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
)

const failSQL = `update reprocessamento set erro = $2::text, erro_msg = $3::jsonb, condutor = null, condutor_ate = null where id = $1`

// Fail ends a replay that cannot continue, with the reason.
func (s Keeper) Fail(ctx context.Context, id string, why message.Message) error {
	return pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		r, err := LockReplay(ctx, tx, id)
		isActive := r.State == record.Queued || r.State == record.Running
		if err != nil || !isActive {
			return err
		}
		return failLocked(ctx, tx, id, why)
	})
}

// failLocked ends a replay whose row the caller has locked.
func failLocked(ctx context.Context, tx pgx.Tx, id string, why message.Message) error {
	run, err := query.ReadReplay(ctx, tx, id)
	if err == nil {
		err = countAhead(ctx, tx, run)
	}
	if err == nil {
		err = debt.AtStop(ctx, tx, run)
	}
	if err != nil {
		return err
	}
	text, coded := why.Columns()
	if _, err := tx.Exec(ctx, failSQL, id, text, coded); err != nil {
		return fmt.Errorf("replay %s: %w", id, err)
	}
	if err := SetState(ctx, tx, id, record.Failed); err != nil {
		return err
	}
	return Notify(ctx, tx, id)
}

const endReplaySQL = `
		update reprocessamento set estado = @state, resumo = @summary, resumo_msg = @missing::jsonb,
			terminado_em = clock_timestamp(),
			espera = null, espera_msg = null,
			condutor = null, condutor_ate = null, atualizado_em = clock_timestamp()
		where id = @replay`

// End moves a replay to Done or, if something is missing, to Partial.
func (s Keeper) End(ctx context.Context, tx pgx.Tx, run record.Replay, sum record.Summary) error {
	state := record.Done
	if len(sum.Missing) > 0 {
		state = record.Partial
	}
	_, err := tx.Exec(ctx, endReplaySQL, pgx.StrictNamedArgs{
		"replay": run.ID, "state": state, "summary": db.JSON(sum), "missing": query.MissingColumn(sum.Missing),
	})
	if err != nil {
		return fmt.Errorf("finish %s: %w", run.ID, err)
	}
	if err := s.judgeEnded(ctx, tx, run); err != nil {
		return err
	}
	return Notify(ctx, tx, run.ID)
}

// The summary holds the texts of what is missing; their codes are in a column beside it.
const amendSummarySQL = `update reprocessamento set resumo = $2, resumo_msg = $3::jsonb where id = $1`

// AmendSummary writes the summary of a replay that has ended or is about to end.
func AmendSummary(ctx context.Context, tx pgx.Tx, id string, sum record.Summary) error {
	if _, err := tx.Exec(ctx, amendSummarySQL, id, db.JSON(sum), query.MissingColumn(sum.Missing)); err != nil {
		return fmt.Errorf("account of %s: %w", id, err)
	}
	return nil
}

// ChangeState runs a person's command under the replay's row lock, if the replay is in one of the states from. It
// returns the replay as it is afterwards. asked names the command in a refusal.
func (s Keeper) ChangeState(ctx context.Context, id string, asked message.Message, from []record.State,
	command func(pgx.Tx, record.Replay) error,
) (record.Replay, error) {
	var after record.Replay
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		run, err := LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		if !slices.Contains(from, run.State) {
			return message.Wrap(asked, message.Wrap(message.IsInState(message.Word(run.State)), record.ErrState))
		}
		if err := command(tx, run); err != nil {
			return message.Wrap(asked, err)
		}
		if err := Notify(ctx, tx, id); err != nil {
			return err
		}
		after, err = query.ReadReplay(ctx, tx, id)
		return err
	})
	return after, err
}

// SetState moves a replay to another state. It also deletes the stored results of a cancelled replay, and the account
// of one that continues.
func SetState(ctx context.Context, tx pgx.Tx, id string, to record.State) error {
	if to == record.Cancelled {
		if _, err := tx.Exec(ctx, ForgetProjectionSQL, id); err != nil {
			return err
		}
	}
	if to == record.Running || to == record.Queued {
		if err := reactivateReplay(ctx, tx, id); err != nil {
			return err
		}
	}
	_, err := tx.Exec(ctx, `
		update reprocessamento set estado = $2, espera = null, espera_msg = null, atualizado_em = clock_timestamp(),
			terminado_em = case when $2 in ('concluido', 'parcial', 'falhou', 'cancelado') then clock_timestamp() end
		where id = $1`, id, to)
	return err
}

// Notify wakes every runner after a change of a replay. Runners also poll, so this only saves time.
func Notify(ctx context.Context, tx pgx.Tx, id string) error {
	_, err := tx.Exec(ctx, `select pg_notify('reprocessamento', $1)`, id)
	return err
}

// moveCheckpointSQL moves the checkpoint of a replay or live consumer to the end of its settled prefix. Only the first
// unfinished partition writes it, so the others do not wait for each other. A live consumer continues from its
// checkpoint, so that one passes the effects that wait.
const moveCheckpointSQL = `
	update reprocessamento_checkpoint progress set ultima_posicao = settled.posicao, atualizado_em = clock_timestamp()
	from (select least(coalesce(
		(select ultima_posicao from reprocessamento_particao where execucao_id = @run and not concluida
			order by particao limit 1),
		(select posicao_ate from reprocessamento_particao where execucao_id = @run
			order by particao desc limit 1)),
		(select min(posicao) - 1 from efeito_espera
			where execucao_id = @run and split_part(@run, '/', 1) <> 'ao-vivo')) as posicao) settled
	where progress.execucao_id = @run and progress.ultima_posicao <> settled.posicao`

// MoveCheckpoint updates the checkpoint that other programs read, after those of the partitions.
func MoveCheckpoint(ctx context.Context, tx pgx.Tx, id string) error {
	if _, err := tx.Exec(ctx, moveCheckpointSQL, pgx.StrictNamedArgs{"run": id}); err != nil {
		return fmt.Errorf("checkpoint of %s: %w", id, err)
	}
	return nil
}

// LockReplay reads a replay and locks its row until the transaction ends.
func LockReplay(ctx context.Context, tx pgx.Tx, id string) (record.Replay, error) {
	if _, err := tx.Exec(ctx, `select 1 from reprocessamento where id = $1 for update`, id); err != nil {
		return record.Replay{}, fmt.Errorf("replay %s: %w", id, err)
	}
	return query.ReadReplay(ctx, tx, id)
}

// judgeEnded records the verdicts that follow from the end of a replay. It runs in the transaction that ends it, so
// nobody sees an ended check without its verdict.
func (s Keeper) judgeEnded(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	if run.Mode == record.Apply {
		// A verdict must not keep an apply from ending. It stays open, and a runner repeats this and logs the error.
		_ = pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error { return check.AfterApply(ctx, tx, s.Reader, run.ID) })
		return nil
	}
	// An earlier version of the program may have queued the check without a row for its verdict.
	if err := check.Expect(ctx, tx, run.ID, record.Tolerance{}); err != nil {
		return err
	}
	return check.Judge(ctx, tx, s.Reader, run.ID)
}
