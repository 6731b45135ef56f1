package when

import (
	"fmt"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// longest exceeds every spelling of a time, in bytes.
const longest = 128

const (
	afterDate = `(?:(?:,? at |,? às |[ ,T]+)(.+))?$`
	monthName = `(\pL{3,9})\.?`
	between   = `(?: de |, |[ /-])`
)

var (
	yearLast  = lazy.Regexp(`^(\d\d?)([/.-])(\d\d?)[/.-](\d{4})` + afterDate)
	yearFirst = lazy.Regexp(`^(\d{4})[/.-](\d\d?)[/.-](\d\d?)` + afterDate)
	basic     = lazy.Regexp(`^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d.*)$`)
	weekday   = lazy.Regexp(`^(?i:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? `)
	// The clock stands before the year in PostgreSQL's own style and in the output of date(1).
	clockInside = lazy.Regexp(`^(\w+ \w+) (\d\d?:.+) (\d{4})( .+)?$`)
	dayAndName  = lazy.Regexp(`^(\d\d?)` + between + monthName + between + `(\d{4})` + afterDate)
	nameAndDay  = lazy.Regexp(`^` + monthName + ` (\d\d?),? (\d{4})` + afterDate)
	yearless    = lazy.Regexp(`^(\d\d?/\d\d?(/\d\d)?|\d\d? [A-Z][a-z]{2}|\d\d?:\d\d(:\d\d)?)( |$)`)
)

// respell writes a time so that it begins like 2026-10-14.
func respell(raw []byte, order Order) ([]byte, error) {
	if len(raw) > longest {
		return nil, errNoTime
	}
	text := strings.Join(strings.Fields(string(raw)), " ") // also the narrow space that ICU puts before PM
	if m := yearLast().FindStringSubmatch(text); m != nil {
		if order == Evident && m[2] == "." { // no locale puts the month first with dots
			order = DayFirst
		}
		month, day, err := order.arrange(m[1], m[3])
		return spell(m[4], month, day, m[5]), err
	}
	if m := yearFirst().FindStringSubmatch(text); m != nil {
		return spell(m[1], m[2], m[3], m[4]), nil
	}
	if m := basic().FindStringSubmatch(text); m != nil {
		return spell(m[1], m[2], m[3], strings.Join(m[4:], ":")), nil
	}
	text = clockInside().ReplaceAllString(weekday().ReplaceAllString(text, ""), "$1 $3 $2$4")
	if m := dayAndName().FindStringSubmatch(text); m != nil {
		return spell(m[3], monthOf(m[2]), m[1], m[4]), nil
	}
	if m := nameAndDay().FindStringSubmatch(text); m != nil {
		return spell(m[3], monthOf(m[1]), m[2], m[4]), nil
	}
	if yearless().MatchString(text) {
		return nil, errNoYear
	}
	return nil, errNoTime
}

func spell(year, month, day, rest string) []byte {
	return fmt.Appendf(nil, "%s-%02s-%02s %s", year, month, day, rest)
}

// arrange tells month from day in the first two numbers of a date.
func (o Order) arrange(first, second string) (month, day string, err error) {
	a, _ := strconv.Atoi(first) // both are digits
	b, _ := strconv.Atoi(second)
	switch {
	case a > 12 && b > 12:
		return "", "", errNoTime
	case o == Unknown, o == Evident && a <= 12 && b <= 12 && a != b:
		return "", "", ErrOrder
	case o == DayFirst && b > 12:
		return "", "", errMonthFirst
	case o == MonthFirst && a > 12:
		return "", "", errDayFirst
	case o == MonthFirst, b > 12:
		return first, second, nil
	}
	return second, first, nil
}

var months = strings.Fields(`january february march april may june july august september october november december
	janeiro fevereiro março abril maio junho julho agosto setembro outubro novembro dezembro`)

// monthOf returns the number of the month whose name begins so; "0" if there is none.
func monthOf(name string) string {
	name = strings.ToLower(name)
	for i, month := range months {
		if strings.HasPrefix(month, name) {
			return strconv.Itoa(i%12 + 1)
		}
	}
	return "0"
}
