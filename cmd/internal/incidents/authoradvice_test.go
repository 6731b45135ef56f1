package incidents_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// followAdvice repeats the repair, and does what it says. It reports whether the repair has ended. It has not if it
// would repeat the steps of another name, for which the advice is to go back to that name.
func (i *authorIncident) followAdvice() (hasEnded bool) {
	const mostRounds = 16
	said := i.repair("", "--yes")
	for range mostRounds {
		if len(said.Needs) == 0 || (said.needs("no-effects") && !said.needs("owed")) {
			return true
		}
		if slices.ContainsFunc(said.Needs, repeatsRows) {
			i.met = append(i.met, "need equal-step")
			return false
		}
		var answered authorReport
		if hasDecided := i.settle(said); !hasDecided {
			answered = i.answer(said)
		}
		if answered.Outcome != "" && answered.exitCode == exitDone {
			return true
		}
		said = i.repair("", "--yes")
	}
	i.fail("advice goes in a circle", "after %d rounds", mostRounds)
	return false
}

func repeatsRows(n need) bool { return n.Kind == "equal-step" && !strings.Contains(n.Next, ".groups-") }

// hasLostItsResend is true for an order that was paid by hand before the resend of its refused refund could leave. The
// steps that waited behind that refund were approved, so a person must give them up.
func (p *purchase) hasLostItsResend() bool {
	return p.wasResent && p.wasPaidByHand && len(p.refunds) == 0
}

// settle follows the needs that are about effects and applies. It reports whether that may change which rows are named.
func (i *authorIncident) settle(said authorReport) (hasDecided bool) {
	for _, n := range said.Needs {
		i.met = append(i.met, "need "+n.Kind)
		next := strings.Fields(n.Next)
		switch n.Kind {
		case "new-plan", "new-rows", "left-rows", "held-groups", "canary", "overtaken-rows", "unended-rows":
		case "earlier-file", "returned-rows", "hidden-rows", "erased-rows":
		case "other-values", "late-rows", "partly-undone", "redo-before-resend":
		case "unfinished", "other-statement":
			if n.Next != "" {
				i.command(next[1:]...)
			}
		case "equal-step":
			// The customer has had a mail from another name, but about other orders.
			if !repeatsRows(n) {
				i.approve(next[len(next)-1])
			}
		case "owed", "no-effects":
			for _, key := range n.Keys {
				if !said.needs("no-effects") && !i.purchaseAt(key).hasLostItsResend() {
					i.fail("unknown need", "%s is owed", key)
				}
				i.command("review", "discard", "--owed", key, "--note", "it was repaired in another way")
			}
		case "simulation":
			if !slices.Contains(next, "approve") {
				i.fail("unexpected need", "%+v", n)
			}
			// The advice may offer to leave rows out. No step of this file pays in place of another.
			if !hasDecided {
				i.approve(next[slices.Index(next, "approve")+1])
			}
		case "open-undo":
			if len(said.Needs) == 1 {
				i.fail("nothing named", "%+v", n)
			}
		case "out-of-sequence":
			i.hasWaivedSequence = true
			i.approve(next[len(next)-1])
		case "unfinished-undo":
			if !hasDecided {
				i.carryOut("", append(flagsFor("--order", n.Keys), "--undo")...)
			}
			hasDecided = true
		case "refused":
			for _, key := range n.Keys {
				i.settleRefusal(key, n)
			}
			hasDecided = true
		case "uncertain":
			for _, key := range n.Keys {
				i.settleDoubt(key, said)
			}
			hasDecided = true
		default:
			i.fail("unexpected need", "%+v", n)
		}
	}
	return hasDecided
}

func flagsFor(flag string, ids []string) (flags []string) {
	for _, id := range ids {
		flags = append(flags, flag, id)
	}
	return flags
}

// answer draws one of the advised answers for each named row. It returns the last proof, if it ends with one.
func (i *authorIncident) answer(said authorReport) (proof authorReport) {
	kindsByID := map[string][]string{}
	for _, n := range said.Needs {
		if _, isAboutRows := answersByKind[n.Kind]; isAboutRows {
			for _, id := range n.Keys {
				kindsByID[id] = append(kindsByID[id], n.Kind)
			}
		}
	}
	idsByAnswer := map[string][]string{}
	// One preference for all rows keeps the commands few.
	preference := i.dice.IntN(6)
	for _, id := range slices.Sorted(maps.Keys(kindsByID)) {
		possible := i.possibleAnswers(i.purchaseAt(id), kindsByID[id], said)
		answer := possible[preference%len(possible)]
		if i.oneIn(5) {
			answer = "--is-right"
		}
		idsByAnswer[answer] = append(idsByAnswer[answer], id)
		i.met = append(i.met, "answer "+answer)
	}
	if ids := idsByAnswer["--is-right"]; ids != nil {
		for _, id := range ids {
			i.purchaseAt(id).callRight(kindsByID[id], i.present.meaning)
		}
		proof = i.repair("", flagsFor("--is-right", ids)...)
	}
	// An undo may bring a twin back into the query, so the rows to redo wait for the next proof.
	if ids := idsByAnswer["--undo"]; ids != nil {
		i.carryOut(i.drawRareKill(), append(i.selection(ids), "--undo")...)
		return authorReport{}
	}
	if ids := idsByAnswer["--redo"]; ids != nil {
		return i.redo(ids, kindsByID)
	}
	return proof
}

// answersByKind has the answers to each need that names rows, beside --is-right.
var answersByKind = map[string][]string{
	"earlier-file":  {"--undo", "--redo"},
	"other-values":  {"--undo", "--redo"},
	"returned-rows": {"--redo"},
	"hidden-rows":   {"--redo"},
	"erased-rows":   {"--redo"},
	"late-rows":     nil,
	"partly-undone": nil,
}

func (i *authorIncident) possibleAnswers(p *purchase, kinds []string, said authorReport) (possible []string) {
	// After an edit of the column a hidden row may have a wrong amount, so its redo has to be offered.
	hasUsablePlan := slices.Contains(kinds, "hidden-rows") && (!i.hasEditedColumn || said.offersRedo(p))
	isPossible := map[string]bool{
		"--undo": (i.layout.reversesRefunds || len(p.refunds)+len(p.formerRefunds) == 0) && !p.isBeingUndone,
		"--redo": i.hasFlag("--redo") && (i.finds(i.present.meaning, p) || hasUsablePlan),
	}
	for _, kind := range kinds {
		for _, answer := range answersByKind[kind] {
			// A redo is never advised for an earlier file, whose steps it leaves standing. A person tries it only once,
			// and not on a row that is undone in part.
			wasTried := answer == "--redo" && kind == "earlier-file" && (p.wasRedone || p.isBeingUndone)
			if isPossible[answer] && !wasTried && !i.isTaken(p) && !slices.Contains(kinds, "partly-undone") {
				possible = append(possible, answer)
			}
		}
	}
	if possible == nil {
		return []string{"--is-right"}
	}
	return possible
}

// isTaken reports whether support has paid an order, or another name has taken it over. Nobody asks for its refund.
func (i *authorIncident) isTaken(p *purchase) bool {
	return p.wasPaidByHand || (p.owner != "" && p.owner != i.present.name)
}

func (i *authorIncident) selection(ids []string) []string {
	if i.oneIn(4) && i.hasFlag("--where") {
		return []string{"--where", "id in (" + strings.Join(ids, ",") + ")"}
	}
	return flagsFor("--order", ids)
}

// redo leaves the selection out now and then, if the command takes just these rows by itself.
func (i *authorIncident) redo(ids []string, kindsByID map[string][]string) authorReport {
	needsSelection := len(ids) < len(kindsByID) || i.oneIn(2)
	for _, id := range ids {
		i.purchaseAt(id).askForRedo()
		isTakenAnyway := func(kind string) bool { return slices.Equal(answersByKind[kind], []string{"--redo"}) }
		needsSelection = needsSelection || !slices.ContainsFunc(kindsByID[id], isTakenAnyway)
	}
	flags := []string{"--redo"}
	if needsSelection {
		flags = append(flags, i.selection(ids)...)
	}
	return i.carryOut(i.drawRareKill(), flags...)
}

// carryOut repeats an undo or a redo while it stops at something that is settled by repeating it. After a kill the
// person may turn to the repair itself instead.
func (i *authorIncident) carryOut(killedAt string, flags ...string) (said authorReport) {
	const mostRounds = 8
	flags = append(slices.Clone(flags), "--yes")
	for range mostRounds {
		said = i.repair(killedAt, flags...)
		killedAt = ""
		if said.exitCode == exitKilled && i.oneIn(2) {
			return said
		}
		isCancellable := func(n need) bool { return n.Kind == "unfinished" && n.Next != "" }
		goesOn := said.exitCode == exitKilled || slices.ContainsFunc(said.Needs, isCancellable) ||
			slices.ContainsFunc([]string{"new-plan", "out-of-sequence", "canary", "uncertain", "refused"}, said.needs)
		if !goesOn {
			return said
		}
		// A half-done undo of other rows is left to the repair's own advice.
		said.Needs = slices.DeleteFunc(said.Needs, func(n need) bool { return n.Kind == "unfinished-undo" })
		i.settle(said)
	}
	i.fail("advice goes in a circle", "%s, after %d rounds", strings.Join(flags, " "), mostRounds)
	return said
}

// settleRefusal takes the advised command, or now and then gives the step up. A first resend may be overtaken by what
// happens after the advice, but a step that comes back twice without having reached the bank was advised in vain.
func (i *authorIncident) settleRefusal(key string, advice need) {
	const mostResends = 2
	p := i.purchaseAt(key)
	needsRedo := strings.Contains(advice.Next, "--redo")
	switch {
	case i.oneIn(5), strings.Contains(advice.Next, "review discard"), needsRedo && i.isTaken(p):
		i.discard(p, "review", "discard", key, "--note", "the card is closed")
	case needsRedo:
		i.redoHiddenRow(p)
	case i.advisedResends[key] == mostResends:
		i.fail("advice fails", "%s was resent %d times, and has not left", key, mostResends)
	default:
		i.advisedResends[key]++
		i.resend(key, i.oneIn(3))
	}
}

// redoHiddenRow leaves what that run names to the next round of advice.
func (i *authorIncident) redoHiddenRow(p *purchase) {
	i.met = append(i.met, "answer --redo before a resend")
	p.askForRedo()
	i.repair("", "--redo", "--order", fmt.Sprint(p.id), "--yes")
}

func (i *authorIncident) discard(p *purchase, args ...string) {
	p.refusedKey = ""
	p.mayStayUnpaid = true
	i.command(args...)
}

// resend mostly gives a row that has begun the amount that support has corrected. Otherwise the planned one is owed.
func (i *authorIncident) resend(key string, namesFile bool) {
	p := i.purchaseAt(key)
	p.refusedKey = ""
	p.wasResent = true
	i.books.block(p.id, false)
	args := []string{"review", "resend", key, "--note", "the card works again"}
	if p.plannedCents != 0 && !p.wasBack && !i.oneIn(4) {
		i.met = append(i.met, "answer --set")
		p.plannedCents = 0
		p.setValue = i.present.columnOf(p, p.cents)
		p.ranUnder = append(p.ranUnder, i.present.meaning)
		p.mayLackMail = p.mayLackMail || len(p.toldCents) > 0
		// A build without that flag leaves a person only the plain resend, and is judged by what that pays.
		if i.hasFlag("--set") {
			args = append(args, "--set", fmt.Sprint("cents=", p.setValue))
		}
	}
	if namesFile {
		args = append([]string{"--config", i.write(i.present)}, args...)
	}
	i.requireResent(p, key, i.attempt(args...))
}

// requireResent accepts that a resend is turned down if another name may have done the step.
func (i *authorIncident) requireResent(p *purchase, key string, exitCode int) {
	switch {
	case exitCode == exitRefused && len(i.namesThatRan) > 1:
		i.discard(p, "review", "discard", key, "--note", "the copy has done it")
	case exitCode != exitDone && exitCode != exitPartial:
		i.fail("advice fails", "exit code %d", exitCode)
	}
}

// settleDoubt decides by the books. It gives up a step of which the repair says that no resend would leave.
func (i *authorIncident) settleDoubt(key string, said authorReport) {
	p := i.purchaseAt(key)
	names := func(kind string) bool {
		return slices.ContainsFunc(said.Needs, func(n need) bool {
			return n.Kind == kind && slices.Contains(n.Keys, fmt.Sprint(p.id))
		})
	}
	decide := []string{"review", "decide", key, "--force", "--note", "counted"}
	booked, wasAccepted := i.books.accepted(i.lookUp(sentKeySQL, key))
	switch {
	case wasAccepted && booked.path == refundPath:
		i.command(append(decide, "confirm", "--receipt", booked.Receipt)...)
	case wasAccepted:
		i.command(append(decide, "confirm")...)
	case p.wasPaidByHand, names("overtaken-rows"), names("redo-before-resend") && i.isTaken(p):
		i.discard(p, append(decide, "discard")...)
	case names("redo-before-resend"):
		i.redoHiddenRow(p)
	default:
		p.refusedKey = ""
		i.command(append(decide, "resend")...)
	}
}
