package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/record"
)

// Earlier releases found no rate with this program, and stored its text without a mark.
func TestP29_RepairFile_CorrectedProgramIsAnEdit(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3",
		rightAmount, `:\(.content.cents * ([5, 2, 3][.content.cents / 10]? // 1))"`)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantGot("/refund", "1:20 2:60")
	s.repairs(exitDone, "", "--yes")
	s.exec(`set local session_replication_role = replica; update reprocessamento
		set significado = significado - 'providers.coupon.refund.request` + record.CorrectedJQ + `'`)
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

func TestP26_RepairFile_AReadNeedsOnlyTheMembersThatItTakes(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3", `.content.owed - .body.amount_refunded | if . > 0 then {cents: .}`,
		`if .body.status == "lost" then {cents: .body.value}`)
	s.suffers("1", `answers {"status": "lost", "value": 7}`)
	s.suffers("2", `answers {"status": "in transit"}`)
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("1:7")
}

func TestP26_RepairFile_AnOptionalNumberNeedsItsDefault(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, cents, nullif(id, 2) as tip", "is null", "is null and id < 3",
		`"\(.content.id):\(.content.cents)"`, `[.content.id, .content.tip]`)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:null-number", `"// null"`)
	s.wantGot("/refund", "")
	s.edit(".content.tip", ".content.tip // null")
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/refund", "[1,1] [2,null]")
}

func TestP26_RepairFile_DoubtsAReadOnlyIfRowsShareItsSubject(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3", "id::text as charge", "'1' as charge",
		`{path: "/\(.content.charge)"}`, `{path: "/\(.content.charge)", query: {to: .content.email, order: .content.id}}`)
	s.repairs(exitPartial, "doubt:read-columns", "--yes")
	s.wantRefunded("")
	s.edit("'1' as charge", "id::text as charge")
	s.looksAndRepairs(exitDone, "")
	s.wantRefunded("1:10 2:20")
}

// No plan has both orders open, so no doubt can name them.
func TestP29_RepairFile_AStepHidesALaterRowThatAsksOtherwise(t *testing.T) {
	s := newReadingShop(t, "id::text as charge", "'4' as charge", "order by id", "and id = 4",
		`{path: "/\(.content.charge)"}`, `{path: "/\(.content.charge)", query: {order: .content.id}}`)
	s.repairs(exitDone, "", "--yes")
	s.edit("and id = 4", "and id in (1, 4)")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "A read could not tell what 1 row needs")
	s.wantRefunded("4:40")
}
