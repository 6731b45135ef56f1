package passes

import (
	"testing"
	"time"
)

// TestAfter_LearnsTheCrontab: regular passes set the expectation; outages and passes by hand leave it alone.
func TestAfter_LearnsTheCrontab(t *testing.T) {
	t.Parallel()
	const ten, day = 10 * time.Minute, 24 * time.Hour
	for name, c := range map[string]struct {
		gaps       []time.Duration
		said, want time.Duration
	}{
		"every ten minutes":   {gaps: []time.Duration{ten, ten + time.Second, ten - time.Second}, want: ten},
		"twice is chance":     {gaps: []time.Duration{ten, ten}},
		"nightly":             {gaps: []time.Duration{day, day}, want: day},
		"by hand":             {gaps: []time.Duration{time.Minute, 80 * time.Second, time.Minute, ten}},
		"by a script":         {gaps: []time.Duration{time.Second, time.Second, time.Second}},
		"an outage":           {gaps: []time.Duration{ten, ten, ten, day, ten}, want: ten},
		"by hand in between":  {gaps: []time.Duration{day, day, time.Hour, 23 * time.Hour}, want: day},
		"the clocks change":   {gaps: []time.Duration{day, day, 25 * time.Hour}, want: day},
		"the crontab changes": {gaps: []time.Duration{ten, ten, ten, day, day}, want: day},
		"configured":          {gaps: []time.Duration{ten, ten, ten}, said: day, want: day},
	} {
		p := After(nil, time.Unix(0, 0), c.said)
		for _, gap := range c.gaps {
			p = After(p, p.Starts[0].Add(gap), c.said)
		}
		if p.Every != c.want || len(p.Starts) > remembered {
			t.Errorf("%s: %+v, want every %s", name, p, c.want)
		}
	}
}
