package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/robfig/cron/v3"

	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/slots"
	"reprise.dev/reprise/ledger/sleep"
)

// fireSchedules claims slots and runs their tasks until ctx ends, on any number of hosts: a slot is a row, and the host
// that inserts it runs it.
func (r *Runner) fireSchedules(ctx context.Context, schedules []timetable.Schedule) <-chan struct{} {
	var group sync.WaitGroup
	for _, s := range schedules {
		group.Go(func() { r.fireLoop(ctx, s) })
	}
	done := make(chan struct{})
	go func() { group.Wait(); close(done) }()
	return done
}

func (r *Runner) fireLoop(ctx context.Context, s timetable.Schedule) {
	spec, err := schedule.Parse(s.Spec)
	if err != nil {
		r.log.Error("schedule", "name", s.Name, "error", err)
		return
	}
	for ctx.Err() == nil {
		wait := time.Second
		now, err := r.store.Now(ctx)
		if err == nil {
			if !r.leavesSchedule(ctx, runRole, s) {
				err = r.fireDue(ctx, s, spec, now)
			}
			// The database's clock decides what is due. Waits are short because timers are monotonic: after a
			// suspension a long one would end late.
			wait = min(max(schedule.Next(spec, s.Zone, now).Sub(now), 50*time.Millisecond), 15*time.Second)
		}
		if err != nil && ctx.Err() == nil {
			r.log.Warn("schedule", "name", s.Name, "error", err)
		}
		sleep.For(ctx, wait)
	}
}

// leavesSchedule reports whether a process with a role started earlier and defines a schedule differently.
func (r *Runner) leavesSchedule(ctx context.Context, role string, s timetable.Schedule) bool {
	return r.leavesTo(ctx, role, record.OfSchedule(s.Name),
		"a host that started earlier defines this schedule differently: that host runs it")
}

// fireDue runs the newest due slot that no host has claimed, and marks older ones as missed. While the task still runs,
// the newest slot waits and runs afterwards.
func (r *Runner) fireDue(ctx context.Context, s timetable.Schedule, spec cron.Schedule, now time.Time) error {
	deadline := s.Deadline
	if deadline == 0 {
		deadline = time.Hour
	}
	since, err := r.lastSlot(ctx, s, now)
	if err != nil {
		return err
	}
	if since == nil { // a new schedule starts now
		first, _ := r.firstSeen.LoadOrStore(s.Name, now)
		since = new(first.(time.Time))
	}
	slot, missed, err := slots.NewestDue(ctx, r.pool, s, schedule.Due(spec, s.Zone, *since, now), r.engine.Host())
	if missed > 0 {
		r.log.Error("schedule slots missed", "name", s.Name, "slots", missed, "before", slot.In(s.Zone))
	}
	if err != nil || slot.IsZero() {
		return err
	}
	if now.Sub(slot) <= deadline {
		if s.Queues && r.replaced != nil && r.replaced(ctx) {
			sleep.For(ctx, time.Second)
			return nil
		}
		if _, err := r.fire(ctx, s, slot, now); !errors.Is(err, slots.ErrAtWork) {
			return err
		}
		return nil
	}
	_, err = r.miss(ctx, s, slot)
	return err
}

// miss marks a slot as missed. The outcome is empty if another host has the slot.
func (r *Runner) miss(ctx context.Context, s timetable.Schedule, slot time.Time) (schedule.Outcome, error) {
	if n, err := slots.MissSlots(ctx, r.pool, s, []time.Time{slot}, r.engine.Host()); n == 0 {
		return schedule.Outcome{}, err
	}
	r.log.Error("schedule slot missed", "name", s.Name, "slot", slot.In(s.Zone))
	r.pingSlot(s.Name, schedule.Missed)
	return schedule.Outcome{State: schedule.Missed, Detail: message.Missed()}, nil
}

// lastSlot returns the newest recorded slot that is due; nil if there is none. It ignores slots in the
// future, which were written while the database's clock was ahead.
func (r *Runner) lastSlot(ctx context.Context, s timetable.Schedule, now time.Time) (*time.Time, error) {
	last, ahead, err := slots.LastSlot(ctx, roundtrip.Unprepared(r.pool), s.Name, now)
	if err != nil {
		return nil, err
	}
	if _, said := r.othersSaid.LoadOrStore(record.OfSchedule(s.Name), true); last == nil && !said {
		former, err := r.store.FormerSchedules(ctx, s.Name)
		if err != nil {
			return nil, err
		}
		for _, why := range former {
			r.log.Warn("a schedule may have been renamed", "why", why)
		}
	}
	if ahead != nil {
		if said, _ := r.aheadSaid.Swap(s.Name, *ahead); said != *ahead {
			r.log.Error("slots in the future: the database's clock was ahead; look at what they did with \"reprise schedule list\"",
				"name", s.Name, "newest", ahead.In(s.Zone), "now", now.In(s.Zone))
		}
		if err := slots.UnmissSlots(ctx, r.pool, s, now); err != nil {
			return nil, err
		}
		if last, _, err = slots.LastSlot(ctx, r.pool, s.Name, now); err != nil {
			return nil, err
		}
	}
	return last, nil
}

// fire claims a slot and runs its task. The outcome is empty if another host has the slot.
func (r *Runner) fire(ctx context.Context, s timetable.Schedule, slot, now time.Time) (schedule.Outcome, error) {
	var failure error
	var did schedule.Outcome
	err := pgx.BeginFunc(ctx, r.pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, slots.ClaimSlotSQL, s.Name, slot, r.engine.Host(), schedule.Running, nil, nil)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		if _, _, busy, err := slots.TaskAtWork(ctx, tx, s.Name, slot); err != nil || busy {
			return cmp.Or(err, slots.ErrAtWork) // frees the slot again
		}
		// The savepoint keeps the slot on record if the task fails.
		failure = pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) (err error) {
			did, err = slots.RunTask(ctx, s.Task, tx, slot)
			return err
		})
		if failure != nil {
			did = schedule.Outcome{State: schedule.Failed, Detail: message.Of(failure)}
		}
		if late := now.Sub(slot).Round(time.Second); late > time.Minute {
			did.Detail = message.Late(did.Detail, late)
		}
		err = slots.RecordOutcome(ctx, tx, s.Name, slot, did)
		if err != nil || failure == nil {
			return err
		}
		return slots.OweDay(ctx, tx, s, slot)
	})
	if err != nil {
		return schedule.Outcome{}, fmt.Errorf("fire %s of %s: %w", s.Name, slot.Format(time.RFC3339), err)
	}
	if s.Queues && did.State == schedule.Done {
		r.pingSlot(s.Name, schedule.Running)
	} else {
		r.pingSlot(s.Name, did.State)
	}
	if failure != nil {
		r.log.Error("scheduled task failed", "name", s.Name, "slot", slot.In(s.Zone), "error", failure)
	}
	return did, nil
}
