package matcher

import (
	"encoding/binary"
	"iter"
	"strings"

	"reprise.dev/reprise/batch/base/heading"

	"golang.org/x/text/unicode/norm"

	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// List has the lines of a provider's list, which may come from several files. Its zero value is empty.
type List struct {
	// Columns has the name of each column, or the path of each member of a list in JSON.
	Columns []string
	Lines   []*Line

	columnOf   map[string]int
	deliveries map[outcome.Delivery]*outcome.Delivery
	packing    []byte
}

// Line is a line of a list.
type Line struct {
	*outcome.Delivery
	// At is zero if the line has no time of sending.
	At Instant
	// Latest is the last of all its times, if nobody has said which of them is that of the sending. Otherwise it is
	// zero.
	Latest Instant
	// Number is its place in its file, and files count from 0.
	Number int64
	File   int32

	place int32
	// cells has the column, the length and the text of each filled cell. A list may have a million lines, and lines of
	// JSON may each have members of their own.
	cells string
}

// NoColumn stands for a column that the list lacks.
const NoColumn = -1

// Column returns the number of a column, which is added if it is new.
func (l *List) Column(name string) int {
	column, isKnown := l.columnOf[name]
	if !isKnown {
		if l.columnOf == nil {
			l.columnOf = map[string]int{}
		}
		column = len(l.Columns)
		l.Columns = append(l.Columns, strings.Clone(name))
		l.columnOf[l.Columns[column]] = column
	}
	return column
}

// Add appends a line with a delivery and some cells.
func (l *List) Add(line Line, delivery outcome.Delivery, cells []outcome.Token) *Line {
	if l.deliveries[delivery] == nil {
		if l.deliveries == nil {
			l.deliveries = map[outcome.Delivery]*outcome.Delivery{}
		}
		l.deliveries[delivery] = new(delivery)
	}
	l.packing = l.packing[:0]
	for _, cell := range cells {
		if text := norm.NFC.String(cell.Value); text != "" {
			l.packing = binary.AppendUvarint(l.packing, uint64(l.Column(cell.Column)))
			l.packing = append(binary.AppendUvarint(l.packing, uint64(len(text))), text...)
		}
	}
	line.Delivery = l.deliveries[delivery]
	line.place = int32(len(l.Lines))
	line.cells = string(l.packing)
	l.Lines = append(l.Lines, &line)
	return &line
}

// Cells yields the column and the text of each filled cell.
func (l *Line) Cells() iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for rest := l.cells; rest != ""; {
			var column, length int
			column, rest = cutNumber(rest)
			length, rest = cutNumber(rest)
			if !yield(column, rest[:length]) {
				return
			}
			rest = rest[length:]
		}
	}
}

// cutNumber reads what [binary.AppendUvarint] has written, without a copy of the text.
func cutNumber(packed string) (number int, rest string) {
	for at := 0; ; at++ {
		number |= int(packed[at]&0x7f) << (7 * at)
		if packed[at] < 0x80 {
			return number, packed[at+1:]
		}
	}
}

// Text is empty for a cell that says nothing.
func (l *Line) Text(column int) string {
	for filled, text := range l.Cells() {
		if filled == column {
			return text
		}
	}
	return ""
}

// Place counts the lines of all files, from 0.
func (l *Line) Place() int { return int(l.place) }

// Identity is the same for lines with the same cells.
func (l *Line) Identity() string { return l.cells }

// Span returns the times of the first and the last line.
func (l *List) Span() (span Span) {
	for _, line := range l.Lines {
		span = span.With(line.At)
	}
	return span
}

// SpansOfFiles returns that span for each of the files.
func (l *List) SpansOfFiles(files int) []Span {
	spans := make([]Span, files)
	for _, line := range l.Lines {
		spans[line.File] = spans[line.File].With(line.At)
	}
	return spans
}

// Harmless returns the columns of which a person has said COLUMN=*, among other things.
func (l *List) Harmless(said []string) (columns []int) {
	for _, pair := range said {
		name, value, _ := strings.Cut(pair, "=")
		for column, own := range l.Columns {
			if value == outcome.Others && heading.Fold(name) == heading.Fold(own) {
				columns = append(columns, column)
			}
		}
	}
	return columns
}
