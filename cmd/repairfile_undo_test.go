package cmd

import (
	"net/http"
	"strings"
	"testing"
)

const reversal = `refused_statuses = [422]
[step.undo]
url = "URL/reverse"
request = '{body: refund_receipt}'`

func TestP1_RepairFile_Undo(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.prints("no plan of this repair has had that id", exitUsage, s.args("--undo", "--order", "99")...)
	wantPhrases(t, s.want(exitDone, s.args("--undo")...).out, "8 rows to undo", `body = "re_1"`, "Cannot be undone: mail.")
	s.wantGot("/reverse", "")

	s.whenAccepted(func(string) {
		if s.int(`select count(*) from orders where id = 2 and refund_id is null`) != 1 {
			t.Error("the first step was undone before the second")
		}
	})
	s.repairs(exitDone, "", "--undo", "--order", "2", "--yes")
	s.whenAccepted(func(string) {})
	s.wantGot("/reverse", "re_2")
	s.exec(`update orders set email = 'new' where id = 3`)
	s.repairs(exitPartial, "new-plan", "--undo", "--yes")
	for range 2 {
		s.repairs(exitDone, "", "--undo", "--yes")
		s.wantGot("/reverse", "re_1 re_2 re_3 re_4 re_5 re_6 re_7 re_8")
	}
	s.wantText(`select concat(count(refund_id), max(email)) from orders`, "0new")

	s.exec(`update orders set refund_id = 'hand' where id <> 3; update orders set cents = 31 where id = 3`)
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20 3:30 3:31 4:40 5:50 6:60 7:70 8:80", allMails+" new:31")
	wantPhrases(t, s.want(exitDone, s.args("--export", "csv")...).out, `"3",30,"k2","undone"`, `"3",31,"new","done"`)
	s.want(exitDone, "status")
}

// TestP1_RepairFile_UndoneInPart: the query finds the rows again, but their refunds have stayed.
func TestP1_RepairFile_UndoneInPart(t *testing.T) {
	s := newCouponShop(t)
	s.answer("8:80", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.repairs(exitDone, "", "--undo", "--yes", "--canary", "0")
	s.wantNotes("- - - - - - - -")
	s.review("decide", keyOfStep(8, "refund"), "confirm", "--receipt", "re_8", "--force")
	s.edit(`name = "mail"`, "name = \"text\"\nurl = \"URL/text\"\nrequest = '{body: .content.id}'\n[[step]]\nname = \"mail\"")
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitPartial, "partly-undone=1,2,3,4,5,6,7", "--yes")
	s.wantSent(allRefunds, "k1:30 k2:70 k3:110 k4:80")
	s.wantGot("/text", "8")
}

func TestP25_RepairFile_UndoneInPartAndHidden(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and by_card and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitDone, "", "--undo", "--order", "1", "--yes")
	s.exec(`update orders set by_card = false`)
	s.repairs(exitPartial, "partly-undone=1", "--yes")
	s.want(exitPartial, "status")
	s.repairs(exitDone, "", "--is-right", "1")
	s.want(exitDone, "status")
	s.wantSent("1:10 2:20", "k1:30")
}

func TestP25_RepairFile_UndoWaits(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "= @refund_receipt", "= 'x'", "is null", "is null and id < 3")
	s.answer("1:10", http.StatusInternalServerError)
	s.answer("2:20", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.repairs(exitPartial, "unended-rows=1,2", "--undo", "--yes")
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--force")
	s.review("decide", keyOfStep(2, "refund"), "confirm", "--force", "--receipt", "re_2")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitPartial, "lacking-receipt="+keyOfStep(1, "refund"), "--undo", "--yes")
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--receipt", "re_1")
	s.repairs(exitPartial, "new-plan", "--undo", "--yes")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantGot("/reverse", "re_1 re_2")
}

func TestP1_RepairFile_UndoOfGroups(t *testing.T) {
	s := newCouponShop(t)
	const sum = "(select sum((r ->> 'cents')::int) from jsonb_array_elements(@rows::jsonb) r)"
	s.write(`rows = "select id, email, cents from orders where refund_id is null"
		[[step]]
		name = "note"
		statement = "update orders set refund_id = 'x' where id = @id"
		undo = "update orders set refund_id = null where id = @id"
		[[step]]
		name = "credit"
		per = "email"
		statement = "update credits set cents = cents + ` + sum + ` where email = @email"
		undo = "update credits set cents = cents - ` + sum + ` where email = @email and cents < 900"`)
	const creditsSQL = `select string_agg(cents::text, ' ' order by email) from credits`
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.exec(`update credits set cents = cents + 900 where email = 'k1'`)
	s.want(exitPartial, s.args("--undo", "--yes", "--canary", "0")...)
	s.wantText(creditsSQL, "930 0 0 0")
	s.wantNotes("x x x x x x x x")
	s.exec(`update credits set cents = cents - 899 where email = 'k1'`)
	s.review("resend", "--all")
	s.repairs(exitPartial, "new-plan", "--undo", "--yes", "--canary", "0")
	s.repairs(exitDone, "", "--undo", "--yes", "--canary", "0")
	s.wantText(creditsSQL, "1 0 0 0")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantText(creditsSQL, "31 70 110 150")
}

// TestP25_RepairFile_UndoWithoutFinishing: whoever takes a repair back need not run the rest of it first.
func TestP25_RepairFile_UndoWithoutFinishing(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "is null", "is null and id = 1")
	s.answer("1:10", http.StatusInternalServerError)
	s.want(exitPartial, s.args("--yes")...)
	s.review("decide", keyOfStep(1, "refund"), "confirm", "--force", "--receipt", "re_1")
	next := s.repairs(exitPartial, "unended-rows=1", "--undo", "--yes").Needs[0].Next
	s.want(exitDone, strings.Fields(next)[1:]...)
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantGot("/reverse", "re_1")
	s.want(exitDone, "status")
}

func TestP25_RepairFile_UndoOfOneRowProvesNoOthers(t *testing.T) {
	s := newCouponShop(t)
	s.repairsAtTerminal(exitPartial, "yn", s.args()...)
	s.repairs(exitDone, "", "--undo", "--order", "1", "--yes")
	s.prints("repair coupon has begun", exitPartial, "status")
	s.repairs(exitPartial, "new-plan", "--undo", "--yes")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.want(exitDone, "status")
}

func TestP25_RepairFile_UndoGivenUp(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal, "is null", "is null and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.exec(`delete from orders where id = 2`)
	s.want(exitPartial, s.args("--undo", "--yes")...)
	s.review("discard", "--all")
	wantPhrases(t, s.want(exitDone, s.args("--undo", "--yes")...).out, "has given up the undo of 1", "whole: 2")
}

// TestP29_RepairFile_UndoGoesBeyondWhatItResumes: the interrupted undo had one row, and this one has all.
func TestP29_RepairFile_UndoGoesBeyondWhatItResumes(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 3")
	s.repairs(exitDone, "", "--yes")
	s.repairs(exitDone, "", "--undo", "--order", "1")
	s.withFile().want(exitDone, "replay", "approve", "coupon.undo-1")
	s.repairs(exitPartial, "new-plan", "--undo", "--yes")
	s.repairs(exitDone, "", "--undo", "--yes")
	s.wantNotes("- - - - - - - -")
}
