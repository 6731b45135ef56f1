package tui

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// other decides as another reviewer, on the row as it is now.
func (r *rig) other(key string, v ledger.Verdict) {
	r.t.Helper()
	e, found, err := r.store.UncertainByKey(context.Background(), key)
	if err != nil || !found {
		r.t.Fatalf("no uncertain effect %s: %v", key, err)
	}
	if _, err := r.store.DecideAs("revisor_b",
		ledger.Decision{Key: key, Verdict: v, Note: "seen", Seen: e.Version, Force: true}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) decisions(key string) []ledger.DecisionRecord {
	r.t.Helper()
	records, err := r.store.Decisions(context.Background(), key)
	if err != nil {
		r.t.Fatal(err)
	}
	return records
}

func TestDecide_SelectsNextRow(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("down", "c")
	r.sees(`"ev-1043:notificar-vendedor"`, "Confirm that it arrived?")
	r.press("enter", "enter") // without a note
	r.sees("Say why")
	r.press(`"provider log"`, "enter", "enter")
	r.sees("ev-1043:notificar-vendedor confirmed.", "▌ P-1044")
	r.seesNot("  P-1043  ")
	got := r.decisions("ev-1043:notificar-vendedor")
	if len(got) != 1 || got[0].Verdict != ledger.Confirm || got[0].Note != "provider log" ||
		got[0].Origin != "bastion-1" {
		t.Fatalf("recorded: %+v", got)
	}
	r.advance(10 * time.Second)
	r.sees("▌ P-1044", "/41")
}

func TestDecide_DialogShowsContent(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.press("r")
	r.sees(`"ev-1042:notificar-vendedor"`, "the request left and no answer came",
		`{"pedidoId":"P-1042","valorCentavos":4713`)
}

func TestDecide_DetailShowsNext(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("enter")
	r.advance(time.Second)
	r.sees(`"ev-1042:notificar-vendedor"`, "valorCentavos")
	r.press("d", `"duplicate"`, "enter", "enter")
	r.advance(time.Second)
	r.sees(`"ev-1043:notificar-vendedor"`, "valorCentavos")
}

func TestReview_OtherDecisionShownInPlace(t *testing.T) {
	r := newRig(t, rigOptions{w: 140, h: 30})
	r.open(screen.Review, "")
	r.press("down")
	r.advance(time.Second)
	r.other("ev-1043:notificar-vendedor", ledger.Discard)
	r.advance(10 * time.Second)
	r.sees("▌✓P-1043", "discarded by revisor_b at 14:02")
	r.press("c")
	if len(r.app.modals) != 0 {
		t.Fatal("a row that somebody else settled can still be decided")
	}
	r.press("down")
	r.advance(time.Minute)
	r.seesNot("P-1043 ")
}

func TestReview_SettledRowHidesContent(t *testing.T) {
	r := newRig(t, rigOptions{w: 200, h: 40})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.sees("Content to send")
	r.other("ev-1042:notificar-vendedor", ledger.Confirm)
	r.advance(16 * time.Second)
	r.sees("confirmed by revisor_b", "The event")
	r.seesNot("Content to send")
}

func TestDecide_LostRaceNamesWinner(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("r", `"not in the log"`, "enter")
	r.other("ev-1042:notificar-vendedor", ledger.Confirm)
	r.press("enter")
	r.sees("confirmed by revisor_b at 14:02")
	if got := r.decisions("ev-1042:notificar-vendedor"); len(got) != 1 {
		t.Fatalf("%d decisions on one row", len(got))
	}
	if got := r.decisions("ev-1043:notificar-vendedor"); len(got) != 0 {
		t.Fatal("the decision fell on the next row")
	}
}

func TestDecide_DialogKeepsItsRow(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("down", "down", "d", `"wrong number"`)
	r.other("ev-1042:notificar-vendedor", ledger.Confirm)
	r.other("ev-1043:notificar-vendedor", ledger.Confirm)
	r.advance(30 * time.Second)
	r.sees(`"ev-1044:notificar-vendedor"`)
	r.press("enter", "enter")
	if got := r.decisions("ev-1044:notificar-vendedor"); len(got) != 1 || got[0].Verdict != ledger.Discard {
		t.Fatalf("ev-1044: %+v", got)
	}
	for _, key := range []string{"ev-1045:publicar-extrato", "ev-1046:notificar-vendedor"} {
		if len(r.decisions(key)) != 0 {
			t.Fatalf("decided %s, which was not shown", key)
		}
	}
}

func TestReview_SelectionFollowsRow(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("down", "down", "down", "down")
	r.sees("▌ P-1046")
	r.other("ev-1042:notificar-vendedor", ledger.Confirm)
	r.other("ev-1044:notificar-vendedor", ledger.Confirm)
	r.advance(time.Minute)
	r.sees("▌ P-1046")
}

// lossy records decisions but loses the answer.
type lossy struct{ *tuitest.Store }

func (l lossy) Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	if _, err := l.Store.Decide(ctx, d); err != nil {
		return ledger.DecisionRecord{}, err
	}
	return ledger.DecisionRecord{}, errors.New("unexpected EOF")
}

func TestDecide_LostAnswerIsLookedUp(t *testing.T) {
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return lossy{s} }})
	r.open(screen.Review, "")
	r.press("c", `"seen"`, "enter", "enter")
	r.sees("ev-1042:notificar-vendedor confirmed.")
	r.seesNot("EOF")
}

// mute does not answer once a decision was tried.
type mute struct {
	*tuitest.Store
	tried *bool
}

func (m mute) Decide(context.Context, ledger.Decision) (ledger.DecisionRecord, error) {
	*m.tried = true
	return ledger.DecisionRecord{}, errors.New("unexpected EOF")
}

func (m mute) UncertainByKey(ctx context.Context, key string) (ledger.UncertainEffect, bool, error) {
	if *m.tried {
		return ledger.UncertainEffect{}, false, errors.New("connection refused")
	}
	return m.Store.UncertainByKey(ctx, key)
}

func TestDecide_UnknownOutcomeIsSaid(t *testing.T) {
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return mute{s, new(bool)} }})
	r.open(screen.Review, "")
	r.press("c", `"seen"`, "enter", "enter")
	r.sees("it is not known whether the decision was recorded")
	if len(r.app.modals) != 1 {
		t.Fatal("the dialog is gone, with the note in it")
	}
}

func TestDecide_QuarantineWaitedOrForced(t *testing.T) {
	// the first has just become uncertain
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: 8}, late: -26*time.Hour + 5*time.Minute})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.sees("in 1m39s")
	r.press("c", `"seen"`, "enter", "enter", "enter")
	r.sees("A call may still be in flight", "In quarantine for")
	if len(r.decisions("ev-1042:notificar-vendedor")) != 0 {
		t.Fatal("decided in quarantine")
	}
	r.press("shift+tab", "right", "enter", "enter")
	got := r.decisions("ev-1042:notificar-vendedor")
	if len(got) != 1 || !got[0].Forced {
		t.Fatalf("not forced: %+v", got)
	}
	before := r.app.drawn
	r.press("g")
	r.frame()
	r.advance(3 * time.Second)
	r.frame()
	if r.app.drawn == before {
		t.Fatal("the countdown stands still")
	}
}

// TestReview_FilterByReasonAndRun: by keys and by commands; the tally counts the visible effects, and only those are
// marked.
func TestReview_FilterByReasonAndRun(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40})
	r.open(screen.Review, "")
	r.sees("42 to decide")
	r.press("w")
	r.advance(time.Second)
	r.sees("/result lost", "7 to decide  7 result lost")
	r.press("w", "w")
	r.advance(time.Second)
	r.sees("/no receipt", "7 to decide  7 no receipt")
	r.press("esc")
	r.advance(time.Second)
	r.sees("42 to decide")
	r.press(":", `"run live"`, "enter")
	r.advance(time.Second)
	r.sees("/live", "5 to decide")
	r.press("A")
	r.sees("5 marked")
	r.press("u", "e") // of all runs again
	r.advance(time.Second)
	r.sees("42 to decide")
	r.press("e")
	r.advance(time.Second)
	r.sees("/aplicar-2026-10-14-v2", "37 to decide")
	r.press(":", `"reason resposta-503"`, "enter")
	r.advance(time.Second)
	r.sees("7 to decide  7 answer 503")
	r.press("/", `"105"`, "enter")
	r.advance(time.Second)
	r.sees("/answer 503 /aplicar-2026-10-14-v2 /105", "2 to decide  2 answer 503")
}

func TestReview_HugeContentIsCut(t *testing.T) {
	r := newRig(t, rigOptions{})
	big := json.RawMessage(`{"texto":"` + strings.Repeat("comissão ", 2<<20) + `"}`)
	r.store.SetContent("ev-1042:notificar-vendedor", big)
	r.open(screen.Review, "")
	r.press("enter")
	r.advance(time.Second)
	start := time.Now()
	r.app.dirty = true
	r.frame()
	t.Logf("a frame beside %d MB: %v", len(big)>>20, time.Since(start))
	r.press("end")
	for range 60 {
		r.press("pgup")
	}
	for range 8 {
		if strings.Contains(r.frame(), "the first 4.0 kB of") {
			return
		}
		r.press("pgdown")
	}
	t.Fatal("it is not said that there is more")
}

func TestReview_HundredThousandRows(t *testing.T) {
	if testing.Short() {
		t.Skip("volume")
	}
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: 100_000}, w: 120, h: 40})
	r.open(screen.Review, "")
	var worst, sum time.Duration
	const presses = 1500
	for i := range presses {
		start := time.Now()
		r.press("down")
		r.app.View()
		took := time.Since(start)
		worst, sum = max(worst, took), sum+took
		if i%50 == 0 {
			r.advance(100 * time.Millisecond)
			r.frame()
		}
	}
	r.sees("▌ P-" + strconv.Itoa(1042+presses))
	t.Logf("key to frame: mean %v, worst %v", sum/presses, worst)
	if most := r.store.MostRows(); most > 181 {
		t.Fatalf("read %d rows at once", most)
	}
	r.press("G")
	r.advance(time.Second)
	r.sees("▌ P-" + strconv.Itoa(1042+99_999))
	for range 400 {
		r.press("up")
	}
	r.advance(time.Second)
	r.sees("▌ P-" + strconv.Itoa(1042+99_599))
	r.press("g")
	r.advance(time.Second)
	r.sees("▌ P-1042 ")
}

// meddling is a world in which something happens between a decision and its answer.
type meddling struct {
	*tuitest.Store
	meanwhile func()
}

func (m *meddling) Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	record, err := m.Store.Decide(ctx, d)
	m.meanwhile()
	return record, err
}

// TestReview_OwnDecisionsAreNotReported: the queue is read again between a decision from here and its answer; the
// missing row is not reported as settled by another person. A row that another person did settle is.
func TestReview_OwnDecisionsAreNotReported(t *testing.T) {
	m := &meddling{meanwhile: func() {}}
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data {
		m.Store = s
		return m
	}})
	m.meanwhile = func() { r.advance(10 * time.Second) }
	r.open(screen.Review, "")
	r.press("c", `"seen"`, "enter", "enter")
	r.seesNot("confirmed by", "▲ ev-")
	r.press(" ", " ", " ", "d", `"ticket 7"`, "enter", "enter")
	r.sees("3 decided")
	r.seesNot("discarded by", "▲ ev-")
	r.other("ev-1046:notificar-vendedor", ledger.Confirm)
	r.advance(10 * time.Second)
	r.sees("confirmed by")
}

// TestDecide_SomethingElseIsTrue: the dialog shows the sent content beside the correct one, and the consequences of
// each decision.
func TestDecide_SomethingElseIsTrue(t *testing.T) {
	const key = "ev-1042:notificar-vendedor"
	for _, w := range []int{60, 120} {
		r := newRig(t, rigOptions{w: w, h: 50})
		r.store.Tell(key, query.Thread{
			Entries: []ledger.Entry{
				{
					Key: key, State: ledger.Done, Result: ledger.Applied, Content: json.RawMessage(`{"valorCentavos":471}`),
					Since: time.Date(2026, 10, 14, 15, 0, 0, 0, time.UTC),
				},
				{Key: "ev-1042:corrigir~1", State: ledger.Uncertain, Content: json.RawMessage(`{"valorCentavos":4713}`)},
			},
			Now: &query.Outdated{Replay: "fix-14", Content: json.RawMessage(`{"valorCentavos":47130}`)},
		})
		r.open(screen.Review, "")
		r.press("enter")
		r.advance(time.Second)
		r.sees("May have been sent", "Correct now (fix-14)", "47130", "ev-1042:corrigir~1")
		for verdict, says := range map[string]string{
			"c": "content is outdated", "r": "The old content is sent", "d": "is not sent either",
		} {
			r.press(verdict)
			r.sees("May have been sent", "Correct now (fix-14)", "4713,", "47130", says)
			r.press("esc")
		}
	}
}

func TestReview_EvidenceBelowTheList(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{w: 100, h: 30})
	r.open(screen.Review, "")
	r.press("down")
	r.advance(time.Second)
	r.sees("P-1042", `"ev-1043:notificar-vendedor"`, "uncertain since", "Content to send")
}
