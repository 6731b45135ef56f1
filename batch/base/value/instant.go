package value

import (
	"bytes"
	"errors"
	"strconv"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"

	"reprise.dev/reprise/batch/base/when"
)

// Plausible years of an event; others indicate a wrong unit or format.
const (
	firstYear = 1970
	lastYear  = 2200
)

var (
	FirstMicro = time.Date(firstYear, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
	EndMicro   = time.Date(lastYear+1, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
)

// Instant is a time with PostgreSQL's precision.
type Instant struct {
	Micros int64 // since 1970, UTC
	Cut    bool  // digits below the microsecond were cut
}

// ParseInstant reads 2026-10-14T12:30:05.12-03:00, and the other usual spellings that leave no doubt about day and
// month. A time without an offset belongs to zone, and is rejected if that is nil. A date is its first instant.
func ParseInstant(text []byte, zone *time.Location) (Instant, *Fault) {
	return Dates("").Instant(text, zone)
}

// Dates is the order of day and month in times like 14/10/2026 12:30.
type Dates string

// The orders of day and month. Without one, such times are rejected: 01/02/2026 is two days.
const (
	DayFirst   Dates = "day-first"
	MonthFirst Dates = "month-first"
)

// Instant reads a time as [ParseInstant] does, and in its order also 14/10/2026 12:30, as spreadsheets write times.
func (d Dates) Instant(text []byte, zone *time.Location) (Instant, *Fault) {
	order := when.Unknown
	switch d {
	case DayFirst:
		order = when.DayFirst
	case MonthFirst:
		order = when.MonthFirst
	}
	t, err := when.ParseCell(text, order, zone)
	switch {
	case err == nil:
		return checked(text, Instant{t.At.UnixMicro(), t.Cut || t.At.Nanosecond()%1000 != 0})
	case errors.Is(err, when.ErrOrder):
		return Instant{}, &Fault{Code: CodeTime, Reason: bilingual.Errorf(
			"%q begins with the day or with the month; say which (--dates day-first or month-first)",
			"%q começa com o dia ou com o mês; diga qual (--dates day-first ou month-first)",
			Excerpt(text),
		).Because(when.ErrOrder)}
	case bareNumber().Match(text):
		return Instant{}, NumberForTime(text)
	case errors.Is(err, when.ErrNoZone):
		return Instant{}, Faultf(CodeNoZone, "%q %w (--zone)", "%q %w (--zone)", Excerpt(text), err)
	}
	return Instant{}, Faultf(CodeTime, "%q %w", "%q %w", Excerpt(text), err)
}

var (
	bareNumber = lazy.Regexp(`^\d{5,}([.,]\d+)?$`)
	serialDate = lazy.Regexp(`^\d{5}([.,]\d+)?$`)
)

// NumberForTime says what a number in the place of a time may be, and how to have it read.
func NumberForTime(text []byte) *Fault {
	if serialDate().Match(text) {
		return Faultf(CodeTime,
			"%q is not a time, but seems a spreadsheet's serial date: give that column a date format, and export again",
			"%q não é uma data, mas parece o número de série de uma planilha: formate a coluna como data, e exporte de novo",
			Excerpt(text))
	}
	return Faultf(CodeTime,
		`%q is not a time; if it counts since 1970, name its unit in a mapping (unit = "s", "ms" or "us")`,
		`%q não é uma data; se conta desde 1970, indique a unidade em um mapeamento (unit = "s", "ms" ou "us")`,
		Excerpt(text))
}

// checked rejects times outside of [firstYear] to [lastYear].
func checked(text []byte, at Instant) (Instant, *Fault) {
	if at.Micros < FirstMicro || at.Micros >= EndMicro {
		return Instant{}, Faultf(CodeTime,
			"%s is outside of the years %d to %d",
			"%s está fora dos anos %d a %d",
			Excerpt(text), firstYear, lastYear,
		)
	}
	return at, nil
}

// Units of a time as a number since 1970.
const (
	UnitSeconds = int64(time.Second / time.Microsecond)
	UnitMillis  = int64(time.Millisecond / time.Microsecond)
	UnitMicros  = int64(1)
)

// InstantOf reads such a number, which may have a fraction. With a wrong unit it falls outside of the plausible years.
func InstantOf(raw []byte, unit int64) (Instant, *Fault) {
	whole, fraction, broken := bytes.Cut(raw, []byte("."))
	n, err := strconv.ParseInt(string(whole), 10, 64)
	if err != nil || broken && (len(fraction) == 0 || len(bytes.Trim(fraction, "0123456789")) > 0) {
		return Instant{}, Faultf(CodeTime,
			"%s is not a number since 1970",
			"%s não é um número desde 1970",
			Excerpt(raw),
		)
	}
	if n > EndMicro/unit || n < 0 {
		return Instant{}, Faultf(CodeTime,
			"%s is outside of the years %d to %d: is the unit right?",
			"%s está fora dos anos %d a %d: a unidade está certa?",
			Excerpt(raw),
			firstYear, lastYear,
		)
	}
	if at := (Instant{Micros: n * unit}); at.Micros >= plausibleMicro {
		for _, digit := range fraction {
			unit /= 10
			at.Micros += int64(digit-'0') * unit
			at.Cut = at.Cut || unit == 0 && digit != '0'
		}
		return checked(raw, at)
	}
	return Instant{}, Faultf(CodeTime,
		"%s would be in %d: is the unit right?",
		"%s seria em %d: a unidade está certa?",
		Excerpt(raw),
		time.UnixMicro(n*unit).UTC().Year(),
	)
}

// plausibleMicro is earlier than any event of a format that counts since 1970; seconds misread as milliseconds give an
// earlier time.
var plausibleMicro = time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()
