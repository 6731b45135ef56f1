package table

import (
	"slices"
	"strings"
)

// Order is the order of a table's rows.
type Order struct {
	By   string // of a [Column]
	Desc bool
}

// Press sorts by the column that has this letter, or reverses the order if the rows have it already. Numbers start with
// the largest. It reports whether there is such a column.
func (t *Table) Press(letter string) bool {
	i := slices.Index(t.Letters(), letter)
	if letter == "" || i < 0 {
		return false
	}
	t.sortBy(t.Columns[i])
	return true
}

func (t *Table) sortBy(c Column) {
	if t.By == c.By {
		t.Desc = !t.Desc
		return
	}
	t.Order = Order{c.By, c.Right || c.Large}
}

// Next sorts by the next column. It reports whether the table can be sorted.
func (t *Table) Next() bool {
	now := slices.IndexFunc(t.Columns, func(c Column) bool { return c.By != "" && c.By == t.By })
	for i := range t.Columns {
		if c := t.Columns[(now+1+i)%len(t.Columns)]; c.By != "" && c.By != t.By {
			t.sortBy(c)
			return true
		}
	}
	return false
}

// Letters returns a letter of each column's title that sorts by it: the first one that does nothing else; "" for a
// column by which the rows cannot be sorted.
func (t *Table) Letters() []string {
	letters, taken := make([]string, len(t.Columns)), t.Taken
	for i, c := range t.Columns {
		for _, r := range strings.ToUpper(c.Title) {
			if c.By != "" && (r >= 'A' && r <= 'Z' || r == '%' || r == '#') && !strings.ContainsRune(taken, r) {
				letters[i] = string(r)
				taken += string(r)
				break
			}
		}
	}
	return letters
}

// title renders a column's title, with its letter underlined.
func (t *Table) title(c Column, letter string, w int) string {
	title, style, marked := c.Title, t.Theme.Muted, t.Theme.Letter
	if c.By != "" && c.By == t.By {
		style, marked = t.Theme.Accent, t.Theme.LetterActive
		if t.Desc {
			title += t.Theme.Down
		} else {
			title += t.Theme.Up
		}
	}
	shown := place(title, w, c.Right)
	before, after, found := strings.Cut(shown, letter)
	if letter == "" || !found {
		return style.Render(shown)
	}
	return style.Render(before) + marked.Render(letter) + style.Render(after)
}
