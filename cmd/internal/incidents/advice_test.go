package incidents_test

import (
	"encoding/json"
	"slices"
	"strings"
)

// mostRounds is how often a person repeats a repair before the advice counts as a circle.
const mostRounds = 14

// followAdviceToTheEnd repeats the repair and does what it says, until it is complete.
func (i *incident) followAdviceToTheEnd() {
	for range mostRounds {
		said := i.repair("--yes")
		if said.exitCode == exitDone {
			i.requireQuietStatus()
			return
		}
		i.follow(said)
	}
	i.fail("advice in a circle", "the repair is not complete after %d rounds", mostRounds)
}

func (i *incident) requireQuietStatus() {
	var status struct{ Needs []struct{ Kind, What string } }
	must(i.t, json.Unmarshal([]byte(i.command("status", "--json")), &status))
	for _, finding := range status.Needs {
		// Other findings about settings may name a process that was killed a moment ago.
		waitsForHost := finding.Kind == "settings" && strings.Contains(finding.What, "wait for a host")
		if waitsForHost || slices.Contains([]string{"owed", "refused", "uncertain"}, finding.Kind) {
			i.fail("false alarm", "%s", finding.What)
		}
	}
}

// follow does what a repair has said.
func (i *incident) follow(said report) {
	for _, n := range said.Needs {
		i.met = append(i.met, "need: "+n.Kind)
		switch n.Kind {
		case "new-plan", "canary", "unfinished", "failed-events", "resend", "proof":
			// These say to run the same command again.
		case "refused":
			i.settleRefused(n)
		case "uncertain":
			i.settleUncertain()
		case "owed":
			i.settleOwed(n, said)
		case "left-out":
			i.command("review", "discard", "--owed", "--all", "--reason", "excluido", "--note", "support has paid")
		case "other-statement":
			i.mendByHand(n)
		case "drifting-handler", "no-effects":
			i.stopReadingWhatChanges()
		case "unarchived-rows":
			i.command(strings.Fields(n.Next)[1:]...)
		case "stale-rows", "outdated-rows":
			i.readTodaysRows()
		case "uncorrected", "simulation", "reversal":
			i.correct(n)
		default:
			i.fail("no advice to follow", "%s", n.Kind)
		}
	}
}

func (i *incident) readsWhatItChanges() bool { return i.code.reads == readsTable && i.code.mendsBills }

func (i *incident) stopReadingWhatChanges() {
	if !i.readsWhatItChanges() {
		return
	}
	reads := readsPayload
	if slices.ContainsFunc(i.customers, func(c *customer) bool { return c.isLate }) {
		reads = readsList
	}
	i.edit(func(c *code) { c.reads = reads })
}

func (i *incident) readTodaysRows() {
	if i.code.reads != readsPayload {
		return
	}
	i.edit(func(c *code) {
		c.reads = readsTable
		if c.mendsBills {
			c.reads = readsList
		}
	})
}

// correct first gives the refund a correction "as for the text", and a statement of its own once that is refused.
func (i *incident) correct(n need) {
	switch {
	case i.readsWhatItChanges():
		i.stopReadingWhatChanges()
	case n.Kind == "reversal":
		i.command(strings.Fields(n.Next)[1:]...)
	case n.Kind == "uncorrected" && i.code.correctingProvider == "":
		i.edit(func(c *code) { c.correctingProvider = drawFrom(i, []string{"books", "differences"}) })
	case n.Kind == "simulation" && i.code.correctingProvider == "books":
		i.edit(func(c *code) { c.correctingProvider = "differences" })
	}
}

func (i *incident) settleRefused(n need) {
	i.removeCauses()
	for _, key := range i.listed(strings.Fields(n.Next)[1:]...) {
		c, kind := i.customerOf(key)
		isGivenUp := c.hasLeft || c.wasPaidByHand || (kind == "refund" && c.forgoesRefund)
		if strings.Contains(kind, "-fix") || (!isGivenUp && !i.oneIn(4)) {
			i.command("review", "resend", key, "--note", "the cause is gone")
			continue
		}
		i.command("review", "discard", key, "--note", "given up")
		c.forgoesRefund = c.forgoesRefund || kind == "refund"
		c.forgoesText = c.forgoesText || kind == "sms" || i.code.isChained
	}
}

// settleUncertain asks the provider. A statement is never uncertain.
func (i *incident) settleUncertain() {
	for _, key := range i.listed("effects", "--outcome", "uncertain") {
		c, _ := i.customerOf(key)
		verdict := "resend"
		if slices.ContainsFunc(i.provider.textsTo(c.phone()), func(t sentText) bool { return t.effectKey == key }) {
			verdict = "confirm"
		} else if c.hasLeft {
			verdict = "discard"
		}
		i.command("review", "decide", key, verdict, "--note", "asked the provider", "--force")
	}
}

// settleOwed gives up what is no longer owed. For the rest it mends the query, or the tables are whole again by now.
func (i *incident) settleOwed(n need, said report) {
	for _, key := range n.Keys {
		if c, _ := i.customerOf(key); c.hasLeft || c.wasPaidByHand {
			i.command("review", "discard", key, "--note", "no longer owed")
		}
	}
	if !said.needs("drifting-handler") {
		i.stopReadingWhatChanges()
	}
}

// mendByHand turns each booking that had the wrong sign into a refund of the same amount.
func (i *incident) mendByHand(n need) {
	for _, key := range n.Keys {
		if c, kind := i.customerOf(key); kind == "refund" && i.accountOf(c).balance > rightBalance+c.overcharge {
			i.exec(`update accounts set balance = 2 * $2 - balance where id = $1`, c.account(), rightBalance+c.overcharge)
		}
	}
	i.command(strings.Fields(n.Next)[1:]...)
}
