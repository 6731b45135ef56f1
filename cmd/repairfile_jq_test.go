package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/replay"
)

// Releases up to 0.8.0 found no rate with this program, and stored its text without a mark.
func TestP29_RepairFile_CorrectedProgramIsAnEdit(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3",
		rightAmount, `:\(.content.cents * ([5, 2, 3][.content.cents / 10]? // 1))"`)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantGot("/refund", "1:20 2:60")
	s.repairs(exitDone, "", "--yes")
	s.exec(`set local session_replication_role = replica; update reprocessamento
		set significado = significado - 'providers.coupon.refund.request` + replay.CorrectedJQ + `'`)
	s.repairs(exitPartial, "earlier-file=1,2", "--yes")
	s.edit("]? //", "] //")
	s.repairs(exitPartial, "earlier-file=1,2", "--yes")
	s.wantGot("/refund", "1:20 2:60")
}
