package tui

import (
	"context"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// resender notes resends. The effect of ev-1102 has changed since it was shown.
type resender struct {
	*tuitest.Store
	events []string
}

func (s *resender) Decide(_ context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	event, _, _ := ledger.SplitKey(d.Key)
	if event == "ev-1102" || d.Verdict != ledger.Resend || d.Note != "fixed" || d.Seen.IsZero() || d.Origin == "" {
		return ledger.DecisionRecord{}, ledger.ErrStale
	}
	s.events = append(s.events, event)
	return ledger.DecisionRecord{}, nil
}

func TestEffects_ResendRefused(t *testing.T) {
	for name, c := range map[string]struct {
		readOnly   bool
		keys, want []string
		said       string
	}{
		"one":       {false, nil, []string{"ev-1103"}, "sent again: 1"},
		"all":       {false, []string{"right"}, []string{"ev-1103", "ev-1101"}, "sent again: 2; left as they are: 1"},
		"read-only": {true, nil, nil, "this dashboard is read-only"},
	} {
		t.Run(name, func(t *testing.T) {
			data := &resender{}
			r := newRig(t, rigOptions{Options: Options{ReadOnly: c.readOnly}, data: func(s *tuitest.Store) Data {
				data.Store = s
				return data
			}})
			r.open(screen.Effects, "")
			r.press("right")
			r.advance(time.Second)
			r.press("r")
			r.seesNot("what was refused") // uncertain effects are decided with their evidence
			r.press("left")
			r.advance(time.Second)
			r.press("r", `"fixed"`, "enter")
			r.sees("what was refused", "all 3 of this list")
			r.press(append(c.keys, "enter", "enter")...)
			r.sees(c.said)
			if !slices.Equal(data.events, c.want) {
				t.Errorf("decided %v, want %v", data.events, c.want)
			}
		})
	}
}
