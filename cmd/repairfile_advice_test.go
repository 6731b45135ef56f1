package cmd

import (
	"net/http"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

func (s *couponShop) wantFirstAdvice(said repaired, want string) {
	s.t.Helper()
	if next := said.Needs[0].Next; !strings.Contains(next, want) {
		s.t.Fatalf("the advice is %q, want %q", next, want)
	}
}

// newShopWithRefusedTwin has two orders. The refund of the second is refused, and the note of the first hides it.
func newShopWithRefusedTwin(t *testing.T) *couponShop {
	t.Helper()
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.answer("2:20", http.StatusUnprocessableEntity)
	said := s.repairs(exitPartial, "refused="+keyOfStep(2, "refund")+" hidden-rows=2 held-groups=k1", "--yes")
	s.wantFirstAdvice(said, "--redo --order 2")
	s.answer("2:20", http.StatusOK)
	return s
}

func TestP29_RepairFile_RefusedRowIsHidden(t *testing.T) {
	s := newShopWithRefusedTwin(t)
	key := keyOfStep(2, "refund")
	said := s.repairs(exitPartial, "refused="+key+" held-groups=k1", "--redo", "--order", "2", "--yes")
	s.wantFirstAdvice(said, "review resend")
	s.review("resend", key)
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10 2:20", "k1:30")
	s.prints("an earlier --redo has taken these rows", exitDone, s.args("--redo", "--order", "2", "--yes")...)
}

func TestP29_RepairFile_UncertainRowIsHidden(t *testing.T) {
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterReserve}
	s.want(-1, s.args("--yes", "--canary", "1")...)
	s.env = nil
	s.age()
	key := keyOfStep(1, "refund")
	s.repairs(exitPartial, "uncertain="+key+" redo-before-resend=1 hidden-rows=1 held-groups=k1", "--yes", "--canary", "0")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k1", "--redo", "--order", "1", "--yes")
	s.review("decide", key, "resend", "--force")
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10 2:20", "k1:30")
}

// TestP29_RepairFile_RefusedRowIsGone: a canary does not wait for a refusal whose row support has mended.
func TestP29_RepairFile_RefusedRowIsGone(t *testing.T) {
	s := newCouponShop(t)
	key := keyOfStep(1, "refund")
	s.answer("1:10", http.StatusUnprocessableEntity)
	s.wantFirstAdvice(s.repairs(exitPartial, "refused="+key+" canary", "--yes"), "review resend")
	s.exec(`update orders set refund_id = 'hand' where id = 1`)
	s.repairs(exitDone, "", "--yes")
	s.wantSent("2:20 3:30 4:40 5:50 6:60 7:70 8:80", "k1:20 k2:70 k3:110 k4:150")
	s.want(exitDone, "status")
}

// TestP29_RepairFile_HiddenRowOfAWrongColumn: a redo would pay the amount that the author has just mended.
func TestP29_RepairFile_HiddenRowOfAWrongColumn(t *testing.T) {
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.edit("email, cents", "email, cents * 10 as cents")
	s.repairs(exitPartial, "hidden-rows=2 held-groups=k1", "--yes", "--canary", "1")
	s.edit("cents * 10 as cents", "cents")
	s.prints("An earlier query has computed the values of 2", exitPartial, s.args("--redo", "--yes")...)
	s.want(exitUsage, s.args("--redo", "--order", "2", "--yes")...)
	s.edit("order by", "or id = 2 order by")
	s.looksAndRepairs(exitPartial, "earlier-file=1 held-groups=k1")
	s.wantGot("/refund", "1:100 2:20")
}

func TestP29_RepairFile_ColumnIsMendedAfterARedo(t *testing.T) {
	s := newShopWithRefusedTwin(t)
	s.want(exitPartial, s.args("--redo", "--yes")...)
	s.edit("email, cents", "email, cents / 10 as cents")
	s.review("resend", keyOfStep(2, "refund"))
	for range 2 {
		s.want(exitPartial, s.args("--yes")...)
	}
	s.wantGot("/refund", "1:10")
	s.wantExported("account", "earlier-file hidden")
}

// TestP29_RepairFile_RepeatedRedoPaysOnce: the row goes wrong a third time, and a script repeats its command.
func TestP29_RepairFile_RepeatedRedoPaysOnce(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id = 1")
	s.repairs(exitDone, "", "--yes")
	for _, needs := range []string{"late-rows=1", "new-plan"} {
		s.exec(`update orders set refund_id = null`)
		s.repairs(exitPartial, needs, "--redo", "--yes")
		s.wantGot("/refund", "1:10 1:10")
	}
	s.prints("an earlier --redo has ended for 1 of these", exitDone, s.args("--redo")...)
}

const payoutStep = `
	[[step]]
	name = "pay"
	per = "email"
	url = "URL/pay"
	request = '{body: .content.email}'
	receipt = "id"
	undo = { url = "URL/reverse", request = '{body: pay_receipt}', receipt = "id" }`

func TestP29_RepairFile_NoRedoInAToldGroup(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, email, cents from orders where id = 1"` + payoutStep)
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set cents = 11`)
	if advice := s.want(exitPartial, s.args()...).out; strings.Contains(advice, "--redo") {
		t.Errorf("a redo is advised:\n%s", advice)
	}
	s.want(exitUsage, s.args("--redo", "--order", "1", "--yes")...)
}

func TestP29_RepairFile_UndoStopsBetweenGroupsAndRows(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, email from orders where id = 1"
		[[step]]
		name = "note"
		statement = "update orders set refund_id = 'x' where id = @id"
		undo = "update orders set refund_id = null where id = @id"` + payoutStep)
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitPartial, "new-plan", "--undo", "--yes")
	s.prints("coupon.toml --undo", exitPartial, "status")
	s.prints("1 undone group gets its steps again", exitPartial, s.args("--yes")...)
	s.wantGot("/pay", "k1")

	s.repairs(exitDone, "", "--yes", "--accept", "doubt:undone-group")
	s.wantGot("/pay", "k1 k1")
	wantPhrases(t, s.exported("pay earlier rounds")[0], "Z re_k1; undone ", "Z re_re_k1")
}

// TestP29_RepairFile_RedoHidesItsOwnRow: the row's refund is confirmed after its twin's note has hidden it.
func TestP29_RepairFile_RedoHidesItsOwnRow(t *testing.T) {
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = null`)
	s.answer("2:20", http.StatusInternalServerError)
	flags := []string{"--redo", "--order", "1", "--order", "2", "--yes"}
	s.prints("may have hidden 1 of those rows", exitPartial, s.args(flags...)...)
	s.review("decide", "coupon@3/2:coupon.refund", "confirm", "--receipt", "re_2", "--force")
	s.repairs(exitPartial, "late-rows=1,2", flags...)
	s.wantGot("/refund", "1:10 1:10 2:20 2:20")
	s.wantNotes("re_1 re_2")
}

// TestP29_RepairFile_CancelsEveryOvertakenApply: the second apply makes up for the first, until it is cancelled itself.
func TestP29_RepairFile_CancelsEveryOvertakenApply(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 2")
	s.answer("1:10", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.edit("id < 2", "id < 3")
	s.looksAndRepairs(exitPartial, "refused="+keyOfStep(1, "refund")+" held-groups=k1")
	s.review("discard", keyOfStep(1, "refund"))
	s.edit("id < 3", "id <= 2")
	s.looksAndRepairs(exitDone, "")
	s.want(exitDone, "status")
}
