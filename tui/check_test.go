package tui

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// checked has 29 clean nights, and then one with a finding.
type checked struct {
	*tuitest.Store
	last record.Verdict
}

func (c *checked) Status(context.Context) (status.Status, error) {
	s := status.Status{At: tuitest.Noon, Verdicts: []record.Verdict{c.last}, Passes: &status.Passes{}}
	if c.last.Open() {
		s.Needs = []status.Finding{status.OfVerdict(c.last)}
	}
	return s, nil
}

func (c *checked) Hosts(context.Context) ([]record.Host, error) { return nil, nil }

func (c *checked) Verdicts(_ context.Context, newest int) ([]record.Verdict, error) {
	clean := record.Verdict{Schedule: c.last.Schedule, State: record.VerdictClean, Events: 800}
	return append(slices.Repeat([]record.Verdict{clean}, newest-1), c.last), nil
}

func (c *checked) Acknowledge(_ context.Context, id, note string, seen *record.Findings) error {
	if id != c.last.Replay || *seen != c.last.Left {
		return record.ErrState
	}
	c.last.State, c.last.Note = record.VerdictAcknowledged, note
	return nil
}

func (c *checked) AcknowledgeKeeping(ctx context.Context, id, note string, seen *record.Findings, _, _ bool,
) (change.Override, error) {
	err := c.Acknowledge(ctx, id, note, seen)
	if err != nil {
		return change.Override{}, err
	}
	return c.Override(ctx, change.OverrideRequest{Handler: "shop", Keys: []string{"P-1", "P-2"}, Note: note})
}

func checkRig(t *testing.T, o Options) (*rig, *checked) {
	t.Helper()
	c := &checked{}
	r := newRig(t, rigOptions{night: true, Options: o, data: func(s *tuitest.Store) Data {
		list, err := s.Replays(t.Context(), query.Replays{Limit: 50})
		if err != nil {
			t.Fatal(err)
		}
		found := record.Findings{Missing: 793, Absent: 435}
		c.Store, c.last = s, record.Verdict{
			Replay: list[slices.IndexFunc(list, action.CanApprove)].ID, Schedule: "night\x1b[2Jly",
			State: record.VerdictOpen, Found: found, Left: found,
		}
		return c
	}})
	r.advance(time.Second)
	return r, c
}

func TestP16_Overview_ClosesFinding(t *testing.T) {
	r, c := checkRig(t, Options{})
	r.sees("793 effects are missing", "[a] repair", "x later")
	r.press("enter")
	if r.app.current != screen.Diff || r.app.replay != c.last.Replay {
		t.Fatalf("enter leads to:\n%s", r.frame())
	}
	r.press("esc", "a")
	r.sees("Approve", record.NameOfApply(c.last.Replay, "apply"))
	r.press("esc", "x", "ctrl+s")
	if !c.last.Open() {
		t.Fatal("acknowledged without a note")
	}
	r.press("o", "k", "ctrl+s")
	r.advance(2 * time.Second)
	r.sees("All is well")
	if c.last.Note != "ok" {
		t.Errorf("note: %q", c.last.Note)
	}
}

func TestChecks_ReadOnly(t *testing.T) {
	r, _ := checkRig(t, Options{ReadOnly: true})
	r.press("x")
	r.seesNot("x later", "Put off")
	r.press("5")
	r.sees(strings.Repeat("✓", 29)+"▲", "up to 1,228", "served by passes")
}
