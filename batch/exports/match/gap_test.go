package match_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
)

func TestMatch_WarnsOnlyOfAGapWithAnEmptySecond(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(doneRefund, refundOfA)
	for i := range 8 {
		w.tried(attempt{
			event: fmt.Sprint("lost", i), content: fmt.Sprintf(`{"charge": "ch_%s", "cents": 700}`, strings.Repeat("k", 5+i)),
			after: 11*time.Second + 500*time.Millisecond,
		})
	}
	for next, wantsWarning := range map[string]bool{"{12s}": false, "{13s}": true, "{10m}": true} {
		list := usualList + "re_next,ch_x,3.00," + next + ",succeeded\n"
		// The matching lines show that the provider writes a line at once.
		list = strings.NewReplacer("{1s}", "{0s}", "re_a,ch_a,1.00,{11s}", "re_a,ch_a,1.00,{10s},succeeded\nre_w,ch_w,3.00,{11s}").Replace(list)
		preview, err := w.match("list.csv", w.withTimes(list, time.RFC3339), match.Options{})
		if err != nil || len(preview.Absent.Effects) != 8 {
			t.Fatalf("with the next line at %s: %s, %v", next, summary(preview), err)
		}
		if hasWarning := strings.Contains(fmt.Sprint(preview.Warnings), "missing page"); hasWarning != wantsWarning {
			t.Errorf("with the next line at %s the warnings are %v", next, preview.Warnings)
		}
	}
}

func TestMatch_NamesTheKindsThatFit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, with(refundOfA, func(a *attempt) { a.kind = "cancel" }))
	_, err := w.match("list.csv", w.withTimes(usualList, time.RFC3339), match.Options{})
	var several *match.SeveralKindsError
	if !errors.As(err, &several) || !slices.Equal(several.Kinds, []string{"cancel", "refund"}) || !errors.Is(err, record.ErrUsage) {
		t.Errorf("the refusal is %#v", err)
	}
}

func TestMatch_WarnsIfOnlyAPersonTellsTheKind(t *testing.T) {
	t.Parallel()
	for _, hasRival := range []bool{false, true} {
		w := newWorld(t)
		attempts := []attempt{with(doneRefund, func(a *attempt) { a.receipt = "none" }), refundOfA}
		for i := 0; hasRival && i < 2; i++ {
			attempts = append(attempts, with(attempts[i], func(a *attempt) { a.kind = "cancel" }))
		}
		w.tried(attempts...)
		preview, err := w.match("list.csv", w.withTimes(usualList, time.RFC3339), match.Options{Kind: "refund"})
		hasWarning := strings.Contains(fmt.Sprint(preview.Warnings), "only --kind says")
		if err != nil || len(preview.Arrived.Effects) != 1 || hasWarning != hasRival {
			t.Errorf("with a rival kind %t: %s, %v, %v", hasRival, summary(preview), preview.Warnings, err)
		}
	}
}
