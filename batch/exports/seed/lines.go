package seed

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/copyin"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// The lines of logs wait in semeadura_linha until all files are read, since any line may make a match unclear.
const copyLinesSQL = `
	copy semeadura_linha (tipo_efeito, arquivo, linha, saida, semelhanca, leituras, celulas, recibo, step, is_sent,
		is_final,
		is_whole, tokens, clues, wording, reverses_until, amounts)
	from stdin with (format binary)`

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

// valuesIn returns the matched and the told members of a content.
func (l Log) valuesIn(content []byte) (matched, told []gjson.Result) {
	var values []gjson.Result
	for _, member := range slices.Concat(l.members()) {
		values = append(values, cell.Member(content, member))
	}
	return values[:len(l.Match)], values[len(l.Match):]
}

// addLine stages a line of a log; file counts from 0.
func (s *stage) addLine(log *exportfile.Log, file int, row *decode.Row) {
	cells := gjson.ParseBytes(row.Payload).Array()
	matched, told := cells[:len(log.Match)], cells[len(log.Match):]
	likeness := alike(matched)
	isWhole := !slices.ContainsFunc(matched, func(c gjson.Result) bool { return c.Type == gjson.Null })
	if s.logs[log.Kind] == nil {
		s.logs[log.Kind] = new(logLines)
	}
	seen := s.logs[log.Kind]
	delivery := exportfile.DeliveryOf(row)
	seen.count(delivery)
	seen.hasPartialLines = seen.hasPartialLines || !isWhole
	if isWhole {
		seen.finder.Add(likeness, row.At.Micros, delivery)
	}
	if outcome.IsPlaceholder(gjson.ParseBytes(row.Receipt).String()) {
		row.Receipt = nil
	}
	if row.Receipt == nil && delivery.Step.CountsAsSent() && delivery.Status == "" {
		seen.withoutProof++
	}
	b := s.lines.row(17)
	b.Text(row.Kind)
	b.Bigint(int64(file))
	b.Bigint(row.Line.Number)
	optionalTime(b, row.At.Micros)
	b.Bigint(likeness)
	b.JSONB(list(append(cell.Readings(matched), cell.CaselessReadings(matched)...)))
	b.Text(row.Payload)
	optional(b, row.Receipt)
	b.Text([]byte(delivery.Step))
	b.Bool(delivery.Step.CountsAsSent())
	b.Bool(delivery.IsFinal)
	b.Bool(isWhole)
	b.JSONB(tokenObject(delivery.Tokens))
	b.Text(bigintArray(cell.MessageClues(matched, told)))
	if wording := cell.Wording(told); wording != "" {
		b.Bigint(int64(xxhash.Sum64String(wording)))
	} else {
		b.Null()
	}
	optionalTime(b, reversesUntil(row, matched))
	b.Text(tokenObject(delivery.Amounts))
	seen.hasReversals = seen.hasReversals || delivery.IsReversal
	seen.hasAmounts = seen.hasAmounts || len(delivery.Amounts) > 0
}

// reversesUntil returns the time of the latest message that a line may take back, or 0. A recipient also gets messages
// of other kinds, and a fee has the time of its refund, so in those cases the line has to say that it is a reversal.
func reversesUntil(row *decode.Row, matched []gjson.Result) int64 {
	switch line := exportfile.DeliveryOf(row); {
	case line.IsReversal:
		return cmp.Or(row.At.Micros, value.EndMicro)
	case line.Step == outcome.Withheld && row.At.Micros != 0 && cell.HasReference(matched):
		return row.At.Micros - 1
	}
	return 0
}

// tokenObject has each token by its column.
func tokenObject(tokens []outcome.Token) []byte {
	object := []byte{'{'}
	for i, token := range tokens {
		if i > 0 {
			object = append(object, ',')
		}
		object = append(gjson.AppendJSONString(object, token.Column), ':')
		object = gjson.AppendJSONString(object, token.Value)
	}
	return append(object, '}')
}

// bigintArray returns an array in the binary form of COPY: dimensions, flags, type, length, lower bound, elements.
func bigintArray(numbers []int64) []byte {
	var array copyin.Buffer
	for _, field := range []uint32{1, 0, pgtype.Int8OID, uint32(len(numbers)), 1} {
		array = binary.BigEndian.AppendUint32(array, field)
	}
	for _, number := range numbers {
		array.Bigint(number)
	}
	return array
}

// alike returns a number that equal and similar values share. A collision could only send an effect to review.
func alike(values []gjson.Result) int64 {
	sum := sha256.Sum256([]byte(cell.Likeness(values)))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

func list(texts []string) []byte {
	encoded, _ := json.Marshal(texts) // texts always have a form in JSON
	return encoded
}

// stagedLine is a line as the stage returns it.
type stagedLine struct {
	File  int       `db:"arquivo"`
	Line  int64     `db:"linha"`
	At    time.Time `db:"saida"`
	Cells string    `db:"celulas"`
}

// shown returns a line for the report.
func (m *matcher) shown(l stagedLine) Line {
	line := Line{File: m.Files[l.File], Line: l.Line, At: l.At.UTC(), Values: map[string]string{}}
	columns, cells := m.log.columns(m.kind), gjson.Parse(l.Cells).Array()
	for i, column := range slices.Concat(columns.Match, columns.Told) {
		line.Values[column] = cell.Text(cells[i])
	}
	return line
}
