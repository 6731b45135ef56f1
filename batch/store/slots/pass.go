package slots

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/robfig/cron/v3"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record/timetable"
)

const (
	passesSinceSQL = `select (select desde from passada_agenda where tarefa = $1)`
	// Of concurrent first passes, all get the instant of one: slots of "@every" are counted from it.
	firstPassSQL = `
		insert into passada_agenda (tarefa, desde) values ($1, $2)
		on conflict (tarefa) do update set desde = passada_agenda.desde returning desde`
)

// PassSlots returns the slots that a pass has to deal with, oldest first. last is the newest recorded slot, or nil.
// Slots up to since were due before passes knew the schedule: the first takes only the newest inside the deadline.
func (s Scheduler) PassSlots(
	ctx context.Context, entry timetable.Schedule, last *time.Time, now time.Time,
) (due iter.Seq[time.Time], since time.Time, err error) {
	spec, err := schedule.Parse(entry.Spec)
	if err != nil {
		return nil, since, err
	}
	known, err := passesSince(ctx, roundtrip.Unprepared(s.Pool), entry)
	if err != nil {
		return nil, since, err
	}
	// An instant in the future was written while the database's clock was ahead.
	if known != nil && !known.After(now) {
		since = *known
	} else {
		since = now.Add(-cmp.Or(entry.Deadline, time.Hour))
		newest := since
		for slot := range schedule.Due(spec, entry.Zone, since, now) {
			since = newest
			newest = slot
		}
	}
	if known == nil {
		if err := s.Pool.QueryRow(ctx, firstPassSQL, entry.Name, since).Scan(&since); err != nil {
			return nil, since, fmt.Errorf("first pass of %s: %w", entry.Name, err)
		}
	}
	return distinctSlots(entry, spec, schedule.Due(spec, entry.Zone, *cmp.Or(last, &since), now)), since, nil
}

// passesSince returns the time since which passes have run a schedule, or nil if none has.
func passesSince(ctx context.Context, q db.Querier, s timetable.Schedule) (since *time.Time, err error) {
	if err := q.QueryRow(ctx, passesSinceSQL, s.Name).Scan(&since); err != nil {
		return nil, fmt.Errorf("passes of %s: %w", s.Name, err)
	}
	return since, nil
}

// distinctSlots leaves out each slot whose work the next one does too: one sweep or report stands for all, and the
// slots of one day replay the same events. Between two passes those are not missed, since nothing was meant to run
// them.
func distinctSlots(s timetable.Schedule, spec cron.Schedule, due iter.Seq[time.Time]) iter.Seq[time.Time] {
	day := func(slot time.Time) string { return schedule.DayOfSlot(spec, s.Zone, slot).String() }
	return func(yield func(time.Time) bool) {
		var held time.Time
		for slot := range due {
			if !held.IsZero() && s.Queues && day(held) != day(slot) && !yield(held) {
				return
			}
			held = slot
		}
		if !held.IsZero() {
			yield(held)
		}
	}
}
