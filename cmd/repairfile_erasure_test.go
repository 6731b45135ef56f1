package cmd

import "testing"

func (s *couponShop) erase(key string) {
	s.t.Helper()
	s.want(exitDone, "purge", "--key", key, "--apply")
}

func TestP29_RepairFile_ErasureAnswersNothing(t *testing.T) {
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.repairs(exitPartial, "hidden-rows=2 held-groups=k1", "--yes", "--canary", "1")
	s.edit(".content.cents", ".content.cents * 2")
	s.repairs(exitPartial, "earlier-file=1 hidden-rows=2 held-groups=k1", "--yes")
	s.erase("coupon/1")
	s.erase("coupon/2")
	s.repairs(exitPartial, "erased-rows=1,2", "--yes")
	s.repairs(exitPartial, "erased-rows=1,2", "--redo", "--yes")
	s.want(exitPartial, "status")
	s.repairs(exitDone, "", "--is-right", "all")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10", "")
}

func TestP29_RepairFile_UndoNamesErasedSteps(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.erase("coupon/2")
	needs := "erased-steps=" + keyOfStep(2, "note")
	s.repairs(exitPartial, needs, "--undo", "--order", "2", "--yes")
	s.repairs(exitDone, "", "--undo", "--order", "1", "--yes")
	s.repairs(exitPartial, needs, "--undo", "--yes")
	s.wantNotes("- re_2 - - - - - -")
}

func TestP1_RepairFile_ErasedRowWasSentBefore(t *testing.T) {
	s, export := newShopWithExport(t)
	s.repairs(exitDone, "", "--sent", export, "--sent-is-complete")
	s.erase("coupon/1")
	s.want(exitUsage, s.args("--redo", "--order", "1", "--yes")...)
	s.wantSent("", "")
}
