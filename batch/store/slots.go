package store

import (
	"context"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/slots"
)

// This file forwards to package internal/slots.

// FormerSchedules names the schedules that may be former names of one without slots.
func (s *Store) FormerSchedules(ctx context.Context, task string) (list []message.Message, err error) {
	return s.slotService().FormerSchedules(ctx, task)
}

// ErrAtWork says that a slot has to wait, because its task still runs.
var ErrAtWork = slots.ErrAtWork

// JobIsAlive selects a running job j whose process sent a heartbeat lately, or has just started the job.
const JobIsAlive = base.JobIsAlive

// TaskAtWork reports whether a task still runs for another slot, with its host and start. The caller must hold the
// claim of its own slot or the table lock, so that one of two concurrent callers sees the other.
func TaskAtWork(ctx context.Context, tx pgx.Tx, task string, slot time.Time) (by string, since time.Time, yes bool,
	err error,
) {
	return slots.TaskAtWork(ctx, tx, task, slot)
}

// EndSlot records the result of a slot.
func (s *Store) EndSlot(ctx context.Context, task string, slot time.Time, state schedule.State, detail message.Message,
	summary any,
) error {
	return s.slotService().EndSlot(ctx, task, slot, state, detail, summary)
}

// RunNow starts a schedule's task at once. It uses the slot that is due and did not run, or creates one. While the task
// runs it fails with [replay.ErrHeld], naming who started it. by is the caller's name.
func (s *Store) RunNow(ctx context.Context, entry Schedule, by string) (replay.Firing, error) {
	return s.slotService().RunNow(ctx, entry.forSlots(), by)
}

// Schedule is one entry of the configuration.
type Schedule struct {
	Name string
	// Spec has five cron fields, or a descriptor such as @every 5m.
	Spec string
	// Zone is the time zone of those fields.
	Zone *time.Location
	// Deadline says how late a missed slot is still run. 0 stands for an hour.
	Deadline time.Duration
	Task     Task
	// Queues says that the task queues a replay, and that the slot ends with it.
	Queues bool
	// Applies says that this replay is an apply.
	Applies bool
	// Handler names the handler of that apply. It is empty if this host knows none.
	Handler string
	// Sweeps says that the task sweeps.
	Sweeps bool
	// Reports says that the task reports the night.
	Reports bool
	// Watches has the handlers that the schedule's replays check.
	Watches []Watch
	// CheckDay is nil unless the schedule checks.
	CheckDay DayCheck
	// Tolerance is that of its checks. It is nil unless the task queues replays.
	Tolerance *replay.Tolerance
	// ScopeOf returns the scope of the replays that a slot queues. It is nil unless the task queues some.
	ScopeOf func(slot time.Time) replay.Scope
}

// forSlots returns the part of a schedule that decides about its slots.
func (s Schedule) forSlots() slots.Schedule {
	return slots.Schedule{
		Name: s.Name, Spec: s.Spec, Zone: s.Zone, Deadline: s.Deadline, Task: s.Task, Queues: s.Queues,
		Applies: s.Applies, Handler: s.Handler, ScopeOf: s.ScopeOf,
	}
}

// DayCheck queues a schedule's check of one handler and day, out of turn.
type DayCheck func(ctx context.Context, tx pgx.Tx, handler string, day schedule.Day) error

// Task is a schedule's action for a slot. It runs inside the transaction that claims the slot, and only writes the work
// to be done (a job, a queued replay).
type Task func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error)

// TakeOutcomeSQL stores a task's result in the transaction that claims its slot.
const TakeOutcomeSQL = base.TakeOutcomeSQL

// ClaimSlotSQL claims the slot $2 of the task $1 for the host $3. The host that inserts the row runs the slot.
const ClaimSlotSQL = slots.ClaimSlotSQL

// LastSlot returns the newest recorded slot that is due, or nil if there is none. ahead is the newest recorded slot
// that is not due yet, which was written while the database's clock was ahead. Such a slot is ignored until its time.
func LastSlot(ctx context.Context, db db.Querier, task string, now time.Time) (last, ahead *time.Time, err error) {
	return slots.LastSlot(ctx, db, task, now)
}

// Execer is a pool or a transaction.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

// NewestDue marks all due slots but the newest as missed, each with a row, and returns the newest (zero if none is due)
// and the number of missed ones.
func NewestDue(
	ctx context.Context, db Execer, entry Schedule, due iter.Seq[time.Time], host string,
) (newest time.Time, missed int64, err error) {
	return slots.NewestDue(ctx, db, entry.forSlots(), due, host)
}

// MissSlots marks slots that no host claimed as missed, and returns their number.
func MissSlots(ctx context.Context, db Execer, entry Schedule, missed []time.Time, host string) (int64, error) {
	return slots.MissSlots(ctx, db, entry.forSlots(), missed, host)
}

// UnmissSlots deletes the marks of slots that were marked missed while the database's clock was ahead.
func UnmissSlots(ctx context.Context, db Execer, s Schedule, now time.Time) error {
	return slots.UnmissSlots(ctx, db, s.forSlots(), now)
}

// PassSlots returns the slots that a pass has to deal with, oldest first. last is the newest recorded slot, or nil.
// Slots up to since were due before passes knew the schedule: the first takes only the newest inside the deadline.
func (s *Store) PassSlots(
	ctx context.Context, entry Schedule, last *time.Time, now time.Time,
) (due iter.Seq[time.Time], since time.Time, err error) {
	return s.slotService().PassSlots(ctx, entry.forSlots(), last, now)
}

// RunTask converts a panic of a task to a failure of its slot.
func RunTask(ctx context.Context, task Task, tx pgx.Tx, slot time.Time) (did schedule.Outcome, err error) {
	return slots.RunTask(ctx, task, tx, slot)
}

// SweepSchedule returns the task that sweeps.
func (s *Store) SweepSchedule(name string) Task {
	return s.slotService().SweepSchedule(name)
}

// ReportSchedule returns the task that reports the 24 hours before a slot to each target.
func (s *Store) ReportSchedule(targets []string) Task {
	return s.slotService().ReportSchedule(targets)
}

// OweDay stores what a failed slot was to apply, so that its day stays in the status.
func OweDay(ctx context.Context, tx pgx.Tx, entry Schedule, slot time.Time) error {
	return slots.OweDay(ctx, tx, entry.forSlots(), slot)
}

// ApplyDay queues a schedule's apply of a day whose slot was missed or has failed. It refuses any other day.
func (s *Store) ApplyDay(ctx context.Context, checks Checks, date string, request replay.Request) (
	schedule.Outcome, error,
) {
	return s.slotService().ApplyDay(ctx, slots.Checks(checks), date, request)
}

// CloseDays records that such a day needs no apply, or without a date that none does. It returns the dates.
func (s *Store) CloseDays(ctx context.Context, task, date, note string) ([]string, error) {
	return s.slotService().CloseDays(ctx, task, date, note)
}
