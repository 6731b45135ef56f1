package exportfile

import (
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/events/decode"
)

// Some exports have the date and the time of day in columns of their own, and others have only a date.

var (
	clockName = lazy.Regexp(`^(send|sent|created|transaction|local)?(time|timeofday|hora|horario|zeit|uhrzeit|heure)$`)
	clockForm = lazy.Regexp(`^\d\d?:\d\d(:\d\d(\.\d+)?)?( ?[AaPp][Mm])?$`)
	dateSigns = lazy.Regexp(`^[^:]+[-/. ][^:]+[-/. ][^:T]+$`)
)

func isBareDate(text string) bool {
	_, isTime := instantInAnyOrder(text)
	return isTime && dateSigns().MatchString(text)
}

// cellsWhere returns the names and the texts of some cells of a line.
func cellsWhere(line gjson.Result, matches func(stem, text string) bool) (names, texts []string) {
	line.ForEach(func(name, cell gjson.Result) bool {
		if text := filledText(decode.Written(cell)); matches(heading.Stem(name.Str), text) {
			names = append(names, name.Str)
			texts = append(texts, text)
		}
		return true
	})
	return names, texts
}

// onlyDate returns the one column of a line that has a date. Among several, only a person can choose.
func onlyDate(line gjson.Result) string {
	names, _ := cellsWhere(line, func(_, text string) bool { return isBareDate(text) })
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// splitTime is a time that a line has in several cells.
type splitTime struct{ date, clock string }

// splitTimeOf completes a cell that has only a date, or only a time of day. For any other its date is empty.
func (x *export) splitTimeOf(line gjson.Result, text string) (parts splitTime) {
	take := func(matches func(stem, text string) bool) string {
		names, texts := cellsWhere(line, matches)
		if len(names) != 1 {
			return ""
		}
		x.useAsTimePart(names[0])
		return texts[0]
	}
	const longestPart = len("September 30, 2026")
	switch {
	case len(text) > longestPart:
		return parts
	case clockForm().MatchString(text):
		parts = splitTime{date: take(func(_, text string) bool { return isBareDate(text) }), clock: text}
	case isBareDate(text):
		isClock := func(stem, text string) bool {
			return clockName().MatchString(stem) && clockForm().MatchString(text)
		}
		parts = splitTime{date: text, clock: take(isClock)}
	}
	return parts
}

// useAsTimePart keeps a column from passing for unused, or for one that may show an outcome.
func (x *export) useAsTimePart(name string) {
	if !slices.Contains(x.timeParts, name) {
		x.read[gjson.Escape(name)] = true
		x.timeParts = append(x.timeParts, name)
	}
}

// FittingOrder is for a list of one day, whose dates do not show whether the day or the month comes first. It returns
// the only order under which the list fits the effects, or "".
func FittingOrder(fits func(value.Dates) bool) value.Dates {
	isDayFirst := fits(value.DayFirst)
	switch {
	case isDayFirst == fits(value.MonthFirst):
		return ""
	case isDayFirst:
		return value.DayFirst
	}
	return value.MonthFirst
}
