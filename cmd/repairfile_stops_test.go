package cmd

import (
	"net/http"
	"testing"
)

func TestP29_RepairFile_HidesNoRowWhoseUndoIsOpen(t *testing.T) {
	s := newCouponShop(t, "order by id",
		"and id < 3 and exists (select from orders twin where twin.id = orders.id + 2 and twin.refund_id is null)",
		`receipt = "id"`, `receipt = "id"
		undo = { url = "URL/reverse", request = '{body: refund_receipt}' }`)
	s.repairs(exitDone, "", "--yes")
	s.answer("re_1", http.StatusInternalServerError)
	const reversal = "coupon@2/1:coupon.refund.undo"
	s.repairs(exitPartial, "uncertain="+reversal, "--undo", "--yes")
	s.repairs(exitPartial, "uncertain="+reversal+" open-undo", "--yes")
	s.review("decide", reversal, "confirm", "--force")
	s.want(exitDone, s.args()...)
	s.repairs(exitPartial, "late-rows=1,2", "--yes")
	s.wantGot("/refund", "1:10 1:10 2:20 2:20")
}

func TestP29_RepairFile_AdvisesAWayPastAStepThatIsNoLongerWanted(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, cents, id < 8 as is_small", "= @refund_receipt", "= 'done'")
	s.answer("8:80", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.review("decide", keyOfStep(8, "refund"), "confirm", "--force")
	s.edit(`receipt = "id"`, `when = "is_small"`)
	wantPhrases(t, s.repairs(exitPartial, "simulation", "--yes").Needs[0].Next, "replay approve coupon.rows-2 --accept repeat")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-2", "--yes", "--accept", "repeat",
		"--accept", "doubt:skipping-member")
	s.repairs(exitPartial, "earlier-file=8 held-groups=k4", "--yes")
	s.wantGot("/refund", allRefunds)
}

func TestP29_RepairFile_ClosesAnApplyThatARunnerHasHeld(t *testing.T) {
	s := newCouponShop(t)
	s.answer("8:80", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.exec(`update orders set cents = 81 where id = 8`)
	s.review("resend", keyOfStep(8, "refund"))
	s.edit("{body: ", "{body:  ")
	s.withFile().want(exitPartial, "run", "--once")
	s.edit("{body:  ", "{body: ")
	s.review("discard", keyOfStep(8, "refund"))
	s.exec(`update orders set cents = 80 where id = 8`)
	s.repairs(exitDone, "", "--yes")
	s.want(exitDone, "status")
}
