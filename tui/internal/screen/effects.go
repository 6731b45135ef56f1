package screen

import (
	"maps"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/outcome"
	"reprise.dev/reprise/tui/internal/theme"
)

type outcomeColumn struct {
	label  bilingual.Text
	symbol string
	style  theme.Style
	count  func(record.EffectCounters) int64
}

func (e *Env) outcomes(simulation bool) (columns []outcomeColumn) {
	for i, count := range facts.OfEffects(record.EffectCounters{}, simulation) {
		symbol, style := outcome.Look(e.Theme, count)
		number := func(c record.EffectCounters) int64 { return facts.OfEffects(c, simulation)[i].Number }
		columns = append(columns, outcomeColumn{count.Label, symbol, style, number})
	}
	return columns
}

// Effects shows the counts of effects by kind: as a table if there is room, otherwise as text.
func (e *Env) Effects(effects map[string]record.EffectCounters, simulation bool, w int) layout.Block {
	kinds := slices.Sorted(maps.Keys(effects))
	if len(kinds) == 0 {
		return layout.Block{e.Theme.Muted.Render(text.Truncate(e.S(text.EffectsNone), w))}
	}
	var columns []outcomeColumn
	for i, o := range e.outcomes(simulation) {
		shown := i == 0
		for _, kind := range kinds {
			shown = shown || o.count(effects[kind]) != 0
		}
		if shown {
			columns = append(columns, o)
		}
	}
	names := 0
	for _, kind := range kinds {
		names = max(names, text.Width(text.Clean(kind)))
	}
	names = min(names, 32)
	need := names
	widths := make([]int, len(columns))
	for i, o := range columns {
		widths[i] = text.Width(e.S(o.label)) + 2
		for _, kind := range kinds {
			widths[i] = max(widths[i], text.Width(e.Int(o.count(effects[kind]))))
		}
		need += widths[i] + 3
	}
	if need > w {
		return e.effectsInWords(effects, kinds, columns, names, w)
	}
	var head strings.Builder
	head.WriteString(strings.Repeat(" ", names))
	for i, o := range columns {
		head.WriteString("   " + text.PadLeft(o.symbol+" "+e.S(o.label), widths[i]))
	}
	out := layout.Block{e.Theme.Muted.Render(head.String())}
	for _, kind := range kinds {
		line := e.Theme.Text.Render(text.Pad(text.Clean(kind), names))
		for i, o := range columns {
			n := o.count(effects[kind])
			style := o.style
			if n == 0 {
				style = e.Theme.Faint
			}
			line += "   " + style.Render(text.PadLeft(e.Int(n), widths[i]))
		}
		out = append(out, line)
	}
	return out
}

func (e *Env) effectsInWords(effects map[string]record.EffectCounters, kinds []string, columns []outcomeColumn,
	names, w int,
) layout.Block {
	names = min(names, w/3)
	var out layout.Block
	for _, kind := range kinds {
		lead := e.Theme.Bold.Render(text.Pad(text.Clean(kind), names)) + " "
		line, used := "", 0
		room := max(w-names-1, 8)
		for _, o := range columns {
			n := o.count(effects[kind])
			if n == 0 {
				continue
			}
			piece := o.symbol + " " + e.Int(n) + " " + e.S(o.label)
			size := text.Width(piece)
			if used > 0 && used+2+size > room {
				out = append(out, text.Pad(lead+line, w))
				lead, line, used = strings.Repeat(" ", names+1), "", 0
			}
			if used > 0 {
				line += "  "
				used += 2
			}
			line += o.style.Render(piece)
			used += size
		}
		if used == 0 {
			line = e.Theme.Muted.Render(text.None)
		}
		out = append(out, text.Pad(lead+line, w))
	}
	return out
}

// ToEffects opens the effects of a replay: the refused ones, else the uncertain ones, else those that it has sent.
func ToEffects(r record.Replay, counted map[string]record.EffectCounters) tea.Cmd {
	by := query.Effects{Outcome: "applied", Execution: r.ID}
	if r.Summary != nil {
		counted = r.Summary.Effects
	}
	for _, c := range counted {
		if c.Refused > 0 {
			by.Outcome = "refused"
			break
		}
		if c.Uncertain > 0 {
			by.Outcome = "uncertain"
		}
	}
	return Send(Go{Screen: Effects, Effects: by})
}
