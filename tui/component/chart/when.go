package chart

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/theme"
)

// When draws differences over the time of their events, and marks the changes of code below them. The ends of the axis
// stand beside it if w allows, else below. It returns nil if nothing differs, or if w is too narrow.
func When(t *theme.Theme, p *text.Printer, when change.Timeline, w int) layout.Block {
	return whenBetween(t, p, when, p.Short(when.From.Truncate(time.Minute)), p.Short(when.To.Truncate(time.Minute)), w)
}

// WhenByDay is [When] with only the days at the ends of the axis, which then fit beside it in a narrow window.
func WhenByDay(t *theme.Theme, p *text.Printer, when change.Timeline, w int) layout.Block {
	day := func(at time.Time) string { return message.BareDay.Format(at, p.Language, p.Zone) }
	lastInstant := when.To.Add(-time.Nanosecond) // A span that ends at midnight has nothing of the next day.
	return whenBetween(t, p, when, day(when.From), day(lastInstant), w)
}

func whenBetween(t *theme.Theme, p *text.Printer, when change.Timeline, from, to string, w int) layout.Block {
	n := len(when.Counts)
	if n == 0 || w < n {
		return nil
	}
	values := make([]float64, n)
	for i, count := range when.Counts {
		values[i] = float64(count)
	}
	out, margin := layout.Block{Spark(t, values, n, t.Warn)}, ""
	beside := text.Width(from)+text.Width(to)+n+2 <= w
	if beside {
		out[0], margin = t.Muted.Render(from+" ")+out[0]+t.Muted.Render(" "+to), strings.Repeat(" ", text.Width(from)+1)
	}
	if len(when.Changes) > 0 {
		marks := slices.Repeat([]string{" "}, n)
		for _, at := range when.Changes {
			marks[when.Column(at)] = t.Up
		}
		legend := p.S(text.ChangeMark)
		if len(when.StatedVersions) == len(when.Changes) { // with fewer, nobody could tell which mark has which
			legend = text.Clean(strings.Join(when.StatedVersions, ", "))
		}
		line := margin + strings.TrimRight(strings.Join(marks, ""), " ") + " " + legend
		out = append(out, t.Info.Render(text.Truncate(line, w)))
	}
	if !beside {
		out = append(out, t.Muted.Render(layout.Ends(from, to, n)))
	}
	return out
}
