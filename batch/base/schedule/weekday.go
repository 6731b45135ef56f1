package schedule

import (
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// upToSeven matches a weekday 7, or a range that ends with it. It captures the range's first day, and the step.
var upToSeven = lazy.Regexp(`(?i)^(?:0*([0-7])-|(sun|mon|tue|wed|thu|fri|sat)-)?0*7(?:/(0*[1-9][0-9]{0,8}))?$`)

var weekdayNames = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// withSundayAsZero rewrites a schedule's weekday 7, which is Sunday in a crontab, but unknown to robfig/cron.
func withSundayAsZero(spec string) string {
	const weekdayField = 4
	fields := strings.Fields(spec)
	if len(fields) != weekdayField+1 {
		return spec
	}
	var items []string
	for item := range strings.SplitSeq(fields[weekdayField], ",") {
		items = append(items, weekdaysOf(item)...)
	}
	fields[weekdayField] = strings.Join(items, ",")
	return strings.Join(fields, " ")
}

// weekdaysOf lists the days of an item that reaches 7. It leaves every other item to the parser, also a faulty one.
func weekdaysOf(item string) (days []string) {
	const sunday = 7
	match := upToSeven().FindStringSubmatch(item)
	if match == nil {
		return []string{item}
	}
	first := sunday
	if number, err := strconv.Atoi(match[1]); err == nil {
		first = number
	} else if match[2] != "" {
		first = slices.Index(weekdayNames, strings.ToLower(match[2]))
	}
	step, _ := strconv.Atoi(match[3]) // An item without a step gives 0.
	for day := first; day <= sunday; day += max(step, 1) {
		days = append(days, strconv.Itoa(day%sunday))
	}
	return days
}
