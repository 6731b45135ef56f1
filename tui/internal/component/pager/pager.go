// Package pager scrolls through lines of text, and searches them.
package pager

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Pager is the state of a text: its position and search.
type Pager struct {
	key    string
	offset int
	lines  layout.Block
	height int
	find   string // in lower case; "": no search
	at     int    // line of the current match
}

// Move scrolls by lines.
func (p *Pager) Move(by int) {
	p.offset = max(0, min(p.offset+by, len(p.lines)-p.height))
}

// Page returns how far a page key scrolls.
func (p *Pager) Page() int { return max(p.height-1, 1) }

// Top scrolls to the start.
func (p *Pager) Top() { p.offset = 0 }

// Bottom scrolls to the end.
func (p *Pager) Bottom() { p.Move(len(p.lines)) }

// Find searches for a text, ignoring case, and goes to the first match from the screen's top. "" ends the search.
func (p *Pager) Find(s string) (found bool) {
	p.find, p.at = strings.ToLower(s), p.offset-1
	return p.find == "" || p.Next(1)
}

// Searching reports whether a search is active.
func (p *Pager) Searching() bool { return p.find != "" }

// Next goes to the next match, or with -1 to the previous one, around the ends.
func (p *Pager) Next(by int) (found bool) {
	n := len(p.lines)
	for i := range n {
		at := ((p.at+by*(i+1))%n + n) % n
		if strings.Contains(strings.ToLower(ansi.Strip(p.lines[at])), p.find) {
			p.at, p.offset = at, at
			p.Move(-p.height / 3) // with the lines before it
			return true
		}
	}
	return false
}

// View shows lines in w columns and h rows. key identifies the text: another one starts at its top.
func (p *Pager) View(t *theme.Theme, key string, lines layout.Block, w, h int) layout.Block {
	if w <= 2 || h <= 0 {
		return nil
	}
	if key != p.key {
		p.key, p.offset, p.find = key, 0, ""
	}
	p.lines, p.height = lines, h
	p.Move(0)
	shown := slices.Clone(lines[min(p.offset, len(lines)):])
	for i := range shown[:min(h, len(shown))] {
		shown[i] = p.marked(t, shown[i])
	}
	shown = layout.Fit(shown, w-1, h)
	size := max(1, h*h/max(len(lines), 1))
	at := 0
	if len(lines) > h {
		at = p.offset * (h - size) / (len(lines) - h)
	}
	for i := range shown {
		bar := " "
		if len(lines) > h {
			bar = t.Faint.Render(t.Track)
			if i >= at && i < at+size {
				bar = t.Accent.Render(t.Thumb)
			}
		}
		shown[i] += bar
	}
	return shown
}

// marked highlights the matches in a line.
func (p *Pager) marked(t *theme.Theme, line string) string {
	if p.find == "" {
		return line
	}
	bare := ansi.Strip(line)
	lower := strings.ToLower(bare)
	if len(lower) != len(bare) || !strings.Contains(lower, p.find) { // changing the case may change a letter's length
		return line
	}
	var b strings.Builder
	for {
		i := strings.Index(lower, p.find)
		if i < 0 {
			break
		}
		end := i + len(p.find)
		b.WriteString(t.Text.Render(bare[:i]) + t.Caret.Render(bare[i:end]))
		bare, lower = bare[end:], lower[end:]
	}
	return text.Truncate(b.String()+t.Text.Render(bare), text.Width(line))
}
