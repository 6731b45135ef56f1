package schedule

import (
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/schema/bilingual"
)

// Reader reads the times that a person types.
type Reader struct {
	Zone *time.Location // of times without an offset
	// MonthFirst says that the person may put the month first: 10/14/2026 is read, and 10/11/2026 refused. Otherwise
	// the day comes first.
	MonthFirst bool
}

func (r Reader) parse(text string) (when.Time, error) {
	order := when.DayFirst
	if r.MonthFirst {
		order = when.Evident
	}
	t, err := when.Parse([]byte(text), order, r.Zone)
	if err != nil {
		return t, fmt.Errorf("%q %w", text, err)
	}
	return t, nil
}

// Instant reads a day (its first instant), a local time, or an instant with an offset. It refuses a local time that a
// clock change skips or repeats: an offset makes it unique. day reports whether the text is a day.
func (r Reader) Instant(text string) (at time.Time, day bool, err error) {
	t, err := r.parse(text)
	if ahead := t.Reading.Sub(t.At); err == nil && ahead != 0 && t.At.Location() == time.UTC {
		t.At = t.At.In(time.FixedZone("", int(ahead/time.Second))) // it is stored and shown as typed
	}
	return t.At, t.Day, err
}

// Day reads a date.
func (r Reader) Day(text string) (Day, error) {
	t, err := r.parse(text)
	switch {
	case errors.Is(err, when.ErrOrder):
		return Day{}, err
	case !t.Day:
		return Day{}, bilingual.Errorf("%q is not a day like 2026-10-14", "%q não é um dia como 2026-10-14", text)
	}
	return dayOf(t.Reading, r.Zone), nil
}

// ParseDay reads a date such as 2026-10-14, or 14/10/2026.
func ParseDay(text string, zone *time.Location) (Day, error) { return Reader{Zone: zone}.Day(text) }

// ParseDuration reads a duration such as 30s, 5min, 1h30m or 7d. A day has 24 hours. Only zero needs no unit.
func ParseDuration(text string) (time.Duration, error) {
	d, err := when.Duration(text)
	if err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	return d, nil
}
