package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// byTwin finds an order only while the other order of its customer is not refunded either.
const byTwin = `orders o where refund_id is null and exists
	(select from orders twin where twin.email = o.email and twin.id <> o.id and twin.refund_id is null)`

func newTwinShop(t *testing.T) *couponShop {
	t.Helper()
	return newCouponShop(t, `"select`, `"""select`, "orders where refund_id is null", byTwin, `order by id"`, `order by id"""`)
}

func TestP29_RepairFile_OwnWriteHidesARow(t *testing.T) {
	s := newTwinShop(t)
	s.repairs(exitDone, "")
	s.exec(`update orders set refund_id = 'hand' where id in (7, 8)`)
	s.repairs(exitPartial, "left-rows=7,8 hidden-rows=4 held-groups=k2", "--yes")
	s.repairs(exitPartial, "hidden-rows=4 held-groups=k2", "--yes")
	wantPhrases(t, s.want(exitPartial, "status").out, "may have hidden: 1, such as 4")
	s.prints("a redo takes only a row that the proof names", exitUsage, s.args("--redo", "--order", "7")...)

	wantPhrases(t, s.want(exitDone, s.args("--redo")...).out, "1 row to redo", `body = "4:40"`, "only the plan")
	s.repairs(exitPartial, "hidden-rows=4 held-groups=k2", "--yes")
	s.repairsAtTerminal(exitRefused, "n", s.args("--redo")...)
	s.wantGot("/refund", "1:10 2:20 3:30 5:50 6:60")
	wantPhrases(t, s.repairsAtTerminal(exitDone, "yy", s.args("--redo")...), `body = "k2:70"`)
	s.repairs(exitDone, "", "--redo", "--yes")
	s.wantSent("1:10 2:20 3:30 4:40 5:50 6:60", "k1:30 k2:70 k3:110")
	s.wantExported("account", "done done done done done done left-alone left-alone")
	s.want(exitDone, "status")
}

func TestP29_RepairFile_HiddenRowIsCalledRight(t *testing.T) {
	s := newTwinShop(t)
	s.repairs(exitPartial, "hidden-rows=4 held-groups=k2", "--yes")
	s.repairs(exitPartial, "unfinished=k2", "--is-right", "4")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20 3:30 5:50 6:60 7:70 8:80", "k1:30 k2:30 k3:110 k4:150")
	s.wantExported("account", "done done done called-right done done done done")
}

// TestP29_RepairFile_SupportMendsDuringTheRun: the usual query cannot hide a row, so nobody is asked about one.
func TestP29_RepairFile_SupportMendsDuringTheRun(t *testing.T) {
	s := newCouponShop(t)
	s.whenAccepted(func(string) { s.exec(`update orders set refund_id = 'hand' where id = 8`) })
	s.repairs(exitPartial, "left-rows=8", "--yes")
	s.repairs(exitDone, "", "--yes")
}

// TestP29_RepairFile_BatchesAreRenumbered: the canary takes its batch out of the query, and the others slide up.
func TestP29_RepairFile_BatchesAreRenumbered(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, (row_number() over (order by id) - 1) / 2 as batch from orders where refund_id is null"
		[[step]]
		name = "push"
		per = "batch"
		url = "URL/push"
		request = '{body: "\([.content.rows[].id])"}'
		[[step]]
		name = "note"
		per = "batch"
		statement = "update orders set refund_id = 'x' where id in (select id from jsonb_to_recordset(@rows::jsonb) r(id int))"`)
	s.want(exitPartial, s.args("--yes", "--canary", "1", "--accept", "doubt:equal-requests")...)
	s.wantExported("account", "done done"+strings.Repeat(" own-write", 6))
	s.repairs(exitDone, "", "--redo", "--where", "true", "--yes", "--canary", "1", "--accept", "doubt:equal-requests")
	s.wantGot("/push", "[1,2] [3,4] [5,6] [7,8]")
	s.repairs(exitDone, "", "--yes")
}

func TestP29_RepairFile_RowGoesWrongAgain(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 4")
	s.repairs(exitDone, "", "--yes")
	s.edit("refund_id is null and", "")
	s.repairs(exitDone, "", "--yes") // The query is only wider.
	s.edit("where", "where refund_id is null and")
	s.exec(`update orders set refund_id = null where id < 3`)
	s.repairs(exitPartial, "returned-rows=1,2", "--yes")
	s.want(exitPartial, "status")
	s.repairs(exitPartial, "returned-rows=1", "--is-right", "2")
	wantPhrases(t, s.want(exitDone, s.args("--redo")...).out, "gets all of them once more")
	s.exec(`update orders set refund_id = null where id = 3`)
	s.repairs(exitPartial, "new-plan", "--redo", "--yes")

	s.want(exitDone, s.args("--redo", "--where", "cents = 10")...)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeReserve}
	s.want(-1, s.args("--redo", "--where", "cents = 10", "--yes")...)
	s.env = nil
	s.age()
	for range 2 {
		s.repairs(exitPartial, "returned-rows=3 late-rows=1", "--redo", "--where", "cents = 10", "--yes")
		s.wantSent("1:10 1:10 2:20 3:30", "k1:30 k2:30")
	}
	s.repairs(exitDone, "", "--is-right", "all")
	s.repairs(exitDone, "", "--undo", "--order", "1", "--yes")
	s.wantExported("note outcome", "undone done done undone")
}

// TestP29_RepairFile_UndoOfARedoLeavesARound: the first refund stands, so the row is not refunded a third time.
func TestP29_RepairFile_UndoOfARedoLeavesARound(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "is null", "is null and id = 1",
		"= null where id = @id", "= null where id = @id and cents = @cents")
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = null, cents = 11`)
	s.repairs(exitPartial, "late-rows=1", "--redo", "--order", "1", "--yes")
	s.repairs(exitDone, "", "--is-right", "1")
	// The undo of the second round passes its guard, and that of the first does not.
	s.want(exitPartial, s.args("--undo", "--yes", "--accept", "doubt:equal-requests")...) // Both rounds have one receipt.
	s.prints("an earlier --redo has taken", exitPartial, s.args("--redo", "--order", "1", "--yes")...)
	s.review("discard", "--all")
	s.prints("a person has given up the undo of 1", exitDone, s.args("--undo", "--yes")...)
	for range 2 {
		s.repairs(exitPartial, "partly-undone=1", "--yes")
	}
	s.repairs(exitDone, "", "--is-right", "1")
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/refund", "1:10 1:11")
	s.want(exitDone, "status")
}

func TestP29_RepairFile_StatusBesideAKilledRedo(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "is null", "is null and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = null, cents = cents + 1`)
	if out := s.want(exitPartial, s.args()...).out; strings.Contains(out, "--undo") {
		t.Errorf("an undo is offered for rows whose notes are gone:\n%s", out)
	}
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.BeforeReserve}
	s.want(-1, s.args("--redo", "--order", "1", "--yes")...)
	s.env = nil
	s.prints("no run has found it complete", exitPartial, "status")
}

// TestP29_RepairFile_StatementWritesANeighbour: the note of order 1 also marks order 2, which has got no refund.
func TestP29_RepairFile_StatementWritesANeighbour(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3", "@refund_receipt where id = @id", "@refund_receipt where email = @email")
	s.repairs(exitPartial, "doubt:many-rows", "--yes", "--canary", "1")
	s.want(exitPartial, s.args("--yes", "--canary", "1", "--accept", "doubt:many-rows")...)
	s.repairs(exitPartial, "hidden-rows=2 held-groups=k1", "--yes")
	s.repairs(exitDone, "", "--redo", "--yes", "--accept", "doubt:many-rows")
	s.wantSent("1:10 2:20", "k1:30")
}

func TestP29_RepairFile_ErasedRow(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	for _, key := range []string{"coupon/4", "coupon/8"} {
		s.want(exitDone, "purge", "--key", key, "--apply")
	}
	s.repairs(exitPartial, "erased-rows=4,8 held-groups=k2,k4", "--yes", "--canary", "0")
	s.repairs(exitPartial, "erased-rows=4 held-groups=k2 unfinished=k4", "--is-right", "8")
	s.repairs(exitPartial, "unfinished=k4", "--redo", "--yes")
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10 2:20 3:30 4:40 5:50 6:60 7:70", "k1:30 k2:70 k3:110 k4:70")
	s.want(exitDone, "status")
}

// TestP29_RepairFile_AdvisesOnlyAWholeUndo: the refund has no undo, so undoing the note would only hide it.
func TestP29_RepairFile_AdvisesOnlyAWholeUndo(t *testing.T) {
	s := newCouponShop(t, "refund_id is null", "id = 1")
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set cents = 11 where id = 1`)
	if advice := s.want(exitPartial, s.args()...).out; strings.Contains(advice, "--undo") {
		t.Errorf("an undo is advised:\n%s", advice)
	}
	s.repairs(exitPartial, "other-values=1", "--redo", "--yes")
	s.edit("refused_statuses = [422]", reversal)
	s.prints("--undo --order 1", exitPartial, s.args()...)
	s.wantGot("/refund", "1:10")
}

// TestP29_RepairFile_ErasedBeforeItsGroup: the order is refunded, so only its mail lacks it, and no redo may pay again.
func TestP29_RepairFile_ErasedBeforeItsGroup(t *testing.T) {
	s := newCouponShop(t, "refund_id is null", "cents > 0")
	s.stopAfterCanary()
	s.want(exitDone, "purge", "--key", "coupon/3", "--apply")
	s.prints("the sums of refund lack 1 whose values are erased", exitPartial, s.args("--yes", "--canary", "0")...)
	s.want(exitUsage, s.args("--redo", "--order", "3", "--yes")...)
	s.wantExported("account", "done done erased done done done done done")
	s.wantGot("/refund", allRefunds)
}

// TestP29_RepairFile_ReturnAcrossAnEdit: no run has seen the row gone with the file under which it was repaired.
func TestP29_RepairFile_ReturnAcrossAnEdit(t *testing.T) {
	t.Parallel()
	for name, condition := range map[string]string{"narrower": "id < 0", "wider": "id > 0"} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			s.repairs(exitDone, "")
			s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1")
			s.withFile().run("run", "--once")
			s.edit("refund_id is null", condition)
			s.looksAndRepairs(exitDone, "")
			s.exec(`update orders set refund_id = null where id = 1`)
			s.edit(condition, "refund_id is null")
			s.repairs(exitPartial, "returned-rows=1", "--yes")
			s.wantSent(allRefunds, allMails)
		})
	}
}

func TestP29_RepairFile_UndoLeavesNamedRowsOpen(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.exec(`update orders set refund_id = null where id = 2`)
	s.prints("The repair itself still names 1 row", exitDone, s.args("--undo", "--order", "1", "--yes")...)
	s.prints("back in the query: 1, such as 2", exitPartial, "status")

	// The refunds were wrong, and only their notes can be taken back.
	s.edit(rightAmount, `:\(.content.cents / 10)"`)
	s.looksAndRepairs(exitDone, "", "--undo", "--accept", "doubt:no-change")
	s.prints("ran under an earlier file: 2", exitPartial, "status")
	s.repairs(exitDone, "", "--is-right", "all")
	s.want(exitDone, "status")
}
