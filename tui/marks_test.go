package tui

import (
	"context"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// notingSource notes the decisions that reach it.
type notingSource struct {
	*tuitest.Store
	decisions     *[]ledger.Decision
	needsReceipts bool
}

func (s notingSource) NeedsReceipt(string) bool { return s.needsReceipts }

func (s notingSource) Decide(ctx context.Context, decision ledger.Decision) (ledger.DecisionRecord, error) {
	*s.decisions = append(*s.decisions, decision)
	return s.Store.Decide(ctx, decision)
}

// openNotedQueue opens the review queue after every quarantine has ended.
func openNotedQueue(t *testing.T, width, height int, needsReceipts bool) (*rig, *[]ledger.Decision) {
	decisions := new([]ledger.Decision)
	r := newRig(t, rigOptions{w: width, h: height, late: time.Hour, data: func(store *tuitest.Store) Data {
		return notingSource{store, decisions, needsReceipts}
	}})
	r.open(screen.Review, "")
	r.advance(time.Second)
	return r, decisions
}

func TestP11_Marks_OpenDetailDecidesItsOwnRow(t *testing.T) {
	r, decisions := openNotedQueue(t, 80, 24, false)
	r.press(" ", "enter")
	r.advance(time.Second)
	r.press("r", `"not in the log"`, "ctrl+s")
	if len(*decisions) != 1 || (*decisions)[0].Key != "ev-1043:notificar-vendedor" {
		t.Fatalf("decided %+v, want only the open row", *decisions)
	}
	r.press("esc")
	r.sees("1 marked", "●P-1042")
}

func TestP11_Marks_DialogSaysWhatIsAtStake(t *testing.T) {
	r, _ := openNotedQueue(t, 80, 24, false)
	r.store.SetContent("ev-1042:notificar-vendedor", []byte(`{"id": 7, "to": "ann@example.com", "cents": 500, "fee": "1,200"}`))
	r.store.SetContent("ev-1043:notificar-vendedor", []byte(`{"id": 8, "to": "bob@example.com", "cents": 90000, "fee": 3}`))
	r.store.SetContent("ev-1044:notificar-vendedor", []byte(`{"cents": 1, "text": "`+strings.Repeat("x", 3000)+`"}`))
	r.advance(time.Minute)
	r.press(" ", " ", " ", "r")
	r.sees("In all: cents 90,500, without 1 long content", "ev-1042:notificar-vendedor  ann@example.com  cents 500",
		"ev-1043:notificar-vendedor  bob@example.com", "ev-1044:notificar-vendedor  P-1044")
}

func TestP11_Marks_ConfirmationTakesEachReceipt(t *testing.T) {
	r, decisions := openNotedQueue(t, 80, 24, true)
	r.press(" ", " ", "c", `"in the log"`, "enter", `"re_1"`, "enter", `"re_2"`, "ctrl+s")
	var got []string
	for _, decision := range *decisions {
		got = append(got, decision.Key+" "+decision.Receipt)
	}
	if want := []string{"ev-1042:notificar-vendedor re_1", "ev-1043:notificar-vendedor re_2"}; !slices.Equal(got, want) {
		t.Errorf("decided %q, want %q", got, want)
	}
}

func TestP11_Marks_NoReceiptServesTwoRows(t *testing.T) {
	r, decisions := openNotedQueue(t, 80, 24, true)
	r.press(" ", " ", "c", `"in the log"`, "enter", `"re_1"`, "enter", `"re_1"`, "ctrl+s")
	r.sees("Another effect has this receipt")
	if len(*decisions) > 0 {
		t.Errorf("decided %+v", *decisions)
	}
}

func TestP11_Marks_ManyGoWithoutReceiptsOnlyByChoice(t *testing.T) {
	r, decisions := openNotedQueue(t, 80, 24, true)
	r.press(slices.Repeat([]string{" "}, 11)...)
	r.press("c", `"in the log"`, "ctrl+s")
	r.sees("Later effects need the receipts of 11 of these")
	if len(*decisions) > 0 {
		t.Fatalf("decided %+v without the reviewer's choice", *decisions)
	}
	r.press("right", "ctrl+s")
	if len(*decisions) != 11 {
		t.Errorf("got %d decisions, want 11", len(*decisions))
	}
}

var (
	effectInDialog = regexp.MustCompile(`│ (?:effect +"?)?(ev-\d+:[a-z-]+)`)
	effectOfDetail = regexp.MustCompile(`─ "?(ev-\d+:[a-z-]+)`)
)

// TestP11_Marks_DrawnKeys compares each decision with the screen. It has to reach the effects that its dialog names,
// and no others. If a detail was open, that is the detail's own effect.
func TestP11_Marks_DrawnKeys(t *testing.T) {
	dice := rand.New(rand.NewPCG(testSeed(t), 11))
	moves := []string{" ", " ", "down", "down", "up", "enter", "esc", "left", "right", "g", "G", "s", "K", "m"}
	var ofDetails, ofMarks int
	for round := range rounds(40) {
		r, decisions := openNotedQueue(t, []int{80, 140}[dice.IntN(2)], 50, false)
		if round%2 == 0 { // Few drawn keys would mark several rows.
			r.press(" ", " ")
		}
		for range 3 {
			isDetailOpen := false
			for range 1 + dice.IntN(6) {
				move := moves[dice.IntN(len(moves))]
				if move == "esc" && !isDetailOpen {
					continue // It might leave the screen.
				}
				if move == "enter" || move == "esc" {
					isDetailOpen = !isDetailOpen
				}
				r.press(move)
				r.advance(300 * time.Millisecond)
			}
			before := r.frame()
			r.press([]string{"c", "r", "d"}[dice.IntN(3)])
			dialog := r.frame()
			named := firstGroups(effectInDialog, dialog)
			if len(named) == 0 {
				break // The filter has left no row.
			}
			*decisions = nil
			r.press(`"drawn"`, "ctrl+s")
			r.advance(time.Second)
			var decided []string
			for _, decision := range *decisions {
				decided = append(decided, decision.Key)
			}
			missesDetail := isDetailOpen && !slices.Equal(decided, firstGroups(effectOfDetail, before))
			if !slices.Equal(decided, named) || missesDetail {
				t.Fatalf("decided %q after these screens:\n%s\n%s", decided, before, dialog)
			}
			if isDetailOpen {
				ofDetails++
				r.press("esc")
				r.open(screen.Review, "")
			} else if len(decided) > 1 {
				ofMarks++
			}
		}
	}
	if ofDetails == 0 || ofMarks == 0 {
		t.Errorf("drew %d decisions in a detail and %d on several marks, want some of both", ofDetails, ofMarks)
	}
}

func firstGroups(pattern *regexp.Regexp, text string) (groups []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		groups = append(groups, match[1])
	}
	return groups
}

func decidedEvents(decisions []ledger.Decision) string {
	var events []string
	for _, decision := range decisions {
		events = append(events, strings.TrimPrefix(decision.Key[:len("ev-1042")], "ev-"))
	}
	slices.Sort(events)
	return strings.Join(events, " ")
}

func TestP11_Marks_SurviveAFilterAndTheDialogSaysSo(t *testing.T) {
	r, decisions := openNotedQueue(t, 80, 30, false)
	r.press(" ", " ", "/", `"1050|1051 !1051"`, "enter")
	r.advance(time.Minute)
	r.seesNot("P-1042", "P-1051")
	r.press(" ", "r")
	r.sees("Marked under another filter, and decided too: 2.", "ev-1042", "ev-1043", "ev-1050")
	r.press(`"searched"`, "ctrl+s")
	if got := decidedEvents(*decisions); got != "1042 1043 1050" {
		t.Errorf("decided %s", got)
	}
}

func TestP11_Marks_TakeARangeInBothDirections(t *testing.T) {
	for _, keys := range [][]string{
		{"down", " ", "down", "down", "m"}, {"down", "down", "down", "down", " ", "up", "up", "up", "up", "m"},
	} {
		r, decisions := openNotedQueue(t, 80, 24, false)
		r.press(append(keys, "d", `"a range"`, "ctrl+s")...)
		if got := decidedEvents(*decisions); got != "1043 1044 1045 1046" {
			t.Errorf("after %q, decided %s", keys, got)
		}
	}
}

// refusingSource shows the second effect of the queue as refused.
type refusingSource struct{ notingSource }

func (s refusingSource) Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error) {
	page, err := s.Store.Uncertain(ctx, q)
	for i := range page {
		page[i].IsRefused = page[i].EventID == "ev-1043"
	}
	return page, err
}

func TestP1_Marks_NoRefusedEffectIsConfirmedAmongOthers(t *testing.T) {
	decisions := new([]ledger.Decision)
	r := newRig(t, rigOptions{late: time.Hour, data: func(store *tuitest.Store) Data {
		return refusingSource{notingSource{store, decisions, false}}
	}})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.press(" ", " ", "c")
	r.sees("were refused")
	r.seesNot("why")
}
