package tui

import (
	"context"
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// fortnight is a world with some nights behind it.
type fortnight struct {
	*tuitest.Store
	list  []record.Replay
	night *status.Status
}

func (f fortnight) Status(context.Context) (status.Status, error) { return *f.night, nil }

func (f fortnight) Replays(_ context.Context, q query.Replays) ([]record.Replay, error) {
	if !q.FoldsSeries || !q.Before.IsZero() {
		return nil, nil
	}
	return f.list, nil
}

func startOfDay(daysAgo int) time.Time {
	year, month, day := tuitest.Noon.In(tuitest.Zone).Date()
	return time.Date(year, month, day-daysAgo, 0, 0, 0, 0, tuitest.Zone)
}

func endedOn(daysAgo int, id string, mode record.Mode) record.Replay {
	at := startOfDay(daysAgo - 1).Add(3 * time.Hour)
	return record.Replay{
		ID: id, Mode: mode, State: record.Done, CreatedAt: at, FinishedAt: &at, Events: new(int64(150)), Partitions: 4,
		Scope: record.Scope{
			From: new(startOfDay(daysAgo)), To: new(startOfDay(daysAgo - 1)), Zone: tuitest.Zone.String(),
		},
		RequestedBy: "cron", Summary: &record.Summary{Events: 150, Counters: record.Counters{Read: 150, Unchanged: 150}},
	}
}

func checkOn(daysAgo int, state record.VerdictState, found, left int64) record.Replay {
	check := endedOn(daysAgo, "nightly-"+startOfDay(daysAgo).Format(time.DateOnly), record.Simulate)
	check.Verdict = &record.Verdict{
		State: state, Found: record.Findings{Wrong: found}, Left: record.Findings{Wrong: left},
	}
	if found > 0 {
		check.Verdict.OpenedAt = check.FinishedAt
	}
	return check
}

func seriesOf(kind record.ConclusionKind, faults int64, members ...record.Replay) record.Replay {
	newest := members[0]
	first := members[len(members)-1]
	newest.Series = &record.Series{
		Name: first.ID, IsDeploy: first.Verdict == nil, Replays: members,
		Conclusion: record.Conclusion{Kind: kind, Faults: faults},
	}
	return newest
}

func newFortnight(store *tuitest.Store) fortnight {
	reverted := endedOn(3, "undone-apply", record.Apply)
	reverted.RevertedAt = reverted.FinishedAt
	canary := endedOn(4, "canary", record.Apply)
	canary.State = record.Partial
	settled := endedOn(5, "settled-apply", record.Apply)
	settled.State = record.Partial
	settled.Summary.Missing = []message.Message{message.Uncertain(2)}
	settled.Settled = true
	f := fortnight{Store: store, night: &status.Status{At: tuitest.Noon}, list: []record.Replay{
		seriesOf(record.ConclusionOpen, 32, checkOn(1, record.VerdictOpen, 32, 32)),
		seriesOf(record.ConclusionClean, 0, checkOn(2, record.VerdictClean, 0, 0)),
		seriesOf(record.ConclusionReverted, 0, reverted, checkOn(3, record.VerdictOpen, 48, 48)),
		seriesOf(record.ConclusionRepaired, 0, canary, checkOn(4, record.VerdictRepaired, 9, 0)),
		seriesOf(record.ConclusionRepaired, 0, settled, checkOn(5, record.VerdictRepaired, 9, 0)),
		seriesOf(record.ConclusionAccepted, 0,
			endedOn(6, "change-3.2", record.Simulate), endedOn(6, "change-3", record.Simulate)),
	}}
	unusual := map[int]record.ConclusionKind{
		3: record.ConclusionPutOff, 4: record.ConclusionRepaired, 6: record.ConclusionAccepted,
		9: record.ConclusionReverted, 11: record.ConclusionUnjudged,
	}
	for daysAgo := 15; daysAgo > 0; daysAgo-- {
		for _, kind := range []record.ConclusionKind{unusual[daysAgo], record.ConclusionClean} {
			if daysAgo != 7 && kind != "" {
				f.night.Nights = append(f.night.Nights,
					query.Night{Day: startOfDay(daysAgo), Conclusion: record.Conclusion{Kind: kind}})
			}
		}
	}
	f.night.Notes = []status.Finding{{
		Kind: status.Resend, Since: new(tuitest.Noon.Add(-time.Minute)), Command: "reprise effects --outcome reserved",
		What: message.ResendsWait(116, message.DueAt(message.Text("the next pass"), startOfDay(-1))),
	}}
	f.night.Fired = []status.Outcome{{
		Name: "nightly", At: startOfDay(0), State: message.Word(record.Done),
		Conclusion: record.Conclusion{Kind: record.ConclusionClean},
	}}
	return f
}

func fortnightRig(t *testing.T, o rigOptions) *rig {
	o.data = func(store *tuitest.Store) Data { return newFortnight(store) }
	r := newRig(t, o)
	r.advance(time.Second)
	return r
}

func TestGoldenHistory(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "pt"} {
		r := fortnightRig(t, rigOptions{night: true, Options: Options{Language: language}})
		golden(t, "nights-80x24-"+language, r.frame())
		r.press("1")
		r.advance(time.Second)
		r.press("down", "down", "right")
		golden(t, "series-80x24-"+language, r.frame())
	}
}

func TestReplays_SeriesUnfolds(t *testing.T) {
	t.Parallel()
	r := fortnightRig(t, rigOptions{})
	r.sees("▲ 32 faults", "✓ clean", "← reverted", "◐ partial", "● repaired", "= accepted", "change-3 (2)")
	r.seesNot("undone-apply", "✓ done")
	wantSelected := func(id string) {
		t.Helper()
		if got := r.app.screen().(screen.Copier).Copy(); got != id {
			t.Errorf("the keys would act on %s, want %s", got, id)
		}
	}
	r.press("down", "down")
	wantSelected("nightly-2026-10-12")
	r.press("right", "down")
	wantSelected("undone-apply")
	r.advance(time.Minute)
	wantSelected("undone-apply")
	r.press("left")
	wantSelected("nightly-2026-10-12")
	r.seesNot("undone-apply")
	r.press("down")
	wantSelected("canary")
	r.press("down", "right")
	r.sees("✓ settled", "has been settled")
	r.seesNot("wait for review")
}

func TestReplays_FilterByConclusion(t *testing.T) {
	t.Parallel()
	r := fortnightRig(t, rigOptions{})
	r.press("/", `"faults"`, "enter")
	r.advance(time.Second)
	r.sees("32 faults", "1/1")
	r.press("esc", "/", `"!clean"`, "enter")
	r.advance(time.Second)
	r.sees("32 faults", "/5")
	r.seesNot("✓ clean")
	r.press("esc")
	r.advance(time.Second)
	r.sees("✓ clean")
}

func TestReview_EmptyQueueCountsResends(t *testing.T) {
	t.Parallel()
	r := fortnightRig(t, rigOptions{night: true})
	r.press("4", "/", `"matches-nothing"`, "enter")
	r.advance(2 * time.Second)
	r.sees("116 decided resends wait for the next pass")
}

// atRepair is a world whose only work is a repair in three currencies.
type atRepair struct {
	repairSource
	night *status.Status
}

func (a atRepair) Status(context.Context) (status.Status, error) { return *a.night, nil }

func (a atRepair) Progress(ctx context.Context, _ string) (record.Progress, error) {
	p, err := a.repairSource.Progress(ctx, innerApply)
	p.Replay.State = record.Done
	return p, err
}

func (a atRepair) Repair(ctx context.Context, name string) (status.Repair, error) {
	read, err := a.repairSource.Repair(ctx, name)
	read.Steps[0].Sums = nil
	for _, member := range []string{"cents", "was"} {
		for _, currency := range []string{"CHF", "EUR", "JPY"} {
			read.Steps[0].Sums = append(read.Steps[0].Sums, facts.Sum{Member: member, Currency: currency, Total: "2349"})
		}
	}
	return read, err
}

func TestOverview_RepairHasNoInnerName(t *testing.T) {
	t.Parallel()
	const inner = "apply-coupon.rows.canary-1"
	night := &status.Status{
		At: tuitest.Noon,
		Active: []status.Activity{
			{Replay: asInner(record.Replay{ID: inner, Mode: record.Apply, State: record.Running})},
		},
		Needs: []status.Finding{{
			Kind: status.Paused, Subject: inner, Repair: "coupon", What: message.Paused(inner),
			Command: "reprise replay resume " + inner,
		}},
		Ended: []status.Count{{Replays: 2}},
	}
	for i := range 2 {
		night.Newest = append(night.Newest, status.Outcome{
			Name: fmt.Sprint("coupon.rows-", i), Repair: "coupon", State: message.Word(status.RepairPlanned),
		})
	}
	r := newRig(t, rigOptions{night: true, data: func(store *tuitest.Store) Data {
		return atRepair{repairSource{store, new([]string)}, night}
	}})
	for _, key := range []string{"g", "down"} {
		r.press(key)
		r.advance(time.Second)
		r.sees("repair coupon: planned", "$ reprise repair --list coupon")
		r.seesNot(".rows", "new code", "other")
	}
	if title := r.app.title(); title != "repair coupon — Reprise" {
		t.Errorf("the title is %q", title)
	}
	night.Active = nil
	r.press("ctrl+r")
	r.sees("repair coupon: a part is done")

	r.open(screen.Progress, inner)
	r.advance(2 * time.Second)
	r.sees("done, as planned: cents 2,349 CHF · 2,349 EUR · 2,349 JPY", "  was 2,349 CHF · 2,349 EUR · 2,349 JPY")
}
