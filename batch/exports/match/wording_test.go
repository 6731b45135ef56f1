package match_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
)

func TestP27_Match_GoesByTheWording(t *testing.T) {
	t.Parallel()
	const known = `Sid,To,Body,SentDate,Status
SM0,+12025550199,Hello there,{-2h},delivered
SM1,+12025550101,Your appointment has moved,{1s},delivered
SM2,+12025550102,Your appointment has moved,{2s},delivered
SM9,+12025550198,Hello there,{2h},delivered
`
	w := newWorld(t)
	for i, receipt := range []string{"SM1", "SM2", ""} {
		content := fmt.Sprintf(`{"to": "+1202555010%d", "text": "Your appointment has moved"}`, i+1)
		w.tried(attempt{
			event: fmt.Sprint(i + 1), content: content, receipt: receipt,
			after: time.Duration(i) * time.Second,
		})
	}
	for line, want := range map[string]string{
		"": "3 absent",
		"SM3,+12025550103,Your appointment has moved,{3s},delivered":    "3 arrived SM3",
		"SM3,+12025550103,Thanks for your payment,{3s},delivered":       "3 other-value",
		"SM3,+12025550103,Your appointment has moved,{-200h},delivered": "3 absent",
	} {
		preview, err := w.match("list.csv", w.withTimes(known+line, time.RFC3339), match.Options{})
		if got := summary(preview); err != nil || got != want {
			t.Errorf("with %q: %s, %v; want %s", line, got, err, want)
		}
	}
}

func TestP27_Match_ReadsListsAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(doneRefund, refundOfA, refundOfB)
	for _, saved := range []struct{ footer, layout string }{
		{"Total,,11.00,,\n", time.RFC3339},
		{"Total EUR,,7.00,,\nTotal USD,,4.00,,\n", time.RFC3339},
		{"", "02/01/2006 15:04:05 -0700"},
		{"", "01/02/2006 15:04:05 -0700"},
	} {
		preview, err := w.match("list.csv", w.withTimes(usualList+saved.footer, saved.layout), match.Options{})
		if got := summary(preview); err != nil || got != "a arrived re_a; b absent" {
			t.Errorf("%q: %s, %v", saved, got, err)
		}
	}
}

// Of so many done effects only a sample is held, and each fault must still be found among the others.
func TestP27_Match_ALongListHidesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(doneRefund, refundOfA, refundOfB)
	list := usualList
	for i := range 9000 {
		w.tried(attempt{
			event: fmt.Sprint("n", i), content: fmt.Sprintf(`{"charge": "ch_n%d", "cents": 700}`, i), receipt: fmt.Sprint("re_n", i),
		})
		list += fmt.Sprintf("re_n%d,ch_n%[1]d,7.00,{1s},succeeded\n", i)
	}
	judge := func(list string) match.Preview {
		preview, err := w.match("list.csv", w.withTimes(list, time.RFC3339), match.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return preview
	}
	if got := judge(list); summary(got) != "a arrived re_a; b absent" || got.Lines.Matched != 9002 || got.Lines.OfNoEffect != 2 {
		t.Errorf("%s, %+v", summary(got), got.Lines)
	}
	for i := range 10 {
		list += fmt.Sprintf("re_hand%d,ch_n%[1]d,7.00,{1h},succeeded\nre_n1%[1]d,ch_n1%[1]d,7.00,{1h},failed\n", i)
		list = strings.Replace(list, fmt.Sprintf("re_n2%d,ch_n2%[1]d,7.00,{1s},succeeded\n", i), "", 1)
	}
	got := judge(list)
	if summary(got) != "a arrived re_a; b lacks-done" || len(got.SentTwice) != 10 || len(got.Failures.OfDone) != 10 {
		t.Errorf("%s, %q, %v", summary(got), got.SentTwice, got.Failures.OfDone)
	}
}
