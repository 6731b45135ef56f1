package match_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
)

const (
	usualHead = "id,Charge,Amount,Created,Status\n"
	earlyLine = "re_before,ch_y,3.00,{-2h},succeeded\n"
	lineOfA   = "re_a,ch_a,1.00,{11s},succeeded\n"
	lateLine  = "re_after,ch_z,3.00,{2h},succeeded\n"
)

// outcomeOf returns the refusal, or else the summary.
func outcomeOf(preview match.Preview, err error) string {
	if err != nil {
		return err.Error()
	}
	return summary(preview)
}

func (w *world) matchTwo(first, second string, o match.Options) (match.Preview, error) {
	w.t.Helper()
	o.MoreFiles = []string{w.save("second.csv", w.withTimes(second, time.RFC3339))}
	return w.match("first.csv", w.withTimes(first, time.RFC3339), o)
}

func TestP1_Match_SeveralFiles(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, refundOfB)
	const arrived = "a arrived re_a; b "
	for name, c := range map[string]struct{ head, second, want string }{
		"they overlap":                {second: lineOfA + lateLine, want: arrived + "absent"},
		"one follows the other":       {second: "re_x,ch_x,3.00,{12s},succeeded\n" + lateLine, want: arrived + "absent"},
		"the attempt is between them": {second: lateLine, want: arrived + "between-files"},
		"the newer one has a failure": {second: "re_a,ch_a,1.00,{11s},failed\n" + lateLine, want: "a open-outcome; b absent"},
		"one is of another list":      {head: "id,Payout,Amount,Created,Status\n", second: "po_1,x,9.00,{12s},paid\n" + lateLine, want: "second.csv has nothing in"},
		"one has its times elsewhere": {head: "id,Charge,Amount,Date,Status\n", second: lineOfA + lateLine, want: "the times of"},
		"one has a further time": {
			head: "id,Charge,Amount,Created,Status,Updated\n", want: arrived + "other-time",
			second: "re_b,ch_b,2.00,{-5h},succeeded,{21s}\nre_after,ch_z,3.00,{2h},succeeded,{3h}\n",
		},
		"one has nothing but its head": {want: "second.csv has no lines"},
	} {
		got := outcomeOf(w.matchTwo(usualHead+earlyLine+lineOfA, cmp.Or(c.head, usualHead)+c.second, match.Options{}))
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestP1_Match_NamesFileAndLine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, refundOfB)
	first := usualHead + earlyLine + lateLine
	preview, err := w.matchTwo(first, first+lineOfA, match.Options{})
	var notes []string
	for _, effect := range slices.Concat(preview.Arrived.Effects, preview.Absent.Effects) {
		notes = append(notes, effect.Decision(preview.File, "n", "").Note)
	}
	if want := []string{"n (second.csv:4)", "n (first.csv, second.csv)"}; err != nil || !slices.Equal(notes, want) {
		t.Errorf("got %q (%v), want %q", notes, err, want)
	}
	preview, err = w.matchTwo(first, usualHead+lineOfA+"re_", match.Options{})
	if got := fmt.Sprint(preview.Doubts, err); !strings.Contains(got, "line 3 of second.csv") {
		t.Errorf("the damaged line is not named: %s", got)
	}
	namesake := w.save("list.csv", w.withTimes(usualHead+lineOfA, time.RFC3339))
	preview, err = w.match("list.csv", w.withTimes(first, time.RFC3339), match.Options{MoreFiles: []string{namesake}})
	if err != nil || preview.Arrived.Effects[0].File != namesake {
		t.Errorf("two files of one name are not told apart: %+v, %v", preview.Arrived, err)
	}
}

func TestP1_Match_SeveralPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, refundOfB)
	page := func(member, charge string, after time.Duration) string {
		return fmt.Sprintf(`{%s, "data": [{"id": "re_a", "charge": "ch_a", "created": %d}, {"id": "re_%s", "charge": "ch_%[3]s", "created": %d}]}`,
			member, w.began.Unix()+11, charge, w.began.Add(after).Unix())
	}
	for members, want := range map[[2]string]string{
		{`"has_more": true`, `"has_more": false`}: "absent",
		{`"has_more": true`, `"has_more": true`}:  "lacks-page",
		{`"TotalCount": 3`, `"TotalCount": 3`}:    "absent",
		{`"TotalCount": 4`, `"TotalCount": 4`}:    "lacks-page", // The line that both have counts once.
	} {
		o := match.Options{MoreFiles: []string{w.save("2.json", page(members[1], "y", -2*time.Hour))}}
		if got := outcomeOf(w.match("1.json", page(members[0], "z", 2*time.Hour), o)); got != "a arrived re_a; b "+want {
			t.Errorf("%q: got %q, want %q", members, got, want)
		}
	}
}

func TestP1_Match_TheNewestFileMustBeComplete(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, refundOfB)
	for stale, want := range map[string]string{earlyLine: "b absent", earlyLine + "re_x,ch_x,3.00,{30s},succeeded\n": "cannot be complete"} {
		path := w.save("stale.csv", w.withTimes(usualHead+stale, time.RFC3339))
		if err := os.Chtimes(path, time.Time{}, w.began.Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		o := match.Options{MoreFiles: []string{path}, CompleteUntil: w.began.Add(time.Hour)}
		got := outcomeOf(w.match("fresh.csv", w.withTimes(usualHead+earlyLine+lineOfA, time.RFC3339), o))
		if !strings.Contains(got, want) {
			t.Errorf("beside %q: got %q, want %q", stale, got, want)
		}
	}
}
