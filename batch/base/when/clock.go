package when

import (
	"sort"
	"time"
)

// A reading is the wall-clock time of a zone, stored as if it were UTC. Transitions are found by comparing offsets:
// Go's ZoneBounds also reports instants without a transition, such as the end of a leap year.

// OnWall returns the wall-clock reading of an instant in its own zone.
func OnWall(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
}

// furthest exceeds every offset from UTC.
const furthest = 16 * time.Hour

// Offset returns how far the clocks of a zone are ahead of UTC at an instant.
func Offset(t time.Time, zone *time.Location) time.Duration {
	_, seconds := t.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}

// FirstAt returns the first instant at which the clocks of a zone show a reading or a later one. For a skipped reading
// that is the end of the jump; for a repeated one, the first occurrence.
func FirstAt(reading time.Time, zone *time.Location) time.Time {
	begin := reading.Add(-furthest)
	before, after := Offset(begin, zone), Offset(reading.Add(furthest), zone)
	for _, o := range [...]time.Duration{before, after} {
		if at := reading.Add(-o); Offset(at, zone) == o {
			return at.In(zone)
		}
	}
	jump := sort.Search(int(2*furthest/time.Second), func(s int) bool {
		return Offset(begin.Add(time.Duration(s)*time.Second), zone) != before
	})
	return begin.Truncate(time.Second).Add(time.Duration(jump) * time.Second).In(zone)
}

// Ambiguous reports whether a clock change repeats the local time of an instant.
func Ambiguous(t time.Time, zone *time.Location) bool {
	now := Offset(t, zone)
	for _, away := range [...]time.Duration{-furthest, furthest} {
		o := Offset(t.Add(away), zone)
		if o != now && Offset(t.Add(now-o), zone) == o {
			return true
		}
	}
	return false
}
