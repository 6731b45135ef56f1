// Package heatmap draws many small items, such as the partitions of a replay, as a map of cells.
package heatmap

import (
	"strings"

	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Item is an item of the map.
type Item struct {
	Share  float64 // completed share, 0 to 1
	Active bool    // being worked on
	Failed float64 // failed share
}

// State is what an item is doing.
type State int

// The states.
const (
	Done State = iota
	Waiting
	Part // begun, but not being worked on
	Active
	Error // a considerable share failed
)

// The failed shares from which an item is amber, and counts as failed: a few bad events among thousands must not hide
// real problems.
const (
	slight  = 0.005
	serious = 0.02
)

// State is what the item is doing.
func (i Item) State() State {
	switch {
	case i.Failed >= serious:
		return Error
	case i.Active:
		return Active
	case i.Share >= 1:
		return Done
	case i.Share > 0:
		return Part
	}
	return Waiting
}

// Map is a list of items in their order.
type Map struct {
	Items  []Item
	Cursor int // index of the selected item; -1: none
}

// Grid is the division of a map into cells.
type Grid struct {
	PerCell int // items in one cell
	Columns int
	Rows    int
	spread  bool // a blank between cells
}

// Lay chooses the largest cells that fit w columns and h rows: separated by blanks if possible, and with several items
// in a cell if necessary.
func (m Map) Lay(w, h int) Grid {
	n := len(m.Items)
	if n == 0 || w <= 0 || h <= 0 {
		return Grid{PerCell: 1}
	}
	if cols := (w + 1) / 2; cols*h >= n {
		cols = min(cols, n)
		return Grid{PerCell: 1, Columns: cols, Rows: (n + cols - 1) / cols, spread: true}
	}
	per := (n + w*h - 1) / (w * h)
	cells := (n + per - 1) / per
	cols := min(w, cells)
	return Grid{PerCell: per, Columns: cols, Rows: (cells + cols - 1) / cols}
}

// Cell merges the items [from, to): the average of their shares, and the worst failure.
func (m Map) Cell(from, to int) Item {
	items := m.Items[from:min(to, len(m.Items))]
	var sum Item
	for _, i := range items {
		sum.Share += i.Share
		sum.Failed = max(sum.Failed, i.Failed) // an average would hide a real problem
		sum.Active = sum.Active || i.Active
	}
	sum.Share /= float64(len(items))
	return sum
}

// View draws the map.
func (m Map) View(t *theme.Theme, w, h int) layout.Block {
	g := m.Lay(w, h)
	var out layout.Block
	for row := range g.Rows {
		var b strings.Builder
		for col := range g.Columns {
			from := (row*g.Columns + col) * g.PerCell
			if from >= len(m.Items) {
				break
			}
			if col > 0 && g.spread {
				b.WriteByte(' ')
			}
			symbol, style := m.Cell(from, from+g.PerCell).Look(t)
			if m.Cursor >= from && m.Cursor < from+g.PerCell {
				style = style.On(t.Selected)
				if t.Selected == (theme.Style{}) { // a terminal without attributes
					symbol = "@"
				}
			}
			b.WriteString(style.Render(symbol))
		}
		out = append(out, b.String())
	}
	return out
}

// Move returns the cursor after moving it by some columns and rows.
func (m Map) Move(g Grid, dx, dy int) int {
	n := len(m.Items)
	if n == 0 {
		return 0
	}
	if g.PerCell == 0 { // The map has not been drawn.
		return m.Cursor
	}
	at := m.Cursor/g.PerCell + dx + dy*g.Columns
	cells := (n + g.PerCell - 1) / g.PerCell
	if at < 0 || at >= cells {
		return m.Cursor
	}
	return min(at*g.PerCell, n-1)
}

// Look returns the symbol and style of an item: shaded by completion, and amber if a noticeable share failed.
func (i Item) Look(t *theme.Theme) (symbol string, style theme.Style) {
	switch i.State() {
	case Done:
		symbol, style = t.CellDone, t.Good
	case Active:
		symbol, style = t.CellActive, t.Accent
	case Error:
		return t.CellError, t.Bad
	case Part:
		shade := min(int(i.Share*float64(len(t.Shades))), len(t.Shades)-1)
		symbol, style = t.Shades[shade], t.Text
	case Waiting:
		symbol, style = t.CellWaiting, t.Muted
	}
	if i.Failed >= slight {
		style = t.Warn
	}
	return symbol, style
}
