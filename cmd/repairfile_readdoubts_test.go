package cmd

import (
	"strings"
	"testing"
	"time"
)

// newListingShop looks for an earlier refund in a list. That of order 1 stands on the second page.
func newListingShop(t *testing.T) paymentShop {
	t.Helper()
	s := newReadingShop(t, "order by id", "and id < 3",
		`.content.owed - .body.amount_refunded | if . > 0 then {cents: .}`,
		`if any(.body.data[]; .reason == "coupon") | not then {cents: .content.owed}`)
	s.byHand("1", 10)
	s.suffers("1", `answers {"data": [{"reason": "other"}], "next_cursor": "c2"}`)
	s.suffers("2", `answers {"data": [{"reason": "other"}], "next_cursor": null}`)
	return s
}

func TestP25_RepairFile_AFirstPageIsNoEvidence(t *testing.T) {
	s := newListingShop(t)
	wantPhrases(t, s.want(exitDone, s.args()...).out, "doubt:more-pages", ".body.next_cursor")
	s.repairs(exitPartial, "unread-rows=1 held-groups=k1", "--yes")
	s.wantRefunded("1:10 2:20")
}

func TestP25_RepairFile_AReadMaySayThatTheFirstPageIsEnough(t *testing.T) {
	s := newListingShop(t)
	s.suffers("1", `answers {"data": [{"reason": "coupon"}], "has_more": true}`)
	s.prints("uncertain_answers = []", exitDone, s.args()...)
	s.edit("columns =", "uncertain_answers = []\ncolumns =")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	s.wantRefunded("1:10 2:20")
}

func TestP26_RepairFile_DoubtsASecondRequestToTheProviderOfARead(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3", "[[step]]",
		"[[step]]\nname = 'credit'\nurl = 'PAY/v1/credit_notes'\nrequest = '{form: {charge: .content.charge}}'\n[[step]]")
	s.repairs(exitPartial, "doubt:late-request", "--yes")
	s.wantRefunded("")
}

func TestP26_RepairFile_DoubtsAReadThatMayNotProtectItsStep(t *testing.T) {
	for doubt, edit := range map[string][2]string{
		"doubt:late-request": {
			"[[step]]", "[[step]]\nname = 'flag'\nstatement = 'update orders set by_card = false where id = @id'\n[[step]]",
		},
	} {
		t.Run(doubt, func(t *testing.T) {
			s := newReadingShop(t, "order by id", "and id < 3", edit[0], edit[1])
			s.repairs(exitPartial, doubt, "--yes")
			s.wantRefunded("")
			s.repairs(exitDone, "", "--yes", "--accept", doubt)
			s.wantRefunded("1:10 2:20")
		})
	}
}

func TestP26_RepairFile_AReadOfAnotherProviderGuardsNoStep(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 3",
		`{path: "/\(.content.charge)"}`, `{path: "/\(.content.charge)", query: {order: .content.id}}`)
	text := textOfFile(t, s.path)
	s.write(text[:strings.Index(text, "[[step]]")] + `[[step]]
		name = "note"
		statement = "update orders set refund_id = @cents::text where id = @id"
		[[step]]
		name = "mail"
		url = "URL/mail"
		request = '{body: "\(.content.id)"}'`)
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", "1 2")
}

func TestP26_RepairFile_DoubtsTheKeysOfAnotherDatabase(t *testing.T) {
	s := newPaymentShop(t, "order by id", "and id < 3")
	s.repairs(exitDone, "")
	// A copy of the database has the plan with the mark that the original's name has given.
	s.exec(`update reparo set passos = jsonb_set(passos, '{coupon.refund,KeyMark}', '"of another name"')`)
	s.repairs(exitPartial, "doubt:copied-keys", "--yes")
	s.wantRefunded("")
	s.repairs(exitDone, "", "--yes", "--accept", "doubt:copied-keys")
	s.wantRefunded("1:10 2:20")
}

const lostKeyWarning = "Search the provider by the request's values"

func TestP18_RepairFile_AReviewerHearsOfAKeyThatARestoreMayHaveLost(t *testing.T) {
	key := keyOfStep(1, "refund")
	s := newPaymentShop(t, "order by id", "and id = 1")
	s.repairs(exitDone, "")
	s.exec(`update efeito_continuidade set sistema = 0`)
	s.run("recover", "--since", time.Now().Add(-time.Hour).Format(time.RFC3339), "--snapshot", "--note", "restored")
	s.repairs(exitPartial, "uncertain="+key+" held-groups=k1", "--yes")
	s.prints(lostKeyWarning, exitDone, "review", "show", key)
	if advice := s.want(exitPartial, s.args("--yes")...).out; strings.Contains(advice, "$ reprise review match") {
		t.Errorf("no list can be matched after a restore, but the run advises:\n%s", advice)
	}
}

func TestRepairFile_WithoutARestoreAReviewerCanTrustTheKey(t *testing.T) {
	unrestored := newPaymentShop(t, "order by id", "and id = 1")
	unrestored.suffers("1", "failed")
	unrestored.want(exitPartial, unrestored.args("--yes")...)
	shown := unrestored.want(exitDone, "review", "show", keyOfStep(1, "refund")).out
	if strings.Contains(shown, lostKeyWarning) {
		t.Errorf("without a restore, the reviewer reads:\n%s", shown)
	}
}

func TestP26_RepairFile_DoubtsAMailThatListsARowWithoutARefund(t *testing.T) {
	s := newCouponShop(t, "email, cents", "email, cents, id <> 3 as is_owed",
		`name = "refund"`, "name = 'refund'\nwhen = 'is_owed'", "@refund_receipt", "'noted'")
	s.prints(`For 3: refund, when = "is_owed"`, exitDone, s.args()...)
	s.repairs(exitPartial, "doubt:skipping-member", "--yes")
	s.wantGot("/mail", "")
	s.edit(`per = "email"`, "per = 'email'\nwhen = 'is_owed'")
	s.repairs(exitDone, "")
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", "k1:30 k2:40 k3:110 k4:150")
}

func TestRepairFile_APlanNamesACredentialThatItPrints(t *testing.T) {
	s := newCouponShop(t, `{body: "\(.content.id)`, `{headers: {"X-Api-Key": "k_1", "X-Shop": "7"}, query: {token: "t"}, body: "\(.content.id)`)
	plan := s.want(exitDone, s.args()...).out
	wantPhrases(t, plan, "the request of step refund has headers.X-Api-Key", "has query.token")
	if strings.Contains(plan, "has headers.X-Shop") {
		t.Errorf("a plain header counts as a credential:\n%s", plan)
	}
}
