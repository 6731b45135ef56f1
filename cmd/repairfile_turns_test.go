package cmd

import (
	"net/http"
	"strings"
	"testing"
)

// twoPeople is a shop whose repair needs two operators, and a runner that sends for them.
type twoPeople struct {
	*couponShop
	ana, bob *couponShop
	runner   *site
	// flagsOf has what each of the two adds to the command.
	flagsOf map[*couponShop][]string
}

func newTwoPeople(t *testing.T) *twoPeople {
	t.Helper()
	s := newCouponShop(t)
	as := s.withFile().withRoles()
	pair := &twoPeople{couponShop: s, ana: s.as(as("operator")), bob: s.as(as("operator")), runner: as("runner")}
	pair.ana.config = s.config
	pair.bob.config = s.config
	return pair
}

func (p *twoPeople) needTwo() {
	p.t.Helper()
	if rule := p.want(exitDone, "four-eyes", "on", "apply").out; !strings.HasPrefix(rule, "apply ") {
		p.t.Errorf("the rule is not named as it was typed: %s", rule)
	}
}

// takeTurns lets both agree in turn until the repair is complete. One run may ask for the second person, and the next
// one too, because that person may find the canary unplanned. A third in a row has nothing new to ask for.
func (p *twoPeople) takeTurns(first, second *couponShop) {
	p.t.Helper()
	const mostTurns = 16
	handOvers := 0
	for range mostTurns {
		ended := first.run(append(p.args("--yes", "--json"), p.flagsOf[first]...)...)
		if ended.code == exitDone {
			p.wantRepaired()
			return
		}
		switch needs := decode[repaired](p.t, ended.out).Needs; needs[len(needs)-1].Kind {
		case "second-person":
			handOvers++
		case "runner":
			handOvers = 0
			p.runner.run("run", "--once")
		}
		if handOvers > 2 {
			p.t.Fatalf("each of the two waits for the other:\n%s", ended.out)
		}
		first, second = second, first
	}
	p.t.Fatalf("the repair is not complete after %d turns", mostTurns)
}

func TestP14_RepairFile_TwoPeopleNeverWaitForEachOther(t *testing.T) {
	t.Parallel()
	t.Run("after a plan from before the rule", func(t *testing.T) {
		p := newTwoPeople(t)
		p.ana.repairs(exitDone, "")
		p.needTwo()
		p.takeTurns(p.bob, p.ana)
	})
	t.Run("after a plan that was not the one shown", func(t *testing.T) {
		p := newTwoPeople(t)
		p.needTwo()
		p.ana.repairs(exitPartial, "second-person")
		p.edit("refund_id is null", "refund_id is null and id > 0")
		p.ana.repairs(exitPartial, "new-plan", "--yes")
		p.takeTurns(p.bob, p.ana)
	})
	t.Run("after both have looked", func(t *testing.T) {
		p := newTwoPeople(t)
		p.needTwo()
		p.ana.repairs(exitPartial, "second-person")
		p.bob.run(p.args()...)
		p.takeTurns(p.ana, p.bob)
	})
	for _, sizes := range [][2]string{{"6", "1"}, {"1", "6"}, {"0", "3"}, {"3", "0"}, {"20", "3"}} {
		t.Run("with canaries of "+sizes[0]+" and "+sizes[1], func(t *testing.T) {
			skipUnlessDrawn(t, sizes[0] == "6")
			p := newTwoPeople(t)
			p.needTwo()
			p.flagsOf = map[*couponShop][]string{p.ana: {"--canary", sizes[0]}, p.bob: {"--canary", sizes[1]}}
			p.takeTurns(p.ana, p.bob)
		})
	}
	t.Run("after the canary's rows have left the query for a while", func(t *testing.T) {
		p := newTwoPeople(t)
		p.needTwo()
		p.ana.repairs(exitPartial, "second-person")
		p.exec(`update orders set refund_id = 'by hand' where id <= 3`)
		p.run(p.args("--yes")...)
		p.wantSent("", "")
		p.exec(`update orders set refund_id = null`)
		p.takeTurns(p.bob, p.ana)
	})
	t.Run("after the resend of a refused canary", func(t *testing.T) {
		p := newTwoPeople(t)
		p.needTwo()
		canary := []string{"1:10", "2:20", "3:30"}
		for _, refund := range canary {
			p.answer(refund, http.StatusUnprocessableEntity)
		}
		p.ana.repairs(exitPartial, "second-person", "--yes")
		p.bob.repairs(exitPartial, "runner", "--yes")
		p.runner.run("run", "--once")
		for i, refund := range canary {
			p.answer(refund, http.StatusOK)
			p.review("resend", keyOfStep(i+1, "refund"))
		}
		p.takeTurns(p.bob, p.ana)
	})
}

// The author of a plan may approve the canary that a colleague has asked for, but never the plan itself.
func TestP14_RepairFile_AuthorApprovesOnlyAColleaguesCanary(t *testing.T) {
	p := newTwoPeople(t)
	p.needTwo()
	p.repairs(exitPartial, "second-person", "--canary", "6")
	p.bob.repairs(exitPartial, "second-person", "--yes", "--canary", "2")
	p.wantSent("", "")
	shown := p.repairsAtTerminal(exitPartial, "y", p.args("--canary", "6")...)
	wantPhrases(t, shown, "a canary of 2 of the 8", "This needs two people")
	p.wantSent("1:10 2:20", "")
	shown = p.want(exitPartial, p.args("--yes", "--canary", "0")...).out
	wantPhrases(t, shown, "== Canary", "re_1", "This needs two people")
	p.wantSent("1:10 2:20", "")
	p.bob.repairs(exitPartial, "runner", "--yes")
	wantPhrases(t, p.want(exitPartial, p.args()...).out, "is approved by", "and has not begun")
	p.runner.run("run", "--once")
	p.takeTurns(p.bob, p.ana)
}

func TestP14_RepairFile_WithdrawnPlanIsNoApproval(t *testing.T) {
	p := newTwoPeople(t)
	p.needTwo()
	p.bob.repairs(exitPartial, "second-person")
	wantPhrases(t, p.bob.want(exitDone, "replay", "list").out, "coupon.rows-1", "coupon.rows.canary-1")
	p.bob.want(exitDone, "replay", "delete", "coupon.rows-1")
	p.bob.want(exitDone, "replay", "delete", "coupon.rows.canary-1")
	for range 2 {
		p.want(exitPartial, p.args("--yes")...)
	}
	p.wantSent("", "")
	p.takeTurns(p.bob, p.ana)
}

// A colleague who has looked at an earlier plan has not asked for a canary of this one.
func TestP14_RepairFile_CanaryOfAnEarlierPlanIsNoApproval(t *testing.T) {
	p := newTwoPeople(t)
	p.needTwo()
	p.bob.repairs(exitPartial, "second-person")
	p.repairs(exitPartial, "second-person")
	p.repairs(exitPartial, "second-person", "--yes")
	p.wantSent("", "")
}
