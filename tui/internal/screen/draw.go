package screen

import (
	"cmp"
	"strings"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Section draws a rule with a title at the left and a remark at the right.
func (e *Env) Section(title, remark string, w int) string {
	return e.FocusedSection(title, remark, w, false)
}

// FocusedSection is a Section that shows whether it has the focus.
func (e *Env) FocusedSection(title, remark string, w int, focused bool) string {
	t := e.Theme
	title = text.Truncate(title, max(w-4, 0))
	style := t.Title
	rule := t.Faint
	if focused {
		rule = t.Accent
	}
	room := w - text.Width(title) - 4
	if remark != "" {
		remark = text.Truncate(remark, max(room-3, 0))
	}
	line := rule.Render(t.Rule+" ") + style.Render(title) + " "
	if remark == "" {
		return text.Pad(line+rule.Render(strings.Repeat(t.Rule, max(room+1, 0))), w)
	}
	fill := max(room-text.Width(remark)-2, 0)
	return text.Pad(line+rule.Render(strings.Repeat(t.Rule, fill))+" "+t.Muted.Render(remark)+" "+rule.Render(t.Rule),
		w)
}

// Facts are labelled values, one a line, with aligned labels.
type Facts struct {
	env  *Env
	rows []fact
}

type fact struct {
	label, value string
	style        theme.Style
}

// Facts starts an empty list.
func (e *Env) Facts() *Facts { return &Facts{env: e} }

// Add appends a clean or styled value, unless it is empty.
func (f *Facts) Add(label bilingual.Text, value string, style ...theme.Style) *Facts {
	if value == "" {
		return f
	}
	s := f.env.Theme.Text
	if len(style) > 0 {
		s = style[0]
	}
	name := f.env.S(label)
	if name != "UTC" { // titles of columns are used as labels too
		name = strings.ToLower(name)
	}
	f.rows = append(f.rows, fact{name, value, s})
	return f
}

// Block lays out the facts in w columns; long values wrap.
func (f *Facts) Block(w int) layout.Block {
	labels := 0
	for _, r := range f.rows {
		labels = max(labels, text.Width(r.label))
	}
	labels = min(labels, w*2/5)
	var out layout.Block
	for _, r := range f.rows {
		label := text.Pad(r.label, labels)
		for _, line := range text.WrapWords(r.value, max(w-labels-2, 4)) {
			out = append(out, text.Pad(f.env.Theme.Muted.Render(label)+"  "+r.style.Render(line), w))
			label = strings.Repeat(" ", labels)
		}
	}
	return out
}

// Paragraph wraps clean text.
func (e *Env) Paragraph(s string, style theme.Style, w int) layout.Block {
	var out layout.Block
	for _, line := range text.WrapWords(s, w) {
		out = append(out, style.Render(line))
	}
	return out
}

// Indented wraps clean text with an indentation.
func (e *Env) Indented(s string, style theme.Style, w int) layout.Block {
	out := e.Paragraph(s, style, w-2)
	for i, line := range out {
		out[i] = "  " + line
	}
	return out
}

// StateOf returns the symbol, name and style of a replay's state.
func (e *Env) StateOf(s record.State) (symbol, word string, style theme.Style) {
	t := e.Theme
	switch s {
	case record.Queued:
		return t.Queued, e.S(text.StateQueued), t.Info
	case record.Running:
		return t.Running, e.S(text.StateRunning), t.Accent
	case record.Paused:
		return t.Paused, e.S(text.StatePaused), t.Warn
	case record.Done:
		return t.Done, e.S(text.StateDone), t.Good
	case record.Partial:
		return t.Partial, e.S(text.StatePartial), t.Warn
	case record.Failed:
		return t.Failed, e.S(text.StateFailed), t.Bad
	case record.Cancelled:
		return t.Cancelled, e.S(text.StateCancelled), t.Muted
	}
	return t.Dot, text.Clean(string(s)), t.Muted
}

// Mode returns the name of a mode.
func (e *Env) Mode(m record.Mode) string {
	switch m {
	case record.Simulate:
		return e.S(text.ModeSimulate)
	case record.Apply:
		return e.S(text.ModeApply)
	}
	return text.Clean(string(m))
}

// Verdict returns the name of a decision in the past tense.
func (e *Env) Verdict(v ledger.Verdict) string {
	switch v {
	case ledger.Confirm:
		return e.S(text.VerdictConfirmed)
	case ledger.Resend:
		return e.S(text.VerdictResent)
	case ledger.Discard:
		return e.S(text.VerdictDiscarded)
	case ledger.Undo:
		return e.S(text.VerdictUndone)
	}
	return text.Clean(string(v))
}

// Scope describes the scope of a replay in one line.
func (e *Env) Scope(s record.Scope) string {
	return cmp.Or(text.Clean(strings.Join(facts.OfScope(s, e.Voice()), " "+e.Theme.Dot+" ")), text.None)
}

// ScopeUTC returns the scope's window as UTC instants, or "".
func (e *Env) ScopeUTC(s record.Scope) string {
	if s.From == nil || s.To == nil {
		return ""
	}
	return e.UTC(*s.From) + " " + e.Theme.Right + " " + e.UTC(*s.To)
}

// Ago returns how long ago something was, by the database's clock.
func (e *Env) Ago(t time.Time) string { return e.Age(e.Now().Sub(t)) }

// Run returns the name of an execution: the id of a replay, or the live consumer.
func (e *Env) Run(execution string) string {
	if execution == ledger.Live {
		return e.S(text.RunLive)
	}
	if isOfSeed := strings.Contains(execution, "/"); isOfSeed {
		return e.Word(execution)
	}
	return execution
}

// Warnings describes deceptive characters in identifiers, one line each.
func (e *Env) Warnings(ids ...string) []string {
	var all text.Suspicion
	for _, id := range ids {
		s := text.Inspect(id)
		all.Hidden = all.Hidden || s.Hidden
		all.Mixed = all.Mixed || s.Mixed
		all.Spaced = all.Spaced || s.Spaced
	}
	var out []string
	if all.Hidden {
		out = append(out, e.S(text.WarnHidden))
	}
	if all.Mixed {
		out = append(out, e.S(text.WarnMixed))
	}
	if all.Spaced {
		out = append(out, e.S(text.WarnSpaced))
	}
	return out
}

// Quote quotes an identifier, so that its ends are visible.
func Quote(s string) string { return `"` + text.Clean(s) + `"` }

// JSON lays out the beginning of a value from data, with the size of a longer one.
func (e *Env) JSON(raw []byte, w int) layout.Block {
	t := e.Theme
	if len(raw) == 0 {
		return layout.Block{t.Muted.Render(text.None)}
	}
	if len(raw) <= text.Excerpt {
		if said, isOwn := e.Stored(raw); isOwn {
			return e.Paragraph(said, t.Text, w)
		}
	}
	lines, cut := text.JSON(raw, text.Excerpt)
	var out layout.Block
	for _, line := range lines {
		for _, piece := range text.Wrap(line, w) {
			out = append(out, e.paintJSON(piece))
		}
	}
	if cut {
		out = append(out, e.Paragraph(e.S(text.JSONCut, e.Bytes(text.Excerpt), e.Bytes(len(raw)),
			e.Keys.Pager.Help().Key), t.Warn, w)...)
	}
	return out
}

// paintJSON colours names and values differently.
func (e *Env) paintJSON(line string) string {
	trimmed := strings.TrimLeft(line, " ")
	if !strings.HasPrefix(trimmed, `"`) {
		return e.Theme.Text.Render(line)
	}
	end := strings.Index(trimmed, `": `)
	if end < 0 {
		return e.Theme.Text.Render(line)
	}
	indent := line[:len(line)-len(trimmed)]
	return indent + e.Theme.Info.Render(trimmed[:end+1]) + e.Theme.Muted.Render(":") +
		e.Theme.Text.Render(trimmed[end+2:])
}
