package exportfile

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/schema/bilingual"
)

var epochUnits = []int64{mapping.TimeUnits["s"], mapping.TimeUnits["ms"]}

// findTime returns the column with the earliest time in a log's first line, because a message leaves before anything
// else happens to it. A number counts only if no text is a time, since an id may look the same.
func findTime(line gjson.Result, log Log) (string, error) {
	var written, counted string
	var earliest int64
	line.ForEach(func(name, cell gjson.Result) bool {
		text := filledText(decode.Written(cell))
		isUsed := len(missing([]string{name.Str}, log.columns()...)) < len(log.columns())
		if isUsed || outcome.IsPlaceholder(text) {
			return true
		}
		if isEpoch(text) {
			counted = cmp.Or(counted, name.Str)
		}
		at, isTime := instantInAnyOrder(text)
		if isTime && strings.Contains(text, ":") && (written == "" || at < earliest) {
			written = name.Str
			earliest = at
		}
		return true
	})
	if column := cmp.Or(written, counted, onlyDate(line)); column != "" {
		return strings.ReplaceAll(column, ".", `\.`), nil
	}
	return "", bilingual.Errorf(`its first line has no time of day: name the column with time = "…" in the log of %s`,
		`a primeira linha não tem horário: indique a coluna com time = "…" no log de %s`, log.Kind)
}

func instantInAnyOrder(text string) (micros int64, isTime bool) {
	for _, order := range []value.Dates{value.MonthFirst, value.DayFirst} {
		if at, fault := order.Instant([]byte(text), time.UTC); fault == nil {
			return at.Micros, true
		}
	}
	return 0, false
}

func lacksZone(text string) bool {
	_, fault := value.MonthFirst.Instant([]byte(text), nil)
	if fault != nil && fault.Code != value.CodeNoZone {
		_, fault = value.DayFirst.Instant([]byte(text), nil)
	}
	return fault != nil && fault.Code == value.CodeNoZone
}

// isEpoch recognises the seconds or milliseconds since 1970 of the years 2001 to 2096.
func isEpoch(text string) bool {
	if strings.Trim(text, "0123456789.") != "" {
		return false
	}
	count, _ := strconv.ParseFloat(text, 64) // Any other text gives 0.
	return (count >= 1e9 && count < 4e9) || (count >= 1e12 && count < 4e12)
}

// timeColumn says whether a column has times, as far as its first cells show.
type timeColumn struct {
	tried    int
	hasTimes bool
	// zone is that of its times, which another column need not share.
	zone           *time.Location
	hasAssumedZone bool
}

// readAllTimes gives a line the time of each column that has times. One that cannot be read is no fault of the line.
func (x *export) readAllTimes(c *decode.Document, line *outcome.Line) {
	const sampledCells = 50
	if x.timeColumns == nil {
		x.timeColumns = map[string]*timeColumn{}
		x.hasFoundTime = true
	}
	cells := line.Cells
	if c.D.IsLookingAhead() { // The survey has passed over the line, but the order of day and month needs its dates.
		names, texts := cellsWhere(c.Result, func(_, text string) bool { return outcome.IsTime(text) })
		for i, name := range names {
			cells = append(cells, outcome.Token{Column: name, Value: texts[i]})
		}
	}
	named := c.D.Zone
	faults := c.Forgive()
	for _, found := range cells {
		column := x.timeColumns[found.Column]
		if column == nil && len(x.timeColumns) < mostMembers {
			column = &timeColumn{zone: named}
			x.timeColumns[strings.Clone(found.Column)] = column
		}
		if column != nil && !column.hasTimes && column.tried < sampledCells {
			column.tried++
			_, isTime := instantInAnyOrder(found.Value)
			column.hasTimes = isEpoch(found.Value) || (isTime && (strings.Contains(found.Value, ":") || isBareDate(found.Value)))
		}
		if column == nil || !column.hasTimes {
			continue
		}
		var read outcome.Line
		c.D.Zone = column.zone
		x.hasAssumedZone = column.hasAssumedZone
		at := x.timeOfLine(c, mapping.Column{From: x.pathOf(c, found.Column)}, &read)
		column.zone = c.D.Zone
		column.hasAssumedZone = x.hasAssumedZone
		result := outcome.Time{
			Column: found.Column, Micros: at.Micros, Fault: c.Fault(),
			HasAssumedZone: read.HasAssumedZone,
		}
		c.Forgive()
		if read.IsWholeDay {
			result.Fault = value.Faultf(value.CodeTime, "a line has a date, and no time of day", "uma linha tem data, mas não tem horário")
		}
		if result.Fault != nil {
			result.Micros = 0
		}
		line.Times = append(line.Times, result)
	}
	c.D.Zone = named
	for _, fault := range faults {
		c.Note(fault)
	}
}

// pathOf returns the name under which a document finds a cell. A dot may part two members, or be in the name of one.
func (x *export) pathOf(c *decode.Document, column string) string {
	if _, isKnown := c.D.Format.Paths[column]; !isKnown {
		path := mapping.LiteralPath(column)
		if c.Result.Get(gjson.Escape(column)).Exists() {
			path = gjson.Escape(column)
		}
		c.D.Format.Paths[strings.Clone(column)] = path
	}
	return column
}

// timeOfLine reads the time of a log's line. A column that nobody has named may lack its zone, as SendGrid's does. It
// is then read as UTC, which the matches have to bear out.
func (x *export) timeOfLine(c *decode.Document, column mapping.Column, line *outcome.Line) value.Instant {
	text := filledText(decode.Written(c.Get(column.From)))
	if column.Unit == "" && isEpoch(text) {
		return c.Epoch(gjson.Result{Type: gjson.Number, Raw: text}, epochUnits...)
	}
	if column.DayFirst {
		c.D.Dates = value.DayFirst
	}
	parts := x.splitTimeOf(c.Result, text)
	if parts.date != "" {
		text = strings.TrimSpace(parts.date + " " + parts.clock)
		line.IsWholeDay = parts.clock == ""
	}
	isNamedUTC := strings.Contains(strings.ToUpper(column.From), "(UTC)")
	// Beside a whole time, such a column may also have the recipient's zone. So a zone that a person names goes first.
	hasNamedZone := isNamedUTC || (c.D.Zone != nil && !x.hasAssumedZone)
	if parts.clock != "" || (!line.IsWholeDay && !hasNamedZone) {
		if zone := x.zoneCellOf(c.Result, column.From); zone != "" && lacksZone(text) {
			return x.timeInZone(c, text, zone)
		}
	}
	if c.D.Zone == nil && isNamedUTC {
		c.D.Zone = time.UTC
	}
	if c.D.Zone == nil && x.hasFoundTime && lacksZone(text) {
		c.D.Zone = time.UTC
		x.hasAssumedZone = true
		c.D.Count(bilingual.Errorf("the times of %s have no zone, and were read as UTC",
			"os horários de %s não têm fuso, e foram lidos como UTC", c.D.File))
	}
	line.HasAssumedZone = x.hasAssumedZone
	if parts.date == "" || line.IsWholeDay {
		return column.Instant(c)
	}
	return c.Moment(gjson.Result{Type: gjson.String, Str: text})
}

// InstantOf reads a time that has a zone, or the seconds or milliseconds since 1970.
func InstantOf(text string) (micros int64, isTime bool) {
	if !isEpoch(text) {
		at, fault := value.Dates("").Instant([]byte(text), nil)
		return at.Micros, fault == nil
	}
	count, _ := strconv.ParseFloat(text, 64)
	if count >= 1e12 {
		return int64(count * 1e3), true
	}
	return int64(count * 1e6), true
}
