package cmd

import (
	"encoding/csv"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/query/account"
)

// stopAfterCanary leaves the orders 1 to 3 repaired, and no mail sent.
func (s *couponShop) stopAfterCanary() {
	s.t.Helper()
	s.repairsAtTerminal(exitPartial, "yn", s.args()...)
}

// looksAndRepairs shows the plan of an edited file, and then agrees to it.
func (s *couponShop) looksAndRepairs(code int, needs string, more ...string) repaired {
	s.t.Helper()
	s.want(exitDone, s.args(more...)...)
	return s.repairs(code, needs, append(more, "--yes", "--canary", "0")...)
}

// exported returns one column of the list for finance.
func (s *couponShop) exported(column string) []string {
	s.t.Helper()
	lines, err := csv.NewReader(strings.NewReader(s.want(exitDone, s.args("--export", "csv")...).out)).ReadAll()
	s.must(err)
	at := slices.Index(lines[0], column)
	if at < 0 {
		s.t.Fatalf("the export has no column %q: %v", column, lines[0])
	}
	var cells []string
	for _, line := range lines[1:] {
		cells = append(cells, line[at])
	}
	return cells
}

func (s *couponShop) wantExported(column, want string) {
	s.t.Helper()
	if got := strings.Join(s.exported(column), " "); got != want {
		s.t.Errorf("the export's column %s has %q, want %q", column, got, want)
	}
}

// copyAs returns the shop with a copy of its file as it is now, in another folder.
func (s *couponShop) copyAs(name string) *couponShop {
	s.t.Helper()
	copied := &couponShop{s.site, s.cashier, filepath.Join(s.t.TempDir(), name+".toml")}
	s.must(os.WriteFile(copied.path, []byte(textOfFile(s.t, s.path)), 0o600))
	return copied
}

const rightAmount = `:\(.content.cents)"`

func TestP29_RepairFile_CanaryWithAWrongAmount(t *testing.T) {
	s := newCouponShop(t, rightAmount, `:\(.content.cents * 10)"`, "refused_statuses = [422]", reversal)
	s.stopAfterCanary()
	s.edit(" * 10", "")
	wantPhrases(t, s.want(exitDone, s.args()...).out, "3 rows ran under an earlier file")
	result := s.want(exitPartial, s.args("--yes", "--canary", "0")...).out
	wantPhrases(t, result, "5 done", "cents 300", "3 done under an earlier file", "apart, as planned then: cents 60",
		"--undo --order 1 --order 2 --order 3")
	s.wantSent("1:100 2:200 3:300 4:40 5:50 6:60 7:70 8:80", "k3:110 k4:150")
	wantPhrases(t, s.want(exitPartial, "status").out, "rows that ran under an earlier file: 3, such as 1")
	s.wantExported("account", "earlier-file earlier-file earlier-file half-done done done done done")

	lines, err := account.ReadLines(t.Context(), s.pool, "coupon", account.HalfDone, 9)
	s.must(err)
	earlier, err := account.ReadLines(t.Context(), s.pool, "coupon", account.EarlierFile, 1)
	s.must(err)
	if len(lines) != 1 || lines[0].Outcomes["refund"] != "done" || lines[0].Files["refund"] == earlier[0].Files["refund"] {
		t.Errorf("the account has %+v beside %+v", lines, earlier)
	}

	s.repairs(exitDone, "", "--undo", "--where", "cents < 30", "--yes")
	s.repairs(exitPartial, "new-rows=1,2 unfinished=k2", "--is-right", "3")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/reverse", "re_1 re_2")
	s.wantSent("1:10 1:100 2:20 2:200 3:300 4:40 5:50 6:60 7:70 8:80", allMails)
	s.wantExported("account", "undone undone called-right done done done done done done done")
	s.want(exitDone, "status")
	stored, err := account.Read(t.Context(), s.pool, "coupon")
	if err != nil || !stored.IsComplete() || stored.Rows[account.Done] != 7 {
		t.Errorf("the account is %+v, %v", stored, err)
	}
}

func TestP29_RepairFile_EditsOfAFinishedFile(t *testing.T) {
	s := newCouponShop(t, "select id,", "select by_card, cents > 20 as is_big, placed_at, id,", "is null", "is null and id < 5")
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	original := strings.ReplaceAll(textOfFile(t, s.path), s.cashier.url, "URL")
	for _, c := range []struct{ old, now, named string }{
		{rightAmount, `:\(.content | .cents + 0)"`, ""},
		{rightAmount, `:\([.content.cents, 25] | min)"`, "3,4"},
		{"id < 5", "id < 3", ""},
		{`name = "refund"`, "name = \"refund\"\nrate = 50\ntimeout = \"3s\"", ""},
		{`name = "refund"`, "name = \"refund\"\nwhen = \"by_card\"", ""},
		{`name = "refund"`, "name = \"refund\"\nwhen = \"is_big\"", "1,2"},
		{"placed_at,", "placed_at + interval '1 day' as placed_at,", ""},
		{"email, cents", "email, cents / 10 as cents", "1,2,3,4"},
		{"id < 5", "id < 4", ""}, // The column is as it was, although no row can show that.
		{"URL/refund", "URL/live", "1,2,3,4"},
		{`.cents] | add)`, `.cents] | add | [., 50] | min)`, "3,4"},
	} {
		s.write(original)
		s.edit(c.old, c.now)
		if c.named == "" {
			s.repairs(exitDone, "", "--yes")
		} else {
			s.repairs(exitPartial, "earlier-file="+c.named, "--yes")
		}
	}
	s.write(original)
	s.repairs(exitDone, "", "--yes")
	s.want(exitDone, "status")
	s.wantSent("1:10 2:20 3:30 4:40", "k1:30 k2:70")
}

// TestP29_RepairFile_OtherRowsShowAChange: no expression changes, and the evidence is gone once all rows are repaired.
func TestP29_RepairFile_OtherRowsShowAChange(t *testing.T) {
	s := newCouponShop(t, "email, cents from orders where", "email, cents * factor as cents from orders, rates where old and")
	s.exec(`create table rates (old boolean, factor int); insert into rates values (true, 2), (false, 1)`)
	s.stopAfterCanary()
	s.edit("where old", "where not old")
	s.looksAndRepairs(exitPartial, "earlier-file=1,2,3 held-groups=k1,k2")
	s.edit("order by id", "order by id -- mended")
	s.repairs(exitPartial, "earlier-file=1,2,3 held-groups=k1,k2", "--yes")
}

func TestP29_RepairFile_UndoneStatementIsNotNamed(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, email, cents from orders where id < 3"
		[[step]]
		name = "book"
		statement = "update credits set cents = cents - @cents where email = @email"
		undo = "update credits set cents = cents + @cents where email = @email"`)
	s.repairs(exitDone, "", "--yes")
	s.edit("cents - @cents", "cents + 0 + @cents")
	s.repairs(exitPartial, "other-statement="+keyOfStep(1, "book")+","+keyOfStep(2, "book"), "--yes")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.want(exitDone, "status")
	s.looksAndRepairs(exitDone, "")
	s.wantText(`select cents::text from credits where email = 'k1'`, "30")
	s.want(exitDone, "status")
}

// TestP29_RepairFile_FormerFileSendsNothing: the refunds were refused for their amount, and a runner has that file.
func TestP29_RepairFile_FormerFileSendsNothing(t *testing.T) {
	s := newCouponShop(t, rightAmount, `:\(.content.cents * 100)"`, "is null", "is null and id < 3")
	former := s.copyAs("coupon")
	s.answer("1:1000", http.StatusUnprocessableEntity)
	s.answer("2:2000", http.StatusUnprocessableEntity)
	s.repairs(exitDone, "")
	s.want(exitPartial, s.args("--yes")...)
	s.answer("1:1000", http.StatusOK)
	s.answer("2:2000", http.StatusOK)
	s.edit(" * 100", "")

	former.withFile().sweepsAfter(func() { s.review("resend", keyOfStep(1, "refund")) })
	s.withFile().run("sweep")
	s.wantSent("", "")

	s.repairs(exitDone, "")
	former.withFile().want(exitDone, "review", "resend", keyOfStep(2, "refund"), "--note", "with the former file")
	former.withFile().run("sweep")
	former.withFile().prints("has another file", exitRefused, "replay", "approve", "coupon.rows-1", "--id", "again")
	s.wantSent("", "")

	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20", "k1:30")
}

// A sweep has no plan that would compare the refused step with its row.
func TestP29_RepairFile_SweepLeavesARefusedStepToThePlan(t *testing.T) {
	s := newCouponShop(t, rightAmount, `:\(.content.cents * 100)"`, "is null", "is null and id = 1")
	s.answer("1:1000", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.edit(" * 100", "")
	s.want(exitPartial, s.args()...)
	s.withFile().want(exitDone, "review", "resend", "--all", "--note", "mended")
	s.withFile().run("sweep")
	s.wantGot("/refund", "")
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10", "k1:10")
}

// TestP29_RepairFile_UncertainStepIsNoLongerWanted: a resend would only bring the step back into the review.
func TestP29_RepairFile_UncertainStepIsNoLongerWanted(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1", "select id,", "select not by_card as is_owed, id,")
	s.onlyRefunds()
	s.answer("1:10", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.edit(`name = "refund"`, "name = \"refund\"\nwhen = \"is_owed\"")
	s.repairs(exitPartial, "uncertain="+keyOfStep(1, "refund")+" overtaken-rows=1", "--yes")
}

func TestP29_RepairFile_ViewOrFunctionIsReplaced(t *testing.T) {
	s := newCouponShop(t, "from orders where", "from owed where", "is null", "is null and id = 1")
	const viewSQL = `create or replace view owed as select id, email, net(cents) as cents, refund_id from orders`
	const functionSQL = `create or replace function net(int) returns int language sql as 'select $1'`
	s.exec(functionSQL + ";" + viewSQL)
	s.repairs(exitDone, "", "--yes")
	for _, change := range []string{
		strings.Replace(viewSQL, "net(cents)", "net(cents) / 2", 1), strings.Replace(functionSQL, "$1", "$1 / 2", 1),
	} {
		s.exec(change)
		s.repairs(exitPartial, "earlier-file=1", "--yes")
		s.exec(functionSQL + ";" + viewSQL)
		s.repairs(exitDone, "", "--yes")
	}
}

func TestP29_RepairFile_AnswerHoldsForOneEdit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ need, text, edited string }{
		"a request":   {"earlier-file=1", ".content.cents", ".content.cents * 2"},
		"a column":    {"earlier-file=1", "email, cents", "email, cents * 2 as cents"},
		"a statement": {"other-statement=" + keyOfStep(1, "note"), "@refund_receipt", "@refund_receipt, cents = cents * 2"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t, "is null", "is null and id = 1")
			s.repairs(exitDone, "", "--yes")
			s.edit(c.text, c.edited)
			s.repairs(exitDone, "", "--is-right", "1")
			s.edit("id = 1", "id = 1 and by_card", "{body:", `{"body":`)
			s.repairs(exitDone, "", "--yes")
			s.edit("* 2", "* 3")
			s.repairs(exitPartial, c.need, "--yes")
			s.want(exitPartial, "status")
		})
	}
}

func TestP29_RepairFile_RemovedStepStaysInSight(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1", "@refund_receipt", "'x'")
	s.repairs(exitDone, "", "--yes")
	s.edit(couponFile[strings.Index(couponFile, `name = "refund"`):strings.Index(couponFile, `name = "note"`)], "")
	s.prints("Cannot be undone: refund, mail.", exitDone, s.args("--undo")...)
	s.wantExported("refund receipt", "re_1")
}

func TestP29_RepairFile_StepIsAddedAfterARedo(t *testing.T) {
	t.Parallel()
	const refund = "\n[[step]]\nname = 'refund'\nurl = 'URL/refund'\nrequest = '{body: .content.cents}'\n"
	const notes = `rows = "select id, cents, cents > 50 as is_large from orders where id = 1 and refund_id is null"
		[[step]]
		name = "note"
		statement = "update orders set refund_id = 'x' where id = @id"`
	for name, first := range map[string]string{"added": notes, "widened": notes + refund + "when = 'is_large'"} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.write(first)
			s.repairs(exitDone, "", "--yes")
			s.exec(`update orders set refund_id = null`)
			s.repairs(exitDone, "", "--redo", "--yes")
			s.write(notes + refund)
			s.looksAndRepairs(exitPartial, "earlier-file=1", "--accept", "doubt:added-step")
			s.repairs(exitDone, "", "--is-right", "1")
			s.repairs(exitDone, "", "--yes")
			s.wantGot("/refund", "10")
		})
	}
}
