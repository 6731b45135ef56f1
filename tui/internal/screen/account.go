package screen

import (
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/outcome"
	"reprise.dev/reprise/tui/internal/theme"
)

// CountersOf shows the counters of events, in the words that fit a replay.
func (e *Env) CountersOf(r record.Replay, c record.Counters, simulation bool, w int) layout.Block {
	t := e.Theme
	type part struct {
		n     int64
		label string
		style theme.Style
	}
	read, counts := facts.OfReplayEvents(r, c, !simulation)
	parts := []part{{read, e.Int(read) + " " + e.S(text.CountRead), t.Bold}}
	for _, count := range counts {
		_, style := outcome.Look(t, count)
		parts = append(parts, part{count.Number, e.S(count.Phrase, e.Int(count.Number)), style})
	}
	parts = append(parts, part{c.OtherMode, e.N(text.CountOtherMode, c.OtherMode), t.Warn})
	var out layout.Block
	line, used := "", 0
	for i, p := range parts {
		if p.n == 0 && i > 0 {
			continue
		}
		piece := p.label
		size := text.Width(piece)
		if used > 0 && used+3+size > w {
			out = append(out, line)
			line, used = "", 0
		}
		if used > 0 {
			line += t.Faint.Render(" " + t.Dot + " ")
			used += 3
		}
		style := p.style
		if p.n == 0 {
			style = t.Muted
		}
		line += style.Render(piece)
		used += size
	}
	return append(out, line)
}

// Account shows the summary of a replay; see [Attention] for problems.
func Account(e *Env, r record.Replay, w int) layout.Block {
	s, t := r.Summary, e.Theme
	out := layout.Block{e.Section(e.S(text.SectionAccount), e.S(text.AccountEvents, e.Int(s.Events)), w)}
	out = append(out, e.CountersOf(r, s.Counters, r.Mode == record.Simulate || r.EffectsOnly(), w)...)
	var more []string
	if s.Orders > 0 {
		more = append(more, e.For(r.Handler).S(text.AccountOrders, e.Int(s.Orders), e.Int(s.Changed)))
	}
	if s.Late > 0 {
		more = append(more, e.N(text.AccountLate, s.Late))
	}
	if s.GapCount > 0 {
		more = append(more, e.Gaps(s))
	}
	if s.GapsFrom != nil {
		more = append(more, e.S(text.AccountGapsFrom, e.Int(*s.GapsFrom)))
	}
	if len(more) > 0 {
		out = append(out, e.Paragraph(strings.Join(more, " "+t.Dot+" "), t.Muted, w)...)
	}
	if len(s.Effects) > 0 {
		out = append(out, e.Effects(s.Effects, r.Mode == record.Simulate, w)...)
	}
	return out
}

// Attention lists what needs a person in a replay, one paragraph each. It comes first on small screens.
func Attention(e *Env, r record.Replay, w int) layout.Block {
	t := e.Theme
	var out layout.Block
	say := func(symbol, s string, style theme.Style) { out = append(out, e.Paragraph(symbol+" "+s, style, w)...) }
	if !r.Error.IsZero() {
		say(t.Failed, e.Message(r.Error), t.Bad)
	}
	if why := text.NothingOwed(r); why != (bilingual.Text{}) {
		say(t.Dot, e.S(text.LabelRest)+": "+e.S(why), t.Text)
	}
	if r.Summary == nil {
		return out
	}
	_, reasons, erased := facts.OfEnd(r)
	if r.Settled {
		say(t.Dot, e.S(text.HistorySettled), t.Text)
		return out
	}
	for _, missing := range reasons {
		said := e.Message(missing)
		if missing.IsLimit() && r.State == record.Partial && !r.Closed() {
			said = e.S(bilingual.Text{
				"The canary has sent %s. %s lists its effects, and %s sends the rest.",
				"O canário enviou %s. %s lista os efeitos dele, e %s envia o resto.",
			}, e.Int(r.Summary.AllEffects().Applied), e.Keys.ToEffects.Help().Key, e.Keys.Resume.Help().Key)
		}
		say(t.Warning, said, t.Warn)
	}
	if erased > 0 {
		say(t.Dot, e.S(text.ErasedLeftOut, e.Int(erased)), t.Text)
	}
	var refused int64
	for _, c := range r.Summary.Effects {
		refused += c.Refused
	}
	if refused > 0 {
		say(t.Failed, e.N(text.AccountRefused, refused), t.Bad)
	}
	return out
}

// Gaps says how many positions are missing, and lists the first.
func (e *Env) Gaps(s *record.Summary) string {
	const most = 3
	said := e.N(text.AccountGaps, s.GapCount)
	var parts []string
	for i, g := range s.Gaps {
		if i == most {
			parts = append(parts, "…")
			break
		}
		if g.First == g.Last {
			parts = append(parts, e.Int(g.First))
		} else {
			parts = append(parts, e.Int(g.First)+"–"+e.Int(g.Last))
		}
	}
	if len(parts) == 0 {
		return said
	}
	return said + ": " + strings.Join(parts, ", ")
}
