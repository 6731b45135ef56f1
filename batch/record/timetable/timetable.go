// Package timetable describes the configured schedules: when each is due, what it does then, and which handlers it
// checks. The configuration makes these descriptions, and the store, the judge and the runner act on them.
package timetable

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
)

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
	Tolerance *record.Tolerance
	// ScopeOf returns the scope of the replays that a slot queues. It is nil unless the task queues some.
	ScopeOf func(slot time.Time) record.Scope
}

// Task is a schedule's action for a slot. It runs inside the transaction that claims the slot, and only writes the work
// to be done (a job, a queued replay).
type Task func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error)

// DayCheck queues a schedule's check of one handler and day, out of turn.
type DayCheck func(ctx context.Context, tx pgx.Tx, handler string, day schedule.Day) error

// Checks describes the replays of a schedule.
type Checks struct {
	Schedule  string
	Tolerance record.Tolerance
	// Omits says what the checks leave out. It is nil if they leave out nothing.
	Omits *record.Omissions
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
