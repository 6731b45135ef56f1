package match_test

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// usualList has the refund of ch_a, and lacks that of ch_b. A time such as {90s} counts from the world's beginning.
const usualList = `id,Charge,Amount,Created,Status
re_before,ch_y,3.00,{-2h},succeeded
re_done,ch_d,4.00,{1s},succeeded
re_a,ch_a,1.00,{11s},succeeded
re_after,ch_z,3.00,{2h},succeeded
`

var (
	doneRefund = attempt{event: "d", content: `{"charge": "ch_d", "cents": 400}`, receipt: "re_done"}
	refundOfA  = attempt{event: "a", content: `{"charge": "ch_a", "cents": 100}`, after: 10 * time.Second}
	refundOfB  = attempt{event: "b", content: `{"charge": "ch_b", "cents": 200}`, after: 20 * time.Second}
)

func with(a attempt, change func(*attempt)) attempt {
	change(&a)
	return a
}

// withTimes replaces each offset of a list, such as {90s}, with its time.
func (w *world) withTimes(list, layout string) string {
	return regexp.MustCompile(`\{.*?\}`).ReplaceAllStringFunc(list, func(offset string) string {
		after, _ := time.ParseDuration(strings.Trim(offset, "{}"))
		return w.began.Add(after).Format(layout)
	})
}

func summary(p match.Preview) string {
	var said []string
	for _, effect := range slices.Concat(p.Arrived.Effects, p.Absent.Effects, p.Unclear.Effects) {
		event, _, _ := ledger.SplitKey(effect.Key)
		verdict := map[ledger.Verdict]string{ledger.Confirm: "arrived " + effect.Receipt, ledger.Resend: "absent"}[effect.Verdict]
		said = append(said, strings.TrimSpace(event+" "+verdict+string(effect.Cause)))
	}
	slices.Sort(said)
	return strings.Join(said, "; ")
}

func TestP1_Match_Rules(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const arrived = "a arrived re_a; b "
	cancelOfA := attempt{event: "a", kind: "cancel", content: refundOfA.content, receipt: "none", after: 9 * time.Second}
	sibling := func(name string) attempt {
		return attempt{event: name, content: strings.Replace(refundOfA.content, "ch_a", "ch_"+name, 1), after: refundOfA.after}
	}
	refundedA := with(refundOfA, func(a *attempt) { a.receipt = "re_a" })
	undoOfA := attempt{
		event: "a", kind: "undo", content: `{"charge": "ch_a", "refund_receipt": "re_a"}`, after: 15 * time.Second,
	}
	alwaysNeeded := func(string) bool { return true }
	for name, c := range map[string]struct {
		edits    []string
		more     string
		attempts []attempt
		options  match.Options
		layout   string
		want     string
	}{
		"one has arrived, and one is absent":    {want: arrived + "absent"},
		"a refund of last week is not ours":     {more: "re_old,ch_b,2.00,{-200h},succeeded", want: arrived + "absent"},
		"one of just before may be ours":        {more: "re_old,ch_b,2.00,{-30m},succeeded", want: arrived + "other-time"},
		"support has refunded it since":         {more: "re_hand,ch_b,2.00,{90m},succeeded", want: arrived + "other-time"},
		"its line has failed":                   {more: "re_b,ch_b,2.00,{21s},failed", want: arrived + "open-outcome"},
		"its line is pending":                   {more: "re_b,ch_b,2.00,{21s},pending", want: arrived + "open-outcome"},
		"a failure follows its line":            {more: "re_x,ch_a,1.00,{90m},failed", want: "a open-outcome; b absent"},
		"it has two lines":                      {more: "re_a2,ch_a,1.00,{15s},succeeded", want: "a several-lines; b absent"},
		"two exports overlap":                   {more: "re_a,ch_a,1.00,{11s},succeeded", want: arrived + "absent"},
		"its message is older than the attempt": {more: "re_a,ch_a,1.00,{-3h},succeeded", want: "a other-time; b absent"},
		"its value is respelled":                {more: "re_b,CH_B,2.00,{21s},succeeded", want: arrived + "similar-line"},
		"its value has slipped":                 {more: "for ch_b,ch_q,2.00,{21s},succeeded", want: arrived + "similar-line"},
		"a line of its time has no value":       {more: "re_b,,2.00,{21s},succeeded", want: arrived + "similar-line"},
		"its line has no time":                  {more: "re_b,ch_b,2.00,soon,succeeded", want: arrived + "other-time"},
		"a line is cut off":                     {more: "re_", want: arrived + "damaged-line"},
		"the list ends in the quarantine":       {edits: []string{"{2h}", "{4m}"}, want: arrived + "ends-early"},
		"the provider's clock is ahead": {
			edits: []string{"{1s}", "{41s}", "{11s}", "{51s}", "{2h}", "{340s}"}, want: arrived + "ends-early",
		},
		"the list begins after the attempt": {
			attempts: []attempt{refundOfA, with(refundOfB, func(a *attempt) { a.after = -3 * time.Hour })},
			want:     arrived + "begins-late",
		},
		"the first line is older only if the clocks agree": {edits: []string{"{-2h}", "{1s}"}, want: arrived + "begins-late"},
		"the first line is rounded, and the clock behind": {
			attempts: []attempt{
				with(refundOfA, func(a *attempt) { a.after = 30 * time.Second }),
				with(refundOfB, func(a *attempt) { a.after = 135 * time.Second }),
			},
			edits: []string{"{-2h}", "{1s}"}, layout: "2006-01-02 15:04 -0700", want: arrived + "begins-late",
		},
		"the list lacks a done refund":       {edits: []string{"re_done,ch_d", "re_q,ch_q"}, want: arrived + "lacks-done"},
		"the times have no zone":             {layout: time.DateTime, want: arrived + "no-zone"},
		"a flag names the zone":              {layout: time.DateTime, options: match.Options{Zone: time.UTC}, want: arrived + "absent"},
		"the zone is another":                {layout: time.DateTime, options: match.Options{Zone: time.FixedZone("", 7200)}, want: "no line is of the time"},
		"the year comes first, with slashes": {layout: "2006/01/02 15:04:05 -0700", want: arrived + "absent"},
		"the lines have only dates":          {layout: time.DateOnly, options: match.Options{Zone: time.UTC}, want: "no time of day"},
		"no line fits":                       {edits: []string{"ch_a", "ch_q", "ch_d", "ch_p"}, want: "no line has a key"},
		"receipts alone prove the list":      {edits: []string{"ch_a", "ch_q"}, want: "a absent; b absent"},
		"a status is unknown":                {edits: []string{"{11s},succeeded", "{11s},booked"}, want: "--sent COLUMN=VALUE"},
		"no effect of the kind is there":     {options: match.Options{Kind: "mail"}, want: "the review queue has refund"},
		"an export has shown its failure": {
			attempts: []attempt{with(refundOfA, func(a *attempt) { a.reason = "falhou-depois" }), refundOfB},
			want:     "a no-attempt; b absent",
		},
		"nothing wants it any more": {
			attempts: []attempt{refundOfA, with(refundOfB, func(a *attempt) { a.reason = "retirado-indesejado" })},
			want:     arrived + "unwanted",
		},
		"two effects have one charge": {
			attempts: []attempt{refundOfA, with(refundOfB, func(a *attempt) { a.content = refundOfA.content })},
			want:     "a shared-line; b shared-line",
		},
		"another kind is uncertain too": {
			attempts: []attempt{refundOfA, with(cancelOfA, func(a *attempt) { a.receipt = "" })}, want: "--kind",
		},
		"it may be the list of the step before": {attempts: []attempt{refundOfA, refundOfB, cancelOfA}, want: "--kind"},
		"it is the list of the step before": {
			attempts: []attempt{refundOfA, with(cancelOfA, func(a *attempt) { a.receipt = "re_a" })},
			options:  match.Options{Kind: "refund"}, want: "receipts of other effects",
		},
		"two columns tell of different effects": {
			attempts: []attempt{refundOfA, refundOfB}, edits: []string{"re_a,ch_a", "ch_b,ch_a"}, want: "two ways",
		},
		"the list has other ids than the answers": {
			edits: []string{"re_done", "re_other"}, options: match.Options{NeedsReceipt: alwaysNeeded}, want: "a no-receipt; b absent",
		},
		"a customer's id is no receipt": {
			attempts: []attempt{refundOfA, refundOfB}, edits: []string{"id,", "Customer ID,"}, want: "a arrived; b absent",
		},
		"a flag names the receipts": {
			attempts: []attempt{refundOfA, refundOfB}, edits: []string{"id,", "Customer ID,"},
			options: match.Options{ReceiptColumn: "customer id"}, want: arrived + "absent",
		},
		"a flag names the charges as receipts": {
			attempts: []attempt{refundOfA}, options: match.Options{ReceiptColumn: "Charge"}, want: "the effects' own values",
		},
		"a flag contradicts the answers": {options: match.Options{ReceiptColumn: "Amount"}, want: `are in column "id"`},
		"its value is masked":            {more: "re_b,ch_***,2.00,{21s},succeeded", want: arrived + "similar-line"},
		"support has refunded another sum just then": {
			attempts: []attempt{doneRefund, refundOfA, refundOfB, sibling("e"), sibling("f")},
			more:     "re_e,ch_e,1.00,{11s},succeeded\nre_f,ch_f,1.00,{11s},succeeded\nre_hand,ch_b,9.99,{21s},succeeded",
			want:     arrived + "other-amount; e arrived re_e; f arrived re_f",
		},
		"a whole column is respelled": {
			attempts: []attempt{with(refundOfA, func(a *attempt) { a.content = `{"to": "+14155551049"}` })},
			edits:    []string{"ch_a", "whatsapp:+14155551049"}, want: "a arrived re_a",
		},
		"receipts show which of two kinds it is": {
			attempts: []attempt{
				doneRefund, refundOfB, refundOfA, with(cancelOfA, func(a *attempt) { a.receipt = "" }),
				{event: "d", kind: "cancel", content: doneRefund.content, receipt: "none"},
			},
			want: arrived + "absent",
		},
		"a person has named the wrong kind": {
			attempts: []attempt{doneRefund, refundOfA, cancelOfA, {event: "d", kind: "cancel", content: doneRefund.content, receipt: "none"}},
			edits:    []string{"re_", "txn_"}, options: match.Options{Kind: "refund"}, want: "a shared-line",
		},
		"it is the list of the step whose receipt it quotes": {
			attempts: []attempt{refundedA, undoOfA}, want: "receipts of other effects",
		},
		"naming the kind does not make it its list": {
			attempts: []attempt{refundedA, undoOfA}, options: match.Options{Kind: "undo"}, want: "receipts of other effects",
		},
		"its own list quotes a receipt of the day before": {
			attempts: []attempt{with(refundedA, func(a *attempt) { a.after = -20 * time.Hour }), undoOfA}, want: "a arrived",
		},
		"its value is shortened":             {more: "re_b,c...b,7.00,{21s},succeeded", want: arrived + "similar-line"},
		"its amount stands under another id": {more: "re_b,pi_77,2.00,{21s},succeeded", want: arrived + "similar-line"},
		"another amount is somebody else's":  {more: "re_b,pi_77,7.00,{21s},succeeded", want: arrived + "absent"},
		"so is its amount at another time":   {more: "re_b,pi_77,2.00,{30m},succeeded", want: arrived + "absent"},
		"an amount identifies nothing": {
			attempts: []attempt{refundOfA}, edits: []string{"ch_a,1.00", "ch_q,100"}, want: "no line has a key",
		},
	} {
		w.rows = nil
		if c.attempts == nil {
			c.attempts = []attempt{doneRefund, refundOfA, refundOfB}
		}
		w.tried(c.attempts...)
		list := w.withTimes(strings.NewReplacer(c.edits...).Replace(usualList)+c.more, cmp.Or(c.layout, time.RFC3339))
		preview, err := w.match("list.csv", list, c.options)
		if got := summary(preview); err == nil && got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		} else if err != nil && (!errors.Is(err, record.ErrUsage) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestP1_Match_APageIsNoWholeList(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(refundOfA, refundOfB)
	for hasMore, want := range map[bool]string{true: "a arrived re_a; b lacks-page", false: "a arrived re_a; b absent"} {
		at := w.began.Unix()
		page := fmt.Sprintf(`{"object": "list", "has_more": %v, "data": [{"id": "re_y", "charge": "ch_y", "created": %d},
			{"id": "re_a", "charge": "ch_a", "created": %d}, {"id": "re_z", "charge": "ch_z", "created": %d}]}`,
			hasMore, at-7200, at+11, at+7200)
		if _, err := w.match("pages.json", "["+page+"]", match.Options{}); !errors.Is(err, record.ErrUsage) {
			t.Errorf("pages in an array are taken for lines: %v", err)
		}
		preview, err := w.match("page.json", page, match.Options{})
		if got := summary(preview); err != nil || got != want {
			t.Errorf("with has_more %v: got %q (%v), want %q", hasMore, got, err, want)
		}
	}
}

func TestP1_Match_SaysThatAnEffectHasNoAttempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tried(with(refundOfA, func(a *attempt) { a.reason = "restaurado" }))
	const (
		execution    = 4
		firstAttempt = 10
		lastAttempt  = 11
	)
	w.rows[0][execution] = "recuperacao"
	w.rows[0][firstAttempt] = nil
	w.rows[0][lastAttempt] = nil
	wantRefusal := func(want string) {
		t.Helper()
		_, err := w.match("list.csv", w.withTimes(usualList, time.RFC3339), match.Options{})
		if !errors.Is(err, record.ErrUsage) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	wantRefusal("has no attempt of any uncertain effect")
	w.tried(refundOfB)
	wantRefusal("no line has a key") // The line of ch_a is not blamed for its time.
}

// The list's line is that of the refund which failed later. It says nothing of a resend that a restore has lost.
func TestP1_Match_ARestoreHidesNoLaterFailure(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	restoredA := with(refundOfA, func(a *attempt) { a.reason = "restaurado" })
	w.tried(doneRefund, restoredA, refundOfB)
	list := w.withTimes(usualList, time.RFC3339)
	wantSummary := func(want string) {
		t.Helper()
		preview, err := w.match("list.csv", list, match.Options{})
		if got := summary(preview); err != nil || got != want {
			t.Errorf("got %q (%v), want %q", got, err, want)
		}
	}
	wantSummary("a arrived re_a; b absent")
	const failureSQL = `insert into efeito_ocorrencia (chave, execucao_id, tipo) values ($1, 'fix', 'falhou-depois')`
	if _, err := w.pool.Exec(t.Context(), failureSQL, restoredA.key()); err != nil {
		t.Fatal(err)
	}
	wantSummary("a no-attempt; b absent")
}
