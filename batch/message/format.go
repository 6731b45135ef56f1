package message

import (
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Commands, the dashboard and reports write all times and durations with the functions of this file.

// Layout says which parts of an instant are written.
type Layout int

// The layouts. Flags and forms read those with a year back; the others are for narrow places.
const (
	DateSecond  Layout = iota // 2026-10-14 09:30:05 -03
	DateMinute                // 2026-10-14 09:30 -03
	DateOnly                  // 2026-10-14 -03
	ShortSecond               // 14 Oct 09:30:05 -03
	ShortMinute               // 14 Oct 09:30 -03
	ClockSecond               // 09:30:05 -03
	ClockMinute               // 09:30 -03
	BareDay                   // 14 Oct
	BareSecond                // 09:30:05
	BareMinute                // 09:30
)

var layouts = [...]bilingual.Text{
	DateSecond:  {"2006-01-02 15:04:05 MST", "02/01/2006 15:04:05 MST"},
	DateMinute:  {"2006-01-02 15:04 MST", "02/01/2006 15:04 MST"},
	DateOnly:    {"2006-01-02 MST", "02/01/2006 MST"},
	ShortSecond: {"02 Jan 15:04:05 MST", "02/01 15:04:05 MST"},
	ShortMinute: {"02 Jan 15:04 MST", "02/01 15:04 MST"},
	ClockSecond: {"15:04:05 MST", "15:04:05 MST"},
	ClockMinute: {"15:04 MST", "15:04 MST"},
	BareDay:     {"02 Jan", "02/01"},
	BareSecond:  {"15:04:05", "15:04:05"},
	BareMinute:  {"15:04", "15:04"},
}

// Format writes an instant in a zone; with nil, in its own.
func (y Layout) Format(t time.Time, l Language, zone *time.Location) string {
	if zone != nil {
		t = t.In(zone)
	}
	return t.Format(layouts[y][l])
}

// Duration writes a duration as flags and the configuration take it, in every language: 1.5s, 1m30s, 36h, 3d4h.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	if d.Abs() < 2*day {
		return inHours(d)
	}
	text := strconv.FormatInt(int64(d/day), 10) + "d"
	if rest := (d % day).Abs().Truncate(time.Millisecond); rest > 0 {
		text += inHours(rest)
	}
	return text
}

// Took is Duration for a measured one, without the digits that are noise.
func Took(d time.Duration) string {
	if d.Abs() < time.Minute {
		return Duration(d.Round(10 * time.Millisecond))
	}
	return Duration(d.Round(time.Second))
}

// inHours returns 1h30m where Go writes 1h30m0s. Stored texts and JSON have this form.
func inHours(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Separators returns the separators of thousands and of decimals.
func Separators(l Language) (thousands, decimal string) {
	if l == Portuguese {
		return ".", ","
	}
	return ",", "."
}

// Group inserts the separators of thousands into a whole number.
func Group(number string, l Language) string {
	digits, negative := strings.CutPrefix(number, "-")
	separator, _ := Separators(l)
	var b strings.Builder
	if negative {
		b.WriteByte('-')
	}
	for i, d := range digits {
		if i > 0 && (len(digits)-i)%3 == 0 {
			b.WriteString(separator)
		}
		b.WriteRune(d)
	}
	return b.String()
}
