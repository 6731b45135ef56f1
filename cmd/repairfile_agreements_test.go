package cmd

import (
	"net/http"
	"strings"
	"testing"
)

// twoPeople returns the shop for its author, who can send, and for a colleague who can only agree.
func (s *couponShop) twoPeople() (author, colleague *couponShop) {
	s.t.Helper()
	as := s.withFile().withRoles()
	s.want(exitDone, "four-eyes", "on", "repair")
	author = s.as(as("runner"))
	colleague = s.as(as("operator"))
	author.config = s.config
	colleague.config = s.config
	return author, colleague
}

func (s *couponShop) refusesApproval(plan, why string) {
	s.t.Helper()
	if r := s.withFile().run("replay", "approve", plan); r.code == exitDone || !strings.Contains(r.errout, why) {
		s.t.Errorf("the approval of %s: exit %d, want %q\n%s%s", plan, r.code, why, r.out, r.errout)
	}
}

func TestP34_RepairFile_TwoPeopleSayYesOnce(t *testing.T) {
	s := newCouponShop(t)
	author, colleague := s.twoPeople()
	colleague.repairs(exitDone, "")
	author.repairs(exitPartial, "second-person", "--yes", "--canary", "0")
	author.repairs(exitPartial, "second-person", "--yes", "--canary", "0")
	colleague.refusesApproval("coupon.rows-1", "two people have not agreed")
	s.wantSent("", "")

	colleague.repairs(exitPartial, "runner", "--yes", "--canary", "2")
	author.refusesApproval("coupon.rows-1", "has asked for a canary")
	shown := author.sits("--canary", "0").answers("with a canary of 2", "y", "refund_id null → re_2", "y").ends(exitDone)
	if strings.Contains(shown, "3 refund: done") {
		t.Errorf("the canary has had a third row:\n%s", shown)
	}
	s.wantRepaired()
	s.want(exitDone, "verify")
}

func TestP34_RepairFile_AuthorWaitsForTheSecondYes(t *testing.T) {
	s := newCouponShop(t)
	author, colleague := s.twoPeople()
	sitting := author.sits().answers("Do you agree", "y", "Wait here", "y")
	colleague.sits().answers("Do you agree", "y").ends(exitPartial)
	sitting.answers("the rest", "y").ends(exitDone)
	s.wantRepaired()
}

func TestP34_RepairFile_ChangeNeedsBothAgain(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*couponShop){
		"edit":      func(s *couponShop) { s.edit(rightAmount, `:\(.content.cents * 10)"`) },
		"new value": func(s *couponShop) { s.exec(`update orders set cents = 99 where id = 8`) },
		"new row":   func(s *couponShop) { s.exec(`insert into orders (id, email, cents) values (9, 'k5', 90)`) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t)
			author, colleague := s.twoPeople()
			author.repairs(exitPartial, "second-person", "--yes")
			colleague.repairs(exitPartial, "runner", "--yes")
			change(s)
			// A look goes by the agreed plan while that is current, and a row that has changed is then left alone.
			author.run(s.args()...)
			author.run(s.args("--yes")...)
			author.run(s.args()...)
			author.repairs(exitPartial, "second-person", "--yes")
			for _, unagreed := range []string{"1:100", "8:99", "9:90"} {
				if strings.Contains(s.got("/refund"), unagreed) {
					t.Errorf("one person has sent %s", unagreed)
				}
			}
		})
	}
}

func TestP34_RepairFile_NewValueOfAResendNeedsBoth(t *testing.T) {
	s := newCouponShop(t, "request = '{body: \"\\(.content.email)", "refused_statuses = [422]\nrequest = '{body: \"\\(.content.email)")
	author, colleague := s.twoPeople()
	s.answer("8:80", http.StatusUnprocessableEntity)
	colleague.repairs(exitPartial, "second-person", "--yes")
	author.want(exitPartial, s.args("--yes")...)
	s.review("resend", keyOfStep(8, "refund"), "--set", "cents=99")
	author.withFile().run("run", "--once")
	author.repairs(exitDone, "")
	author.repairs(exitPartial, "second-person", "--yes")
	s.wantGot("/refund", "1:10 2:20 3:30 4:40 5:50 6:60 7:70")
	colleague.repairs(exitPartial, "runner", "--yes")
	author.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20 3:30 4:40 5:50 6:60 7:70 8:99", "k1:30 k2:70 k3:110 k4:169")
}

func TestP34_RepairFile_RedoAndUndoNeedBoth(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", reversal)
	author, colleague := s.twoPeople()
	colleague.repairs(exitPartial, "second-person", "--yes")
	author.repairs(exitDone, "", "--yes")
	author.repairs(exitPartial, "second-person", "--undo", "--order", "1", "--yes")
	s.wantGot("/reverse", "")

	s.exec(`update orders set refund_id = null where id = 8`)
	author.want(exitPartial, s.args("--yes")...)
	author.repairs(exitPartial, "second-person", "--redo", "--order", "8", "--yes")
	s.wantGot("/refund", allRefunds)
	colleague.repairs(exitPartial, "runner", "--redo", "--order", "8", "--yes")
	author.run(s.args("--redo", "--order", "8", "--yes")...)
	s.wantGot("/refund", allRefunds+" 8:80")
}

func TestP34_RepairFile_RefusedCanaryStopsBoth(t *testing.T) {
	s := newCouponShop(t)
	author, colleague := s.twoPeople()
	s.answer("2:20", http.StatusUnprocessableEntity)
	colleague.repairs(exitPartial, "second-person", "--yes")
	author.want(exitPartial, s.args("--yes")...)
	author.refusesApproval("coupon.rows-1", "has asked for a canary")
	author.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.wantGot("/refund", "1:10 3:30")
}

func TestP34_RepairFile_PlainResendIsCoveredButNotSwept(t *testing.T) {
	s := newCouponShop(t)
	s.onlyRefunds()
	author, colleague := s.twoPeople()
	s.answer("8:80", http.StatusUnprocessableEntity)
	colleague.repairs(exitPartial, "second-person", "--yes")
	author.want(exitPartial, s.args("--yes")...)
	s.answer("8:80", http.StatusOK)
	s.review("resend", "--all")
	author.withFile().run("run", "--once")
	s.wantGot("/refund", "1:10 2:20 3:30 4:40 5:50 6:60 7:70")
	author.sits().answers("Carry this out for 1 row", "y").ends(exitDone)
	s.wantGot("/refund", allRefunds)
}

func TestP34_RepairFile_PlainYesAgreesToNoRedo(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "", "--yes")
	author, colleague := s.twoPeople()
	s.exec(`update orders set refund_id = null where id = 8`)
	author.repairs(exitPartial, "second-person", "--redo", "--yes")
	wantPhrases(t, colleague.want(exitPartial, s.args("--yes")...).out, "an earlier --redo has put 1 of these rows", "add --redo")
	author.want(exitPartial, s.args("--yes")...)

	author.prints("Recorded as right: 8", exitDone, s.args("--is-right", "8")...)
	colleague.repairs(exitDone, "", "--redo", "--yes")
	author.repairs(exitDone, "", "--redo", "--yes")
	author.repairs(exitDone, "", "--yes")
	s.wantSent(allRefunds, allMails)
	s.wantExported("account", "done done done done done done done redone called-right")
}

func TestP35_RepairFile_ASecondYesInheritsNoAcceptance(t *testing.T) {
	s := newCouponShop(t, `\(.content.id):\(.content.cents)`, `\(.content.email)`)
	author, colleague := s.twoPeople()
	accepts := []string{"--yes", "--accept", "doubt:equal-requests"}
	author.repairs(exitPartial, "second-person", accepts...)
	colleague.repairs(exitPartial, "doubt:equal-requests", "--yes")
	author.repairs(exitPartial, "second-person", "--yes")
	s.wantSent("", "")
	colleague.repairs(exitPartial, "runner", accepts...)
	author.repairs(exitDone, "", "--yes")
	s.wantGot("/refund", "k1 k1 k2 k2 k3 k3 k4 k4")
}

func TestP35_RepairFile_OnePersonLiftsNoFault(t *testing.T) {
	s := newCouponShop(t)
	s.bookWith("id", "update orders set cents = cents + 1 where id >= @id")
	author, colleague := s.twoPeople()
	accepts := []string{"--yes", "--accept", "fault:shared-rows", "--accept", "doubt:many-rows"}
	colleague.repairs(exitPartial, "second-person", "--yes")
	author.repairs(exitPartial, "fault:shared-rows", "--yes")
	author.repairs(exitPartial, "second-person", accepts...)
	s.wantCents("360")
	colleague.repairs(exitPartial, "runner", accepts...)
	author.repairs(exitDone, "", accepts...)
	s.wantCents("396")
}

func TestP25_RepairFile_ALeftOutStepStaysOutUnderANewName(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-kind", "coupon.mail")
	s.want(exitPartial, s.args("--yes")...)
	s.edit(`name = "mail"`, `name = "notice"`)
	for range 2 {
		s.repairs(exitPartial, "renamed-step", "--yes")
	}
	s.wantSent(allRefunds, "")
}
