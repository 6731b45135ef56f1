package tui

import (
	"context"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// oneReplay is a database with a single replay, which the test moves.
type oneReplay struct {
	*tuitest.Store
	p     *record.Progress
	hosts []record.Host
}

func (s oneReplay) Replays(_ context.Context, q query.Replays) ([]record.Replay, error) {
	if !q.Before.IsZero() {
		return nil, nil
	}
	return []record.Replay{s.p.Replay}, nil
}

func (s oneReplay) ReplayCount(context.Context, query.Replays) (query.Count, error) {
	return query.Count{Rows: 1}, nil
}

func (s oneReplay) Progress(context.Context, string) (record.Progress, error) {
	p := *s.p
	p.Hosts = s.hosts
	p.Partitions = slices.Clone(p.Partitions)
	return p, nil
}

func (s oneReplay) Status(ctx context.Context) (status.Status, error) {
	p, _ := s.Progress(ctx, s.p.Replay.ID)
	out := status.Status{Hosts: s.hosts}
	switch r := s.p.Replay; r.State {
	case record.Queued, record.Running, record.Paused:
		out.Active = []status.Activity{{
			Replay: r, Completion: record.CompletionOf(r, s.p), Does: record.ActivityOf(r, p.Signs()),
		}}
	case record.Done, record.Partial, record.Failed, record.Cancelled:
	}
	return out, nil
}

func (s oneReplay) Hosts(context.Context) ([]record.Host, error) { return s.hosts, nil }

// life moves a replay from queued to one of its ends, a step at a time.
type life struct {
	rng *rand.Rand
	p   *record.Progress
	now func() time.Time
}

const lifeEvents = 20_000

func (l *life) step() (over bool) {
	p, r := l.p, &l.p.Replay
	now := l.now()
	r.UpdatedAt = &now
	switch r.State {
	case record.Queued:
		n := int64(lifeEvents)
		r.State, r.Events, r.StartedAt = record.Running, &n, &now
		p.Stage, p.StageAll = record.Working, n
		if r.Mode == record.Apply {
			p.Stage = record.Projecting
		}
		p.Partitions = []record.Partition{{Events: n, Last: n, Owner: "h"}}
	case record.Paused:
		r.State = record.Running
		r.Generation++
	case record.Running:
		if l.rng.IntN(5) == 0 {
			r.State = record.Paused
			return false
		}
		step := int64(l.rng.IntN(lifeEvents))
		switch p.Stage {
		case record.Projecting:
			if p.StageDone = min(p.StageDone+step, lifeEvents); p.StageDone == lifeEvents {
				p.Stage, p.StageDone, p.StageAll = record.Writing, 0, 4
			}
		case record.Writing:
			if p.StageDone++; p.StageDone > 4 {
				p.Stage, p.StageDone, p.StageAll = record.Working, 0, lifeEvents
			}
		case record.Working:
			p.Settled = min(p.Settled+step, lifeEvents)
			p.StageDone, p.Partitions[0].Settled = p.Settled, p.Settled
			if p.Settled == lifeEvents || l.rng.IntN(6) == 0 {
				l.end()
			}
		}
	case record.Done, record.Partial, record.Failed, record.Cancelled:
		return true
	}
	return false
}

func (l *life) end() {
	p, r := l.p, &l.p.Replay
	now := l.now()
	r.FinishedAt = &now
	p.Partitions[0].Owner = ""
	s := &record.Summary{Events: lifeEvents}
	s.Read = lifeEvents
	switch {
	case p.Settled < lifeEvents:
		r.State = []record.State{record.Failed, record.Cancelled}[l.rng.IntN(2)]
		if r.Mode == record.Apply && l.rng.IntN(2) == 0 {
			r.State, r.Summary = record.Partial, s
			s.Missing = []message.Message{message.Text("it was stopped")}
		}
	case l.rng.IntN(2) == 0:
		r.State, r.Summary = record.Partial, s
		s.Poison, s.GapCount = 8, int64(l.rng.IntN(2)*4)
		s.Missing = []message.Message{message.Poison(8)}
	default:
		r.State, r.Summary = record.Done, s
	}
}

var (
	shareInList = regexp.MustCompile(`simulate|apply`)
	shareOnBar  = regexp.MustCompile(`([0-9.]+%)  [0-9,]+ of`)
)

// listed is the column DONE of the only row.
func listedShare(frame string) string {
	for line := range strings.SplitSeq(frame, "\n") {
		if at := shareInList.FindStringIndex(line); at != nil && strings.Contains(line, "the-one") {
			fields := strings.Fields(line[at[1]:])
			for _, f := range fields {
				if strings.HasSuffix(f, "%") {
					return f
				}
			}
			return "—"
		}
	}
	return "no row"
}

// TestNumbers_ScreensAgree: through random lives of replays, all screens show the same completion at every step, also
// after the end.
func TestNumbers_ScreensAgree(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds(60)) {
		rng := rand.New(rand.NewPCG(seed, 18))
		mode := []record.Mode{record.Simulate, record.Apply}[rng.IntN(2)]
		p := &record.Progress{Replay: record.Replay{
			ID: "the-one", Mode: mode, State: record.Queued,
			CreatedAt: tuitest.Noon, Partitions: 1,
		}}
		s := oneReplay{p: p, hosts: []record.Host{{ID: "h", Role: "run", SeenAt: tuitest.Noon.Add(time.Hour)}}}
		r := newRig(t, rigOptions{data: func(world *tuitest.Store) Data { s.Store = world; return s }})
		l := &life{rng: rng, p: p, now: func() time.Time { return r.now }}
		quick := rng.IntN(2) == 0 // the replay lives shorter than a list is read
		for steps := 0; ; steps++ {
			over := l.step()
			if !over && quick {
				r.advance(time.Duration(rng.IntN(900)) * time.Millisecond)
				continue
			}
			r.open(screen.Replays, "")
			r.advance(20 * time.Second)
			list := listedShare(r.frame())
			r.open(screen.Progress, "the-one")
			r.advance(20 * time.Second)
			bar := "—"
			if m := shareOnBar.FindStringSubmatch(r.frame()); m != nil {
				bar = m[1]
			}
			want := bar
			if d := record.CompletionOf(p.Replay, p); d.Early {
				want = strings.Split(strings.TrimSuffix(bar, "%"), ".")[0] + "%"
			}
			if list != want {
				t.Fatalf("seed %d, %s %s: the list says %s, the bar %s\n%s", seed, mode, p.Replay.State, list, bar,
					r.frame())
			}
			r.open(screen.Overview, "")
			r.advance(20 * time.Second)
			if said := listedShare(r.frame()); p.Replay.FinishedAt == nil && said != want {
				t.Fatalf("seed %d, %s %s: the overview says %s, the bar %s\n%s", seed, mode, p.Replay.State, said, bar,
					r.frame())
			}
			if d := record.CompletionOf(p.Replay, p); p.Replay.State == record.Done && bar != "100%" ||
				d.Part == d.Whole && d.Known && bar != "100%" {
				t.Fatalf("seed %d: all is done, the bar says %s", seed, bar)
			}
			if over {
				break
			}
		}
		r.open(screen.Replays, "")
		r.advance(2 * time.Hour)
		if got := listedShare(r.frame()); p.Replay.State == record.Done && got != "100%" {
			t.Fatalf("seed %d: two hours after its end it is %s done", seed, got)
		}
	}
}

func TestActivity_IsHonest(t *testing.T) {
	t.Parallel()
	n, at := int64(100), tuitest.Noon.Add(-time.Minute)
	up := []record.Host{{ID: "h", Machine: "m", Role: "run", SeenAt: tuitest.Noon.Add(time.Hour)}}
	for name, c := range map[string]struct {
		change func(*record.Progress)
		hosts  []record.Host
		word   string
	}{
		"moves":     {func(p *record.Progress) {}, up, "▸ running"},
		"no runner": {func(p *record.Progress) {}, nil, "▲ stalled"},
		"live only": {
			func(p *record.Progress) {},
			[]record.Host{{Role: "live", SeenAt: tuitest.Noon.Add(time.Hour)}},
			"▲ stalled",
		},
		"silent runner": {
			func(p *record.Progress) {},
			[]record.Host{{Role: "run", SeenAt: tuitest.Noon.Add(-time.Minute)}},
			"▲ stalled",
		},
		"in foreground": {func(p *record.Progress) { p.Replay.Holder = "pid 1" }, nil, "▸ running"},
		"queued":        {func(p *record.Progress) { p.Replay.State = record.Queued }, nil, "▲ stalled"},
		"provider is down": {func(p *record.Progress) {
			p.Replay.Waiting = message.Provider("avisos",
				message.Failing(50))
		}, up, "○ waiting"},
		"pausing": {
			func(p *record.Progress) { p.Replay.State = record.Paused; p.Partitions[0].Owner = "h" },
			up, "‖ pausing…",
		},
		"paused": {func(p *record.Progress) { p.Replay.State = record.Paused }, up, "‖ paused"},
		"poison only": {func(p *record.Progress) {
			p.Replay.State, p.Replay.Summary = record.Partial,
				&record.Summary{
					Counters: record.Counters{Read: 100, Poison: 8}, Events: 100,
					Missing: []message.Message{message.Poison(8)},
				}
		}, up, "◐ 8 failures"},
		"half is missing": {func(p *record.Progress) {
			p.Replay.State, p.Replay.Summary = record.Partial,
				&record.Summary{Counters: record.Counters{Read: 50}, Events: 100, Missing: []message.Message{message.Text("stopped")}}
		}, up, "◐ partial"},
	} {
		t.Run(name, func(t *testing.T) {
			p := &record.Progress{
				Replay: record.Replay{
					ID: "the-one", Mode: record.Apply, State: record.Running, Events: &n,
					StartedAt: &at, CreatedAt: at, UpdatedAt: &at,
				},
				Stage: record.Working, Settled: 10, StageDone: 10, StageAll: n,
				Partitions: []record.Partition{{Events: n, Last: n, Settled: 10}},
			}
			c.change(p)
			r := newRig(t, rigOptions{
				w: 100, h: 30,
				data: func(s *tuitest.Store) Data { return oneReplay{s, p, c.hosts} },
			})
			r.advance(3 * time.Second)
			r.sees(c.word + " ")
			r.open(screen.Progress, "the-one")
			r.sees(c.word + " ")
		})
	}
}

// TestProgress_SaysWhatHoldsTheWrites: the whole reason is on the smallest screen, also for the revert of a done apply.
func TestProgress_SaysWhatHoldsTheWrites(t *testing.T) {
	at, n := tuitest.Noon, int64(100)
	p := &record.Progress{
		Replay: record.Replay{
			ID: "the-one", Mode: record.Apply, State: record.Running, Events: &n, StartedAt: &at, CreatedAt: at,
			UpdatedAt: &at, Waiting: message.LagHidden("runner"), Throttle: record.Throttle{RowsPerSecond: 50},
		},
		Stage: record.Writing, StageAll: 1, StateEvents: n, StateEventsDone: 40,
		Partitions: []record.Partition{{Events: n, Last: n, ProjectedAll: true}},
	}
	reverted := *p
	reverted.Replay.State, reverted.Replay.Reverting, reverted.Replay.Reverted = record.Done, true, 7
	for shown, progress := range map[string]*record.Progress{"40 of 100 events": p, "7 orders are restored": &reverted} {
		data := func(s *tuitest.Store) Data { return oneReplay{s, progress, nil} }
		r := newRig(t, rigOptions{w: 80, h: 24, data: data})
		r.open(screen.Progress, "the-one")
		for _, want := range []string{shown, "pg_read_all_stats", "at most 50 rows a second"} {
			r.sees(want)
		}
	}
}

// TestAttention_FirstAt80x24: the items that need a person are always on the first screen, and the rest is reached by
// scrolling.
func TestAttention_FirstAt80x24(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "pt"} {
		r := newRig(t, rigOptions{Options: Options{Language: language}})
		r.press("down", "down", "down")
		r.advance(time.Second)
		want := [][]string{
			{"23 events could not be processed", "42 effects are uncertain", "3 effects were refused"},
			{"23 eventos não puderam ser processados", "42 efeitos estão incertos", "3 efeitos foram recusados"},
		}[map[string]int{"en": 0, "pt": 1}[language]]
		r.sees(want...)
		frame := r.frame()
		if !strings.Contains(frame, "46,806") && !strings.Contains(frame, "46.806") {
			t.Fatalf("the counts are below the fold:\n%s", frame)
		}
		r.press("tab", "G")
		r.seesNot("…\n")
		r.seesNot(want...)
		r.press("esc", "down", "up")
		r.sees(want...)
	}
}

// TestAttention_LeadsByKey: failed events are shown with a key that lists them, not with a shell command.
func TestAttention_LeadsByKey(t *testing.T) {
	t.Parallel()
	for language, said := range map[string][3]string{
		"en": {"▲ 23 events could not be processed", "f failures", "ev-1300"},
		"pt": {"▲ 23 eventos não puderam ser processados", "f falhas", "ev-1300"},
	} {
		r := newRig(t, rigOptions{Options: Options{Language: language}, w: 120, h: 40})
		r.open(screen.Progress, "aplicar-2026-10-14-v1")
		r.sees(said[:2]...)
		r.seesNot("replay show")
		r.press("f")
		r.advance(time.Second)
		r.sees(said[2])
	}
}

// TestElapsed_RunsInAPause: the elapsed time includes pauses, so it moves every second during one.
func TestElapsed_RunsInAPause(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Progress, "aplicar-2026-10-13-v1")
	r.sees("paused")
	elapsed := regexp.MustCompile(`elapsed (\d+[dhms])+`)
	for range 4 {
		before := elapsed.FindString(r.frame())
		r.advance(time.Second)
		if now := elapsed.FindString(r.frame()); now == before || now == "" {
			t.Fatalf("%q, a second after %q", now, before)
		}
	}
}
