package review

import (
	"cmp"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
)

// narrowest is the minimum width for two contents side by side.
const narrowest = 64

// instead returns the correct content, if it differs from the effect's; else nil.
func (m *Model) instead(key string) *query.Outdated {
	v := m.evidence.Value
	if v.Effect.Key != key || !v.Found {
		return nil
	}
	return v.Thread.Instead(v.Effect.Content)
}

// excerpt draws a content in a few lines.
func (m *Model) excerpt(content []byte, w int) layout.Block {
	return m.env.Paragraph(m.excerptOf(content), m.env.Theme.Text, w)
}

// contents shows the content that may have been sent beside the correct one.
func (m *Model) contents(v evidence, w int) layout.Block {
	e := m.env
	if now := v.Thread.Instead(v.Effect.Content); now != nil {
		return m.beside(now, w, e.JSON)
	}
	return append(layout.Block{e.Section(e.S(text.SectionContent), e.Bytes(len(v.Effect.Content)), w)},
		e.JSON(v.Effect.Content, w)...)
}

// beside draws both contents side by side, or one below the other on a narrow screen.
func (m *Model) beside(now *query.Outdated, w int, draw func(content []byte, w int) layout.Block) layout.Block {
	e := m.env
	half, other := w, w
	if w >= narrowest {
		half = (w - 2) / 2
		other = w - half - 2
	}
	left := append(layout.Block{e.Section(e.S(text.SectionMayHave), "", half)},
		draw(m.evidence.Value.Effect.Content, half)...)
	right := layout.Block{e.Section(e.S(text.SectionTrueNow, text.Clean(now.Replay)), "", other)}
	if now.Content == nil {
		right = append(right, e.Paragraph(e.S(text.TrueNothing), e.Theme.Text, other)...)
	} else {
		right = append(right, draw(now.Content, other)...)
	}
	if w < narrowest {
		return append(left, right...)
	}
	h := max(len(left), len(right))
	return layout.Beside("  ", layout.Fit(left, half, h), layout.Fit(right, other, h))
}

// thread lists an effect and its corrections, in order.
func (m *Model) thread(all query.Thread, w int) layout.Block {
	e, t := m.env, m.env.Theme
	var out layout.Block
	for _, entry := range all.Entries {
		out = append(out, text.Truncate(t.Muted.Render(e.Time(entry.Since)+"  ")+
			t.Warn.Render(e.Word(cmp.Or(string(entry.Result), string(entry.State))))+
			t.Muted.Render("  "+text.Clean(e.Run(entry.Execution))), w))
		out = append(out, e.Indented(text.Clean(entry.Key), t.Text, w)...)
		out = append(out, e.Indented(m.excerptOf(entry.Content), t.Text, w)...)
		if answer := all.Exchanges[entry.Key].Answer; answer != nil {
			out = append(out, e.Indented(e.S(text.AnswerWas, m.excerptOf(answer)), t.Muted, w)...)
		}
	}
	return out
}
