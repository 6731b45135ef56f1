package tui

import (
	"context"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
	"reprise.dev/reprise/tui/internal/tuitest"
)

func (r *rig) commanded(want ...string) {
	r.t.Helper()
	if got := r.store.Commanded(); strings.Join(got, ";") != strings.Join(want, ";") {
		r.t.Fatalf("commanded %q, want %q", got, want)
	}
}

func TestQueue_FromProgress(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.press("n")
	r.sees("New replay", "You will see a preview")
}

func TestRevert_NeedsIDTyped(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.open(screen.Progress, "aplicar-2026-10-14-v1")
	r.press("R")
	r.sees("Revert the state that aplicar-2026-10-14-v1 wrote?", "Effects cannot be undone",
		"type aplicar-2026-10-14-v1")
	r.press("enter", "enter")
	r.sees("Does not match aplicar-2026-10-14-v1.")
	r.commanded()
	r.press(`"aplicar-2026-10-14-v1"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("4,781 orders are as before", "31 stay, because of")
	r.commanded("revert aplicar-2026-10-14-v1")
	r.open(screen.Progress, "simular-2026-10-14")
	r.press("R")
	r.sees("is a simulation: it changed nothing")
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.press("R")
	r.sees("is running: that is not possible now")
}

func TestRunNow_RefusedWhileRunning(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.open(screen.Schedule, "")
	r.press("n")
	r.sees("Run a task now?", "[varredura]", "reprocessar-ontem")
	r.press("enter", "enter")
	r.sees("it is worked by bastion-1 since")
	r.commanded()
	r.press("esc", "n", "right", "enter", "enter")
	r.advance(time.Second)
	r.sees("reprocessar-ontem started.")
	r.press(":", `"now reprocessar-ontem"`, "enter", "enter", "enter")
	r.sees("by revisor_a@bastion-1 since")
	r.commanded("run reprocessar-ontem")
}

func TestResume_NewLimit(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.press("p", "enter")
	r.advance(time.Second)
	r.press("r", `"x"`, "enter", "enter")
	r.sees("a whole number from 0 to")
	r.press("backspace", `"50.000"`, "enter", "enter")
	r.advance(time.Second)
	r.commanded("pause aplicar-2026-10-14-v2", "resume up to 50000 aplicar-2026-10-14-v2")
}

func TestQueue_HandlerChoice(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.press("n", "tab", "tab", "tab", "tab", `"1000:2000"`, "tab")
	r.sees("handler", "[by event type]", "comissao", "estoque")
	r.press("right", "right", "shift+tab", "shift+tab", "shift+tab", "shift+tab", "shift+tab", "up", "up", "enter")
	r.advance(time.Second)
	r.sees("Preview: simulate", "handler")
	r.press("y")
	r.advance(time.Second)
	list, err := r.store.Replays(context.Background(), query.Replays{Limit: 1})
	if err != nil || list[0].Handler != "estoque" {
		t.Fatalf("%v %v", list, err)
	}
}

func TestApprove_GivenName(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.press(":", `"approve simular-2026-10-14 fix-14"`, "enter")
	r.sees("apply         fix-14")
	r.press(`"fix-14"`, "enter", "enter")
	r.advance(time.Second)
	r.commanded("approve simular-2026-10-14 fix-14")
}

// anyName is a world that has a simulation of every name.
type anyName struct{ *tuitest.Store }

func (a anyName) PreviewOf(ctx context.Context, asked record.Approval) (record.ApprovalPreview, error) {
	id := asked.Simulation
	asked.Simulation = "simular-2026-10-14"
	p, err := a.Store.PreviewOf(ctx, asked)
	p.Simulation.ID = id
	return p, err
}

// TestApprove_NameInTheReadersLanguage: if the simulation's name has no language, the apply gets the reader's.
func TestApprove_NameInTheReadersLanguage(t *testing.T) {
	for language, want := range map[string]string{"en": "apply-s4", "pt": "aplicar-s4"} {
		r := newRig(t, rigOptions{
			Options: Options{Language: language}, w: 120, h: 40,
			data: func(s *tuitest.Store) Data { return anyName{s} },
		})
		r.press(":", map[string]string{"en": `"approve s4"`, "pt": `"aprovar s4"`}[language], "enter")
		r.sees(want)
	}
}

// staged is a world whose running apply is in an early stage.
type staged struct {
	*tuitest.Store
	stage *record.Stage
}

func (s staged) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := s.Store.Progress(ctx, id)
	p.Stage = *s.stage
	switch p.Stage {
	case record.Projecting:
		p.StageDone = p.StageAll / 2
	case record.Writing:
		p.StageDone, p.StageAll = 3, 4
	case record.Working:
		return p, err
	}
	for i := range p.Partitions {
		part := &p.Partitions[i]
		part.Projection, part.ProjectedAll = part.Counters, part.Done
		part.Counters, part.Done = record.Counters{}, false
	}
	p.Total = record.Counters{}
	return p, err
}

func TestProgress_Stage(t *testing.T) {
	stage := record.Projecting
	r := newRig(t, rigOptions{w: 100, h: 40, data: func(s *tuitest.Store) Data { return staged{s, &stage} }})
	r.advance(2 * time.Second)
	r.sees("1/3 50%")
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.sees("stage 1 of 3: reading the events", "49.9%", "computed", "done")
	stage = record.Writing
	r.advance(2 * time.Second)
	r.sees("stage 2 of 3: writing the state", "75.0%  3 of 4 parts", "rate —")
	stage = record.Working
	r.advance(2 * time.Second)
	r.sees("sending ━", " sent of at most 60,000", "5 uncertain, 70,585 approved in all", "78 effects/s", "written")
	r.seesNot("would be", "of 48,213 events", "events/s")
	if frame := r.frame(); strings.Index(frame, "─ Effects") > strings.Index(frame, "─ Partitions") {
		t.Errorf("the partitions stand above the effects:\n%s", frame)
	}
	r.open(screen.Overview, "")
	r.advance(5 * time.Second)
	r.sees(" sent of at most 60,000")
	r.open(screen.Progress, "simular-2026-10-14")
	r.seesNot("stage ")
}

func TestForm_CtrlSSubmits(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40})
	r.press("n", "tab", "tab", "tab", "tab", `"1000:2000"`)
	r.sees("ctrl+s done")
	r.press("ctrl+s")
	r.sees("Preview: simulate")
	r.press("esc", "esc", ":", `"approve simular-2026-10-14"`, "enter", "ctrl+s")
	r.sees("Does not match 70,585.")
	r.commanded()
	r.press(`"aplicar-2026-10-14"`, "ctrl+s")
	r.commanded("approve simular-2026-10-14 aplicar-2026-10-14")
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("e")
	r.sees("ctrl+s done")
}

// cutShort is a world in which the partial apply had settled a quarter of its events when it ended.
type cutShort struct{ *tuitest.Store }

func (s cutShort) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := s.Store.Progress(ctx, id)
	if id == "aplicar-2026-10-14-v1" && err == nil {
		p.Settled = *p.Replay.Events / 4
	}
	return p, err
}

// slowing is a world in which checkpoints still move when an apply was cancelled.
type slowing struct {
	*tuitest.Store
	settled int64
}

func (s *slowing) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := s.Store.Progress(ctx, id)
	if id == "aplicar-2026-10-14-v2" && err == nil {
		p.Settled = s.settled
	}
	return p, err
}

func TestReplays_CancelledApplyFollowedToLastCheckpoint(t *testing.T) {
	s := &slowing{settled: 12_000}
	r := newRig(t, rigOptions{data: func(world *tuitest.Store) Data { s.Store = world; return s }})
	r.press("down", "x", "y")
	r.advance(2 * time.Second)
	r.sees("cancelled  aplicar-2026-10-14-v2", "24.8%")
	s.settled = 13_000
	r.advance(20 * time.Second)
	r.sees("26.9%")
	r.advance(2 * time.Minute)
	reads := s.Reads()
	s.settled = 14_000 // nothing moves any more
	r.advance(time.Minute)
	r.sees("26.9%")
	if n := s.Reads() - reads; n > 75 { // the status of the night is one in five
		t.Errorf("%d reads in a minute", n)
	}
	r.open(screen.Progress, "aplicar-2026-10-14-v2")
	r.sees("interrupted", "not begun")
	r.seesNot("waiting ─")
}

func TestReplays_PartialApplyIsNotDone(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 40, data: func(s *tuitest.Store) Data { return cutShort{s} }})
	r.advance(2 * time.Second)
	r.sees("48,190    24.9%")
}

// TestForm_FocusStaysInRefusedField: an error is shown once, and its field has the focus.
func TestForm_FocusStaysInRefusedField(t *testing.T) {
	for _, c := range []struct {
		keys, fixes []string
		says        string
	}{
		{[]string{"tab", `"14/14/2026"`}, []string{"ctrl+u", `"14/10/2026"`}, `"14/14/2026" is not a time`},
		{[]string{"tab", `"2026-10-14"`, "tab", `"yesterday"`}, []string{"ctrl+u"}, `"yesterday" is not a time`},
		{
			[]string{"tab", `"2026-10-14"`, "tab", "tab", "ctrl+u", `"Mars/Base"`},
			[]string{"ctrl+u", `"America/Sao_Paulo"`},
			"There is no time zone",
		},
		{[]string{"tab", "tab", "tab", "tab", `"7"`}, []string{`":9"`}, "first:last"},
	} {
		zone, err := time.LoadLocation("America/Sao_Paulo")
		if err != nil {
			t.Fatal(err)
		}
		r := newRig(t, rigOptions{Options: Options{Zone: zone}, w: 100, h: 40})
		r.press("n")
		r.press(c.keys...)
		if n := strings.Count(r.frame(), c.says); n != 1 {
			t.Fatalf("%q stands %d times while it is typed:\n%s", c.says, n, r.frame())
		}
		r.press("ctrl+s")
		if n := strings.Count(r.frame(), c.says); n != 1 {
			t.Fatalf("%q stands %d times:\n%s", c.says, n, r.frame())
		}
		r.press(c.fixes...)
		r.press("ctrl+s")
		r.sees("Preview: simulate", "simulate-2026-10-1")
	}
}

// TestToasts_HideNothing: a message takes its own line: every earlier row of the screen is still above it or can be
// scrolled to.
func TestToasts_HideNothing(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Failures, "aplicar-2026-10-14-v1")
	r.press("G")
	r.send(screen.Toast{Kind: toast.Bad, Text: "went wrong"})
	r.send(screen.Toast{Kind: toast.Bad, Text: "went wrong"})
	if n := strings.Count(r.frame(), "went wrong"); n != 1 {
		t.Fatalf("said %d times", n)
	}
	for line := range strings.SplitSeq(r.frame(), "\n") {
		if strings.Contains(line, "went wrong") && strings.Contains(line, "ev-") {
			t.Fatalf("it lies on a row: %q", line)
		}
	}
	r.open(screen.Replays, "")
	r.open(screen.Failures, "")
	r.send(screen.Toast{Kind: toast.Bad, Text: "went wrong"})
	r.press("esc") // clears it, and goes back
	r.seesNot("went wrong", "could not be processed")
}

// TestDiff_LastRowHasItsNumber, and what cannot be approved is not offered.
func TestDiff_LastRowHasItsNumber(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Diff, "simular-2026-10-14")
	r.sees("a approve")
	r.press("G")
	r.advance(time.Second)
	r.sees(" 4,695/4,695 ")
	r.press("up", "up")
	r.sees(" 4,693/4,695 ")
	r.open(screen.Diff, "aplicar-2026-10-14-v2")
	r.seesNot("a approve")
	r.press("a")
	r.sees("is not a simulation")
}

// TestPlain_IsASCII: a terminal that draws nothing but letters gets nothing else, on any screen.
func TestPlain_IsASCII(t *testing.T) {
	ascii := strings.NewReplacer("ã", "a", "ç", "c") // of the data
	for _, s := range scenes {
		r := newRig(t, rigOptions{theme: theme.Plain, w: 100, h: 40})
		r.open(s.screen, s.replay)
		r.press(s.keys...)
		for _, c := range ascii.Replace(r.frame()) {
			if c > '~' {
				t.Fatalf("%s: %q in\n%s", s.name, c, r.frame())
			}
		}
	}
}

// TestApprove_SaysWhatTheSimulationLacks: the dialog shows failures and gaps before the approval.
func TestApprove_SaysWhatTheSimulationLacks(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 50, data: func(s *tuitest.Store) Data { return lacking{s} }})
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("a")
	r.sees("Approve simulation", "8 events could not be processed", "4 positions are missing")
}

// lacking is a world whose simulations ended partial.
type lacking struct{ *tuitest.Store }

func (l lacking) PreviewOf(ctx context.Context, asked record.Approval) (record.ApprovalPreview, error) {
	p, err := l.Store.PreviewOf(ctx, asked)
	if s := p.Simulation.Summary; s != nil {
		changed := *s
		changed.Missing = []message.Message{message.Poison(8), message.Text("4 positions are missing")}
		p.Simulation.Summary = &changed
	}
	return p, err
}

// TestApprove_KeysThatMoved: the dialog names them, and queues nothing until they are accepted.
func TestApprove_KeysThatMoved(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 50, data: func(s *tuitest.Store) Data { return moved{s} }})
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("a")
	r.sees("effects.mail.attempts was 100 in the simulation, and is 1000 here", "simulate again", "not accepted")
	r.press(`"aplicar-2026-10-14"`, "enter", "enter", "enter")
	r.sees("Accept the changed configuration")
	r.commanded()
	r.press("shift+tab", "right", "enter", "enter")
	r.advance(time.Second)
	r.commanded("approve simular-2026-10-14 aplicar-2026-10-14 effects.mail.attempts")
}

// moved is a world whose configuration is not the simulation's any more.
type moved struct{ *tuitest.Store }

func (m moved) PreviewOf(ctx context.Context, asked record.Approval) (record.ApprovalPreview, error) {
	p, err := m.Store.PreviewOf(ctx, asked)
	p.Moved = []record.Difference{{Key: "effects.mail.attempts", Want: "100", Have: "1000"}}
	p.Drift = append(p.Drift, message.ConfigMoved("effects.mail.attempts", "100", "1000"))
	return p, err
}
