package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/judge/check"
	"reprise.dev/reprise/batch/internal/replays/replayid"
	"reprise.dev/reprise/batch/internal/replays/scopesql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
)

// Checks describes the replays of a schedule.
type Checks struct {
	Schedule  string
	Tolerance replay.Tolerance
	// Omits says what the checks leave out. It is nil if they leave out nothing.
	Omits *replay.Omissions
	// Keep is the number of slots whose simulations stay. With 0, all stay.
	Keep int
}

// Watch is a handler that a schedule checks. Runners compare each new version of its code with the past.
type Watch struct {
	Handler string
	// Code is a digest of this process's version of the handler.
	Code string
	// Days says how far back a new version is compared.
	Days int
	Lag  time.Duration
	// RotateEvents is how many events a night the rotation of rows may read. 0 is the default, and -1 turns it off.
	RotateEvents int64
}

// CheckEach returns the task that queues the replays of a slot, one for each handler.
func (s *Store) CheckEach(c Checks, requests func(slot time.Time) []replay.Request) Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		return s.queueChecks(ctx, tx, c, requests(slot), s.queueForSlot)
	}
}

// CheckAgain queues checks beside any earlier ones of their days; an id that is taken gets a number.
func (s *Store) CheckAgain(ctx context.Context, checks Checks, requests []replay.Request) (
	did schedule.Outcome, err error,
) {
	err = db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		// A check out of turn must not push out those that the schedule has queued.
		checks.Keep = 0
		did, err = s.queueChecks(ctx, tx, checks, requests, s.queueAgain)
		return err
	})
	return did, err
}

// CheckDay returns the [DayCheck] of a schedule. Its ids always have a number, since the day's slot may still come.
func (s *Store) CheckDay(checks Checks, requests func(schedule.Day) []replay.Request) DayCheck {
	return func(ctx context.Context, tx pgx.Tx, handler string, day schedule.Day) error {
		for _, request := range requests(day) {
			h, err := s.handlers.Get(request.Handler)
			if err == nil && h.Name() == handler {
				request.ID = replayid.WithNumber(request.ID, 2)
				_, err = s.queueAgain(ctx, tx, checks, request)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// queueChecks queues each request with the given function, and then removes the schedule's oldest simulations.
func (s *Store) queueChecks(ctx context.Context, tx pgx.Tx, checks Checks, requests []replay.Request,
	queue func(context.Context, pgx.Tx, Checks, replay.Request) (string, error),
) (schedule.Outcome, error) {
	said := make([]message.Message, len(requests))
	for i, q := range requests {
		id, err := queue(ctx, tx, checks, q)
		if err != nil {
			return schedule.Outcome{}, err
		}
		said[i] = message.Queued(id)
	}
	if checks.Keep > 0 {
		if err := keepNewest(ctx, tx, checks.Schedule, checks.Keep*len(requests)); err != nil {
			return schedule.Outcome{}, err
		}
	}
	return schedule.DoneWith(message.Join(said)), nil
}

const (
	ofScheduleSQL = `update reprocessamento set agenda = $2 where id = $1`
	omitsSQL      = `update verificacao set omitido = $2::jsonb where execucao_id = $1 and removida_em is null`
)

// queueCheck queues one replay in the name of a schedule. It fails if the id is taken.
func (s *Store) queueCheck(ctx context.Context, tx pgx.Tx, checks Checks, request replay.Request) (string, error) {
	request, err := s.completeRequest(request)
	if err != nil {
		return "", err
	}
	rules := s.rules
	if strings.HasSuffix(checks.Schedule, replay.RotationSuffix) && request.Scope.From == nil {
		rules = suppressKinds(rules, s.Kinds())
	}
	_, err = s.insertNew(ctx, tx, request, replay.Replay{Rules: rules, Meaning: s.meanings[request.Handler]})
	if errors.Is(err, replay.ErrExists) {
		return "", message.Refuse(message.QueuedBefore(request.ID), replay.ErrExists)
	}
	if err == nil {
		_, err = tx.Exec(ctx, ofScheduleSQL, request.ID, checks.Schedule)
	}
	if err == nil {
		err = check.Expect(ctx, tx, request.ID, checks.Tolerance)
	}
	if err == nil && checks.Omits != nil {
		_, err = tx.Exec(ctx, omitsSQL, request.ID, db.JSON(checks.Omits))
	}
	return request.ID, err
}

// outOfTurnSQL reports whether a replay is a check of a schedule that none of the schedule's slots has queued.
const outOfTurnSQL = `
	select exists (
		select from reprocessamento checked
		where id = @replay and agenda = @schedule and modo = 'simular' and not exists (
			select from agenda_disparo slot
			where tarefa = @schedule and estado = 'concluido'
				and checked.criado_em between slot.reivindicado_em - interval '1 second' and slot.terminado_em))`

// askedNow marks the context of a task that a person runs, and who can be told that its day was checked already.
type askedNow struct{}

// queueForSlot queues the replay of a slot. If a person has had its day checked before, the slot checks it again
// instead of failing unattended.
func (s *Store) queueForSlot(ctx context.Context, tx pgx.Tx, checks Checks, request replay.Request) (string, error) {
	var wasOutOfTurn bool
	if err := tx.QueryRow(ctx, outOfTurnSQL,
		pgx.StrictNamedArgs{"replay": request.ID, "schedule": checks.Schedule}).Scan(&wasOutOfTurn); err != nil {
		return "", fmt.Errorf("earlier check %s: %w", request.ID, err)
	}
	if wasOutOfTurn && ctx.Value(askedNow{}) == nil {
		return s.queueAgain(ctx, tx, checks, request)
	}
	return s.queueCheck(ctx, tx, checks, request)
}

// queueAgain queues a check under the next free id, beside the earlier checks of its day.
func (s *Store) queueAgain(ctx context.Context, tx pgx.Tx, checks Checks, request replay.Request) (
	_ string, err error,
) {
	request.ID, err = replayid.Free(ctx, tx, request.ID)
	if err != nil {
		return "", err
	}
	return s.queueCheck(ctx, tx, checks, request)
}

const claimOutdatedSQL = `
	update verificacao set refazer = false where execucao_id = $1 and removida_em is null and refazer
	returning agenda, tolerancia, omitido - '{Kinds,Stateless,Changed}'::text[]`

// Recheck queues the day of an outdated check again, unless another runner has. It reports whether it did.
func (s *Store) Recheck(ctx context.Context, id string) (queued bool, err error) {
	return s.RecheckUnder(ctx, id, nil)
}

// RecheckUnder is [Store.Recheck] with the tolerance that the schedule has now. nil keeps that of the earlier check.
func (s *Store) RecheckUnder(ctx context.Context, id string, tolerance *replay.Tolerance) (queued bool, err error) {
	err = db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		run, err := LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		var checks Checks
		if err := tx.QueryRow(ctx, claimOutdatedSQL, id).Scan(&checks.Schedule, &checks.Tolerance,
			&checks.Omits); err != nil {
			return err
		}
		if tolerance != nil {
			checks.Tolerance = *tolerance
		}
		_, err = s.queueAgain(ctx, tx, checks, replay.Request{ID: id, Handler: run.Handler, Scope: run.Scope})
		return err
	})
	if db.IsNoRows(err) || errors.Is(err, replay.ErrNotFound) {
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
func (s *Store) Redeploy(ctx context.Context, handler string, before time.Time) (changed bool, err error) {
	list, err := query.SelectReplays(ctx, s.pool, scheduledSQL, handler, before)
	if err != nil {
		return false, err
	}
	for _, run := range list {
		moved := s.Mismatch(run)
		// An apply keeps its rules, and finishes what it has begun with the code that it had.
		follows := replay.OnlyCode(moved) && run.PlannedAt == nil
		if run.Mode == replay.Simulate {
			mayStartAnew := run.PlannedAt == nil || run.State != replay.Paused
			follows = slices.ContainsFunc(moved, replay.Difference.OfCode) && mayStartAnew
		}
		if !follows {
			continue
		}
		if served, err := s.hasRunner(ctx, run); err != nil {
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
func (s *Store) redeployReplay(ctx context.Context, run replay.Replay) error {
	if run.PlannedAt == nil {
		_, err := s.pool.Exec(ctx, renewSQL, pgx.StrictNamedArgs{
			"replay": run.ID, "meaning": db.JSON(s.meanings[run.Handler]), "rules": db.JSON(s.rules),
		})
		return err
	}
	if _, err := s.pool.Exec(ctx, redoSQL, run.ID); err != nil {
		return err
	}
	if _, err := s.Cancel(ctx, run.ID); err != nil {
		return err
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error { return check.Judge(ctx, tx, s.Reader, run.ID) })
}

// QueueIn queues a simulation in the caller's transaction, under an id that is free.
func (s *Store) QueueIn(ctx context.Context, tx pgx.Tx, request replay.Request) (_ replay.Replay, err error) {
	request.ID, err = replayid.Free(ctx, tx, request.ID)
	if err != nil {
		return replay.Replay{}, err
	}
	request, err = s.completeRequest(request)
	if err != nil {
		return replay.Replay{}, err
	}
	return s.insertNew(ctx, tx, request, replay.Replay{Rules: s.rules, Meaning: s.meanings[request.Handler]})
}
