package slots

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/lifecycle"
)

const claimOutdatedSQL = `
	update verificacao set refazer = false where execucao_id = $1 and removida_em is null and refazer
	returning agenda, tolerancia, omitido - '{Kinds,Stateless,Changed}'::text[]`

// RecheckUnder queues the day of an outdated check again, unless another runner has, and reports whether it did. A nil
// tolerance keeps that of the earlier check.
func (s Scheduler) RecheckUnder(ctx context.Context, id string, tolerance *record.Tolerance) (queued bool, err error) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		run, err := lifecycle.LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		var checks timetable.Checks
		if err := tx.QueryRow(ctx, claimOutdatedSQL, id).Scan(&checks.Schedule, &checks.Tolerance,
			&checks.Omits); err != nil {
			return err
		}
		if tolerance != nil {
			checks.Tolerance = *tolerance
		}
		_, err = s.queueAgain(ctx, tx, checks, record.Request{ID: id, Handler: run.Handler, Scope: run.Scope})
		return err
	})
	if db.IsNoRows(err) || errors.Is(err, record.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("check the day of %s again: %w", id, err)
	}
	return true, nil
}

const (
	scheduledSQL = query.SelectReplaysSQL + `
		where estado in ('enfileirado', 'executando', 'pausado') and agenda is not null and simulacao_id is null
			and manipulador = $1 and criado_em < $2`
	renewSQL = `
		update reprocessamento simulation set significado = @meaning::jsonb,
			politica = case when modo = 'simular' and not ` + scopesql.IsOfRotation + ` then @rules::jsonb
				else politica end,
			espera = null, espera_msg = null, atualizado_em = clock_timestamp()
		where id = @replay and planejado_em is null`
	redoSQL = `update verificacao set refazer = true where execucao_id = $1 and removida_em is null`
)

// Redeploy deals with a handler's scheduled replays that were queued before an instant, with code that no runner has
// any more. One that has not begun takes this process's code. A check that has begun is cancelled, and is then
// outdated.
func (s Scheduler) Redeploy(ctx context.Context, handler string, before time.Time) (changed bool, err error) {
	list, err := query.SelectReplays(ctx, s.Pool, scheduledSQL, handler, before)
	if err != nil {
		return false, err
	}
	for _, run := range list {
		moved := s.Mismatch(run)
		// An apply keeps its rules, and finishes what it has begun with the code that it had.
		follows := record.OnlyCode(moved) && run.PlannedAt == nil
		if run.Mode == record.Simulate {
			mayStartAnew := run.PlannedAt == nil || run.State != record.Paused
			follows = slices.ContainsFunc(moved, record.Difference.OfCode) && mayStartAnew
		}
		if !follows {
			continue
		}
		if served, err := s.replays.HasRunner(ctx, run); err != nil {
			return changed, err
		} else if served {
			continue
		}
		if err := s.redeployReplay(ctx, run); err != nil {
			return changed, fmt.Errorf("give %s the new code: %w", run.ID, err)
		}
		changed = true
	}
	return changed, nil
}

// redeployReplay gives this process's code to a replay that is not planned yet. It cancels any other, and marks its day
// to be checked again.
func (s Scheduler) redeployReplay(ctx context.Context, run record.Replay) error {
	if run.PlannedAt == nil {
		_, err := s.Pool.Exec(ctx, renewSQL, pgx.StrictNamedArgs{
			"replay": run.ID, "meaning": db.JSON(s.Meanings[run.Handler]), "rules": db.JSON(s.Rules),
		})
		return err
	}
	if _, err := s.Pool.Exec(ctx, redoSQL, run.ID); err != nil {
		return err
	}
	if _, err := s.replays.Cancel(ctx, run.ID); err != nil {
		return err
	}
	return db.InTx(ctx, s.Pool, func(tx pgx.Tx) error { return check.Judge(ctx, tx, s.Reader, run.ID) })
}
