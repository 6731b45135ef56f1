package text

import (
	"math"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
)

// ChartLook has the characters and styles of a chart.
type ChartLook struct {
	Levels            []string // ascending
	Zero, Mark        string
	Bars, Axis, Marks func(string) string
}

// PlainChart has only ASCII characters, and no styles.
var PlainChart = ChartLook{
	Levels: []string{".", "-", ":", "=", "+", "*", "%", "#"}, Zero: "_", Mark: "^",
	Bars: unstyled, Axis: unstyled, Marks: unstyled,
}

func unstyled(s string) string { return s }

// Spark draws a value a column. The scale ends at the largest value, and zero looks different from a small value.
func (look ChartLook) Spark(values []float64) string {
	most := 0.0
	for _, v := range values {
		most = max(most, v)
	}
	var b strings.Builder
	for _, v := range values {
		if most <= 0 || v <= 0 {
			b.WriteString(look.Zero)
			continue
		}
		level := int(math.Ceil(v/most*float64(len(look.Levels)))) - 1
		b.WriteString(look.Levels[max(min(level, len(look.Levels)-1), 0)])
	}
	return look.Bars(b.String())
}

// Timeline draws differences over the time of their events, and marks the changes of code below them. The ends of the
// axis stand beside it if w allows, else below. It returns nil if nothing differs, or if w is too narrow.
func (p *Printer) Timeline(look ChartLook, when change.Timeline, w int) []string {
	from := p.Short(when.From.Truncate(time.Minute))
	to := p.Short(when.To.Truncate(time.Minute))
	return p.timelineBetween(look, when, from, to, w)
}

// TimelineByDay is [Printer.Timeline] with only the days at the ends of the axis, so that they fit in a narrow window.
func (p *Printer) TimelineByDay(look ChartLook, when change.Timeline, w int) []string {
	day := func(at time.Time) string { return message.BareDay.Format(at, p.Language, p.Zone) }
	lastInstant := when.To.Add(-time.Nanosecond) // A span that ends at midnight has nothing of the next day.
	return p.timelineBetween(look, when, day(when.From), day(lastInstant), w)
}

func (p *Printer) timelineBetween(look ChartLook, when change.Timeline, from, to string, w int) []string {
	n := len(when.Counts)
	if n == 0 || w < n {
		return nil
	}
	values := make([]float64, n)
	for i, count := range when.Counts {
		values[i] = float64(count)
	}
	out := []string{look.Spark(values)}
	margin := ""
	beside := Width(from)+Width(to)+n+2 <= w
	if beside {
		out[0] = look.Axis(from+" ") + out[0] + look.Axis(" "+to)
		margin = strings.Repeat(" ", Width(from)+1)
	}
	if len(when.Changes) > 0 {
		marks := slices.Repeat([]string{" "}, n)
		for _, at := range when.Changes {
			marks[when.Column(at)] = look.Mark
		}
		legend := p.S(ChangeMark)
		if len(when.StatedVersions) == len(when.Changes) { // with fewer, nobody could tell which mark has which
			legend = Clean(strings.Join(when.StatedVersions, ", "))
		}
		line := margin + strings.TrimRight(strings.Join(marks, ""), " ") + " " + legend
		out = append(out, look.Marks(Truncate(line, w)))
	}
	if !beside {
		out = append(out, look.Axis(Spread(from, to, n)))
	}
	return out
}
