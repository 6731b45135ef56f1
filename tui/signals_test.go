package tui

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
)

// told records the dashboard's output to the terminal apart from its frames.
func told(t *testing.T) (*rig, *bytes.Buffer) {
	t.Helper()
	var out bytes.Buffer
	r := newRig(t, rigOptions{Options: Options{Out: &out}})
	r.advance(2 * time.Second)
	return r, &out
}

func TestCopy_IDOfSelection(t *testing.T) {
	t.Setenv("TMUX", "")
	t.Setenv("TERM", "xterm-256color")
	for id, c := range map[string]struct {
		screen screen.ID
		replay string
	}{
		"simular-2026-10-15-1140":    {screen.Replays, ""},
		"aplicar-2026-10-14-v2":      {screen.Progress, "aplicar-2026-10-14-v2"},
		"ev-1042:notificar-vendedor": {screen.Review, ""},
		"ev-1300":                    {screen.Failures, "aplicar-2026-10-14-v1"},
	} {
		r, out := told(t)
		r.open(c.screen, c.replay)
		r.press("y")
		if !strings.Contains(out.String(), clipboard(id)) {
			t.Errorf("%s is not copied: %q", id, out.String())
		}
		r.sees(id + " copied")
	}
	r, _ := told(t)
	r.open(screen.Schedule, "")
	r.press("y")
	r.sees("The selection has no id.")
}

func TestTerminal_TitleAndBell(t *testing.T) {
	r, out := told(t)
	if !strings.Contains(out.String(), "\x1b]2;▲45 aplicar-2026-10-14-v2 76.4%") {
		t.Fatalf("the title does not say what waits and what runs: %q", out.String())
	}
	if strings.Contains(out.String(), "\x1b]9;") {
		t.Fatal("rings though nothing ended")
	}
	if err := r.store.Cancel(context.Background(), "aplicar-2026-10-14-v2"); err != nil {
		t.Fatal(err)
	}
	r.advance(20 * time.Second)
	if n := strings.Count(out.String(), "\x07\x1b]9;aplicar-2026-10-14-v2: cancelled\x07"); n != 1 {
		t.Fatalf("rang %d times: %q", n, out.String())
	}
	if !strings.HasSuffix(out.String(), "\x1b]2;▲45 Reprise\x07") &&
		!strings.Contains(out.String(), "\x1b]2;▲45 Reprise\x07") {
		t.Fatalf("the title still says that it runs: %q", out.String())
	}
}

func TestFreshness_IsInTheHeader(t *testing.T) {
	r, _ := told(t)
	r.sees("every ")
	r.open(screen.Failures, "aplicar-2026-10-14-v1")
	r.advance(2 * time.Minute)
	r.sees("every 8s")
}

// TestReplays_QueuedElsewhere: after an idle time, a replay that somebody queues appears within five seconds.
func TestReplays_QueuedElsewhere(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Replays, "")
	r.advance(5 * time.Minute)
	if _, err := r.store.Queue(context.Background(), record.Request{ID: "from-elsewhere"}); err != nil {
		t.Fatal(err)
	}
	r.seesNot("from-elsewhere")
	r.advance(5 * time.Second)
	r.sees("from-elsewhere")
}

func TestPalette_ShowsCandidates(t *testing.T) {
	r, _ := told(t)
	r.press(":", `"re"`)
	r.sees("reason  reenviar  replays  resend")
	r.press(`"s"`)
	r.sees("resend  resume")
	r.seesNot("replays  resend")
	r.press("esc", ":", `"progress aplicar-2026-10-14"`)
	r.sees("aplicar-2026-10-14-v2  aplicar")
}
