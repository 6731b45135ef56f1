package incidents_test

import (
	"slices"
	"strconv"
	"strings"
)

// followAdvice repeats the repair or its undo, and does what each need says, until it is complete.
func (i *fileIncident) followAdvice(flags ...string) {
	const mostRounds = 10
	for range mostRounds {
		r := i.repair("", "coupon", append(slices.Clone(flags), "--yes")...)
		// A query that finds nothing, or an undo of a repair that was never planned, has no advice.
		if len(r.Needs) == 0 || r.needs("no-effects") {
			return
		}
		for _, n := range r.Needs {
			i.met = append(i.met, "need "+n.Kind)
			i.follow(n)
			// An undo of chosen rows names the other rows whose undo is open, and says to run --undo for those.
			if n.Kind == "unfinished" && slices.Contains(flags, "--order") {
				flags = append(orderFlags(n.Keys), flags...)
			}
			// A finished undo outdates the other advice about its rows. "--is-right" would then give up a row whose
			// read has failed, and no longer accept a partial undo.
			if n.Kind == "unfinished-undo" {
				break
			}
		}
	}
	i.fail("advice goes in a circle", "after %d rounds", mostRounds)
}

func orderFlags(ids []string) (flags []string) {
	for _, id := range ids {
		flags = append(flags, "--order", id)
	}
	return flags
}

func (i *fileIncident) follow(n need) {
	switch n.Kind {
	case "new-plan", "new-rows", "left-rows", "held-groups", "canary":
	case "unfinished":
		if n.Next != "" {
			i.command(strings.Fields(n.Next)[1:]...)
		}
	case "overtaken-rows", "open-undo":
	case "unread-rows":
		i.counter.endOutages()
	case "unfinished-undo":
		i.followAdvice(append(orderFlags(n.Keys), "--undo")...)
	case "unended-rows":
		i.followAdvice()
	case "refused":
		for _, key := range n.Keys {
			i.settleRefusal(key)
		}
	case "uncertain":
		for _, key := range n.Keys {
			i.settleDoubt(key)
		}
	case "late-rows", "partly-undone":
		var flags []string
		for _, id := range n.Keys {
			i.orderAt(id).wasNamed = true
			flags = append(flags, "--is-right", id)
		}
		i.repair("", "coupon", flags...)
	case "hidden-rows":
		i.answerHiddenRows(n)
	default:
		i.fail("unexpected need", "%+v", n)
	}
}

// answerHiddenRows expects only an order that support has refunded at the bank after an undo. Its mail was not undone,
// so the repair cannot rule out that the read skips the order for one of its own steps.
func (i *fileIncident) answerHiddenRows(n need) {
	for _, id := range n.Keys {
		o := i.orderAt(id)
		tellsOfOrder := func(mail []repayment) bool {
			return slices.ContainsFunc(mail, func(told repayment) bool { return told.ID == o.id })
		}
		if i.counter == nil || !o.wasPaidByHand || !slices.ContainsFunc(i.mailsTo(o.email), tellsOfOrder) {
			i.fail("false alarm", "order %s is not hidden by the repair", id)
		}
	}
	i.repair("", "coupon", flagsFor("--is-right", n.Keys)...)
}

// orderAt takes an order's id, or the key of one of its effects. It returns an empty order for a mail.
func (i *fileIncident) orderAt(key string) *order {
	text, _, _ := strings.Cut(key[strings.Index(key, "/")+1:], ":")
	if id, err := strconv.Atoi(text); err == nil && !strings.Contains(key, "#") {
		return i.orders[id-1]
	}
	return new(order)
}

func (i *fileIncident) settleRefusal(key string) {
	o := i.orderAt(key)
	if i.dice.IntN(3) == 0 {
		o.isGivenUp = true
		i.command("review", "discard", key, "--note", "the card is closed")
		return
	}
	i.bank.block(o.id, false)
	i.command("review", "resend", key, "--note", "the card works again")
}

// settleDoubt decides by what the bank has counted, and by what support has paid.
func (i *fileIncident) settleDoubt(key string) {
	decision := []string{"resend"}
	if id, wasAccepted := i.bank.accepted(i.sentKeyOf(key)); wasAccepted {
		decision = []string{"confirm", "--receipt", receiptOf(id)}
	} else if o := i.orderAt(key); o.wasPaidByHand || (i.unloaded[o.email] && !strings.HasSuffix(key, ".undo")) {
		o.isGivenUp = true
		decision = []string{"discard"}
	}
	i.command(slices.Concat([]string{"review", "decide", key}, decision, []string{"--force", "--note", "counted"})...)
}
