package revert

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// Progress says how far a revert is.
type Progress struct {
	// Orders counts the orders that the apply changed, and Restored those of them that are restored.
	Restored, Orders int64
	// Waiting says why the revert waits. It is empty otherwise.
	Waiting message.Message
}

// RevertWatched restores the rows of an apply, and returns how many it restored and how many it left alone. It passes
// its progress to watch after each batch and while it waits.
func (s Reverter) RevertWatched(ctx context.Context, id string, watch func(Progress)) (
	reverted, left int64, err error,
) {
	run, err := s.Replay(ctx, id)
	if err != nil {
		return 0, 0, err
	}
	handler, err := s.Handlers.Get(run.Handler)
	if err != nil {
		return 0, 0, err
	}
	reverting := &revertRun{Env: s.Env, id: id, watch: watch}
	finished := []record.State{record.Done, record.Partial, record.Failed, record.Cancelled, record.Paused}
	_, err = s.replays.ChangeState(ctx, id, message.Reverting(id), finished, func(tx pgx.Tx, r record.Replay) error {
		return reverting.beginRevert(ctx, tx, r, handler)
	})
	if err != nil {
		return 0, 0, err
	}
	watch(reverting.progress)
	if err := accepted.StoreBeforeWriting(ctx, s.Pool, handler, reverting.table); err != nil {
		return 0, 0, err
	}
	stay, err := reverting.restoreRows(ctx)
	if err == nil {
		err = reverting.endRevert(ctx, stay)
	}
	if err != nil {
		return reverting.progress.Restored, 0, message.Wrap(message.Reverting(id), cmp.Or(ctx.Err(), err))
	}
	return reverting.progress.Restored, max(reverting.progress.Orders-reverting.progress.Restored, 0), nil
}

const (
	changedSQL = `
		select count(*), count(*) > count(antes_versao) from reprocessamento_diff
		where execucao_id = $1
			and (antes, antes_versao, antes_estado) is distinct from (depois, depois_versao, depois_estado)`

	// Setting revertido_em withdraws the unsent effects, and adds a record to the chain of decisions.
	beginRevertSQL = `
		update reprocessamento
		set revertido_em = clock_timestamp(), revertido_por = session_user, atualizado_em = clock_timestamp(),
			revertendo = true, revertidos = case when revertendo then revertidos else 0 end,
			espera = null, espera_msg = null
		where id = @apply returning revertido_em, revertidos`
	endRevertSQL = `
		update reprocessamento
		set revertido_em = clock_timestamp(), revertendo = false, espera = null, espera_msg = null,
			atualizado_em = clock_timestamp()
		where id = @apply`

	// unburySQL takes back an apply's tombstones. The keys @stay could not be restored, and keep theirs.
	unburySQL = `
		with anteriores as (
			update estado_apagado set versao = antes_versao, antes_versao = null, execucao_id = null
			where execucao_id = @apply and antes_versao is not null and chave not in (select unnest(@stay::text[]))
		)
		delete from estado_apagado
		where execucao_id = @apply and antes_versao is null and chave not in (select unnest(@stay::text[]))`
)

// revertRun is one run of a revert. An interrupted revert takes several.
type revertRun struct {
	*base.Env
	id    string
	table *state.Table
	// began tells this run from a later one, which takes over.
	began    time.Time
	progress Progress
	watch    func(Progress)
}

// beginRevert ends the apply and withdraws its effects, before any row is restored. The caller holds the replay's row
// lock.
func (r *revertRun) beginRevert(ctx context.Context, tx pgx.Tx, apply record.Replay, handler replay.Handler) (
	err error,
) {
	if apply.Mode != record.Apply {
		return message.Wrap(message.ChangedNothing(), record.ErrState)
	}
	if handler.State() == nil {
		return message.Wrap(message.NoState(handler.Name()), record.ErrState)
	}
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	if apply.State == record.Paused && apply.PlannedAt != nil {
		sum, err := lifecycle.SummarizeStopped(ctx, tx, apply)
		if err != nil {
			return err
		}
		if err := errors.Join(lifecycle.AmendSummary(ctx, tx, r.id, sum),
			lifecycle.SetState(ctx, tx, r.id, record.Partial)); err != nil {
			return err
		}
	}
	// If the replay is resumed, it writes its states again.
	if err := lifecycle.StartOver(ctx, tx, r.id); err != nil {
		return err
	}
	// The table is read anew, because the revert must respect today's columns and foreign keys.
	r.table, err = state.Read(ctx, tx, handler.Name(), *handler.State())
	if err != nil {
		return err
	}
	// Planning checks the role's rights, so that a revert which cannot write does not begin.
	if _, err := tx.Exec(ctx, "explain "+r.table.RevertSome, r.id, []string{}); err != nil {
		return err
	}
	var created bool
	if err := tx.QueryRow(ctx, changedSQL, r.id).Scan(&r.progress.Orders, &created); err != nil {
		return err
	}
	if hidden := r.table.HiddenReferrer(created); hidden != "" {
		return message.Refuse(message.HiddenReferrer(hidden), record.ErrNotAllowed)
	}
	if _, err := tx.Exec(ctx, base.NameOriginSQL, r.Origin); err != nil {
		return err
	}
	if err := tx.QueryRow(ctx, beginRevertSQL, pgx.StrictNamedArgs{"apply": r.id}).Scan(&r.began,
		&r.progress.Restored); err != nil {
		return err
	}
	return check.AfterApply(ctx, tx, r.Reader, r.id)
}

// endRevert takes back the apply's tombstones, and records the revert with its count. stay are the keys that were not
// restored.
func (r *revertRun) endRevert(ctx context.Context, stay []string) error {
	return db.InTx(ctx, r.Pool, func(tx pgx.Tx) error {
		if err := r.holdReplay(ctx, tx); err != nil {
			return err
		}
		if err := write.Begin(ctx, tx, r.table); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, unburySQL, pgx.StrictNamedArgs{"apply": r.id, "stay": stay}); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, base.NameOriginSQL, r.Origin); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, endRevertSQL, pgx.StrictNamedArgs{"apply": r.id}); err != nil {
			return err
		}
		return errors.Join(check.AfterApply(ctx, tx, r.Reader, r.id), lifecycle.Notify(ctx, tx, r.id))
	})
}

const holdRevertSQL = `select from reprocessamento where id = $1 and revertendo and revertido_em = $2 for no key update`

// holdReplay locks the replay's row for a transaction of this run. It fails if the apply was resumed, or reverted
// again.
func (r *revertRun) holdReplay(ctx context.Context, tx pgx.Tx) error {
	tag, err := tx.Exec(ctx, holdRevertSQL, r.id, r.began)
	if err == nil && tag.RowsAffected() == 0 {
		return message.Refuse(message.RevertOvertaken(), record.ErrHeld)
	}
	return err
}

// Revert restores the state from before an apply, for orders that still have the applied state and to which nobody
// has added anything. It returns how many it restored and how many it left alone.
// Effects that were sent cannot be undone; those that were not are withdrawn. A paused apply ends as partial.
//
// It works in short batches under the apply's throttle, and tries a locked row again until ctx ends. If it is
// interrupted, the restored orders stay so, and the next call goes on with the others.
func (s Reverter) Revert(ctx context.Context, id string) (reverted, left int64, err error) {
	return s.RevertWatched(ctx, id, func(Progress) {})
}
