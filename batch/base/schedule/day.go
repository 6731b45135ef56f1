package schedule

import (
	"time"

	"reprise.dev/reprise/batch/base/when"
)

// Day is a date in a zone. It lasts from the first instant of the date to the first instant of the next one, so
// consecutive days always meet: where midnight is skipped, the day begins at the end of the jump. A date that a zone
// skipped altogether is an empty day.
type Day struct {
	date time.Time // midnight, as a reading
	zone *time.Location
}

// DayOf returns the day of an instant in a zone.
func DayOf(t time.Time, zone *time.Location) Day { return dayOf(when.OnWall(t.In(zone)), zone) }

func dayOf(reading time.Time, zone *time.Location) Day {
	return Day{date: time.Date(reading.Year(), reading.Month(), reading.Day(), 0, 0, 0, 0, time.UTC), zone: zone}
}

// Add returns the day so many dates later.
func (d Day) Add(days int) Day { return Day{date: d.date.AddDate(0, 0, days), zone: d.zone} }

// Start returns the first instant of the day.
func (d Day) Start() time.Time { return d.At(0) }

// At returns the first instant of the day at which its clocks show this time since midnight, or more.
func (d Day) At(sinceMidnight time.Duration) time.Time {
	return when.FirstAt(d.date.Add(sinceMidnight), d.zone)
}

// DayBefore returns the start of the day that ends at t, such that daily periods leave no gap: the same time on the
// clocks of the day before, and at least 24 hours earlier.
func DayBefore(t time.Time, zone *time.Location) time.Time {
	from := when.FirstAt(when.OnWall(t.In(zone)).AddDate(0, 0, -1), zone)
	if whole := t.Add(-24 * time.Hour); whole.Before(from) {
		return whole.In(zone)
	}
	return from
}

// Window returns the day as [from, to).
func (d Day) Window() (from, to time.Time) { return d.Start(), d.Add(1).Start() }

// String returns the date, as 2026-10-14.
func (d Day) String() string { return d.date.Format(time.DateOnly) }
