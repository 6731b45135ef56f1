package past

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// countRow adds a judged row to the result.
func (p *rangeWork) countRow(row *JudgedRow) {
	counts := p.countsOf(row.Event)
	*row.CountIn(&p.found.RowCounts)++
	if row.HasRow() {
		p.found.RowsMet++
	}
	// A person has declared decided values right, so the row says nothing about whether the handler is right.
	if isDecided, byHand := row.Event.StateDecided(); byHand {
		counts.Omitted.Overridden++
	} else if isDecided {
		counts.Omitted.Accepted++
	}
	if row.IsLag {
		counts.Omitted.Lag++
		if p.ListsKeys {
			p.found.Lagging = append(p.found.Lagging, row.OrderID)
		}
	}
	switch row.Outcome {
	case Wrong, Lacks:
		p.countWrongRow(row)
	case Skipped:
		p.found.Skipped = appendLimited(p.found.Skipped, row.DiffRow)
		p.found.SkippedN++
		counts.Omitted.Stateless++
	case Ahead:
		p.countRowAhead(row)
	case Stateless:
		counts.Omitted.Stateless++
	}
	// A row that is behind may have the right values by chance, and be wrong at its own version.
	isBehind := row.Standing == teamrows.Behind && *row.BeforeVersion != 0 && *row.BeforeVersion < *row.AfterVersion
	if slices.Contains([]RowOutcome{Wrong, Lacks, Skipped, Ahead, Failed}, row.Outcome) || row.Waits || isBehind {
		p.noteKey(row.OrderID)
	}
}

// CountIn returns the count to which the row belongs.
func (r *JudgedRow) CountIn(c *record.RowCounts) *int64 {
	return [...]*int64{
		Agrees: &c.Agree, Wrong: &c.Differ, Lacks: &c.Differ, Skipped: &c.Differ, Lags: &c.Lag, Ahead: &c.Ahead,
		Failed: &c.Failed, Elsewhere: &c.Elsewhere, Purged: &c.Purged, Marked: &c.Marked, Stateless: &c.Stateless,
	}[r.Outcome]
}

// HasRow reports whether the table is known to have the row.
func (r *JudgedRow) HasRow() bool {
	return r.BeforeVersion != nil || (r.Outcome == Agrees && !r.Event.Delete)
}

func (p *rangeWork) countRowAhead(row *JudgedRow) {
	p.found.Ahead = appendLimited(p.found.Ahead, record.RowAhead{Key: row.OrderID, Version: *row.BeforeVersion})
	if !row.IsOverdue {
		p.countsOf(row.Event).Omitted.Unexplained++
		return
	}
	example := change.Example{At: row.Event.At, Key: row.OrderID, Recorded: describeRow(row.BeforeState, row.Before)}
	p.addDifference(resultDifference{
		fault: record.FaultUnexplained, event: row.Event, examples: []change.Example{example}, isNotOfCode: true,
	})
}

// countWrongRow describes a row with a fault.
func (p *rangeWork) countWrongRow(judged *JudgedRow) {
	row := judged.DiffRow
	event := judged.Event
	p.found.Wrong = appendLimited(p.found.Wrong, row)
	p.found.WrongN++
	if p.ListsKeys {
		p.found.Rows = append(p.found.Rows, row)
	}
	hasVersion := judged.Outcome == Wrong
	// A row of version 0 is from before its consumer wrote versions, so a deploy may have made its values differ.
	isUnversioned := !hasVersion && p.Within != nil && row.BeforeVersion != nil && *row.BeforeVersion == 0
	if (hasVersion || isUnversioned) && !row.Deleted() {
		wrong := p.describeDifference(record.FaultWrong, event, event.Order, "", accepted.OfRow(p.Table, row), &row)
		p.noteCurrenciesOfRow(wrong.members, row)
		wrong.isOfAnyDay = p.lastCompared[event.Order].isStateless || judged.isCarried
		wrong.isUnversioned = isUnversioned
		p.addDifference(wrong)
		return
	}
	example := change.Example{At: event.At, Key: event.Order, Recorded: describeRow(row.BeforeState, row.Before)}
	if !row.Deleted() {
		example.Computed = describeRow(row.AfterState, &row.After)
	}
	// A fold's row may lack only events that came after the compared ones. Their check must report it, because a repair
	// of the compared events stops before them.
	lacksOnlyLaterEvents := p.isFold() && !hasVersion && row.BeforeVersion != nil &&
		*row.BeforeVersion >= p.lastCompared[event.Order].version
	p.addDifference(resultDifference{
		fault: record.FaultAbsent, event: event, examples: []change.Example{example}, isNotOfCode: lacksOnlyLaterEvents,
	})
}

func describeRow(state []byte, measure *int64) string {
	if len(state) == 0 && measure != nil {
		return fmt.Sprint(*measure)
	}
	return excerpt(string(state))
}

var decimalPattern = lazy.Regexp(`^-?[0-9]{1,40}(\.[0-9]{1,40})?$`)

// describeDifference describes a row or an effect that differs in some members. The row is nil for an effect.
func (p *rangeWork) describeDifference(fault record.Fault, event *projection.Event, key, kind string,
	differences []accepted.Difference, row *record.DiffRow,
) resultDifference {
	found := resultDifference{fault: fault, event: event, kind: kind}
	for _, d := range differences {
		example := change.Example{
			At: event.At, Key: key, Member: d.Member, Recorded: excerpt(d.Recorded), Computed: excerpt(d.Computed),
		}
		if c, is := p.firstDifferingChild(row, d.Member); is {
			example.Member = c.Column
			example.Recorded = excerpt(c.Before)
			example.Computed = excerpt(c.After)
		}
		m := change.Member{Kind: kind, Name: d.Member, Count: 1}
		if decimalPattern().MatchString(d.Recorded) && decimalPattern().MatchString(d.Computed) {
			m.Recorded = d.Recorded
			m.Computed = d.Computed
		}
		if row != nil && row.Before != nil {
			if measure := p.Table.Shape().Measure; measure.Column == d.Member {
				m.Recorded = measure.Decimal(strconv.FormatInt(*row.Before, 10))
				m.Computed = measure.Decimal(strconv.FormatInt(row.After, 10))
				m.Unit = measure.Unit
			}
		}
		found.members = append(found.members, m)
		found.examples = append(found.examples, example)
	}
	if len(differences) == 0 {
		found.examples = []change.Example{{At: event.At, Key: key}}
	}
	return found
}

// firstDifferingChild returns the first difference in a list of child rows, to be shown as an example. The whole list
// would be a poor example, because it is shortened for display and the difference might be cut off.
func (p *rangeWork) firstDifferingChild(row *record.DiffRow, member string) (first record.Change, is bool) {
	if row == nil || len(p.Table.Children) == 0 {
		return first, false
	}
	for _, c := range row.Changes(p.Table.Shape()) {
		if strings.HasPrefix(c.Column, member+"[") {
			return record.Change{Column: c.Column, Before: cmp.Or(c.Before, "null"), After: cmp.Or(c.After, "null")}, true
		}
	}
	return first, false
}
