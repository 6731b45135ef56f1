package tui

import (
	"context"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// deployed has the finding of a fix, whose bug lasted a day and a half.
type deployed struct {
	*tuitest.Store
	change.Change
	accepted []string // by the approver
	members  []string // of an acceptance

	busyNight bool // the findings and replays of the store are shown too
}

func (d *deployed) Status(ctx context.Context) (status.Status, error) {
	s := status.Status{At: tuitest.Noon, Passes: &status.Passes{}}
	if d.busyNight {
		s, _ = d.Store.Status(ctx)
	}
	if d.NeedsPerson() {
		s.Changes, s.Needs = []change.Change{d.Change}, slices.Insert(s.Needs, 0, status.OfChange(d.Change))
	}
	return s, nil
}

// Repair is the store's method, which the change's field of that name would hide.
func (d *deployed) Repair(ctx context.Context, name string) (status.Repair, error) {
	return d.Store.Repair(ctx, name)
}

func (d *deployed) Timeline(context.Context, record.Replay) (change.Timeline, error) {
	return d.Change.Timeline(d.SeenAt), nil
}

func (d *deployed) AcceptChange(_ context.Context, _ change.Change, note string) error {
	d.State, d.Note = change.Accepted, note
	return nil
}

func (d *deployed) AcknowledgeChange(_ context.Context, _ change.Change, note string) error {
	d.State, d.Note = change.Acknowledged, note
	return nil
}

func (d *deployed) AcceptMembers(_ context.Context, _ change.Change, members []string, note string) error {
	d.State, d.Note, d.members = change.Accepted, note, members
	return nil
}

func (d *deployed) TrustChange(_ context.Context, _ change.Change, note string) error {
	d.State, d.Note, d.Doubted = change.Acknowledged, note, false
	return nil
}

func (d *deployed) PreviewOf(ctx context.Context, asked record.Approval) (record.ApprovalPreview, error) {
	asked.NewID = "fix"
	p, err := d.Store.PreviewOf(ctx, asked)
	p.Doubted = d.Doubted
	if d.Doubted {
		p.Drift = append(p.Drift, message.CodeInDoubt(d.Handler))
	}
	return p, err
}

func (d *deployed) ApproveAs(ctx context.Context, a record.Approval) (record.Replay, error) {
	d.accepted = a.Accepted
	return d.Store.ApproveAs(ctx, a)
}

func changeRig(t *testing.T, o Options) (*rig, *deployed) {
	t.Helper()
	const day = 24 * time.Hour
	d, bug := &deployed{}, tuitest.Noon.Add(-4*day)
	d.Change = change.Change{
		Number: 9, Handler: "shop", State: change.Open, Since: &bug, SeenAt: tuitest.Noon.Add(-time.Hour),
		Comparison: change.Comparison{From: tuitest.Noon.Add(-10 * day), To: tuitest.Noon, Versions: []change.Version{
			{SeenAt: tuitest.Noon.Add(-9 * day), Settled: true, Stance: change.Agrees},
			{SeenAt: bug, Stance: change.Contradicts},
		}},
	}
	for hour := range 36 {
		d.Differences.Wrong++
		d.Differences.Sum(change.Member{Name: "fee", Count: 1, Recorded: "0.50", Computed: "5.00", Unit: "R$"})
		d.Differences.Note(change.Example{
			At: bug.Add(time.Duration(hour) * time.Hour), Key: "P-\x1b[2J1", Member: "fee", Recorded: "50", Computed: "500",
		})
	}
	r := newRig(t, rigOptions{night: true, Options: o, data: func(s *tuitest.Store) Data {
		list, err := s.Replays(t.Context(), query.Replays{Limit: 50})
		if err != nil {
			t.Fatal(err)
		}
		d.Store, d.Simulation = s, list[slices.IndexFunc(list, action.CanApprove)].ID
		return d
	}})
	r.resize(80, 24)
	r.advance(time.Second)
	return r, d
}

func TestP21_Overview_ShowsChange(t *testing.T) {
	r, _ := changeRig(t, Options{})
	r.sees("the code of shop changed, and 36 earlier results differ", "[a] repair", "r keep", "x later")
	t.Log("\n" + r.frame())
	r.press("enter")
	r.advance(time.Second)
	r.sees("events from", "new code")
	t.Log("\n" + r.frame())
	r.press("esc")
	r.sees("R$ 18.00", "R$ 180.00", "deploy a fix", "agrees with the version of", `P-\x1b[2J1`)
	t.Log("\n" + r.frame())
}

func TestP21_Overview_DecidesChange(t *testing.T) {
	for want, keys := range map[change.State][]string{
		change.Open: {"r", "ctrl+s", "o", "k", "ctrl+s"}, change.Acknowledged: {"x", "o", "k", "ctrl+s"},
		change.Accepted: {"r", "o", "k", "down", `"change-9"`, "ctrl+s"},
	} {
		r, d := changeRig(t, Options{})
		r.press(keys...)
		if r.advance(2 * time.Second); d.State != want {
			t.Errorf("%v: %s\n%s", keys, d.State, r.frame())
		}
	}
	r, _ := changeRig(t, Options{ReadOnly: true})
	r.press("x")
	r.sees("Answers")
	r.seesNot("r keep", "a repair", "[a]", "Put off")
}

func TestP21_Approve_InDoubt(t *testing.T) {
	r, d := changeRig(t, Options{})
	d.Doubted = true
	r.press("a")
	r.sees("may spread a new bug")
	r.press("f", "i", "x", "ctrl+s")
	r.sees("say that the new code is right")
	t.Log("\n" + r.frame())
	r.press("up", "right", "ctrl+s")
	if !slices.Equal(d.accepted, []string{change.Key}) {
		t.Errorf("accepted: %v\n%s", d.accepted, r.frame())
	}
}
