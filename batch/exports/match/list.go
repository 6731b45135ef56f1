package match

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/listfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	// mostLines bounds the memory, because a list is held whole.
	mostLines = 500_000
	// mostTimeColumns bounds the readings of a list.
	mostTimeColumns = 6
)

// list is a provider's export.
type list struct {
	matcher.List
	options *Options
	files   []*file
	// timings has one reading of the lines for each column that may hold the time of sending.
	timings  []*timing
	outcomes exportfile.Outcomes
	// faults say why some lines, or their times, cannot be read.
	faults map[*matcher.Line]error
	pages  listfile.Pages
	// remarks say what was assumed or left out, for a person to check.
	remarks []error
}

// timing is the reading of a list by one of its columns with times. A refund's line may also have the time of its
// charge, so only the attempts show which column is the time of sending.
type timing struct {
	column int
	// times has one item for each line up to the last one with a time.
	times []matcher.Instant
	span  matcher.Span
	// lacksZone says that the times were read as UTC for want of a zone.
	lacksZone bool
}

func (t *timing) of(line *matcher.Line) matcher.Instant {
	if line.Place() >= len(t.times) {
		return 0
	}
	return t.times[line.Place()]
}

func readList(ctx context.Context, o *Options, files []*file) (*list, error) {
	l := &list{
		options: o, files: files, faults: map[*matcher.Line]error{},
		outcomes: exportfile.Outcomes{Meanings: o.Meanings},
	}
	for number := range files {
		if err := l.readFile(ctx, number); err != nil {
			return nil, err
		}
	}
	if len(l.Lines) == 0 {
		return nil, refuse("%s has no lines", "%s não tem linhas", o.File)
	}
	if l.pages.Unproven() > 0 {
		l.remark(listfile.ErrUnprovenSequence)
	}
	if l.timings == nil {
		return nil, refuse("no column of %s has times, and a line counts only for the time of an attempt",
			"nenhuma coluna de %s tem horários, e uma linha só vale para o horário de uma tentativa", l.paths())
	}
	// A message leaves before anything else happens to it, so the earliest column wins a tie.
	slices.SortStableFunc(l.timings, func(a, b *timing) int { return cmp.Compare(a.span.Until, b.span.Until) })
	return l, l.checkTimes(l.timings...)
}

func (l *list) remark(what error) {
	if !slices.ContainsFunc(l.remarks, func(said error) bool { return said.Error() == what.Error() }) {
		l.remarks = append(l.remarks, what)
	}
}

func (l *list) readFile(ctx context.Context, number int) error {
	from := l.files[number]
	before := len(l.Lines)
	format, _ := exportfile.EffectsOrLog(new(mapping.Mapping), "", &l.outcomes, []exportfile.Log{{IgnoresKeys: true}})
	opened, err := from.read(ctx, l.options, format, func(row decode.Row, fault *value.Fault) error {
		l.addLine(number, &row, fault)
		if len(l.Lines) > mostLines {
			return refuse("%s has more than %d lines; export only the days around the attempts",
				"%s tem mais de %d linhas; exporte só os dias em torno das tentativas", l.paths(), mostLines)
		}
		return nil
	})
	from.lines = l.Lines[before:]
	switch {
	case err != nil:
		return err
	case opened.IsEmptyPage:
		l.pages.AddEmpty()
		return nil
	case len(from.lines) == 0:
		return refuse("%s has no lines", "%s não tem linhas", from.path)
	case !slices.ContainsFunc(from.lines, func(line *matcher.Line) bool { return line.Identity() != "" }):
		return refuse("no line of %s can be read: %w", "nenhuma linha de %s pode ser lida: %w", from.path, l.faultOf(from.lines[0]))
	}
	// Only its new lines count towards a total, so each file has an identity of its own.
	isEarlier := map[string]bool{}
	for i := 0; opened.Values.Total > 0 && i < before; i++ {
		isEarlier[l.Lines[i].Identity()] = true
	}
	var added int64
	for _, line := range from.lines {
		if !isEarlier[line.Identity()] {
			added++
		}
	}
	l.pages.Add(from.path, fmt.Sprint(number), opened.Values, added)
	for _, assumed := range opened.Assumed() {
		l.remark(assumed)
	}
	return nil
}

func (l *list) addLine(file int, row *decode.Row, fault *value.Fault) {
	read := cmp.Or(exportfile.DeliveryOf(row), &outcome.Line{Delivery: outcome.Delivery{Step: outcome.Unfinished}})
	for i, found := range read.Cells {
		if saysNothing(found.Value) {
			read.Cells[i].Value = ""
		} else {
			read.Cells[i].Value = receipt.AsAnswered(found.Column, found.Value)
		}
	}
	line := l.Add(matcher.Line{Number: row.Line.Number, File: int32(file)}, read.Delivery, read.Cells)
	if fault != nil && fault.Code != value.CodeIgnored {
		l.faults[line] = fault.Reason
	}
	for _, at := range read.Times {
		reading := l.timingOf(l.Column(at.Column))
		switch {
		case reading == nil:
		case at.Fault != nil:
			l.faults[line] = cmp.Or(l.faults[line], at.Fault.Reason)
		default:
			reading.times = append(reading.times, make([]matcher.Instant, line.Place()+1-len(reading.times))...)
			reading.times[line.Place()] = matcher.Instant(at.Micros)
			reading.span = reading.span.With(matcher.Instant(at.Micros))
			reading.lacksZone = reading.lacksZone || at.HasAssumedZone
		}
	}
}

// timingOf returns nil if the list has too many columns with times.
func (l *list) timingOf(column int) *timing {
	if at := slices.IndexFunc(l.timings, func(t *timing) bool { return t.column == column }); at >= 0 {
		return l.timings[at]
	}
	if len(l.timings) == mostTimeColumns {
		return nil
	}
	l.timings = append(l.timings, &timing{column: column})
	return l.timings[len(l.timings)-1]
}

// maskedNumber matches a number that a provider has masked.
var maskedNumber = lazy.Regexp(`^[+\d ()-]*[Xx]{3,}\d*$`)

func saysNothing(text string) bool {
	hasCrosses := strings.Contains(text, "xxx") || strings.Contains(text, "XXX")
	return outcome.IsPlaceholder(text) || strings.Contains(text, "**") || strings.Contains(text, "•") ||
		(hasCrosses && maskedNumber().MatchString(text))
}

func (l *list) faultOf(line *matcher.Line) error {
	return cmp.Or(l.faults[line], error(bilingual.New("it has no time", "ela não tem horário")))
}

// orderError says that the dates of a list may be read in two ways.
type orderError struct{ error }

func (e orderError) Unwrap() error { return e.error }

// checkTimes refuses a file that has no time by any of some readings.
func (l *list) checkTimes(readings ...*timing) error {
	for _, one := range l.files {
		hasTime := func(line *matcher.Line) bool {
			return slices.ContainsFunc(readings, func(read *timing) bool { return read.of(line) != 0 })
		}
		if len(one.lines) == 0 || slices.ContainsFunc(one.lines, hasTime) {
			continue
		}
		why := cmp.Or(l.faults[one.lines[0]], error(bilingual.Errorf("it has none in column %q", "ele não tem nenhum na coluna %q",
			l.Columns[readings[0].column])))
		refusal := refuse("the times of %s cannot be read: %w", "os horários de %s não podem ser lidos: %w", one.path, why)
		if errors.Is(why, when.ErrOrder) {
			return orderError{refusal}
		}
		return refusal
	}
	return nil
}

// goBy gives each line its time of sending. One without it may be of any time.
func (l *list) goBy(chosen *timing) {
	for _, line := range l.Lines {
		line.At = chosen.of(line)
		line.Latest = matcher.Forever
		if line.At != 0 {
			line.Latest = 0
		}
		for _, read := range l.timings {
			line.Latest = max(line.Latest, read.of(line))
		}
	}
}
