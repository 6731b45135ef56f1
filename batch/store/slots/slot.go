package slots

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/job"
)

// ErrAtWork says that a slot has to wait, because its task still runs.
var ErrAtWork = errors.New("at work")

// atWorkSQL finds the newest other slot of a task with an unfinished job: either not started, or worked by a process
// with a recent heartbeat. A dead or frozen process must not block the next sweep. It starts from the jobs, because few
// are unfinished while slots are kept for ever.
var atWorkSQL = `
	select claimed.executor, claimed.reivindicado_em
	from ` + jobqueue.Jobs + ` job
	cross join lateral (
		select executor, previsto_para, reivindicado_em, estado from agenda_disparo
		where tarefa = @task and previsto_para = (job.args->>'previsto_para')::timestamptz limit 1) claimed
	where job.kind = @kind and` + jobqueue.IsOpen + `
	  and job.args->>'tarefa' = @task and claimed.previsto_para <> @own_slot and claimed.estado = 'executando'
	  and (job.state <> 'running' or` + jobqueue.IsAlive + `)
	order by claimed.previsto_para desc limit 1`

// TaskAtWork reports whether a task still runs for another slot, with its host and start. The caller must hold the
// claim of its own slot or the table lock, so that one of two concurrent callers sees the other.
func TaskAtWork(ctx context.Context, tx pgx.Tx, task string, slot time.Time) (by string, since time.Time, yes bool,
	err error,
) {
	sql, err := jobqueue.Locate(ctx, tx, atWorkSQL)
	if err != nil {
		return "", since, false, err
	}
	err = tx.QueryRow(ctx, sql, pgx.StrictNamedArgs{
		"task": task, "own_slot": slot,
		"kind": job.SweepArgs{}.Kind(),
	}).Scan(&by, &since)
	if db.IsNoRows(err) {
		return "", since, false, nil
	}
	if err != nil {
		return "", since, false, fmt.Errorf("is %s at work: %w", task, err)
	}
	return by, since, true, nil
}

const endSlotSQL = `
	update agenda_disparo set estado = $3, detalhe = $4::text, detalhe_msg = $5::jsonb, resumo = $6,
		terminado_em = clock_timestamp()
	where tarefa = $1 and previsto_para = $2`

// EndSlot records the result of a slot.
func (s Scheduler) EndSlot(ctx context.Context, task string, slot time.Time, state schedule.State,
	detail message.Message, summary any,
) error {
	text, coded := detail.Columns()
	_, err := s.Pool.Exec(ctx, endSlotSQL, task, slot, state, text, coded, db.JSON(summary))
	if err != nil {
		return fmt.Errorf("slot of %s: %w", task, err)
	}
	return nil
}

// RunNow starts a schedule's task at once. It uses the slot that is due and did not run, or creates one. While the task
// runs it fails with [record.ErrHeld], naming who started it. by is the caller's name.
func (s Scheduler) RunNow(ctx context.Context, entry timetable.Schedule, by string) (record.Firing, error) {
	spec, err := schedule.Parse(entry.Spec)
	if err != nil {
		return record.Firing{}, message.Wrap(message.RunningNow(entry.Name), fmt.Errorf("%w: %w", record.ErrUsage, err))
	}
	firing := record.Firing{Task: entry.Name, State: schedule.Running, Host: by}
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		// This waits for a concurrent claim of a slot, and then sees it.
		if _, err := tx.Exec(ctx, `lock table agenda_disparo in share row exclusive mode`); err != nil {
			return err
		}
		holder, since, busy, err := TaskAtWork(ctx, tx, firing.Task, time.Time{})
		if err != nil {
			return err
		}
		if busy {
			return message.Wrap(message.AtWork(holder, since), record.ErrHeld)
		}
		if err := tx.QueryRow(ctx, `select clock_timestamp()`).Scan(&firing.Slot); err != nil {
			return err
		}
		last, _, err := LastSlot(ctx, tx, firing.Task, firing.Slot)
		if err != nil {
			return err
		}
		if last != nil {
			due := schedule.Due(spec, entry.Zone, *last, firing.Slot)
			if since, err := passesSince(ctx, tx, entry); err != nil {
				return err
			} else if since != nil {
				due = distinctSlots(entry, spec, due)
			}
			newest, _, err := NewestDue(ctx, tx, entry, due, by)
			if err != nil {
				return err
			}
			if !newest.IsZero() {
				firing.Slot = newest
			}
		}
		if _, err := tx.Exec(ctx, ClaimSlotSQL, firing.Task, firing.Slot, by, firing.State, nil, nil); err != nil {
			return err
		}
		did, err := RunTask(context.WithValue(ctx, askedNow{}, true), entry.Task, tx, firing.Slot)
		if err != nil {
			return err
		}
		firing.State = did.State
		firing.Detail = did.Detail
		if firing.State == schedule.Running {
			return nil
		}
		return RecordOutcome(ctx, tx, firing.Task, firing.Slot, did)
	})
	if err != nil {
		return record.Firing{}, message.Wrap(message.RunningNow(entry.Name), err)
	}
	return firing, nil
}

// ClaimSlotSQL claims the slot $2 of the task $1 for the host $3. The host that inserts the row runs the slot.
const ClaimSlotSQL = `
	insert into agenda_disparo (tarefa, previsto_para, executor, estado, detalhe, detalhe_msg, terminado_em)
	values ($1, $2, $3, $4::text, $5::text, $6::jsonb, case when $4 <> 'executando' then clock_timestamp() end)
	on conflict (tarefa, previsto_para) do nothing`

const recordOutcomeSQL = `
	update agenda_disparo
	set estado = @state::text, detalhe = @text::text, detalhe_msg = @coded::jsonb,
		terminado_em = case when @state::text <> 'executando' then clock_timestamp() end
	where tarefa = @task and previsto_para = @slot`

// RecordOutcome stores a task's result in the transaction that claims its slot.
func RecordOutcome(ctx context.Context, tx pgx.Tx, task string, slot time.Time, did schedule.Outcome) error {
	text, coded := did.Detail.Columns()
	_, err := tx.Exec(ctx, recordOutcomeSQL, pgx.StrictNamedArgs{
		"task": task, "slot": slot, "state": did.State, "text": text, "coded": coded,
	})
	return err
}
