package screen

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/layout"
)

// Line wraps a line with its indentation; an empty one stays one line.
func (e *Env) Line(l text.Line, w int) layout.Block {
	if l.Text == "" {
		return layout.Block{""}
	}
	style := e.Theme.Text
	if l.Head {
		style = e.Theme.Title
	}
	indent := min(l.Indent, w/4)
	out := e.Paragraph(l.Text, style, w-indent)
	for i, row := range out {
		out[i] = text.Pad("", indent) + row
	}
	return out
}

// reading is a dialog with a text.
type reading struct {
	env   *Env
	title string
	lines []text.Line
	text  pager.Pager
}

// Read returns a dialog with a text.
func (e *Env) Read(title string, lines []text.Line) modal.Modal {
	return &reading{env: e, title: title, lines: lines}
}

// Update scrolls or closes.
func (r *reading) Update(msg tea.Msg) (done bool, cmd tea.Cmd) {
	k, ok := msg.(tea.KeyPressMsg)
	if !ok || ScrollText(r.env.Keys, k, &r.text) {
		return false, nil
	}
	return key.Matches(k, r.env.Keys.Dismiss, r.env.Keys.Quit, r.env.Keys.Open), nil
}

// Keys are those that scroll and close.
func (r *reading) Keys() []key.Binding {
	k := r.env.Keys
	return []key.Binding{k.Dismiss, k.Up, k.Down, k.PageDown}
}

// View draws the lines that fit.
func (r *reading) View(w, h int) layout.Block {
	w = min(w, 140)
	inner := w - 4
	var out layout.Block
	for _, l := range r.lines {
		out = append(out, r.env.Line(l, inner-1)...)
	}
	return modal.Box(r.env.Theme, r.title, r.text.View(r.env.Theme, r.title, out, inner, max(min(len(out), h-2), 1)), w)
}
