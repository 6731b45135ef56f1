package cmd

import (
	"net/http"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

const oneAtATime = "refused_statuses = [422]\nnot_sent_statuses = [429]\nconcurrency = 1"

func (s *couponShop) wantSequence(path, want string) {
	s.t.Helper()
	s.lock.Lock()
	defer s.lock.Unlock()
	if got := strings.Join(s.accepted[path], " "); got != want {
		s.t.Errorf("%s has got %q in that sequence, want %q", path, got, want)
	}
}

// TestP29_RepairFile_KeepsItsSequence: the sequence is changed after a first look, one row is put off twice, and one
// is refused.
func TestP29_RepairFile_KeepsItsSequence(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.edit("refused_statuses = [422]", oneAtATime, "order by id", "order by id desc")
	s.putOff("4:40", 2)
	s.answer("3:30", http.StatusUnprocessableEntity)
	s.repairs(exitPartial, "new-plan", "--yes")
	s.repairs(exitPartial, "refused="+keyOfStep(3, "refund")+" held-groups=k2", "--yes")
	s.wantSequence("/refund", "8:80 7:70 6:60 5:50 4:40 2:20 1:10")
	s.review("resend", "--all")
	s.prints("1 row would leave after later ones", exitDone, s.args()...)
}

func TestP29_RepairFile_SequenceOutlastsAKill(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", oneAtATime)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterCall + ":5"}
	s.want(-1, s.args("--yes", "--canary", "0")...)
	s.env = nil
	s.age()
	s.want(exitPartial, s.args("--yes")...)
	s.wantSequence("/refund", "1:10 2:20 3:30")
	s.decideByProvider()
	s.repairs(exitDone, "", "--yes")
	s.wantSequence("/refund", allRefunds)
}

func TestP29_RepairFile_RefusesAnotherSequence(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", oneAtATime)
	s.stopAfterCanary()
	s.edit("order by id", "order by id desc")
	for range 2 {
		s.repairs(exitPartial, "out-of-sequence", "--yes")
	}
	s.edit(" desc", "")
	s.looksAndRepairs(exitDone, "")
	s.wantSequence("/refund", allRefunds)
}

// newChargeShop has refunded each charge but the fourth, which was refused.
func newChargeShop(t *testing.T) *couponShop {
	t.Helper()
	s := newCouponShop(t)
	s.write(`rows = "select id, id as charge, email, cents from orders where id < 7"
		[[step]]
		name = "refund"
		per = "charge"
		url = "URL/refund"
		request = '{body: "\(.content.charge):\(.content.rows[0].cents)"}'
		refused_statuses = [422]
		` + couponFile[strings.LastIndex(couponFile, "[[step]]"):])
	s.answer("4:40", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	return s
}

func TestP29_RepairFile_GroupsWaitForEarlierGroups(t *testing.T) {
	s := newChargeShop(t)
	s.wantSent("1:10 2:20 3:30 5:50 6:60", "k1:30 k3:110")
	s.review("discard", "--all")
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", "k1:30 k2:30 k3:110")
	s.wantExported("account", "done done done given-up done done")
}

// TestP29_RepairFile_GroupFollowsOneThatWrote: the first group takes the rows out of the query, and the second is owed.
func TestP29_RepairFile_GroupFollowsOneThatWrote(t *testing.T) {
	s := newCouponShop(t)
	s.write(`rows = "select id, id as charge, email, cents from orders where refund_id is null"
		[[step]]
		name = "note"
		per = "charge"
		statement = "update orders set refund_id = 'x' where id = @charge"
		` + couponFile[strings.LastIndex(couponFile, "[[step]]"):])
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", allMails)
}

// TestP20_RepairFile_LowRateOfALaterStep: each partition waits longer for its call than the turn of its queue lasts. If
// such calls were dropped, the run would never end.
func TestP20_RepairFile_LowRateOfALaterStep(t *testing.T) {
	s := newCouponShop(t, "is null", "is null and id < 7", `name = "note"`, `name = "text"
		url = "URL/text"
		request = '{body: "\(.content.id)"}'
		rate = 0.6
		[[step]]
		name = "note"`)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantGot("/text", "1 2 3 4 5 6")
}
