package tui

import (
	"context"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// stoppable keeps emergency stops, and notes what is discarded.
type stoppable struct {
	*tuitest.Store
	stops     []query.Stop
	discarded []string
}

func (s *stoppable) over(store *tuitest.Store) Data {
	s.Store = store
	return s
}

func (*stoppable) Kinds() []string { return []string{"charge", "mail"} }

func (s *stoppable) StopSending(_ context.Context, kind, note string) (bool, error) {
	s.stops = append(s.stops, query.Stop{Kind: kind, By: "ana", Note: note, Since: tuitest.Noon})
	return true, nil
}

func (s *stoppable) LiftStop(_ context.Context, kind, _ string) (bool, error) {
	s.stops = slices.DeleteFunc(s.stops, func(stop query.Stop) bool { return stop.Kind == kind })
	return true, nil
}

func (s *stoppable) Status(ctx context.Context) (status.Status, error) {
	all, err := s.Store.Status(ctx)
	for i, stop := range s.stops {
		all.Needs = slices.Insert(all.Needs, i, status.OfStop(stop))
	}
	return all, err
}

func (*stoppable) Effects(_ context.Context, q query.Effects) ([]query.Effect, error) {
	switch {
	case q.After != nil:
	case q.Outcome == "waiting":
		return []query.Effect{{Key: "w:mail", Reason: message.AwaitsPerson, At: tuitest.Noon, Wait: &query.Wait{}}}, nil
	case q.Outcome == "refused":
		return []query.Effect{
			{Key: "a:mail", At: tuitest.Noon},
			{Key: "b:mail", At: tuitest.Noon, Reason: message.Withdrawn},
			{Key: "c:mail", At: tuitest.Noon},
		}, nil
	}
	return nil, nil
}

func (s *stoppable) Decide(_ context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	if d.Verdict != ledger.Discard || !d.Seen.Equal(tuitest.Noon) {
		return ledger.DecisionRecord{}, ledger.ErrStale
	}
	s.discarded = append(s.discarded, d.Key)
	return ledger.DecisionRecord{}, nil
}

func TestP20_StopAndLift(t *testing.T) {
	for _, language := range []string{"en", "pt"} {
		data := &stoppable{}
		r := newRig(t, rigOptions{Options: Options{Language: language}, data: data.over, night: true})
		r.press("!")
		golden(t, "stop-80x24-"+language, r.frame())
		if r.press("esc"); len(data.stops) > 0 {
			t.Fatal("stopped without a confirmation")
		}
		r.press("!", "right", "enter", `"wrong amounts"`, "enter", "enter")
		r.advance(time.Second)
		golden(t, "stopped-80x24-"+language, r.frame())
		r.press(":", `"lift"`, "enter", "enter", "enter")
		golden(t, "lift-80x24-"+language, r.frame())
		if len(data.stops) != 1 || data.stops[0].Kind != "charge" {
			t.Fatalf("without a note: %+v", data.stops)
		}
		r.press(`"mended"`, "enter", "enter")
		r.advance(time.Second)
		if r.seesNot(":lift"); len(data.stops) > 0 {
			t.Errorf("not lifted: %+v", data.stops)
		}
	}
}

func TestReadOnly_OffersNoStop(t *testing.T) {
	data := &stoppable{stops: []query.Stop{{Kind: "a\x1b[2Jb"}}}
	r := newRig(t, rigOptions{Options: Options{ReadOnly: true}, data: data.over, w: 120, h: 50})
	r.sees("Emergency stop: nothing is sent of a")
	r.press("!")
	r.seesNot(":lift", "Stop sending")
	r.press(":", `"lift"`, "enter")
	r.sees("this dashboard is read-only")
	r.press("?")
	r.seesNot("stop lift", "emergency stop")
}

// TestStop_LeavesConfigurationsAlone: a key or a command that a team has defined keeps its meaning.
func TestStop_LeavesConfigurationsAlone(t *testing.T) {
	bound := map[string][]string{"help": {"!"}, "to_run": {"d"}}
	if err := Check(bound, map[string][]string{"stop": {"true"}}); err != nil {
		t.Fatal(err)
	}
	r := newRig(t, rigOptions{Options: Options{Keys: bound}, data: new(stoppable).over, w: 120, h: 50})
	r.press("!")
	r.sees("stop lift [KIND]")
}

func TestEffects_Discard(t *testing.T) {
	data := &stoppable{}
	r := newRig(t, rigOptions{data: data.over})
	r.open(screen.Effects, "")
	r.press("d", `"gone"`, "enter", "right")
	golden(t, "give-up-80x24-en", r.frame())
	r.press("enter", "enter")
	r.sees("effects discarded: 2")
	r.press("left", "left")
	r.advance(time.Second)
	r.press("d", `"gone"`, "enter", "enter")
	if want := []string{"a:mail", "c:mail", "w:mail"}; !slices.Equal(data.discarded, want) {
		t.Errorf("discarded %v, want %v", data.discarded, want)
	}
}

// owing has an owed refund with its text, and a refund that was left out. It notes which are sent.
type owing struct {
	*tuitest.Store
	sent []string
}

func (*owing) Effects(_ context.Context, q query.Effects) ([]query.Effect, error) {
	if q.After != nil || q.Outcome != "owed" {
		return nil, nil
	}
	return []query.Effect{
		{Key: "bills-3:refund", Order: "bills-3", Execution: "fix", Reason: "sumiu", At: tuitest.Noon},
		{Key: "bills-3:sms", Order: "bills-3", Execution: "fix", Reason: "sumiu", At: tuitest.Noon},
		{Key: "bills-4:refund", Order: "bills-4", Execution: "fix", Reason: message.LeftOutOfRepair, At: tuitest.Noon},
	}, nil
}

func (o *owing) Decide(_ context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	switch {
	case !d.Seen.Equal(tuitest.Noon):
		return ledger.DecisionRecord{}, ledger.ErrStale
	case d.Verdict == ledger.Resend:
		o.sent = append(o.sent, d.Key)
	case d.Key == "bills-3:sms": // It has gone with its refund.
		return ledger.DecisionRecord{}, ledger.ErrNotUncertain
	}
	return ledger.DecisionRecord{}, nil
}

func TestP25_Effects_SettlesWhatIsOwed(t *testing.T) {
	data := &owing{}
	r := newRig(t, rigOptions{data: func(store *tuitest.Store) Data {
		data.Store = store
		return data
	}})
	r.send(screen.Go{Screen: screen.Effects, Effects: query.Effects{Outcome: "owed"}})
	r.advance(time.Second)
	r.press("r", `"still owed"`, "enter", "right")
	r.sees("content that was approved")
	r.press("enter", "enter")
	r.sees("owed effects to be sent: 2")
	if want := []string{"bills-3:refund", "bills-3:sms"}; !slices.Equal(data.sent, want) {
		t.Errorf("sent %v, want %v", data.sent, want)
	}
	r.press("d", `"all have left"`, "enter", "right", "enter", "enter")
	r.sees("effects discarded: 3")
}

// closed changes the replay whose progress is shown.
type closed struct {
	*tuitest.Store
	change func(*record.Replay)
}

func (c closed) Progress(ctx context.Context, id string) (record.Progress, error) {
	p, err := c.Store.Progress(ctx, id)
	c.change(&p.Replay)
	return p, err
}

func TestResume_NotOfferedWhenNothingIsOwed(t *testing.T) {
	for why, change := range map[string]func(*record.Replay){
		"it was reverted": func(r *record.Replay) { r.RevertedAt = r.FinishedAt },
		"a later apply":   func(r *record.Replay) { r.Repaired = true },
	} {
		r := newRig(t, rigOptions{w: 120, h: 40, data: func(s *tuitest.Store) Data { return closed{s, change} }})
		r.open(screen.Progress, "aplicar-2026-10-14-v1")
		r.sees("not owed: " + why)
		r.seesNot("r resume")
		if r.press("r"); len(r.app.modals) > 0 {
			t.Errorf("%s: a dialog opens", why)
		}
	}
}
