package slots

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/record/undonedays"
	"reprise.dev/reprise/schema/bilingual"
)

// owedSlot is a slot with what its apply was to cover. It has only its time if the schedule queues no apply.
type owedSlot struct {
	Slot    time.Time  `json:"slot"`
	Day     string     `json:"day,omitempty"`
	From    *time.Time `json:"since,omitempty"`
	To      *time.Time `json:"until,omitempty"`
	Handler string     `json:"handler,omitempty"`
	Types   []string   `json:"types,omitzero"`
}

// owedSlotsSQL reads a list of [owedSlot].
const owedSlotsSQL = `(
	select slot, day, case when day is not null then tstzrange(since, until) end as period, handler, types
	from jsonb_to_recordset(@slots::jsonb)
		listed(slot timestamptz, day date, since timestamptz, until timestamptz, handler text, types text[])) owed`

func owedSlots(s timetable.Schedule, slots ...time.Time) []owedSlot {
	list := make([]owedSlot, len(slots))
	for i, slot := range slots {
		// The driver truncates a time to microseconds, and the server would round the text.
		list[i].Slot = slot.Truncate(time.Microsecond)
		if !s.Applies || s.ScopeOf == nil {
			continue
		}
		scope := s.ScopeOf(slot)
		list[i].Day = schedule.DayOf(*scope.From, s.Zone).String()
		list[i].From = scope.From
		list[i].To = scope.To
		list[i].Handler = s.Handler
		list[i].Types = append([]string{}, scope.Types...)
	}
	return list
}

const oweDaySQL = `
	update agenda_disparo set dia = day, janela = period, manipulador = handler, tipos = types
	from ` + owedSlotsSQL + ` where tarefa = @task and previsto_para = slot`

// OweDay stores what a failed slot was to apply, so that its day stays undone.
func OweDay(ctx context.Context, tx pgx.Tx, entry timetable.Schedule, slot time.Time) error {
	_, err := tx.Exec(ctx, oweDaySQL, pgx.StrictNamedArgs{"task": entry.Name, "slots": db.JSON(owedSlots(entry, slot))})
	return err
}

// lockUndoneDays returns a schedule's undone days, or with a date only that one. It refuses if there is none. Of two
// people who answer the same day at once, the second waits and is refused.
func lockUndoneDays(ctx context.Context, tx pgx.Tx, task, date string) (dates []string, err error) {
	if _, err := tx.Exec(ctx, `lock table agenda_disparo in share row exclusive mode`); err != nil {
		return nil, err
	}
	days, err := undonedays.List(ctx, tx)
	if err != nil {
		return nil, err
	}
	for _, day := range days {
		if day.Schedule == task {
			dates = append(dates, day.Date)
		}
	}
	switch {
	case len(dates) == 0:
		return nil, bilingual.Errorf("schedule %q has no day left to apply",
			"o agendamento %q não tem nenhum dia por aplicar", task).Because(record.ErrState)
	case date == "":
		return dates, nil
	case !slices.Contains(dates, date):
		return nil, bilingual.Errorf("%q is no day that schedule %q has left to apply; the first is %s",
			"%q não é um dia que o agendamento %q tem por aplicar; o primeiro é %s",
			date, task, dates[0]).Because(record.ErrState)
	}
	return []string{date}, nil
}

// ApplyDay queues a schedule's apply of an undone day. It refuses any other day, since nobody has seen what that would
// send.
func (s Scheduler) ApplyDay(ctx context.Context, checks timetable.Checks, date string, request record.Request) (
	did schedule.Outcome, err error,
) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if _, err := lockUndoneDays(ctx, tx, checks.Schedule, date); err != nil {
			return err
		}
		checks.Keep = 0
		did, err = s.queueChecks(ctx, tx, checks, []record.Request{request}, s.queueAgain)
		return err
	})
	return did, err
}

const closeDaysSQL = `insert into agenda_decisao (tarefa, dia, nota) select $1, unnest($2::text[])::date, $3`

// CloseDays records a person's decision that an undone day needs no apply, and returns the dates. Without a date it
// closes all undone days of the schedule.
func (s Scheduler) CloseDays(ctx context.Context, task, date, note string) (dates []string, err error) {
	if strings.TrimSpace(note) == "" {
		return nil, bilingual.New("say why: --note", "diga por quê: --note").Because(record.ErrUsage)
	}
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		dates, err = lockUndoneDays(ctx, tx, task, date)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, closeDaysSQL, task, dates, note); err != nil {
			return fmt.Errorf("close days of %s: %w", task, err)
		}
		return nil
	})
	return dates, err
}
