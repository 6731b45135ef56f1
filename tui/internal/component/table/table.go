// Package table shows rows under a header. It draws only the visible rows, keeps the selection by the row's identity,
// and removes control characters from cells.
package table

import (
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Column describes the layout of a column. Room that its cells do not use goes to columns that would be cut.
type Column struct {
	Title string
	Width int // minimum
	Grow  int // share of the remaining space; 0: fixed width
	Max   int // maximum when growing; 0: no limit
	Right bool
	Both  bool   // cut long texts in the middle
	Keep  int    // 0: always shown; otherwise the highest values are dropped first
	Large bool   // sorts the largest first, as columns of numbers at the right do
	By    string // name of the order that sorts by this column; "": none does
}

// Cell is a text from data with its style, or a drawing function.
type Cell struct {
	Text  string
	Style theme.Style
	Bar   func(w int, back theme.Style) string // with the row's background
}

// Row is one row of a table.
type Row struct {
	Cells []Cell
	Mark  string // in the column before the cells, e.g. for a marked row
	Note  *Cell  // replaces all cells but the first
}

// Source supplies the rows. Row is called for visible rows only.
type Source interface {
	Len() int
	ID(i int) string
	Row(i int) Row
}

// Table is the state of a table: its columns, selection and scroll position.
type Table struct {
	Columns []Column
	Theme   *theme.Theme
	Empty   string          // text of an empty table
	Order                   // of the rows
	Own     Order           // in which the source returns the rows
	Taken   string          // capital letters that do not sort, because they do something else
	hidden  map[string]bool // titles of hidden columns

	id     string // of the selected row
	index  int
	offset int
	height int // number of visible rows at the last drawing
	jump   Jump
	drawn  drawing
}

// Jump moves the selection when the next rows arrive, instead of following its row.
type Jump int

// The jumps.
const (
	Stay Jump = iota
	First
	Last
)

// Jump selects an end of the rows that arrive next.
func (t *Table) Jump(to Jump) { t.jump = to }

// Hide hides a column, or shows all if title is "". It reports whether the column exists; the first one cannot be
// hidden.
func (t *Table) Hide(title string) bool {
	if title == "" {
		t.hidden = nil
		return true
	}
	for _, name := range t.Titles() {
		if strings.EqualFold(name, title) {
			if t.hidden == nil {
				t.hidden = map[string]bool{}
			}
			t.hidden[name] = true
			return true
		}
	}
	return false
}

// Titles returns the columns that can be hidden.
func (t *Table) Titles() []string {
	var all []string
	for i, c := range t.Columns {
		if i > 0 && c.Title != "" {
			all = append(all, c.Title)
		}
	}
	return all
}

// Selected returns the identity of the selected row; "" if there is none.
func (t *Table) Selected() string { return t.id }

// Index returns the position of the selected row.
func (t *Table) Index() int { return t.index }

// Offset returns the first visible row.
func (t *Table) Offset() int { return t.offset }

// Height returns the number of visible rows at the last drawing.
func (t *Table) Height() int { return max(t.height, 1) }

// Select selects a row by its identity, once the source has it.
func (t *Table) Select(id string) { t.id = id }

// Sync finds the selected row after a change of the source, and keeps it on the same line of the screen. If the row is
// gone, it selects the one in its place.
func (t *Table) Sync(s Source) {
	n := s.Len()
	line := t.index - t.offset
	found := -1
	switch t.jump {
	case First:
		t.index, t.offset = 0, 0
	case Last:
		t.index = n - 1
	case Stay:
	}
	if t.id != "" && t.jump == Stay {
		for i := range max(n, t.index+1) { // search around the old position first: rows rarely move far
			if j := t.index + i; j < n && s.ID(j) == t.id {
				found = j
				break
			}
			if j := t.index - i; j >= 0 && j < n && s.ID(j) == t.id {
				found = j
				break
			}
		}
	}
	if found >= 0 {
		t.index = found
		t.offset = found - line
	}
	t.jump = Stay
	t.settle(s)
}

// Move moves the selection by some rows.
func (t *Table) Move(s Source, by int) {
	t.jump = Stay
	t.index += by
	t.settle(s)
}

// To selects a row by position.
func (t *Table) To(s Source, index int) {
	t.index = index
	t.settle(s)
}

// settle keeps index and offset inside the source and updates the selected identity.
func (t *Table) settle(s Source) {
	n := s.Len()
	t.index = max(0, min(t.index, n-1))
	t.id = ""
	if n > 0 {
		t.id = s.ID(t.index)
	}
	if t.height == 0 { // never drawn: the height is unknown
		t.offset = 0
		return
	}
	h := t.height
	margin := min(2, (h-1)/2)
	t.offset = min(t.offset, t.index-margin)
	t.offset = max(t.offset, t.index-h+1+margin)
	t.offset = max(0, min(t.offset, n-h))
}

// View draws the table in w columns and h rows, header included.
func (t *Table) View(s Source, w, h int, focused bool) layout.Block {
	if w <= 0 || h <= 0 {
		return nil
	}
	t.height = max(h-1, 1)
	t.settle(s)
	n := s.Len()
	rows := make([]Row, min(t.height, n-t.offset))
	for line := range rows {
		rows[line] = s.Row(t.offset + line)
	}
	widths := t.fit(rows, w-3) // cursor, mark, scroll bar
	out := make(layout.Block, 0, h)
	out = append(out, t.header(widths, w))
	if n == 0 {
		out = append(out, "", "  "+t.Theme.Muted.Render(t.Empty))
		return layout.Fit(out, w, h)
	}
	bar := t.scrollBar(n)
	for line, row := range rows {
		out = append(out, t.row(row, widths, w, t.offset+line == t.index, focused)+bar(line))
	}
	return layout.Fit(out, w, h)
}

const gap = 2 // columns between two cells

// widths distributes the room among the columns; 0 hides one.
func (t *Table) widths(room int) []int {
	widths := make([]int, len(t.Columns))
	shown := make([]bool, len(t.Columns))
	for i, c := range t.Columns {
		shown[i] = !t.hidden[c.Title]
	}
	need := func() int {
		sum := 0
		for i, c := range t.Columns {
			if shown[i] {
				sum += c.Width + gap
			}
		}
		return sum - gap
	}
	for need() > room {
		worst := -1
		for i, c := range t.Columns {
			chosen := c.By != "" && c.By == t.By && t.By != t.Own.By // it shows why the rows are in this order
			if shown[i] && c.Keep > 0 && !chosen && (worst < 0 || c.Keep > t.Columns[worst].Keep) {
				worst = i
			}
		}
		if worst < 0 {
			break
		}
		shown[worst] = false
	}
	left := room - need()
	for i, c := range t.Columns {
		if shown[i] {
			widths[i] = c.Width
		}
	}
	for left > 0 {
		shares := 0
		for i, c := range t.Columns {
			if shown[i] && (c.Max == 0 || widths[i] < c.Max) {
				shares += c.Grow
			}
		}
		if shares == 0 {
			break
		}
		given := 0
		for i, c := range t.Columns {
			if !shown[i] || c.Grow == 0 || c.Max > 0 && widths[i] >= c.Max {
				continue
			}
			more := max(left*c.Grow/shares, 1)
			if c.Max > 0 {
				more = min(more, c.Max-widths[i])
			}
			more = min(more, left-given)
			widths[i] += more
			given += more
		}
		left -= given
	}
	return widths
}

func (t *Table) header(widths []int, w int) string {
	var b strings.Builder
	b.WriteString("  ")
	first, letters := true, t.Letters()
	for i, c := range t.Columns {
		if widths[i] == 0 {
			continue
		}
		if !first {
			b.WriteString(strings.Repeat(" ", gap))
		}
		first = false
		b.WriteString(t.title(c, letters[i], widths[i]))
	}
	return text.Pad(b.String(), w)
}

func place(s string, w int, right bool) string {
	if right {
		return text.PadLeft(s, w)
	}
	return text.Pad(s, w)
}

func (t *Table) row(r Row, widths []int, w int, selected, focused bool) string {
	var back theme.Style
	cursor := " "
	if selected {
		back = t.Theme.SelectedIdle
		if focused {
			back = t.Theme.Selected
		}
		cursor = t.Theme.Cursor
	}
	mark := r.Mark
	if mark == "" {
		mark = " "
	}
	var b strings.Builder
	b.WriteString(t.Theme.Accent.On(back).Render(cursor))
	b.WriteString(t.Theme.Marked.On(back).Render(mark))
	used := 2
	for i, c := range t.Columns {
		if widths[i] == 0 || i >= len(r.Cells) {
			continue
		}
		if used > 2 {
			b.WriteString(back.Render(strings.Repeat(" ", gap)))
			used += gap
		}
		cell := r.Cells[i]
		if r.Note != nil && i > 0 {
			b.WriteString(r.Note.Style.On(back).Render(text.Pad(text.Clean(text.Clip(r.Note.Text, w)),
				max(w-1-used, 0))))
			used = w - 1
			break
		}
		if cell.Bar != nil {
			b.WriteString(text.Pad(cell.Bar(widths[i], back), widths[i]))
			used += widths[i]
			continue
		}
		var content string
		if c.Both {
			content = text.Ends(cell.Text, widths[i])
		} else {
			content = text.Clean(text.Clip(cell.Text, widths[i]))
		}
		b.WriteString(cell.Style.On(back).Render(place(content, widths[i], c.Right)))
		used += widths[i]
	}
	if used < w-1 {
		b.WriteString(back.Render(strings.Repeat(" ", w-1-used)))
	}
	line := b.String()
	if used > w-1 {
		line = text.Pad(line, w-1)
	}
	return line
}

// scrollBar draws the position of the visible rows in the last column.
func (t *Table) scrollBar(n int) func(line int) string {
	if n <= t.height {
		return func(int) string { return " " }
	}
	size := max(1, t.height*t.height/n)
	at := 0
	if n > t.height {
		at = t.offset * (t.height - size) / (n - t.height)
	}
	return func(line int) string {
		if line >= at && line < at+size {
			return t.Theme.Accent.Render(t.Theme.Thumb)
		}
		return t.Theme.Faint.Render(t.Theme.Track)
	}
}
