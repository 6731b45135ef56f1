package incidents_test

import (
	"fmt"
	"slices"
)

// step is something that the team may do during a repair.
type step struct {
	name       string
	isPossible func(*incident) bool
	play       func(*incident)
}

func always(*incident) bool { return true }

func hasUntouched(i *incident) bool { return len(i.untouched()) > 1 }

// A person approves by hand only while no apply is running, because the two would overlap.
func mayApprove(i *incident) bool { return hasUntouched(i) && !i.hasRunningApply }

var steps = []step{
	{"say yes", always, func(i *incident) { i.repair("--yes") }},
	{"follow the advice once", always, func(i *incident) { i.follow(i.repair("--yes")) }},
	{"send a canary", mayApprove, func(i *incident) { i.sendCanary() }},
	{"a canary shows a wrong statement", mayApprove, (*incident).sendWrongStatement},
	{"a canary shows a wrong amount", mayApprove, (*incident).sendWrongAmount},
	{"support pays one by hand", mayApprove, (*incident).leaveOneOut},
	{"a joined table is reloaded", hasUntouched, (*incident).reloadPhones},
	{"a customer leaves", hasUntouched, (*incident).loseCustomer},
	{"a second bug edits a bill", always, (*incident).editBill},
	{"a lost bill is put back", always, (*incident).putBillBack},
	{"the query is edited", always, func(i *incident) { i.edit(func(c *code) { c.edition++ }) }},
	{"one is refused", hasUntouched, (*incident).refuseOne},
	{"a resend meets another host", hasUntouched, (*incident).resendBesideOtherHost},
	{"the process is killed", hasUntouched, (*incident).kill},
	{"a pass runs", always, func(i *incident) { i.runOtherHost() }},
	{"a colleague looks", always, (*incident).colleagueLooks},
	{"a colleague repairs two days", always, (*incident).colleagueRepairs},
	{"the source is renamed", func(i *incident) bool { return !i.code.mendsBills }, (*incident).renameSource},
	{"old data is purged", always, (*incident).purge},
	{"a customer is erased", hasUntouched, (*incident).erase},
}

func (i *incident) drawStep() step {
	for {
		if drawn := drawFrom(i, steps); drawn.isPossible(i) {
			return drawn
		}
	}
}

// approve looks at the plan, and carries it out by hand with some flags. It reports false if there is none to approve.
func (i *incident) approve(flags ...string) bool {
	shown := i.repair()
	if shown.Outcome != "planned" {
		return false
	}
	for _, key := range shown.Plan.LeftOut.Orders {
		flags = append(flags, "--without-order", key)
	}
	id := shown.Plan.Simulation.ID
	i.command(append([]string{"replay", "approve", id, "--id", "by-hand-" + id}, flags...)...)
	i.command("replay", "run", "by-hand-"+id)
	return true
}

func (i *incident) sendCanary() { i.approve("--limit-effects", fmt.Sprint(1+i.dice.IntN(3))) }

func (i *incident) sendWrongStatement() {
	i.edit(func(c *code) { c.hasWrongSign = true })
	i.sendCanary()
	i.edit(func(c *code) { c.hasWrongSign = false })
}

func (i *incident) sendWrongAmount() {
	i.edit(func(c *code) { c.surplus = 7 })
	i.sendCanary()
	i.edit(func(c *code) { c.surplus = 0 })
}

func (i *incident) leaveOneOut() {
	c := drawFrom(i, i.untouched())
	if i.approve("--without-order", c.eventKey(), "--limit-effects", fmt.Sprint(2*i.dice.IntN(2))) {
		i.say("  support pays %s", c.account())
		c.wasPaidByHand = true
		c.forgoesText = true
		i.exec(`update accounts set balance = balance - $2 where id = $1`, c.account(), c.overcharge)
	}
}

// reloadPhones hides customers that a plan has shown. The team notices the reload as soon as it reads another plan.
func (i *incident) reloadPhones() {
	i.repair()
	var hidden []*customer
	for _, c := range i.customers {
		if !c.isLate && !c.hasLeft && !i.oneIn(3) {
			hidden = append(hidden, c)
			i.exec(`delete from phones where account = $1`, c.account())
			i.say("  %s has no phone", c.account())
		}
	}
	if !i.repair("--yes").needs("new-plan") && i.oneIn(2) {
		i.repair("--yes")
	}
	for _, c := range hidden {
		i.exec(`insert into phones values ($1, $2)`, c.account(), c.phone())
	}
}

func (i *incident) loseCustomer() {
	i.repair()
	c := drawFrom(i, i.untouched())
	i.say("  %s leaves", c.account())
	c.hasLeft = true
	c.forgoesRefund = true
	c.forgoesText = true
	i.exec(`delete from phones where account = $1`, c.account())
}

func (i *incident) editBill() {
	i.repair()
	c := i.customers[len(i.customers)-1]
	if untouched := i.untouched(); len(untouched) > 0 && !i.hasRunningApply && i.oneIn(2) {
		c = drawFrom(i, untouched)
	} else if c.overcharge > 0 {
		return
	}
	i.say("  %s is overcharged by 500", c.account())
	c.isLate = true
	i.overcharge(c, 500)
	i.follow(i.repair("--yes"))
}

// putBillBack adds an overcharged bill with an id below all that the source has read.
func (i *incident) putBillBack() {
	i.repair()
	c := &customer{bill: i.customers[0].bill - 1, isLate: true}
	i.say("  the bill of %s is back", c.account())
	i.customers = slices.Insert(i.customers, 0, c)
	i.exec(`with account as (insert into accounts values ($1, $4, 0, false)), phone as (insert into phones values ($1, $2))
		insert into bills values ($5, $1, $4, $4, $3::text::timestamptz)`,
		c.account(), c.phone(), dayOfBug(0)+" 07:00Z", rightBalance, c.bill)
	i.overcharge(c, 70)
	i.follow(i.repair("--yes"))
}

func (i *incident) refuseOne() {
	c := drawFrom(i, i.untouched())
	if i.code.sendsTexts && i.oneIn(2) {
		i.say("  the provider blocks %s", c.account())
		i.provider.block(c.phone(), true)
	} else {
		i.say("  %s is frozen", c.account())
		i.exec(`update accounts set frozen = true where id = $1`, c.account())
	}
	i.repair("--yes", "--canary", fmt.Sprint(3*i.dice.IntN(2)))
}

func (i *incident) removeCauses() {
	i.exec(`update accounts set frozen = false`)
	for _, c := range i.customers {
		i.provider.block(c.phone(), false)
	}
}

func (i *incident) resendBesideOtherHost() {
	if i.oneIn(2) && mayApprove(i) {
		i.exec(`update accounts set frozen = true`)
		i.sendWrongAmount()
	} else {
		i.refuseOne()
	}
	i.removeCauses()
	i.command("review", "resend", "--all", "--note", "the cause is gone")
	i.runOtherHost()
}

// runOtherHost sweeps with the nightly configuration, or with the repair's own from before its last edit.
func (i *incident) runOtherHost() {
	config := drawFrom(i, []string{
		nightlyConfig("nightly", i.provider.url), nightlyConfig("bills", i.provider.url), i.formerCode.config(i.provider.url),
	})
	args := []string{"sweep"}
	if !i.hasRunningApply && i.oneIn(2) {
		args = []string{"run", "--once"}
	}
	i.commandAs(call{config: config, args: args})
}

func (i *incident) kill() {
	killed := i.repairCall("--yes")
	killed.killedAt = drawFrom(i, []string{
		"after-plan", "after-plan:2", "after-reserve", "after-call", "after-record:2", "before-checkpoint:2",
		"after-checkpoint:2", "before-conclude", "before-conclude:2",
	})
	i.say("  killed at %s", killed.killedAt)
	if i.repairAs(killed).exitCode != exitKilled {
		return
	}
	i.hasRunningApply = true
	// The team comes back when the leases of the dead process have run out.
	i.exec(`set session_replication_role = replica;
		update efeito_aplicado set reservada_ate = now() - interval '1 minute', quarentena_ate = now() - interval '1 minute'
		where estado = 'reservado' and not livre;
		reset session_replication_role`)
}

func (i *incident) colleagueLooks() {
	const cancelledSQL = `select count(*) from reprocessamento where modo = 'aplicar' and estado = 'cancelado'`
	var before, after int
	must(i.t, i.database.QueryRow(i.t.Context(), cancelledSQL).Scan(&before))
	theirs := i.code
	theirs.edition = -1
	i.repairAs(call{config: theirs.config(i.provider.url), args: i.repairCall().args})
	must(i.t, i.database.QueryRow(i.t.Context(), cancelledSQL).Scan(&after))
	if after > before {
		i.fail("a look has cancelled", "%d applies", after-before)
	}
}

func (i *incident) colleagueRepairs() {
	if !i.hasRunningApply {
		i.repair("--yes", "--to", dayOfBug(2))
	}
}

func (i *incident) renameSource() {
	wasRefunded := func(c *customer) bool { return !c.hasLeft && !c.forgoesRefund && i.accountOf(c).bookings > 0 }
	if mayApprove(i) {
		i.sendCanary()
	}
	if slices.ContainsFunc(i.customers, wasRefunded) {
		i.edit(func(c *code) { c.source = "october" })
		i.repair("--yes")
		i.repair("--yes")
		i.edit(func(c *code) { c.source = "bills" })
	}
}

// purge removes the lists of the replays that have ended. The bills are too young for it.
func (i *incident) purge() {
	i.exec(`set session_replication_role = replica;
		update reprocessamento set terminado_em = terminado_em - interval '40 days',
			planejado_em = planejado_em - interval '40 days';
		reset session_replication_role`)
	i.command("purge", "--older-than", "30d", "--apply")
}

func (i *incident) erase() {
	i.repair()
	c := drawFrom(i, i.untouched())
	if exitCode, _ := i.run(i.callOf("purge", "--key", c.eventKey(), "--apply")); exitCode == 0 {
		c.forgoesRefund = true
		c.forgoesText = true
	}
}
