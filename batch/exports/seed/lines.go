package seed

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/schema/bilingual"
)

// members returns the matched and the told members, in the order of a line's cells.
func (l Log) members() (matched, told []string) {
	return slices.Sorted(maps.Keys(l.Match)), slices.Sorted(maps.Keys(l.Told))
}

// columns describes a log for the reader of files.
func (l Log) columns(kind string) exportfile.Log {
	m := exportfile.Log{
		Kind: kind, Time: l.Time, Receipt: l.Receipt, Meanings: exportfile.Meanings{Sent: l.Sent, NotSent: l.NotSent},
	}
	matched, told := l.members()
	for _, member := range matched {
		m.Match = append(m.Match, l.Match[member])
	}
	for _, member := range told {
		m.Told = append(m.Told, l.Told[member])
	}
	return m
}

func (o *Options) logColumns() (logs []exportfile.Log) {
	for _, kind := range slices.Sorted(maps.Keys(o.Logs)) {
		logs = append(logs, o.Logs[kind].columns(kind))
	}
	return logs
}

// logLines has the lines of one kind until all files are read, since any line may make a match unclear.
type logLines struct {
	matcher.List
	// layout has the columns that the log names. They come first in the list, under names that no file has.
	layout matcher.Layout
	named  int
	cells  []outcome.Token
}

func newLogLines(log *exportfile.Log) *logLines {
	lines := &logLines{named: len(log.Match) + len(log.Told) + 1}
	for i := range lines.named {
		switch column := lines.Column("\x00" + strconv.Itoa(i)); {
		case i < len(log.Match):
			lines.layout.Values = append(lines.layout.Values, column)
		case i < lines.named-1:
			lines.layout.Told = append(lines.layout.Told, column)
		default:
			lines.layout.Receipt = column
		}
	}
	return lines
}

// addLine keeps a line of a log. Files count from 0.
func (s *stage) addLine(log *exportfile.Log, file int, row *decode.Row) {
	if s.logs[log.Kind] == nil {
		s.logs[log.Kind] = newLogLines(log)
	}
	lines := s.logs[log.Kind]
	cells := lines.cells[:0]
	gjson.ParseBytes(row.Payload).ForEach(func(_, value gjson.Result) bool {
		text := value.Raw
		if len(cells) < len(log.Match) {
			text = cell.Text(value)
		}
		cells = append(cells, outcome.Token{Column: lines.Columns[len(cells)], Value: text})
		return true
	})
	if !outcome.IsPlaceholder(gjson.ParseBytes(row.Receipt).String()) {
		cells = append(cells, outcome.Token{Column: lines.Columns[lines.named-1], Value: string(row.Receipt)})
	}
	read := exportfile.DeliveryOf(row)
	lines.cells = append(cells, read.Cells...)
	lines.Add(matcher.Line{At: matcher.Instant(row.At.Micros), Number: row.Line.Number, File: int32(file)},
		read.Delivery, lines.cells)
}

// namedReceipt returns the receipt of a line as JSON, if the log names that column.
func (l *logLines) namedReceipt(line *matcher.Line) string { return line.Text(l.named - 1) }

// countSent counts those of the lines that count as sent for which something holds.
func (l *logLines) countSent(holds func(*matcher.Line) bool) (some, all int64) {
	for _, line := range l.Lines {
		if !line.Step.CountsAsSent() {
			continue
		}
		all++
		if holds(line) {
			some++
		}
	}
	return some, all
}

func (l *logLines) areAllSent(holds func(*matcher.Line) bool) bool {
	some, all := l.countSent(holds)
	return some > 0 && some == all
}

// findReceipts names the column of each log's receipts.
func (r *reader) findReceipts() {
	for kind, lines := range r.stage.logs {
		if named := r.Logs[kind].Receipt; named != "" {
			// A list of all orders has no receipt for those that are still owed.
			unproven, all := lines.countSent(func(line *matcher.Line) bool { return line.Status == "" && lines.namedReceipt(line) == "" })
			if unproven > 0 {
				values := []exportfile.UnclearValue{{Lines: unproven}, {Value: outcome.Others, Lines: all - unproven}}
				r.report.Splitting = append(r.report.Splitting, exportfile.UnclearColumn{Column: named, Values: values})
			}
			continue
		}
		lines.layout.Receipt = lines.FindReceipts(lines.layout.Values, func(column int) bool {
			return column >= lines.named
		})
		if lines.layout.Receipt != matcher.NoColumn {
			r.report.note(bilingual.Errorf("column %s has the receipts: lines that share one are one message",
				"a coluna %s tem os recibos: linhas com o mesmo recibo são uma só mensagem", lines.Columns[lines.layout.Receipt]))
		}
	}
}

// excuseColumns asks nothing about the other columns of an export in which the provider itself tells the outcome of
// each message. Many of them are filled only for some steps.
func (r *reader) excuseColumns() {
	if r.stage.rows > 0 {
		return
	}
	for _, lines := range r.stage.logs {
		final, _ := lines.countSent(func(line *matcher.Line) bool { return line.IsFinal })
		hasStatus := func(line *matcher.Line) bool { return line.Status != "" }
		if lines.layout.Receipt == matcher.NoColumn || final == 0 || !lines.areAllSent(hasStatus) {
			return
		}
	}
	var excused []string
	r.report.Unclear = slices.DeleteFunc(r.report.Unclear, func(column exportfile.UnclearColumn) bool {
		isFailure := func(cell exportfile.UnclearValue) bool { return outcome.StepOf(cell.Value) == outcome.Failed }
		if slices.ContainsFunc(column.Values, isFailure) {
			return false
		}
		excused = append(excused, column.Column)
		return true
	})
	if excused != nil {
		r.report.note(bilingual.Errorf("the status alone says what was sent, although these columns vary: %s",
			"só o status diz o que foi enviado, embora estas colunas variem: %s", strings.Join(excused, ", ")))
	}
}

// shown returns a line for the report.
func (m *logSeed) shown(line *matcher.Line) Line {
	shown := Line{File: m.Files[line.File], Line: line.Number, At: line.At.Time(), Values: map[string]string{}}
	columns := m.log.columns(m.kind)
	for i, column := range columns.Match {
		shown.Values[column] = line.Text(m.lines.layout.Values[i])
	}
	for i, told := range m.lines.layout.ToldIn(line) {
		shown.Values[columns.Told[i]] = cell.Text(told)
	}
	return shown
}
