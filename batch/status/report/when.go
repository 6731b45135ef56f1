package report

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	whenTitle  = bilingual.Text{"Differences by the time of their events", "Diferenças pela hora de seus eventos"}
	whenLegend = bilingual.Text{"a line marks a change of code", "uma linha marca uma mudança de código"}
)

// whenChart is the chart of a simulation's differences over event time. Y is the height of a bar.
type whenChart struct {
	Title, Affected, Scale, From, To, Legend string
	Bars                                     []bar
	Changes                                  []tick
}

// whenChart returns nil if nothing differs.
func (w writer) whenChart(t change.Timeline) *whenChart {
	if t.Counts == nil {
		return nil
	}
	most, width := slices.Max(t.Counts), plane/float64(len(t.Counts))
	c := &whenChart{
		Title: w.say(whenTitle), Affected: w.message(message.Affected(t.First, t.Last)),
		Scale: "0 " + w.say(until) + " " + w.number(most), From: w.time(t.From), To: w.time(t.To),
	}
	for i, n := range t.Counts {
		if n > 0 {
			x := float64(i) * width
			c.Bars = append(c.Bars, bar{X: x, Y: barHeight(n, most), Width: width - 2, Label: w.number(n)})
		}
	}
	for _, at := range t.Changes {
		c.Changes, c.Legend = append(c.Changes, tick{span{t.From, t.To}.x(at), w.time(at)}), w.say(whenLegend)
	}
	return c
}
