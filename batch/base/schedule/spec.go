// Package schedule computes the slots of schedules in a time zone, and defines the states of a slot. It does not use a
// database.
package schedule

import (
	"iter"
	"math/bits"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/schema/bilingual"
)

var specParser = cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor)

// Parse reads a schedule: five fields, or a descriptor such as @every 5m. It refuses one that never fires, and a time
// zone in the text, which belongs in the entry.
func Parse(spec string) (s cron.Schedule, err error) {
	defer func() {
		if r := recover(); r != nil { // robfig/cron panics on a zone without fields
			err = bilingual.Errorf("schedule %q cannot be read", "a agenda %q não pode ser lida", spec)
		}
	}()
	if strings.HasPrefix(spec, "TZ=") || strings.HasPrefix(spec, "CRON_TZ=") {
		return nil, bilingual.Errorf(
			"schedule %q: the zone does not belong in the spec: set zone",
			"agenda %q: o fuso não faz parte da spec: defina zone",
			spec,
		)
	}
	s, err = specParser.Parse(withSundayAsZero(spec))
	if err != nil {
		return nil, bilingual.Errorf("schedule %q: %w", "agenda %q: %w", spec, err)
	}
	if s.Next(time.Now()).IsZero() {
		return nil, bilingual.Errorf("schedule %q never fires", "a agenda %q nunca dispara", spec)
	}
	return s, nil
}

// Next returns the first slot after an instant.
//
// A schedule with given hours follows the wall clock of its zone: a slot in a skipped hour fires once, right after the
// jump; a slot in a repeated hour fires once. A schedule for every hour follows elapsed time and fires in each of the
// repeated hours.
func Next(s cron.Schedule, zone *time.Location, after time.Time) time.Time {
	wall, ok := onWallClock(s)
	if !ok {
		return s.Next(after.In(zone))
	}
	reading := when.OnWall(after.In(zone)).Add(-3 * time.Hour) // no change repeats more than three hours
	for {
		reading = wall.Next(reading)
		if reading.IsZero() {
			return reading
		}
		if slot := when.FirstAt(reading, zone); slot.After(after) {
			return slot
		}
	}
}

// onWallClock converts a schedule with given hours to one of readings, so that cron never sees a jump; ok is false for
// a schedule that follows elapsed time.
func onWallClock(s cron.Schedule) (wall cron.Schedule, ok bool) {
	spec, ok := s.(*cron.SpecSchedule)
	const everyHour = 1<<24 - 1
	if !ok || spec.Hour&everyHour == everyHour {
		return nil, false
	}
	readings := *spec
	readings.Location = time.UTC
	return &readings, true
}

// DayOfSlot returns the day of a slot. A skipped slot fires right after the jump, perhaps on the next date, but belongs
// to its original date.
func DayOfSlot(s cron.Schedule, zone *time.Location, slot time.Time) Day {
	wall, ok := onWallClock(s)
	if before := when.Offset(slot.Add(-1), zone); ok && before < when.Offset(slot, zone) {
		began := slot.UTC().Add(before) // the reading at which the jump began
		if reading := wall.Next(began.Add(-1)); !reading.IsZero() && reading.Before(when.OnWall(slot.In(zone))) {
			return dayOf(reading, zone)
		}
	}
	return DayOf(slot, zone)
}

// OnceADay reports whether a schedule has at most one slot on any date.
func OnceADay(s cron.Schedule) bool {
	spec, ok := s.(*cron.SpecSchedule)
	const hours, minutes = 1<<24 - 1, 1<<60 - 1
	return ok && bits.OnesCount64(spec.Hour&hours) == 1 && bits.OnesCount64(spec.Minute&minutes) == 1
}

// Due returns the due slots after since, oldest first.
func Due(s cron.Schedule, zone *time.Location, since, now time.Time) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for slot := Next(s, zone, since); !slot.IsZero() && !slot.After(now); slot = Next(s, zone, slot) {
			if !yield(slot) {
				return
			}
		}
	}
}
