package text

import (
	"math"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
)

// None is shown for missing values.
const None = "—"

// Int writes a whole number with thousands separators.
func (p *Printer) Int(n int64) string { return p.Digits(strconv.FormatInt(n, 10)) }

// Digits groups a whole number that may exceed 64 bits; other text is returned clean.
func (p *Printer) Digits(s string) string {
	sign, digits := "", s
	if strings.HasPrefix(s, "-") {
		sign, digits = "-", s[1:]
	}
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return Clean(s)
	}
	return sign + message.Group(digits, p.Language)
}

// Compact writes a count in few columns: 987, 12.3k, 4.5M.
func (p *Printer) Compact(n int64) string {
	f := math.Abs(float64(n))
	for _, u := range []struct {
		at   float64
		name string
	}{{1e12, "T"}, {1e9, "G"}, {1e6, "M"}, {1e4, "k"}} {
		if f >= u.at {
			div := u.at
			if u.name == "k" {
				div = 1e3
			}
			return p.Decimal(math.Trunc(float64(n)/div*10)/10, 1) + u.name
		}
	}
	return p.Int(n)
}

// Decimal writes a fraction with so many places.
func (p *Printer) Decimal(f float64, places int) string {
	s := strconv.FormatFloat(f, 'f', places, 64)
	whole, frac, _ := strings.Cut(s, ".")
	_, point := message.Separators(p.Language)
	out := p.Digits(whole)
	if frac != "" {
		out += point + frac
	}
	return out
}

// Percent writes a share between 0 and 100 %, or None if the whole is 0.
func (p *Printer) Percent(part, whole int64) string {
	if whole <= 0 {
		return None
	}
	if part >= whole {
		return "100%"
	}
	f := min(max(float64(part)/float64(whole)*100, 0), 100)
	if f > 99.9 {
		f = 99.9 // 100 % means complete
	}
	return p.Decimal(math.Floor(f*10)/10, 1) + "%"
}

// Share is Percent in few columns, without a fraction.
func (p *Printer) Share(part, whole int64) string {
	if whole <= 0 {
		return None
	}
	return p.Int(max(0, min(part*100/whole, 100))) + "%"
}

// Change writes the relative change from before to after; None without a base.
func (p *Printer) Change(before *int64, after int64) string {
	if before == nil || *before == 0 {
		return None
	}
	f := (float64(after) - float64(*before)) / math.Abs(float64(*before)) * 100
	s := p.Decimal(f, 1) + "%"
	if math.Abs(f) >= 1e6 {
		s = p.Compact(int64(max(min(f, 1e17), -1e17))) + "%"
	}
	if f > 0 {
		s = "+" + s
	}
	return s
}

// Bytes writes a size.
func (p *Printer) Bytes(n int) string {
	switch {
	case n >= 1<<30:
		return p.Decimal(float64(n)/(1<<30), 1) + " GB"
	case n >= 1<<20:
		return p.Decimal(float64(n)/(1<<20), 1) + " MB"
	case n >= 1<<10:
		return p.Decimal(float64(n)/(1<<10), 1) + " kB"
	}
	return p.Int(int64(n)) + " B"
}

func (p *Printer) instant(t time.Time, y message.Layout) string {
	return y.Format(t, p.Language, p.Zone)
}

// Time writes an instant to the second, with its zone.
func (p *Printer) Time(t time.Time) string { return p.instant(t, message.DateSecond) }

// Minute writes an instant to the minute, with its zone.
func (p *Printer) Minute(t time.Time) string { return p.instant(t, message.DateMinute) }

// Day writes a day, with its zone.
func (p *Printer) Day(t time.Time) string { return p.instant(t, message.DateOnly) }

// Short writes an instant without its year, with its zone; seconds only if it has some.
func (p *Printer) Short(t time.Time) string {
	if t.Second() != 0 {
		return p.instant(t, message.ShortSecond)
	}
	return p.instant(t, message.ShortMinute)
}

// Clock writes the time of the day to the second, with its zone.
func (p *Printer) Clock(t time.Time) string { return p.instant(t, message.ClockSecond) }

// ShortClock writes the time of the day to the minute, with its zone.
func (p *Printer) ShortClock(t time.Time) string { return p.instant(t, message.ClockMinute) }

// TimeOfDay is ShortClock without the zone, for a place where the zone is known.
func (p *Printer) TimeOfDay(t time.Time) string { return p.instant(t, message.BareMinute) }

// Until writes the time until an instant as the difference of both clocks, which show whole minutes.
func (p *Printer) Until(at, now time.Time) string {
	return p.Age(at.Truncate(time.Minute).Sub(now.Truncate(time.Minute)))
}

// UTC writes an instant in UTC, the same in every language.
func (p *Printer) UTC(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.999999Z") }

// TimeOr is Time, or None.
func (p *Printer) TimeOr(t *time.Time) string {
	if t == nil || t.IsZero() {
		return None
	}
	return p.Time(*t)
}

// Duration writes a length of time to the second: 7s, 1m30s, 1h2m3s.
func (p *Printer) Duration(d time.Duration) string {
	return message.Duration(max(d, 0).Round(time.Second))
}

// Age writes a duration in few columns: <1m, 12m, 1h30m, 5h, 3d. It changes at most once a minute, to avoid needless
// drawing.
func (p *Printer) Age(d time.Duration) string {
	unit := 24 * time.Hour
	switch {
	case d < time.Minute:
		return "<" + p.Duration(time.Minute)
	case d < 2*time.Hour:
		unit = time.Minute
	case d < 48*time.Hour:
		unit = time.Hour
	}
	return p.Duration(d.Truncate(unit))
}

// Elapsed is Age with seconds in the first minute: 4s, 12m.
func (p *Printer) Elapsed(d time.Duration) string {
	if d < time.Minute {
		return p.Duration(d.Truncate(time.Second))
	}
	return p.Age(d)
}
