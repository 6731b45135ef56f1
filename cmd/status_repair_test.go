package cmd

import "testing"

func TestStatus_NamesARepairAsItsListDoes(t *testing.T) {
	s := newCouponShop(t, "", "")
	s.want(exitDone, s.args()...)
	s.prints("coupon: planned", exitDone, "repair", "--list", "coupon")
	s.prints("repair coupon: planned", exitDone, "status")
	s.want(exitDone, s.args("--yes")...)
	s.prints("repair coupon: complete", exitDone, "status")
}
