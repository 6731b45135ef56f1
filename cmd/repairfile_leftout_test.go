package cmd

import (
	"regexp"
	"strings"
	"testing"
)

func TestP25_RepairFile_LeftOut(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-order", "coupon/8")
	var next string
	for range 2 {
		next = s.repairs(exitPartial, "left-out=8 held-groups=k4", "--yes").Needs[0].Next
	}
	s.want(exitDone, strings.Fields(next)[1:]...)
	s.repairs(exitDone, "", "--yes")
	s.wantSent("1:10 2:20 3:30 4:40 5:50 6:60 7:70", "k1:30 k2:70 k3:110 k4:70")
}

func TestP25_RepairFile_LeftOut_OutlastsTheRedoOfAnotherRow(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-order", "coupon/8")
	s.repairs(exitPartial, "left-out=8 held-groups=k4", "--yes")
	// The new order has work too, so the approval of the redo covers only its own row.
	s.exec(`update orders set refund_id = null where id = 2; insert into orders (id, email, cents) values (9, 'k5', 90)`)
	s.run(s.args()...)
	s.want(exitPartial, s.args("--redo", "--order", "2", "--yes")...)
	s.run(s.args()...)
	s.prints("An approval has left out steps of 1: 8", exitPartial, s.args("--yes")...)
	s.wantSent("1:10 2:20 2:20 3:30 4:40 5:50 6:60 7:70 9:90", "k1:30 k2:70 k3:110 k5:90")
}

func TestP25_RepairFile_LeftOut_IsRedoneOnlyByName(t *testing.T) {
	s := newTwinShop(t)
	s.exec(`delete from orders where id > 2`)
	s.run(s.args()...)
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-order", "coupon/2")
	s.prints("--redo --order 2", exitPartial, s.args("--yes")...)
	s.prints("only if --order names it: 2", exitPartial, s.args("--redo", "--yes")...)
	s.wantSent("1:10", "")
	s.run(s.args("--redo", "--order", "2", "--yes")...)
	s.looksAndRepairs(exitDone, "")
	s.wantSent("1:10 2:20", "k1:30")
}

func TestP25_RepairFile_LeftOut_IsReadAgainBeforeItsResend(t *testing.T) {
	for name, story := range map[string]struct {
		byHandSQL, wantRefunds string
	}{
		"changed":     {`update orders set cents = 5 where id = 8`, strings.TrimSuffix(allRefunds, " 8:80")},
		"as approved": {`select`, allRefunds},
		"mended":      {`update orders set refund_id = 'by hand' where id = 8`, strings.TrimSuffix(allRefunds, " 8:80")},
	} {
		for when, isPlannedSince := range map[string]bool{"since the last plan": false, "before the last plan": true} {
			t.Run(name+" "+when, func(t *testing.T) {
				s := newCouponShop(t)
				s.repairs(exitDone, "")
				s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-order", "coupon/8")
				s.repairs(exitPartial, "left-out=8 held-groups=k4", "--yes")
				s.exec(story.byHandSQL)
				if isPlannedSince {
					s.run(s.args("--yes")...)
				}
				s.prints("released: 2", exitDone, "review", "resend", "--owed", "--all", "--reason", "left out", "--note", "owed")
				s.withFile().run("run", "--once")
				s.run(s.args("--yes")...)
				if name == "mended" {
					// The row's second step stays uncertain, which must not pass for the reason why the row has changed.
					s.want(exitDone, "review", "decide", keyOfStep(8, "refund"), "resend", "--note", "once more")
					s.run(s.args("--yes")...)
				}
				if got := s.got("/refund"); got != story.wantRefunds {
					t.Errorf("the provider has refunded %s", got)
				}
			})
		}
	}
}

// TestP25_RepairFile_LeftOut_AndChanged: only an amount that the reviewer has seen is paid.
func TestP25_RepairFile_LeftOut_AndChanged(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-order", "coupon/8")
	s.repairs(exitPartial, "left-out=8 held-groups=k4", "--yes")
	resend := func() {
		s.want(exitDone, "review", "decide", keyOfStep(8, "refund"), "resend", "--note", "as shown")
		s.want(exitDone, "review", "decide", keyOfStep(8, "note"), "resend", "--note", "as shown")
	}
	others := strings.TrimSuffix(allRefunds, " 8:80")

	s.exec(`update orders set cents = 5 where id = 8`)
	s.want(exitDone, "review", "resend", "--owed", "--all", "--reason", "left out", "--note", "owed")
	s.prints("(row 8 k4); cents 5", exitPartial, s.args("--yes")...)
	s.wantGot("/refund", others)

	resend()
	s.exec(`update orders set cents = 6 where id = 8`)
	s.prints("(row 8 k4); cents 6", exitPartial, s.args("--yes")...)
	s.wantGot("/refund", others)

	resend()
	s.run(s.args("--yes")...)
	s.looksAndRepairs(exitDone, "")
	s.wantSent(others+" 8:6", "k1:30 k2:70 k3:110 k4:76")
}

var adviceForLeftOutKind = regexp.MustCompile(`\$ reprise --config \S+ (replay approve .*)`)

// sendsLeftOutKind follows the advice of a repair that has a left-out step.
func (s *couponShop) sendsLeftOutKind() {
	s.t.Helper()
	said := s.want(exitPartial, s.args("--yes")...)
	advice := adviceForLeftOutKind.FindStringSubmatch(said.out + said.errout)
	if advice == nil {
		s.t.Fatalf("no advice:\n%s%s", said.out, said.errout)
	}
	s.withFile().want(exitDone, strings.Fields(advice[1])...)
	s.run(s.args("--yes")...)
	s.looksAndRepairs(exitDone, "")
}

func TestP25_RepairFile_LeftOut_AStepOfGroupsWithTheRows(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-kind", "coupon.mail")
	for range 2 {
		s.prints("An approval has left out steps of 4", exitPartial, s.args("--yes")...)
	}
	if said := s.want(exitPartial, s.args("--yes")...).out; strings.Contains(said, "discard") || strings.Contains(said, "again") {
		t.Errorf("some advice cannot work:\n%s", said)
	}
	s.wantSent(allRefunds, "")
	s.sendsLeftOutKind()
	s.wantRepaired()
}

func TestP25_RepairFile_LeftOut_AStepOfALaterRow(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`delete from orders where id > 2`)
	s.repairs(exitDone, "")
	s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--without-kind", "coupon.refund")
	s.want(exitPartial, s.args("--yes")...)
	s.want(exitDone, "review", "discard", "--owed", "--all", "--note", "paid by hand")
	s.exec(`insert into orders (id, email, cents) values (3, 'k2', 30)`)
	s.want(exitPartial, s.args()...)
	s.sendsLeftOutKind()
	s.wantSent("3:30", "k2:30")
}
