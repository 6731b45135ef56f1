package match

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// line holds only its filled cells, because lines of JSON may each have members of their own.
type line struct {
	// index is its place in the list, and number that in its file.
	index  int
	number int64
	file   *file
	// texts has the cells one after the other, in the order of their columns, and ends says where each of them ends.
	texts string
	ends  []cellEnd
	// fault says why the line cannot be read at all.
	fault error
}

type cellEnd struct{ column, offset int32 }

type filledCell struct {
	column int
	text   string
}

// fill gives a line its cells. Of several in one column, the last counts.
func (l *line) fill(cells []filledCell) {
	slices.Reverse(cells)
	slices.SortStableFunc(cells, func(a, b filledCell) int { return a.column - b.column })
	cells = slices.CompactFunc(cells, func(a, b filledCell) bool { return a.column == b.column })
	var size int
	l.ends = make([]cellEnd, len(cells))
	for i, filled := range cells {
		size += len(filled.text)
		l.ends[i] = cellEnd{column: int32(filled.column), offset: int32(size)}
	}
	var texts strings.Builder
	texts.Grow(size)
	for _, filled := range cells {
		texts.WriteString(filled.text)
	}
	l.texts = texts.String()
}

// cells yields the column and the text of each filled cell.
func (l *line) cells(yield func(column int, text string) bool) {
	for i, end := range l.ends {
		if !yield(int(end.column), l.textAt(i)) {
			return
		}
	}
}

func (l *line) textAt(place int) string {
	var start int32
	if place > 0 {
		start = l.ends[place-1].offset
	}
	return l.texts[start:l.ends[place].offset]
}

// text returns a cell as it is written. It is empty for one that says nothing.
func (l *line) text(column int) string {
	place, isFilled := slices.BinarySearchFunc(l.ends, column, func(end cellEnd, column int) int {
		return int(end.column) - column
	})
	if !isFilled {
		return ""
	}
	return l.textAt(place)
}

// value returns a cell in the spelling by which it is compared.
func (l *line) value(column int) string { return compared(l.text(column)) }

// compared drops what providers and spreadsheets change in a whole column: the case of an address, the channel and the
// plus sign of a phone number, and leading zeros. Two effects that differ only so then share their lines, and stay
// unclear.
func compared(text string) string {
	if channel, number, hasChannel := strings.Cut(text, ":+"); hasChannel && !strings.Contains(channel, " ") {
		text = "+" + number
	}
	text = cell.Standard(text)
	if digits := strings.TrimPrefix(text, "+"); isBareNumber(digits) {
		return cmp.Or(strings.TrimLeft(digits, "0"), "0")
	}
	if strings.Contains(text, "@") {
		return strings.ToLower(text)
	}
	return text
}
