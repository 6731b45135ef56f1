// Package chart draws numbers as bars, sparklines and histograms of characters.
package chart

import (
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Bar draws a share of a whole in w columns. It limits the share to 0 to 100 %, and shows 100 % only when complete.
func Bar(t *theme.Theme, part, whole int64, w int, fill theme.Style) string {
	return BarOn(t, part, whole, w, fill, theme.Style{})
}

// BarOn is Bar on a background.
func BarOn(t *theme.Theme, part, whole int64, w int, fill, back theme.Style) string {
	if w <= 0 {
		return ""
	}
	f := 0.0
	if whole > 0 {
		f = min(max(float64(part)/float64(whole), 0), 1)
	}
	halves := int(f * float64(w*2))
	if part > 0 && halves == 0 {
		halves = 1
	}
	if whole > 0 && part < whole {
		halves = min(halves, w*2-1)
	}
	full := halves / 2
	bar := strings.Repeat(t.BarFull, full)
	if halves%2 > 0 && t.BarHalf != "" {
		bar += t.BarHalf
		full++
	}
	return fill.On(back).Render(bar) + t.Faint.On(back).Render(strings.Repeat(t.BarEmpty, w-full))
}

// Spark draws the latest values in w columns, the last one at the right. The scale ends at the largest value, and zero
// looks different from a small value.
func Spark(t *theme.Theme, values []float64, w int, style theme.Style) string {
	if w <= 0 {
		return ""
	}
	if len(values) > w {
		values = values[len(values)-w:]
	}
	look := Look(t)
	look.Bars = style.Render
	return strings.Repeat(" ", w-len(values)) + look.Spark(values)
}

// Look returns the theme's look for the charts that commands print too.
func Look(t *theme.Theme) text.ChartLook {
	return text.ChartLook{
		Levels: t.Spark, Zero: t.SparkZero, Mark: t.Up, Bars: t.Warn.Render, Axis: t.Muted.Render, Marks: t.Info.Render,
	}
}

// Bucket is one bar of a histogram.
type Bucket struct {
	Label string // clean
	Value int64
	Style theme.Style
}

// Histogram draws a bucket a line: label, bar, count. If there are too many, it drops the emptiest at the ends.
func Histogram(t *theme.Theme, p *text.Printer, buckets []Bucket, w, h int) layout.Block {
	for len(buckets) > h && len(buckets) > 0 {
		if buckets[0].Value <= buckets[len(buckets)-1].Value {
			buckets = buckets[1:]
		} else {
			buckets = buckets[:len(buckets)-1]
		}
	}
	labels, counts, most := 0, 0, int64(1)
	for _, b := range buckets {
		labels = max(labels, text.Width(b.Label))
		counts = max(counts, text.Width(p.Int(b.Value)))
		most = max(most, b.Value)
	}
	room := w - labels - counts - 2
	out := make(layout.Block, 0, len(buckets))
	for _, b := range buckets {
		n := int(float64(b.Value) / float64(most) * float64(max(room, 0)))
		if b.Value > 0 && n == 0 {
			n = 1
		}
		bar := ""
		if room > 0 {
			bar = b.Style.Render(strings.Repeat(t.Column, n)) + strings.Repeat(" ", room-n) + " "
		}
		out = append(out, text.Pad(t.Muted.Render(text.PadLeft(b.Label, labels))+" "+bar+
			text.PadLeft(p.Int(b.Value), counts), w))
	}
	return out
}
