// Package when is the one reader of times and durations, for files, flags, forms and the configuration. It guesses
// nothing: not the order of day and month, a zone, a year or a unit. General libraries (araddon/dateparse) do, and
// time.Parse takes an abbreviation that it does not know for UTC.
//
// An error continues a sentence that begins with the text: `"14/10" has no year`.
package when

import (
	"bytes"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Order is that of day and month in a date like 03/10/2026.
type Order int

// The orders.
const (
	Unknown Order = iota // such dates are refused
	DayFirst
	MonthFirst
	Evident // whichever fits, unless both do and differ
)

// Errors for which callers have a remedy of their own.
var (
	ErrOrder = bilingual.New(
		"may begin with the day or with the month: write the year first, like 2026-10-14",
		"pode começar com o dia ou com o mês: escreva o ano primeiro, como 2026-10-14")
	ErrNoZone = bilingual.New(
		"has no zone; name the one it was written in", "não tem fuso; diga em qual foi escrito")
	ErrClockChange = bilingual.New("the clocks change", "o relógio muda")
)

var (
	errNoTime = bilingual.New(
		"is not a time: write 2026-10-14, 2026-10-14T09:30 or 2026-10-14T09:30:00-03:00",
		"não é uma data: escreva 2026-10-14, 2026-10-14T09:30 ou 2026-10-14T09:30:00-03:00")
	errNoYear = bilingual.New(
		"has no year of four digits: write it like 2026-10-14T09:30",
		"não tem um ano de quatro dígitos: escreva como 2026-10-14T09:30")
	errOffset = bilingual.New(
		"does not end in Z or an offset like -03:00", "não termina em Z nem em uma diferença como -03:00")
	errMonthFirst = bilingual.New(
		"has the month first, where the day is expected", "tem o mês primeiro, onde se espera o dia")
	errDayFirst = bilingual.New(
		"has the day first, where the month is expected", "tem o dia primeiro, onde se espera o mês")
)

// Time is what a text says.
type Time struct {
	At  time.Time
	Day bool // the text is a date of the caller's zone, and At its first instant
	Cut bool // digits below the nanosecond were cut
	// Reading is date and time as written, as if they were UTC.
	Reading time.Time
}

// Parse reads a date or a time. One without an offset belongs to zone, which may be nil.
func Parse(text []byte, order Order, zone *time.Location) (Time, error) {
	text = bytes.TrimSpace(text)
	w, err := scan(text)
	if err != nil {
		if text, err = respell(text, order); err != nil {
			return Time{}, err
		}
		if w, err = scan(text); err != nil {
			return Time{}, err
		}
	}
	t := Time{Cut: w.cut, Reading: w.reading}
	if !w.clock && zone != nil {
		t.At = FirstAt(w.reading, zone)
		// On the day of a clock change, either offset names the day.
		if t.Day = w.fits(t.At) || w.fits(FirstAt(w.reading.AddDate(0, 0, 1), zone).Add(-1)); t.Day {
			return t, nil
		}
	}
	t.At, err = w.in(zone)
	return t, err
}

// written is a time before its zone is applied.
type written struct {
	reading      time.Time
	offset       time.Duration
	abbreviation string // of a zone, such as EDT
	clock, cut   bool
	hasOffset    bool
}

// fits reports whether the offset or abbreviation, if there is one, is that of t.
func (w *written) fits(t time.Time) bool {
	name, seconds := t.Zone()
	if w.hasOffset {
		return w.offset == time.Duration(seconds)*time.Second
	}
	return w.abbreviation == "" || w.abbreviation == name
}

func (w *written) in(zone *time.Location) (time.Time, error) {
	switch {
	case w.hasOffset:
		return w.reading.Add(-w.offset), nil
	case w.abbreviation != "":
		return w.abbreviated(zone)
	case zone == nil:
		return time.Time{}, ErrNoZone
	}
	at := FirstAt(w.reading, zone)
	switch {
	case !OnWall(at).Equal(w.reading):
		return at, bilingual.Errorf(
			"did not exist in %s (%w): write it with its offset, like 2026-10-14T02:30:00-03:00",
			"não existiu em %s (%w): escreva com a diferença do UTC, como 2026-10-14T02:30:00-03:00",
			zone, ErrClockChange)
	case Ambiguous(at, zone):
		return at, bilingual.Errorf(
			"happened twice in %s (%w): write it with its offset, like 2026-10-14T02:30:00-03:00",
			"aconteceu duas vezes em %s (%w): escreva com a diferença do UTC, como 2026-10-14T02:30:00-03:00",
			zone, ErrClockChange)
	}
	return at, nil
}

// abbreviated accepts only the zone's own abbreviation: CST is Chicago, Havana and Shanghai.
func (w *written) abbreviated(zone *time.Location) (time.Time, error) {
	if zone != nil {
		for _, away := range [...]time.Duration{-furthest, furthest} {
			at := w.reading.Add(-Offset(w.reading.Add(away), zone)).In(zone)
			if OnWall(at).Equal(w.reading) && w.fits(at) {
				return at, nil
			}
		}
	}
	return time.Time{}, bilingual.Errorf(
		"ends in %s: name a zone that has this abbreviation on that date, or write an offset like -03:00",
		"termina em %s: indique um fuso que tenha essa sigla nessa data, ou escreva uma diferença como -03:00",
		w.abbreviation)
}
