package store

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/slots"
)

// This file forwards the scheduled checks to package internal/slots.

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
	return s.slotService().CheckEach(slots.Checks(c), requests)
}

// CheckAgain queues checks beside any earlier ones of their days; an id that is taken gets a number.
func (s *Store) CheckAgain(ctx context.Context, checks Checks, requests []replay.Request) (
	did schedule.Outcome, err error,
) {
	return s.slotService().CheckAgain(ctx, slots.Checks(checks), requests)
}

// CheckDay returns the [DayCheck] of a schedule. Its ids always have a number, since the day's slot may still come.
func (s *Store) CheckDay(checks Checks, requests func(schedule.Day) []replay.Request) DayCheck {
	return s.slotService().CheckDay(slots.Checks(checks), requests)
}

// Recheck queues the day of an outdated check again, unless another runner has. It reports whether it did.
func (s *Store) Recheck(ctx context.Context, id string) (queued bool, err error) {
	return s.RecheckUnder(ctx, id, nil)
}

// RecheckUnder is [Store.Recheck] with the tolerance that the schedule has now. nil keeps that of the earlier check.
func (s *Store) RecheckUnder(ctx context.Context, id string, tolerance *replay.Tolerance) (queued bool, err error) {
	return s.slotService().RecheckUnder(ctx, id, tolerance)
}

// Redeploy deals with a handler's scheduled replays that were queued before an instant, with code that no runner has
// any more. One that has not begun takes this process's code. A check that has begun is cancelled, and is then
// outdated.
func (s *Store) Redeploy(ctx context.Context, handler string, before time.Time) (changed bool, err error) {
	return s.slotService().Redeploy(ctx, handler, before)
}

// QueueSchedule returns the task that queues a replay for each slot. A slot fails if the replay's id is taken.
func (s *Store) QueueSchedule(name string, request func(slot time.Time) replay.Request) Task {
	return s.CheckSchedule(name, request, replay.Tolerance{}, 0)
}

// CheckSchedule is [Store.QueueSchedule] with a tolerance for the verdicts of its simulations. Each slot removes the
// simulations before the newest keep, where [Store.Delete] would; 0 keeps all.
func (s *Store) CheckSchedule(name string, request func(time.Time) replay.Request, t replay.Tolerance, keep int) Task {
	return s.CheckEach(Checks{Schedule: name, Tolerance: t, Keep: keep},
		func(slot time.Time) []replay.Request { return []replay.Request{request(slot)} })
}
