package report

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/record"
)

// chart is an SVG inside the file, 1000 units wide.
type chart struct {
	Title  string
	Height int
	Lines  []line
	Bars   []bar
	Ticks  []tick // of time
	Shares bool   // the height is the total, and the lines are shares of it
}

type line struct {
	Points string
	Label  string // at X
	X      float64
}

type bar struct {
	X, Y, Width float64
	Label       string
	Alert       bool
}

type tick struct {
	X     float64
	Label string
}

const (
	plane    = 1000.0
	barStep  = 26
	mostBars = 30

	besideShares = 48.0 // where the labels of the shares end
)

func number(n int64) string { return strconv.FormatInt(n, 10) }

// span maps times to positions in the chart.
type span struct{ from, to time.Time }

func (s span) x(t time.Time) float64 {
	if s.to.Sub(s.from) <= 0 {
		return 0
	}
	return min(max(float64(t.Sub(s.from))/float64(s.to.Sub(s.from)), 0), 1) * plane
}

func (w writer) ticks(s span) (list []tick) {
	const parts = 4
	for i := range parts + 1 {
		at := s.from.Add(s.to.Sub(s.from) / parts * time.Duration(i))
		list = append(list, tick{X: s.x(at), Label: w.clock(at, s.to.Sub(s.from) < 10*time.Minute)})
	}
	return list
}

// progressChart draws the progress of a replay over time, with a line for each stage; nil without enough samples.
func (w writer) progressChart(r Replay) *chart {
	if len(r.Progress) == 0 || r.StartedAt == nil {
		return nil
	}
	const height = 180
	s := span{*r.StartedAt, r.Progress[len(r.Progress)-1].At}
	samples := r.Progress
	if r.FinishedAt != nil && r.FinishedAt.After(s.to) {
		s.to = *r.FinishedAt
		last := samples[len(samples)-1]
		last.At = s.to
		if r.State == record.Done || r.State == record.Partial {
			last.Done = last.All
		}
		samples = append(samples[:len(samples):len(samples)], last)
	}
	c := &chart{Title: w.say(progress) + ": " + w.say(ofEvents), Height: height, Ticks: w.ticks(s), Shares: true}
	var points []string
	for i, p := range samples {
		if i == 0 || p.Generation != samples[i-1].Generation || p.Stage != samples[i-1].Stage {
			points = nil
			c.Lines = append(c.Lines, line{Label: w.stage(r.Mode, p.Stage), X: max(s.x(p.At), besideShares)})
		}
		share := 0.0
		if p.All > 0 {
			share = min(float64(p.Done)/float64(p.All), 1)
		}
		if i == 0 {
			points, c.Lines[0].X = append(points, fmt.Sprintf("0,%d", height)), besideShares
		}
		points = append(points, fmt.Sprintf("%.1f,%.1f", s.x(p.At), height*(1-share)))
		c.Lines[len(c.Lines)-1].Points = strings.Join(points, " ")
	}
	return c
}

// stage says what a line counts. An apply goes through its events three times, a simulation once.
func (w writer) stage(mode record.Mode, s record.Stage) string {
	if mode == record.Simulate {
		return ""
	}
	return w.say(stages[s])
}

// timelineChart draws when each replay ran; nil if none did.
func (w writer) timelineChart(n Night) *chart {
	if len(n.Replays) == 0 {
		return nil
	}
	s := span{n.Status.Since, n.Until}
	c := &chart{Title: w.say(timeline), Ticks: w.ticks(s)}
	for i, r := range n.Replays[:min(len(n.Replays), mostBars)] {
		from := s.x(began(r))
		c.Bars = append(c.Bars, bar{
			X: from, Y: float64(i * barStep), Width: max(s.x(*r.FinishedAt)-from, 3), Label: clean(r.ID),
			Alert: !r.Closed() && !r.Well(),
		})
	}
	c.Height = len(c.Bars) * barStep
	return c
}
