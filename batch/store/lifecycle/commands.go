package lifecycle

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/store/internal/base"
)

// Pause stops a replay after the calls in flight. Its partitions keep their checkpoints.
func (s Keeper) Pause(ctx context.Context, id string) (record.Replay, error) {
	return s.ChangeState(ctx, id, message.Pausing(id), []record.State{record.Queued, record.Running},
		func(tx pgx.Tx, _ record.Replay) error {
			return SetState(ctx, tx, id, record.Paused)
		})
}

// Resume continues a paused, partial or failed replay from its checkpoints. limits, if not nil, replaces its limits;
// with four-eyes on, that takes another database role than the requester's.
func (s Keeper) Resume(ctx context.Context, id string, limits *record.Limits) (record.Replay, error) {
	run, err := s.ChangeState(ctx, id, message.Resuming(id),
		[]record.State{record.Paused, record.Partial, record.Failed},
		func(tx pgx.Tx, run record.Replay) error {
			if err := keepApproved(ctx, tx, id); err != nil {
				return err
			}
			if limits != nil {
				if err := s.changeLimits(ctx, tx, run, *limits); err != nil {
					return err
				}
			}
			to := record.Running
			if run.PlannedAt == nil {
				to = record.Queued
			}
			if run.State != record.Paused && run.PlannedAt != nil {
				if err := s.ReopenIncomplete(ctx, tx, run); err != nil {
					return err
				}
			}
			if err := SetState(ctx, tx, id, to); err != nil {
				return err
			}
			return s.EnqueueJobs(ctx, tx, run)
		})
	return run, s.RecordIfUnapproved(ctx, id, "retomar", err)
}

const (
	// rivalsSQL names the other applies of the same handler that hold positions of an apply.
	rivalsSQL = `
		select string_agg(other.id, ', ' order by other.id) from reprocessamento apply join reprocessamento other
			on other.id <> apply.id and other.manipulador = apply.manipulador and other.faixa && apply.faixa
		where apply.id = @replay and apply.modo = 'aplicar' and other.modo = 'aplicar'
			and other.estado in ('executando', 'pausado')`
	forgetEndSQL = `
		with adiante as (` + forgetAheadSQL + `)
		update reprocessamento set resumo = null, resumo_msg = null, erro = null, erro_msg = null, revertendo = false
		where id = $1`
)

// reactivateReplay deletes the account of a replay's earlier end, and ends its revert. It refuses if another apply has
// taken its positions since.
func reactivateReplay(ctx context.Context, tx pgx.Tx, id string) error {
	var rivals *string
	if err := tx.QueryRow(ctx, rivalsSQL, pgx.StrictNamedArgs{"replay": id}).Scan(&rivals); err != nil {
		return err
	}
	if rivals != nil {
		return message.Refuse(message.Overlap(*rivals), record.ErrHeld)
	}
	_, err := tx.Exec(ctx, forgetEndSQL, id)
	return err
}

// Cancel ends a replay that is not done for good, after the calls in flight. Its results stay, and the
// effects that it has not sent are withdrawn.
func (s Keeper) Cancel(ctx context.Context, id string) (record.Replay, error) {
	from := []record.State{record.Queued, record.Running, record.Paused, record.Partial, record.Failed}
	return s.ChangeState(ctx, id, message.Cancelling(id), from,
		func(tx pgx.Tx, r record.Replay) error { return CancelLocked(ctx, tx, r) })
}

// CancelLocked cancels a replay whose row the caller has locked.
func CancelLocked(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	// This may take long, because each waiting effect gets a record.
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	// A partial replay has its summary already.
	if run.PlannedAt != nil && run.State != record.Partial {
		sum, err := SummarizeStopped(ctx, tx, run)
		if err != nil {
			return err
		}
		if err := AmendSummary(ctx, tx, run.ID, sum); err != nil {
			return err
		}
	}
	if err := SetState(ctx, tx, run.ID, record.Cancelled); err != nil {
		return err
	}
	return debt.AtCancel(ctx, tx, run)
}

const (
	// The database records the change, and takes it as an approval if a second person makes it.
	setLimitsSQL = `update reprocessamento set limites = $2 where id = $1`
	whoLimitsSQL = `select session_user, exists (select from quatro_olhos where acao = 'aplicar')`
)

// changeLimits replaces the limits of an apply whose row the caller has locked.
func (s Keeper) changeLimits(ctx context.Context, tx pgx.Tx, apply record.Replay, to record.Limits) error {
	switch {
	case apply.Mode == record.Simulate:
		return message.Refuse(message.FixedLimits(), record.ErrNotAllowed)
	case to.Effects < 0:
		return message.Refuse(message.BadLimit(to.Effects), record.ErrUsage)
	case to == apply.Limits:
		return nil
	}
	var who string
	var hasDatabaseRule bool
	if err := tx.QueryRow(ctx, whoLimitsSQL).Scan(&who, &hasDatabaseRule); err != nil {
		return err
	}
	raises := apply.Limits.Effects > 0 && (to.Effects == 0 || to.Effects > apply.Limits.Effects)
	needsSecondPerson := hasDatabaseRule || (s.FourEyes && raises)
	if needsSecondPerson && apply.Simulation != "" && who == apply.RequestedBy {
		return base.OwnLimitError{Refusal: message.Refuse(message.OwnLimit(who), record.ErrNotAllowed)}
	}
	if _, err := tx.Exec(ctx, base.NameOriginSQL, s.Origin); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, setLimitsSQL, apply.ID, db.JSON(to))
	return err
}

const boundApplySQL = `
	select min(id) from reprocessamento where simulacao_id = $1 and estado not in ('concluido', 'cancelado')`

// keepApproved refuses to run a simulation again while an apply can still send by its results.
func keepApproved(ctx context.Context, tx pgx.Tx, id string) error {
	var apply *string
	if err := tx.QueryRow(ctx, boundApplySQL, id).Scan(&apply); err != nil {
		return fmt.Errorf("applies of %s: %w", id, err)
	}
	if apply != nil {
		return message.Refuse(message.BindsApply(*apply), record.ErrState)
	}
	return nil
}
