package tui

import (
	"context"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// ticking is a world in which only the clock runs.
type ticking struct {
	*tuitest.Store
	now func() time.Time
}

func (c ticking) Now(context.Context) (time.Time, error) { return c.now(), nil }

func TestIdle_DrawsNothing(t *testing.T) {
	for _, s := range []scene{
		{"replays", screen.Replays, "", nil},
		{"progress", screen.Progress, "aplicar-2026-10-14-v1", nil},
		{"diff", screen.Diff, "simular-2026-10-14", nil},
		{"history", screen.Diff, "simular-2026-10-14", []string{"enter"}},
		{"review", screen.Review, "", []string{"enter"}},
		{"failures", screen.Failures, "aplicar-2026-10-14-v1", nil},
	} {
		t.Run(s.name, func(t *testing.T) {
			still := func() time.Time { return tuitest.Noon } // the data does not change; only the clocks run
			r := &rig{now: tuitest.Noon}
			r = newRig(t, rigOptions{
				world: tuitest.Options{Now: still}, w: 120, h: 40,
				data: func(s *tuitest.Store) Data {
					return ticking{s, func() time.Time { return r.now }}
				},
			})
			if s.screen == screen.Replays {
				if err := r.store.Pause(context.Background(), "aplicar-2026-10-14-v2"); err != nil {
					t.Fatal(err)
				}
			}
			r.open(s.screen, s.replay)
			r.press(s.keys...)
			r.advance(2 * time.Minute)
			drawn, reads := r.app.drawn, r.store.Reads()
			r.advance(10 * time.Minute)
			if n := r.app.drawn - drawn; n > 12 { // the minute of the clock
				t.Errorf("drew %d frames in ten idle minutes", n)
			}
			if n := r.store.Reads() - reads; n > 400 {
				t.Errorf("made %d reads in ten idle minutes", n)
			}
			t.Logf("ten idle minutes: %d frames, %d reads", r.app.drawn-drawn, r.store.Reads()-reads)
		})
	}
}

func TestControl_NeedsConfirmation(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Replays, "")
	r.press("down", "p")
	r.sees("Pause aplicar-2026-10-14-v2?", "next checkpoint")
	r.press("esc")
	r.press("p", "n")
	r.press("x")
	r.sees("for good?", "undoes nothing", "  Cancel the replay    [ Back ]")
	r.press("enter") // of a dangerous one, enter does nothing
	if got := r.store.Commanded(); len(got) != 0 {
		t.Fatalf("commanded %v", got)
	}
	r.press("p", "enter")
	r.advance(time.Second)
	r.sees("aplicar-2026-10-14-v2 paused.", "‖ paused")
	r.press("r", "enter", "enter")
	r.press("x", "tab", "tab", "y")
	r.advance(time.Second)
	want := []string{"pause aplicar-2026-10-14-v2", "resume aplicar-2026-10-14-v2", "cancel aplicar-2026-10-14-v2"}
	if got := r.store.Commanded(); strings.Join(got, ";") != strings.Join(want, ";") {
		t.Fatalf("commanded %v", got)
	}
	r.press("p")
	r.sees("is cancelled: that is not possible now")
}

func TestApprove_NeedsIDTyped(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("a")
	r.sees("type 70,585 to send them", "the state of 31 orders changed since", "23,736", "notificar-vendedor to avisos")
	r.press("pgdown")
	r.sees("08:00–20:00")
	r.press(`"aplicar-2026-10"`, "enter", "enter")
	r.sees("Does not match 70,585.")
	if len(r.store.Commanded()) != 0 {
		t.Fatal("approved with another id")
	}
	r.press(`"-14"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("aplicar-2026-10-14 is queued.", "2 Progress", "○ queued")
	if got := r.store.Commanded(); len(got) != 1 || got[0] != "approve simular-2026-10-14 aplicar-2026-10-14" {
		t.Fatalf("commanded %v", got)
	}
}

func TestQueue_PreviewFirst(t *testing.T) {
	zone, err := time.LoadLocation("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	r := newRig(t, rigOptions{Options: Options{Zone: zone}, w: 100, h: 40})
	r.press("n")
	r.press("tab", `"2026-10-14"`)
	r.sees("UTC  2026-10-14T03:00:00Z → 2026-10-15T03:00:00Z")
	r.press("tab", `"2026-10-14 12:00"`)
	r.sees("UTC  2026-10-14T03:00:00Z → 2026-10-14T15:00:00Z")
	r.press("tab", "ctrl+u", `"Mars/Base"`, "enter", "enter", "enter", "enter", "enter", "enter", "enter", "enter",
		"enter", "enter")
	r.sees(`There is no time zone "Mars/Base"`)
	r.press("ctrl+u", `"America/Sao_Paulo"`) // the field that was refused has the keyboard

	for range 10 {
		r.press("enter")
	}
	r.sees("Preview: simulate", "48,213 events of 41,007 orders", "Expected effects", "23,102 already in the ledger")
	if len(r.store.Commanded()) != 0 {
		t.Fatal("queued before it was seen")
	}
	r.press("y")
	r.advance(time.Second)
	r.sees("simulate-2026-10-14-140231 is queued.")
}

func TestQueue_ApplyNeedsIDTyped(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.press("n", "right", "tab", "tab", "tab", "tab", `"1000:2000"`, "up", "up", "up", "up", "up", "up", "enter")
	r.sees("Preview: apply", "aplicar-2026-10-14-v2 has these", "suppressed effects of kind publicar-extrato")
	r.press("tab", "enter")
	if len(r.store.Commanded()) != 0 {
		t.Fatal("queued without its id")
	}
	r.press(`"apply-2026-10-15-140231"`, "enter", "enter")
	r.advance(time.Second)
	if got := r.store.Commanded(); len(got) != 1 || got[0] != "queue apply-2026-10-15-140231" {
		t.Fatalf("commanded %v", got)
	}
}

func TestForm_DismissedStillReports(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.press("down", "p")
	var later tea.Cmd
	_, later = r.app.Update(keyOf("enter")) // carried out, but the answer takes its time
	r.press("esc")
	r.run(later)
	r.sees("paused.")
}

func TestCommandLine(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	command := func(line string) {
		r.press(":", `"`+line+`"`, "enter")
		r.advance(time.Second)
	}
	command("progress aplicar-2026-10-14-v1")
	r.sees("◐ partial", "23 failures")
	command("falhas")
	r.sees("could not be processed by aplicar-2026-10-14-v1", "ev-1300")
	command("explain P-1042")
	r.sees("Order P-1042")
	command("review")
	command("kind publicar-extrato")
	r.sees("/publicar-extrato")
	command("confirm")
	r.sees("Confirm that it arrived?")
	r.press("esc")
	command("pause aplicar-2026-10-14-v2")
	r.sees("Pause aplicar-2026-10-14-v2?")
	r.press("esc")
	command("frobnicate")
	r.sees("Unknown command frobnicate")
	command("language pt")
	r.sees("4 Revisão")
	r.press(":", `"progress apl"`, "tab")
	r.press("esc")
	r.open(screen.Replays, "")
	r.press(":", `"progress aplicar-2026-10-14"`, "tab")
	r.sees("progress aplicar-2026-10-14-v2")
	r.press("tab")
	r.sees("progress aplicar-2026-10-14-v1")
	r.press("esc", ":", "up", "up", "up")
	r.sees("pause aplicar-2026-10-14-v2")
	r.press("esc")
	command("q")
	if !r.quit {
		t.Fatal(":q does not quit")
	}
	if len(r.store.Commanded()) != 0 {
		t.Fatalf("commanded %v", r.store.Commanded())
	}
}

func TestBack_LeadsBack(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.press("down", "enter")
	r.advance(time.Second)
	r.press("d")
	r.advance(time.Second)
	r.press("enter")
	r.advance(time.Second)
	r.sees("Order")
	r.press("esc")
	r.sees("Changed and new orders of aplicar-2026-10-14-v2")
	r.press("esc")
	r.sees("  aplicar-2026-10-14-v2")
	r.press("esc")
	r.sees("Queue and history")
	r.press("esc", "esc")
	if r.quit {
		t.Fatal("esc quits")
	}
}

// odd is a data source with a given replay.
type odd struct {
	*tuitest.Store
	progress record.Progress
}

func (o odd) Progress(context.Context, string) (record.Progress, error) { return o.progress, nil }

func TestProgress_OddNumbers(t *testing.T) {
	at := tuitest.Noon.Add(-time.Minute)
	n := func(v int64) *int64 { return &v }
	base := record.Replay{ID: "r", State: record.Running, Mode: record.Apply, StartedAt: &at}
	for name, c := range map[string]struct {
		replay func(*record.Replay)
		total  record.Counters
		sees   []string
	}{
		"nothing in scope": {
			func(r *record.Replay) { r.Events = n(0) },
			record.Counters{},
			[]string{"Nothing to do", "left —"},
		},
		"read twice": {
			func(r *record.Replay) { r.Events = n(10) },
			record.Counters{Read: 12},
			[]string{"100%", "10 of 10 events"},
		},
		"not planned": {
			func(r *record.Replay) { r.State = record.Queued; r.StartedAt = nil },
			record.Counters{},
			[]string{"not planned yet", "elapsed —"},
		},
		"just started": {
			func(r *record.Replay) { r.Events = n(10); r.StartedAt = &tuitest.Noon },
			record.Counters{},
			[]string{"0.0%", "left —", "rate —"},
		},
		"limit reached": {
			func(r *record.Replay) { r.Events = n(100); r.Limits.Effects = 10 },
			record.Counters{Read: 50, Effects: map[string]record.EffectCounters{"x": {Applied: 11}}},
			[]string{"10 of 10 effects"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := base
			c.replay(&r)
			rig := newRig(t, rigOptions{data: func(s *tuitest.Store) Data {
				return odd{s, record.Progress{Replay: r, Settled: c.total.Read, Total: c.total, At: tuitest.Noon}}
			}})
			rig.open(screen.Progress, "r")
			rig.sees(c.sees...)
		})
	}
	r := newRig(t, rigOptions{})
	r.open(screen.Progress, "nirgendwo")
	r.sees(`There is no replay "nirgendwo"`)
	r.seesNot("Database unreachable", "Reading failed")
}

// endless is a world in which more slots fired than are counted.
type endless struct{ *tuitest.Store }

func (endless) FiringCount(context.Context) (query.Count, error) {
	return query.Count{Rows: query.CountLimit, More: true}, nil
}

func TestLists_CountRows(t *testing.T) {
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return endless{s} }})
	r.advance(time.Second)
	r.sees(" 1/408 ")
	r.press("/", `"nowhere"`, "enter")
	r.advance(time.Second)
	r.sees("Nothing matches the filter; esc shows all.")
	r.press("esc", "/", `"apply"`, "enter") // as a mode is said here
	r.advance(time.Second)
	r.sees("/apply", " 1/404 ", "aplicar-2026-10-14-v2")
	r.press("esc")
	r.advance(time.Second)
	r.sees(" 2/408 ")
	r.open(screen.Schedule, "")
	r.sees(" 1/10,000+ ")
	r.open(screen.Failures, "aplicar-2026-10-14-v1")
	r.sees(" 1/23 ")
}

func TestReplays_StageShareFits(t *testing.T) {
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data {
		return odd{s, record.Progress{Stage: record.Writing, StageDone: 4, StageAll: 4}}
	}})
	r.advance(time.Second)
	r.sees(" 2/3 100% ")
}

func TestProgress_ProvisionalMovesBars(t *testing.T) {
	n := int64(10)
	p := record.Progress{
		Replay: record.Replay{ID: "r", Mode: record.Apply, State: record.Running, Events: &n}, At: tuitest.Noon,
		Stage: record.Working, StageDone: 3, StageAll: n, Settled: 3,
		Partitions: []record.Partition{{Events: n, Last: n, Owner: "h", ProjectedAll: true, Settled: 3}},
	}
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return odd{s, p} }})
	r.open(screen.Progress, "r")
	r.sees("30.0%  3 of 10 events", "#0  30.0%  3 of 10 events")
	r.press("v")
	r.sees("  0  ▶    30.0%  ")
}

func TestProgress_MapAggregates(t *testing.T) {
	p := record.Progress{Replay: record.Replay{ID: "r", State: record.Running}, At: tuitest.Noon}
	for i := range 4096 {
		p.Partitions = append(p.Partitions,
			record.Partition{Index: i, Events: 10, Done: i < 2000, Owner: map[bool]string{true: "h"}[i == 2001]})
	}
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return odd{s, p} }})
	r.open(screen.Progress, "r")
	r.sees("█ 2,000 done", "▶ 1 active", "████", "▶")
	r.press("right", "down", "v", "down", "G")
	r.sees("4,095")
}

func TestTheme_EveryMode(t *testing.T) {
	for _, mode := range []theme.Mode{theme.Dark, theme.Light, theme.Mono, theme.Plain} {
		r := newRig(t, rigOptions{theme: mode, w: 120, h: 40})
		for _, s := range scenes {
			r.app.modals = nil
			r.open(s.screen, s.replay)
			r.press(s.keys...)
			r.frame()
			if mode != theme.Plain {
				continue
			}
			if view := r.app.View().Content; strings.Contains(view, "\x1b") {
				t.Fatalf("%s: a terminal without attributes gets some", s.name)
			}
		}
	}
}
