package provider

import (
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/schema/bilingual"
)

// hours is the daily period for calls, on the clock of a zone. If until is before from, it spans midnight. The zero
// value is always.
type hours struct {
	text        string
	from, until time.Duration // since midnight
	zone        *time.Location
}

// parseHours reads "08:00-20:00"; "" is always.
func parseHours(text, zoneName string) (hours, error) {
	if text == "" {
		return hours{}, nil
	}
	zone, err := schedule.Zone(zoneName)
	if err != nil {
		return hours{}, bilingual.Errorf("zone %q: not a time zone", "zone %q: não é um fuso horário", zoneName)
	}
	a, b, _ := strings.Cut(text, "-")
	from, err1 := timeOfDay(a)
	until, err2 := timeOfDay(b)
	if err1 != nil || err2 != nil || from == until || from == 24*time.Hour {
		return hours{}, bilingual.Errorf("hours %q: write them like 08:00-20:00", "hours %q: escreva como 08:00-20:00", text)
	}
	return hours{text, from, until, zone}, nil
}

func timeOfDay(s string) (time.Duration, error) {
	s = strings.TrimSpace(s)
	if s == "24:00" {
		return 24 * time.Hour, nil
	}
	t, err := time.Parse("15:04", s)
	if err != nil {
		return 0, err
	}
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute, nil
}

// open reports whether calls are allowed now, and if not, when they are again. It follows the wall clock, also on days
// with a clock change.
func (h hours) open(now time.Time) (bool, time.Time) {
	if h.text == "" {
		return true, time.Time{}
	}
	now = now.In(h.zone)
	clock := sinceMidnight(now)
	inside := clock >= h.from && clock < h.until
	if h.from > h.until {
		inside = clock >= h.from || clock < h.until
	}
	if inside {
		return true, time.Time{}
	}
	today := schedule.DayOf(now, h.zone)
	opening := today.At(h.from)
	if !opening.After(now) {
		opening = today.Add(1).At(h.from)
	}
	return false, opening
}

func sinceMidnight(t time.Time) time.Duration {
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute +
		time.Duration(t.Second())*time.Second + time.Duration(t.Nanosecond())
}
