package form

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/layout"
)

// View draws the form in at most w columns and h rows.
func (f *Form) View(w, h int) layout.Block {
	w = min(w, 96)
	inner := w - 4
	var body layout.Block
	if f.spec.Body != nil {
		body = f.spec.Body(f.Values(), inner)
	}
	foot, focus := f.foot(inner)
	if most := max(h-2, 1); len(foot) > most { // a low window shows the fields around the focus
		from := max(0, min(focus-most/2, len(foot)-most))
		foot = foot[from : from+most]
	}
	if isCut := len(body) > h-2-len(foot); isCut && foot[0] == "" { // The line that says so parts body and fields.
		foot = foot[1:]
	}
	body = f.scrolled(body, inner, max(h-2-len(foot), 0))
	return modal.Box(f.theme, f.spec.Title, append(body, foot...), w)
}

// scrolled cuts the body; fields and buttons always fit.
func (f *Form) scrolled(body layout.Block, w, room int) layout.Block {
	if len(body) <= room {
		f.scroll = 0
		return body
	}
	if room < 1 {
		return nil
	}
	f.page = max(room-2, 1)
	f.scroll = max(0, min(f.scroll, len(body)-room+1))
	cut := append(layout.Block(nil), body[f.scroll:min(len(body), f.scroll+room-1)]...)
	more := f.theme.Muted.Render(f.printer.S(text.FormMore, f.keys.PageDown.Help().Key))
	if f.spec.Reminder != "" {
		more += "  " + f.theme.Warn.Render(f.spec.Reminder)
	}
	return append(cut, text.Truncate(more, w))
}

// foot draws the fields, the error and the buttons; focus is the line with the focus.
func (f *Form) foot(w int) (out layout.Block, focus int) {
	t := f.theme
	labels, values := 0, f.Values()
	for _, fl := range f.fields { // Hidden fields count too, so that nothing moves when they appear.
		labels = max(labels, text.Width(fl.labelFor(values)))
	}
	labels = min(labels, w/2)
	if len(f.fields) > 0 {
		out = append(out, "")
	}
	for i := range f.fields {
		fl := &f.fields[i]
		if fl.hiddenBy(values) {
			continue
		}
		focused := i == f.focus
		style := t.Muted
		if focused {
			style, focus = t.Accent, len(out)
		}
		room := w - labels - 2
		var value string
		if len(fl.Options) > 0 {
			value = f.options(fl, focused, room)
		} else {
			value = fl.line.View(t, room, focused, fl.Hint)
		}
		out = append(out, style.Render(text.Pad(fl.labelFor(values), labels))+"  "+value)
	}
	out = append(out, "")
	switch {
	case f.busy:
		out[len(out)-1] = t.Info.Render(f.printer.S(text.FormBusy))
	case f.problem != "" || f.hint() != "":
		said, style := t.Failed+" "+f.problem, t.Bad
		if f.problem == "" {
			said, style = f.hint(), t.Muted
		}
		lines := text.WrapWords(said, w)
		for _, line := range lines[:min(len(lines), 4)] {
			out = append(out, style.Render(line))
		}
		out = append(out, "")
	}
	button := func(label string, focused bool) string {
		if focused {
			return t.ButtonFocused.Render("[ " + label + " ]")
		}
		return t.Button.Render("  " + label + "  ")
	}
	if f.focus >= f.submit() {
		focus = len(out)
	}
	submit := f.spec.Submit
	if f.spec.SubmitFor != nil {
		submit = cmp.Or(f.spec.SubmitFor(values), submit)
	}
	return append(out, button(submit, f.focus == f.submit())+"  "+
		button(f.printer.S(text.FormCancel), f.focus == f.cancel())), focus
}

func (f *Form) options(fl *field, focused bool, w int) string {
	t := f.theme
	parts := make([]string, len(fl.Options))
	for i, o := range fl.Options {
		switch {
		case i == fl.choice && focused:
			parts[i] = t.ButtonFocused.Render("[" + o.Label + "]")
		case i == fl.choice:
			parts[i] = t.Bold.Render("[" + o.Label + "]")
		default:
			parts[i] = t.Muted.Render(" " + o.Label + " ")
		}
	}
	return text.Truncate(strings.Join(parts, " "), w)
}
