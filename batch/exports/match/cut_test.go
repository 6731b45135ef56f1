package match_test

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
)

func TestP1_Match_DamagedIDs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(with(refundOfA, func(a *attempt) { a.content = `{"charge": "8816178952461117"}` }),
		with(refundOfB, func(a *attempt) { a.content = `{"charge": "8816178952467109"}` }))
	const (
		list    = usualHead + earlyLine + "re_a,8816178952461117,1.00,{11s},succeeded\n" + lateLine
		arrived = "a arrived re_a; b "
	)
	cutReceipt := strings.Replace(list, "re_a,", "7716178952461110,", 1)
	for name, c := range map[string]struct {
		list, want   string
		needsReceipt bool
	}{
		"cut":                   {list: list + "re_b,8816178952467100,2.00,{21s},succeeded", want: arrived + "cut-id"},
		"cut, and done by hand": {list: list + "re_b,8816178952467100,2.00,{90m},succeeded", want: arrived + "cut-id"},
		"cut, but of last week": {list: list + "re_b,8816178952467100,2.00,{-200h},succeeded", want: arrived + "absent"},
		"rounded":               {list: list + "re_b,8.81618E+15,2.00,{90m},succeeded", want: arrived + "cut-id"},
		"a cut receipt":         {list: cutReceipt, want: "a arrived; b absent"},
		"a needed one":          {list: cutReceipt, needsReceipt: true, want: "a cut-id; b absent"},
		"a receipt that ends in a zero": {
			list: strings.Replace(cutReceipt, "re_after", "7716178952461123", 1), want: "a arrived 7716178952461110; b absent",
		},
	} {
		o := match.Options{NeedsReceipt: func(string) bool { return c.needsReceipt }}
		if got := outcomeOf(w.match("list.csv", w.withTimes(c.list, time.RFC3339), o)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestP1_Match_KnowsALongReceiptOfSendGrid(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(with(doneRefund, func(a *attempt) { a.receipt = "re_done.filter1.0" }), refundOfA, refundOfB)
	list := strings.NewReplacer("id,", "msg_id,", ",ch_", ".filter1.0,ch_").Replace(usualList)
	if got := outcomeOf(w.match("list.csv", w.withTimes(list, time.RFC3339), match.Options{})); got != "a arrived re_a; b absent" {
		t.Errorf("got %q", got)
	}
}
