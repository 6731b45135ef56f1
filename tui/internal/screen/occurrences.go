package screen

import (
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/layout"
)

// Occurrences shows the log of an effect, with the provider's answers.
func (e *Env) Occurrences(list []ledger.Occurrence, w int) layout.Block {
	t := e.Theme
	var out layout.Block
	for _, o := range list {
		out = append(out, text.Truncate(t.Muted.Render(e.Time(o.At)+"  ")+t.Warn.Render(e.Word(o.Kind))+
			t.Muted.Render("  "+text.Clean(e.Run(o.Execution))), w))
		out = append(out, e.Indented(text.CleanLine(Excerpt(e.happened(o))), t.Text, w)...)
		if len(o.Answer) > 0 {
			for _, line := range e.Answer(o.Answer, w-2) {
				out = append(out, "  "+line)
			}
		}
	}
	return out
}

// happened returns the text of an occurrence: the recorded text, or a stored reason with its details.
func (e *Env) happened(o ledger.Occurrence) string {
	code, detail, _ := strings.Cut(o.Text, ": ")
	name, means := e.Reason(code)
	if means == "" {
		return o.Text
	}
	if o.Kind == ledger.LogRefused { // the same answer may prove nothing elsewhere
		means = e.S(text.EffectRefusedMeans)
	}
	if detail != "" {
		detail = " (" + detail + ")"
	}
	return name + ": " + means + detail
}

// Excerpt returns the beginning of a text.
func Excerpt(s string) string {
	if len(s) > text.Excerpt {
		return s[:text.Excerpt] + "…"
	}
	return s
}
