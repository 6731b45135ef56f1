package when

import (
	"bytes"
	"fmt"
	"time"

	"reprise.dev/reprise/schema/lazy"
)

var (
	shortYear = lazy.Regexp(`^(\d\d?[/.-]\d\d?[/.-]|\d\d?-\pL{3}-)(\d\d)([ ,T].*)?$`)
	hourSign  = lazy.Regexp(`([ T]\d\d?)h(\d\d)(?:m(?:in)?)?( |$)`)
)

// ParseCell reads a time as [Parse] does, and also as spreadsheets shorten it: 14/10/26 12h30, 14-Oct-26. A year of two
// digits is one from 1970 to 2069.
func ParseCell(text []byte, order Order, zone *time.Location) (Time, error) {
	t, err := Parse(text, order, zone)
	if err == nil || len(text) > longest {
		return t, err
	}
	long := hourSign().ReplaceAll(bytes.TrimSpace(text), []byte("$1:$2$3"))
	if m := shortYear().FindSubmatch(long); m != nil {
		century := "20"
		if m[2][0] >= '7' {
			century = "19"
		}
		long = fmt.Appendf(nil, "%s%s%s%s", m[1], century, m[2], m[3])
	}
	return Parse(long, order, zone)
}

// Repeated returns the two instants of a time without an offset that a clock change repeats.
func Repeated(text []byte, zone *time.Location) (first, second time.Time, is bool) {
	w, err := scan(text)
	if err != nil || zone == nil || w.hasOffset || w.abbreviation != "" {
		return first, second, false
	}
	first = FirstAt(w.reading, zone)
	return first, first.Add(Repetition(w.reading, zone)), Ambiguous(first, zone) && OnWall(first).Equal(w.reading)
}

// Repetition returns how much later the clocks of a zone show a reading again; 0 if they do not.
func Repetition(reading time.Time, zone *time.Location) time.Duration {
	first := FirstAt(reading, zone)
	if !Ambiguous(first, zone) {
		return 0
	}
	return Offset(first, zone) - Offset(first.Add(furthest), zone)
}
