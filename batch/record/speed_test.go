package record_test

import (
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

func TestSpeedAt(t *testing.T) {
	t.Parallel()
	start := time.Unix(1000, 0)
	at := func(second int, done int64) record.Sample {
		return record.Sample{
			At:         start.Add(time.Duration(second) * time.Second),
			Generation: 1,
			Stage:      record.Working,
			Done:       done,
			All:        1000,
		}
	}
	before := at(0, 100)
	before.Generation = 0
	moved := func(s record.Sample, second int) record.Sample {
		s.Moved = start.Add(time.Duration(second) * time.Second)
		return s
	}
	for name, c := range map[string]struct {
		now    record.Sample
		before []record.Sample
		want   record.Speed
	}{
		"the first look": {now: at(10, 100)},
		"too soon":       {at(2, 100), []record.Sample{at(0, 0)}, record.Speed{}},
		"steady": {
			at(10, 100),
			[]record.Sample{at(0, 0), at(5, 50)},
			record.Speed{PerSecond: 10, Left: 90 * time.Second},
		},
		"only the last half minute": {
			at(600, 700),
			[]record.Sample{at(0, 0), at(550, 10), at(570, 400)},
			record.Speed{PerSecond: 10, Left: 30 * time.Second},
		},
		"samples are rare": {
			at(600, 500),
			[]record.Sample{at(0, 0), at(100, 0)},
			record.Speed{PerSecond: 1, Left: 500 * time.Second},
		},
		"before a pause": {at(10, 100), []record.Sample{before}, record.Speed{}},
		"stands still": {
			at(600, 500),
			[]record.Sample{at(0, 0), at(60, 500), at(550, 500)},
			record.Speed{Still: 540 * time.Second},
		},
		"its process was killed, and samples end": {
			moved(at(80, 520), 52),
			[]record.Sample{at(0, 0), at(50, 500)},
			record.Speed{Still: 28 * time.Second},
		},
		"another process took over after an hour": {
			moved(at(3620, 700), 3619),
			[]record.Sample{at(0, 400), at(3600, 500)},
			record.Speed{PerSecond: 10, Left: 30 * time.Second},
		},
		"a sample a minute": {
			at(605, 605),
			[]record.Sample{at(480, 480), at(540, 540), at(600, 600)},
			record.Speed{PerSecond: 1, Left: 395 * time.Second},
		},
		"resumed after an hour": {
			moved(at(3612, 500), 0),
			[]record.Sample{before, at(3605, 500)},
			record.Speed{},
		},
	} {
		if got := record.SpeedAt(c.now, c.before); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// TestSpeedOf_Trickle: while a provider fails, a few events that pass are no progress, and promise no end.
func TestSpeedOf_Trickle(t *testing.T) {
	t.Parallel()
	now, n := time.Unix(1000, 0), int64(1000)
	p := record.Progress{
		At: now, Stage: record.Working, Settled: 110,
		Replay:  record.Replay{State: record.Running, Events: &n},
		Samples: []record.Sample{{At: now.Add(-20 * time.Second), Stage: record.Working, Done: 100}},
	}
	if v := record.SpeedOf(p); !v.Moves() || v.Left != 1780*time.Second {
		t.Errorf("slow: %+v", v)
	}
	p.Replay.Waiting = message.Provider("notices", message.Failing(50))
	if v := record.SpeedOf(p); v.Moves() || v.Left != 0 {
		t.Errorf("the provider fails: %+v", v)
	}
	p.Settled = 900
	if v := record.SpeedOf(p); !v.Moves() {
		t.Errorf("the provider fails now and then: %+v", v)
	}
}

// TestRates: a pause is not in the chart.
func TestRates(t *testing.T) {
	t.Parallel()
	at := func(second, generation int, done int64) record.Sample {
		return record.Sample{At: time.Unix(int64(second), 0), Generation: generation, Stage: record.Working, Done: done}
	}
	samples := []record.Sample{at(0, 1, 0), at(5, 1, 50), at(600, 2, 60), at(605, 2, 160), at(610, 2, 160)}
	if got := record.Rates(record.Completion{}, samples, 9); !slices.Equal(got, []float64{20, 0}) {
		t.Error(got)
	}
	if got := record.Rates(record.Completion{}, samples, 1); !slices.Equal(got, []float64{0}) {
		t.Error(got)
	}
}
