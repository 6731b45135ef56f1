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

func TestP26_RepairFile_DoubtsACentThatFloatingPointLoses(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, id + 17.99 as owed, cents", "is null", "is null and id < 3",
		rightAmount, `:\(.content.owed * 100 | floor)"`)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:inexact-amount", "| floor", "* 100 | round")
	s.wantGot("/refund", "")
	s.edit("| floor", "| round")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/refund", "1:1899 2:1999")
}

func TestP26_RepairFile_DoubtsACentThatAReadLoses(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id = 2",
		".content.owed - .body.amount_refunded", "((.content.owed - 0.01) * 100 | floor) - .body.amount_refunded - 1979")
	s.repairs(exitPartial, "doubt:inexact-amount", "--yes")
	s.wantRefunded("")
	s.edit("| floor", "| round")
	s.looksAndRepairs(exitDone, "")
	s.wantRefunded("2:20")
}
