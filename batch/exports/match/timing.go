package match

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/schema/bilingual"
)

// mostTimeColumns bounds the readings of a file.
const mostTimeColumns = 6

// timing is the reading of a list by one of its columns with times. A refund's line may also have the time of its
// charge, so only the attempts show which column is the time of sending.
type timing struct {
	column int
	// stamps has one item for each line.
	stamps      []stamp
	first, last time.Time
	// hasZone is false if the times were read as UTC for want of a zone.
	hasZone  bool
	outcomes *exportfile.Outcomes
}

// stamp is what a line says of its time and of its outcome.
type stamp struct {
	// at is zero if the time cannot be read, and fault then says why.
	at       time.Time
	fault    error
	delivery outcome.Line
}

func (l *list) readTimings(ctx context.Context) error {
	var readings []*timing
	for _, column := range l.timeColumns() {
		read, lacksZone, err := l.readTiming(ctx, column, l.options.Zone)
		if err == nil && lacksZone {
			read, _, err = l.readTiming(ctx, column, time.UTC)
		}
		if err != nil {
			return err
		}
		read.hasZone = !lacksZone
		readings = append(readings, read)
		if !read.first.IsZero() {
			l.timings = append(l.timings, read)
		}
	}
	if readings == nil {
		return refuse("no column of %s has times, and a line counts only for the time of an attempt",
			"nenhuma coluna de %s tem horários, e uma linha só vale para o horário de uma tentativa", l.paths())
	}
	// A message leaves before anything else happens to it, so the earliest column wins a tie.
	slices.SortStableFunc(l.timings, func(a, b *timing) int { return a.last.Compare(b.last) })
	return l.checkTimes(readings...)
}

// checkTimes refuses a file that has no time by any of some readings.
func (l *list) checkTimes(readings ...*timing) error {
	for _, one := range l.files {
		hasTimes := func(read *timing) bool { return !read.spanOf(one).first.IsZero() }
		if len(one.lines) == 0 || slices.ContainsFunc(readings, hasTimes) {
			continue
		}
		var why error
		for _, read := range readings {
			why = cmp.Or(why, read.stamps[one.lines[0].index].fault)
		}
		if why == nil {
			why = bilingual.Errorf("it has none in column %q", "ele não tem nenhum na coluna %q", l.columns[readings[0].column])
		}
		return refuse("the times of %s cannot be read: %w", "os horários de %s não podem ser lidos: %w", one.path, why)
	}
	return nil
}

func (l *list) timeColumns() (columns []int) {
	const sampledCells = 50
	for column := range l.columns {
		var filled, times int
		for _, one := range l.filled[column] {
			text := one.text(column)
			filled++
			if _, fault := value.DayFirst.Instant([]byte(text), time.UTC); outcome.IsTime(text) || (fault == nil && strings.Contains(text, ":")) {
				times++
			}
			if filled == sampledCells {
				break
			}
		}
		if 2*times > filled {
			columns = append(columns, column)
		}
		if len(columns) == mostTimeColumns {
			break
		}
	}
	return columns
}

var errOnlyDate = bilingual.New("a line has a date, and no time of day", "uma linha tem data, mas não tem horário")

func (l *list) readTiming(ctx context.Context, column int, zone *time.Location) (
	read *timing, lacksZone bool, err error,
) {
	read = &timing{
		column: column, stamps: make([]stamp, len(l.lines)),
		outcomes: &exportfile.Outcomes{Meanings: l.options.Meanings},
	}
	log := exportfile.Log{Time: l.columns[column], IgnoresKeys: true}
	for _, from := range l.files {
		if !from.hasColumn(column) {
			continue
		}
		errChanged := refuse("%s has changed while it was read", "%s mudou enquanto era lido", from.path)
		format, _ := exportfile.EffectsOrLog(new(mapping.Mapping), "", read.outcomes, []exportfile.Log{log})
		unread := from.lines
		_, err = from.read(ctx, l.options, format, zone, func(row decode.Row, fault *value.Fault) error {
			if len(unread) == 0 {
				return errChanged
			}
			if one := unread[0]; one.file == from {
				read.stamps[one.index] = read.stampOf(row, fault)
			}
			unread = unread[1:]
			lacksZone = lacksZone || (fault != nil && fault.Code == value.CodeNoZone)
			return nil
		})
		if err == nil && len(unread) > 0 {
			err = errChanged
		}
		if err != nil {
			return nil, false, err
		}
	}
	return read, lacksZone, nil
}

func (t *timing) stampOf(row decode.Row, fault *value.Fault) (found stamp) {
	if exportfile.DeliveryOf(&row) != nil {
		found.delivery = *exportfile.DeliveryOf(&row)
		found.delivery.Tokens = nil // They would keep the text of the whole line in memory.
	}
	switch {
	case found.delivery.IsWholeDay:
		found.fault = errOnlyDate
	case row.At.Micros != 0:
		found.at = time.UnixMicro(row.At.Micros)
		t.widen(found.at)
	case fault != nil:
		found.fault = fault.Reason
	}
	return found
}

func (t *timing) widen(at time.Time) {
	if t.first.IsZero() || at.Before(t.first) {
		t.first = at
	}
	if at.After(t.last) {
		t.last = at
	}
}

func (t *timing) of(one *line) time.Time { return t.stamps[one.index].at }

// mayBeSince reports whether anything has happened to a line since a time, or its time is unknown.
func (l *list) mayBeSince(one *line, chosen *timing, since time.Time) bool {
	isLate := func(t *timing) bool { return !t.of(one).Before(since) }
	return chosen.of(one).IsZero() || slices.ContainsFunc(l.timings, isLate)
}
