package seed

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/internal/cell"
)

// The lines of logs wait in semeadura_linha until all files are read, since any line may make a match unclear.
const copyLinesSQL = `
	copy semeadura_linha (tipo_efeito, arquivo, linha, saida, semelhanca, leituras, celulas, recibo)
	from stdin with (format binary)`

// members returns the matched and the told members, in the order of a line's cells.
func (l Log) members() (matched, told []string) {
	return slices.Sorted(maps.Keys(l.Match)), slices.Sorted(maps.Keys(l.Told))
}

// columns describes a log for the reader of files.
func (l Log) columns(kind string) mapping.Log {
	m := mapping.Log{
		Kind: kind, Time: l.Time, Receipt: l.Receipt, Meanings: mapping.Meanings{Sent: l.Sent, NotSent: l.NotSent},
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

func (o *Options) logColumns() (logs []mapping.Log) {
	for _, kind := range slices.Sorted(maps.Keys(o.Logs)) {
		logs = append(logs, o.Logs[kind].columns(kind))
	}
	return logs
}

// addLine stages a line of a log; file counts from 0.
func (s *stage) addLine(log *mapping.Log, file int, row *decode.Row) {
	matched := gjson.ParseBytes(row.Payload).Array()[:len(log.Match)]
	b := s.lines.row(8)
	b.Text(row.Kind)
	b.Bigint(int64(file))
	b.Bigint(row.Line.Number)
	b.Timestamptz(row.At.Micros)
	b.Bigint(alike(matched))
	b.JSONB(list(cell.Readings(matched)))
	b.Text(row.Payload)
	optional(b, row.Receipt)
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
