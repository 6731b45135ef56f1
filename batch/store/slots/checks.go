package slots

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// CheckEach returns the task that queues the replays of a slot, one for each handler.
func (s Scheduler) CheckEach(c timetable.Checks, requests func(slot time.Time) []record.Request) timetable.Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		return s.queueChecks(ctx, tx, c, requests(slot), s.queueForSlot)
	}
}

// CheckAgain queues checks beside any earlier ones of their days; an id that is taken gets a number.
func (s Scheduler) CheckAgain(ctx context.Context, checks timetable.Checks, requests []record.Request) (
	did schedule.Outcome, err error,
) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		// A check out of turn must not push out those that the schedule has queued.
		checks.Keep = 0
		did, err = s.queueChecks(ctx, tx, checks, requests, s.queueAgain)
		return err
	})
	return did, err
}

// CheckDay returns the [timetable.DayCheck] of a schedule. Its ids always have a number, since the day's slot may still
// come.
func (s Scheduler) CheckDay(checks timetable.Checks, requests func(schedule.Day) []record.Request) timetable.DayCheck {
	return func(ctx context.Context, tx pgx.Tx, handler string, day schedule.Day) error {
		for _, request := range requests(day) {
			h, err := s.Handlers.Get(request.Handler)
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
func (s Scheduler) queueChecks(ctx context.Context, tx pgx.Tx, checks timetable.Checks, requests []record.Request,
	queue func(context.Context, pgx.Tx, timetable.Checks, record.Request) (string, error),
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
		if err := lifecycle.KeepNewest(ctx, tx, checks.Schedule, checks.Keep*len(requests)); err != nil {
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
func (s Scheduler) queueCheck(ctx context.Context, tx pgx.Tx, checks timetable.Checks, request record.Request) (
	string, error,
) {
	request, err := s.replays.CompleteRequest(request)
	if err != nil {
		return "", err
	}
	rules := s.Rules
	if strings.HasSuffix(checks.Schedule, record.RotationSuffix) && request.Scope.From == nil {
		rules = base.SuppressKinds(rules, s.Kinds())
	}
	_, err = s.replays.InsertNew(ctx, tx, request, record.Replay{Rules: rules, Meaning: s.Meanings[request.Handler]})
	if errors.Is(err, record.ErrExists) {
		return "", message.Refuse(message.QueuedBefore(request.ID), record.ErrExists)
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
func (s Scheduler) queueForSlot(ctx context.Context, tx pgx.Tx, checks timetable.Checks, request record.Request) (
	string, error,
) {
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
func (s Scheduler) queueAgain(ctx context.Context, tx pgx.Tx, checks timetable.Checks, request record.Request) (
	_ string, err error,
) {
	request.ID, err = replayid.Free(ctx, tx, request.ID)
	if err != nil {
		return "", err
	}
	return s.queueCheck(ctx, tx, checks, request)
}
