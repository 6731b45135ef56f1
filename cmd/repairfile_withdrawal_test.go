package cmd

import (
	"net/http"
	"testing"
)

// newHalfRedoneShop has sent the canary of a redo of the orders 1 to 3, and its author has declined the rest. Order 8
// has returned since.
func newHalfRedoneShop(t *testing.T) *couponShop {
	t.Helper()
	s := newCouponShop(t)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.exec(`update orders set refund_id = null where id <= 3`)
	s.sits("--redo", "--canary", "1").answers("Redo 3 rows", "y", "the rest", "n").ends(exitPartial)
	s.exec(`update orders set refund_id = null where id = 8`)
	return s
}

func TestP34_RepairFile_WithdrawnRedoIsNeverSent(t *testing.T) {
	s := newHalfRedoneShop(t)
	s.prints("Recorded as right: 2, 3", exitPartial, s.args("--is-right", "2", "--is-right", "3")...)
	s.prints("1 row to redo", exitDone, s.args("--redo")...)
	s.run(s.args("--redo", "--yes")...)
	s.exec(`insert into orders (id, email, cents) values (9, 'k5', 90)`)
	s.run(s.args()...)
	s.run(s.args("--yes")...)
	s.wantGot("/refund", "1:10 "+allRefunds+" 8:80 9:90")
}

func TestP34_RepairFile_RedoShowsWhatAnEarlierOneHasLeft(t *testing.T) {
	s := newHalfRedoneShop(t)
	shown := s.sits("--redo").answers("Redo 3 rows", "n").ends(exitRefused)
	wantCells(t, shown, "cents 130", "an earlier --redo has put 2 of these rows")
	s.wantGot("/refund", "1:10 "+allRefunds)
}

func TestP34_RepairFile_ApprovedRedoIsCancelledFirst(t *testing.T) {
	s := newHalfRedoneShop(t)
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-2")
	s.prints("reprise replay cancel apply-coupon.rows-2", exitRefused, s.args("--is-right", "2")...)
	s.want(exitDone, "replay", "cancel", "apply-coupon.rows-2")
	s.prints("Recorded as right: 8, 2", exitPartial, s.args("--is-right", "2", "--is-right", "8")...)
}

func TestP34_RepairFile_AcceptedReturnIsNotAskedAgain(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.exec(`update orders set refund_id = null where id <= 3`)
	s.repairs(exitDone, "", "--is-right", "all")
	s.repairs(exitDone, "", "--yes")
}

func TestP34_RepairFile_CommandOfACanarySparesOtherRows(t *testing.T) {
	s := newCouponShop(t, "order by id", "and by_card order by id")
	s.onlyRefunds()
	for _, body := range []string{"2:20", "5:50", "6:60"} {
		s.answer(body, http.StatusInternalServerError)
	}
	s.exec(`update orders set by_card = id < 5`)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.exec(`update orders set by_card = true`)
	s.want(exitDone, s.args()...)
	ending := s.want(exitPartial, s.args("--yes")...).out
	s.endQuarantines()
	s.want(exitDone, printedCommand(t, ending, "decide confirm")...)
	s.wantExported("refund outcome", "done uncertain done done done done done unsent")
}
