package status

import (
	"strconv"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
)

// ofOpen sums up a number over the open verdicts of each schedule; 0 for a schedule without any.
func ofOpen(s Status, number func(record.Verdict) float64) map[string]float64 {
	sums := map[string]float64{}
	for _, v := range s.Verdicts {
		var n float64
		if v.Open() && !v.Removed {
			n = number(v)
		}
		sums[v.Schedule] += n
	}
	return sums
}

// ofSchedules returns a metric with one value for each schedule that has verdicts.
func ofSchedules(name, help string, values func(Status) map[string]float64) metric {
	return newMetric(name, help, []string{"schedule"}, func(s Status, set func(float64, ...string)) {
		for schedule, n := range values(s) {
			set(n, schedule)
		}
	})
}

// openAmounts returns what the open verdicts are off by, for each schedule and currency. A schedule without any amount
// has 0 without a currency.
func openAmounts(s Status) map[[2]string]float64 {
	sums := map[[2]string]float64{}
	hasAmount := map[string]bool{}
	for _, v := range s.Verdicts {
		for _, off := range v.Left.AmountsOff() {
			if v.Open() && !v.Removed && off.Currency != money.UnknownCurrency {
				size, _ := strconv.ParseFloat(v.Measure.In(off.Currency).Scaled(off.Absolute), 64)
				sums[[2]string{v.Schedule, off.Currency}] += size
				hasAmount[v.Schedule] = true
			}
		}
	}
	for _, v := range s.Verdicts {
		if !hasAmount[v.Schedule] {
			sums[[2]string{v.Schedule, ""}] = 0
		}
	}
	return sums
}

// faults are the values of the label "what".
var faults = map[string]func(record.Verdict) float64{
	"missing":           func(v record.Verdict) float64 { return float64(v.Left.Missing) },
	"other-value":       func(v record.Verdict) float64 { return float64(v.Left.OtherValue) },
	"wrong-state":       func(v record.Verdict) float64 { return float64(v.Left.Wrong) },
	"absent-state":      func(v record.Verdict) float64 { return float64(v.Left.Absent) },
	"failures":          func(v record.Verdict) float64 { return float64(v.Left.Failures) },
	"unwanted":          func(v record.Verdict) float64 { return float64(v.Left.Unwanted) },
	"unexplained-state": func(v record.Verdict) float64 { return float64(v.Left.Unexplained) },
	"empty-day":         func(v record.Verdict) float64 { return float64(min(v.Left.Usual, 1)) },
}

var checkMetrics = []metric{
	ofSchedules("checks_open", "Checks whose finding is neither repaired nor acknowledged.",
		func(s Status) map[string]float64 { return ofOpen(s, func(record.Verdict) float64 { return 1 }) }),
	newMetric("check_findings", "What the open checks found.", []string{"schedule", "what"},
		func(s Status, set func(float64, ...string)) {
			for what, count := range faults {
				for schedule, n := range ofOpen(s, count) {
					set(n, schedule, what)
				}
			}
		}),
	newMetric("check_amount",
		"Sum of the open checks' differences in each currency, without signs; in whole units if their scale is known.",
		[]string{"schedule", "currency"}, func(s Status, set func(float64, ...string)) {
			for labels, sum := range openAmounts(s) {
				set(sum, labels[:]...)
			}
		}),
	newMetric("check_affected_timestamp_seconds", "Time of the first and last event of open checks.",
		[]string{"schedule", "event"}, func(s Status, set func(float64, ...string)) {
			first, last := map[string]int64{}, map[string]int64{}
			for _, v := range s.Verdicts { // by day
				if !v.Open() || v.Removed || v.Left.First == nil || v.Left.Last == nil {
					continue
				}
				if _, seen := first[v.Schedule]; !seen {
					first[v.Schedule] = v.Left.First.Unix()
				}
				last[v.Schedule] = v.Left.Last.Unix()
			}
			for schedule := range first {
				set(float64(first[schedule]), schedule, "first")
				set(float64(last[schedule]), schedule, "last")
			}
		}),
	ofSchedules("check_lag_events", "Checked events that the live consumer has not reached yet.",
		func(s Status) map[string]float64 {
			lag := map[string]float64{}
			for _, v := range s.Verdicts {
				lag[v.Schedule] += float64(v.Left.Lag)
			}
			return lag
		}),
}
