package incidents_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/failpoint"
)

// authorStep is something that may happen between two others. It is drawn only while it can have an effect.
type authorStep struct {
	name       string
	weight     int
	isPossible bool
	play       func()
}

func (i *authorIncident) steps() []authorStep {
	has := func(fits func(*purchase) bool) bool { return slices.ContainsFunc(i.purchases, fits) }
	dropsRepaid := i.layout.finds != findsAll
	return []authorStep{
		{"look", 1, true, func() { i.repair("") }},
		{"send", 3, true, func() { i.send("") }},
		{"kill", 3, true, func() { i.send(i.drawKill()) }},
		{"finish", 2, true, i.finish},
		{"refuse", 2, has(isUntouched), i.refuse},
		{"undo", 2, has(i.isOwn), i.undo},
		{"kill an undo", 2, has(i.isOwn), i.killUndo},
		{"make a mistake", 3, true, func() { i.makeMistake(); i.maybeSend() }},
		{"mend", 3, i.hasMistake(), func() { i.mend(); i.maybeSend() }},
		{"respell", 3, true, i.respell},
		{"narrow or widen", 2, true, func() { i.narrowOrWiden(); i.maybeSend() }},
		{"run a copy", 2, true, i.runCopy},
		{"rename", 1, i.present.name == "coupon", i.rename},
		{"approve an earlier plan", 3, has(isUnnoted), i.approveEarlierPlan},
		{"former runner", 2, i.former.meaning != i.present.meaning, i.runFormerFile},
		{"resend beside a former runner", 5, has(isRefused), i.resendBesideFormerRunner},
		{"correct a refused amount", 8, has(i.isCorrectable), i.correctAmount},
		{"go wrong again", 8, dropsRepaid && has(isProven), i.goWrongAgain},
		{"erase", 2, has(isUntouched), i.erase},
		{"pay by hand", 1, dropsRepaid && has(isUnpaid), i.payByHand},
		{"edit an amount", 1, has(isUntouched), i.editAmount},
		{"new order", 2, true, i.addOrder},
	}
}

func (i *authorIncident) playStep() {
	var lots []authorStep
	for _, one := range i.steps() {
		if one.isPossible {
			lots = append(lots, slices.Repeat([]authorStep{one}, one.weight)...)
		}
	}
	next := pick(i, lots...)
	i.say("%s", strings.ToUpper(next.name))
	i.met = append(i.met, next.name)
	next.play()
}

func isUntouched(p *purchase) bool { return !p.mayHaveBegun && !p.IsNoted && !p.wasErased }
func isUnnoted(p *purchase) bool   { return !p.IsNoted }
func isUnpaid(p *purchase) bool    { return !p.hasStep() && !p.wasBack && !p.wasRedone }
func isRefused(p *purchase) bool   { return p.refusedKey != "" && !p.wasInterrupted }
func isProven(p *purchase) bool    { return p.wasProven && p.IsNoted && !p.wasPaidByHand }

func (i *authorIncident) isOwn(p *purchase) bool { return p.owner == i.present.name && p.hasStep() }

// isCorrectable leaves out a twin that has not begun. If it gets hidden, a redo rightly sends its planned values.
func (i *authorIncident) isCorrectable(p *purchase) bool {
	return isRefused(p) && !p.wasRedone && p.setValue == 0 && (p.hasStep() || p.twin == nil)
}

func (i *authorIncident) drawPurchase(fits func(*purchase) bool) *purchase {
	p := pick(i, slices.DeleteFunc(slices.Clone(i.purchases), func(p *purchase) bool { return !fits(p) })...)
	i.say("  %v", p)
	return p
}

// addOrder adds a pair if the query looks for twins. Support's corrections keep an amount on its side of largeCents.
func (i *authorIncident) addOrder() {
	first := &purchase{
		id: len(i.purchases) + 1, cents: 100 * (1 + i.dice.IntN(9)), email: fmt.Sprint("k", i.dice.IntN(3)),
		byCard: !i.oneIn(4),
	}
	added := []*purchase{first}
	if i.layout.finds == findsTwins {
		first.twin = &purchase{
			id: first.id + 1, cents: first.cents, email: first.email, byCard: first.byCard, twin: first,
		}
		added = append(added, first.twin)
	}
	for index, p := range added {
		i.say("  %v", p)
		twin := added[len(added)-1-index]
		i.exec(`insert into orders values ($1, $2, $3, $4, $5)`, p.id, p.email, p.cents, p.byCard, twin.id)
	}
	i.purchases = append(i.purchases, added...)
}

// send goes past one stop for a new plan, as its advice says.
func (i *authorIncident) send(killedAt string) authorReport {
	said := i.repair(killedAt, "--yes")
	if said.needs("new-plan") {
		return i.repair(killedAt, "--yes")
	}
	return said
}

func (i *authorIncident) maybeSend() {
	if i.oneIn(2) {
		i.send(i.drawRareKill())
	}
}

func (i *authorIncident) finish() {
	if !i.followAdvice() {
		i.present.name = i.namesThatRan[0]
	}
}

func (i *authorIncident) refuse() {
	i.books.block(i.drawPurchase(isUntouched).id, true)
	i.send("")
}

// stopAfterCanary stands for a no at the second question, which a script cannot give. The canary's apply is the third
// replay to end, after the two simulations. Without a canary, the author tries the file on fewer rows.
func (i *authorIncident) stopAfterCanary() {
	i.say("STOP AFTER THE CANARY")
	if i.canary == "0" {
		i.narrowOrWiden()
		i.send("")
		return
	}
	i.repair(failpoint.BeforeConclude+":3", "--yes")
}

func (i *authorIncident) undo() {
	flags := []string{"--undo"}
	if i.oneIn(2) {
		flags = append(flags, "--order", fmt.Sprint(i.drawPurchase(i.isOwn).id))
	}
	i.carryOut("", flags...)
}

// killUndo interrupts an undo of all rows. The author may then remember that only one was meant.
func (i *authorIncident) killUndo() {
	meant := i.drawPurchase(i.isOwn)
	at := i.drawKill()
	if said := i.repair(at, "--undo", "--yes"); said.needs("new-plan") {
		i.repair(at, "--undo", "--yes")
	}
	if i.oneIn(2) {
		i.repair("", "--undo", "--order", fmt.Sprint(meant.id), "--yes")
	}
}

func (i *authorIncident) edit(change func(*edition)) {
	before := i.present
	change(&i.present.edition)
	if before.meaning != i.present.meaning {
		i.former = before
	}
	i.hasEditedColumn = i.hasEditedColumn || before.wrongColumn != i.present.wrongColumn
	i.say("  the file is now %+v", i.present.edition)
}

func (i *authorIncident) makeMistake() {
	hits := pick(i, hitsAll, hitsEven)
	when := pick(i, whenLarge, whenAlways)
	i.edit(pick(i,
		func(e *edition) { e.wrongRequest = hits },
		func(e *edition) { e.wrongColumn = hits },
		func(e *edition) { e.when = when }))
}

func (i *authorIncident) hasMistake() bool {
	return i.present.meaning != meaning{when: whenByCard, leftOutEmail: i.present.leftOutEmail}
}

func (i *authorIncident) mend() {
	i.edit(func(e *edition) { e.meaning = meaning{when: whenByCard, leftOutEmail: e.leftOutEmail} })
}

func (i *authorIncident) respell() {
	i.edit(pick(i,
		func(e *edition) { e.requestSpelling++ },
		func(e *edition) { e.requestSpelling += 2 },
		func(e *edition) { e.comments++ },
		func(e *edition) { e.noteSpelling++ }))
}

// narrowOrWiden leaves one customer out, or takes that one in again. An author may give up a hidden row in that way.
func (i *authorIncident) narrowOrWiden() {
	email := pick(i, i.purchases...).email
	if i.present.leftOutEmail != "" {
		email = ""
	}
	i.edit(func(e *edition) { e.leftOutEmail = email })
	for _, p := range i.purchases {
		if p.email == email {
			p.wasNarrowedOut = true
			p.isHidden = false
		}
	}
}

func (i *authorIncident) runCopy() {
	original := i.present.name
	i.present.name = "copy"
	i.send(i.drawRareKill())
	i.present.name = original
}

// rename goes back to the former name if the repair advises that.
func (i *authorIncident) rename() {
	i.present.name = "winter"
	if i.send("").needs("equal-step") {
		i.present.name = "coupon"
	}
}

var shownPlan = regexp.MustCompile(`Plan (\S+\.rows-\d+)`)

// approveEarlierPlan looks at a plan of the file or of a copy, lets the file go on, and approves that plan by hand.
func (i *authorIncident) approveEarlierPlan() {
	shown := i.present
	shown.name = pick(i, shown.name, "copy")
	exitCode := i.attempt(i.repairArgs(shown)...)
	plan := shownPlan.FindStringSubmatch(i.lastOutput)
	if strings.Contains(i.lastOutput, "Plan "+shown.name) {
		i.newestPlans[shown.name] = shown.meaning
	}
	if exitCode != exitDone || plan == nil {
		return
	}
	if shown.name == i.present.name {
		i.makeMistake()
		i.repair("")
	} else {
		i.send(i.drawRareKill())
	}
	approval := []string{"--config", i.write(shown), "replay", "approve", plan[1], "--yes", "--accept", "repeat"}
	switch exitCode := i.attempt(append(approval, hastyAnswers...)...); {
	case exitCode == exitRefused:
	case exitCode != exitDone:
		i.fail("approval fails", "exit code %d", exitCode)
	case i.isReplaced(shown):
		i.fail("approved under a replaced file", "%s has %+v", plan[1], shown.meaning)
	default:
		i.noteRun(shown)
		i.runWith(shown, "run", "--once")
	}
}

func (i *authorIncident) runFormerFile() {
	i.runWith(i.former, pick(i, []string{"run", "--once"}, []string{"sweep"})...)
}

func (i *authorIncident) resendBesideFormerRunner() {
	p := i.drawPurchase(isRefused)
	if i.hasMistake() {
		i.mend()
	} else if i.former.meaning == i.present.meaning {
		i.makeMistake()
	}
	// A runner that starts after the decision goes by the file as it is then, so this one has started before.
	p.awaitsFile = true
	i.runAroundWith(i.former, func() { i.resend(p.refusedKey, false) },
		pick(i, []string{"run", "--once"}, []string{"sweep"})...)
	p.awaitsFile = false
}

func (i *authorIncident) addCent(p *purchase) {
	p.cents++
	i.exec(`update orders set cents = $2 where id = $1`, p.id, p.cents)
}

func (i *authorIncident) correctAmount() {
	p := i.drawPurchase(i.isCorrectable)
	if p.hasStep() && p.plannedCents == 0 {
		p.plannedCents = p.cents
	}
	i.addCent(p)
}

// editAmount edits twins together, for the reason that isCorrectable gives.
func (i *authorIncident) editAmount() {
	p := i.drawPurchase(isUntouched)
	if p.twin == nil {
		i.addCent(p)
	} else if isUntouched(p.twin) {
		i.addCent(p)
		i.addCent(p.twin)
	}
}

// goWrongAgain clears the note of a repaired order and of its twin, now and then with another amount.
func (i *authorIncident) goWrongAgain() {
	first := i.drawPurchase(isProven)
	hasOtherAmount := i.oneIn(3)
	for _, p := range []*purchase{first, first.twin} {
		if p == nil || !isProven(p) {
			continue
		}
		i.exec(`update orders set repaid = null where id = $1`, p.id)
		p.IsNoted = false
		p.isBack = true
		p.wasBack = true
		if hasOtherAmount && p.plannedCents == 0 {
			p.plannedCents = p.cents
			i.addCent(p)
		}
	}
	i.maybeSend()
}

// erase takes an order that a plan has, and that has not begun. The program may turn that down for an approved one.
func (i *authorIncident) erase() {
	i.repair("")
	p := i.drawPurchase(isUntouched)
	p.wasErased = true
	exitCode := i.attempt("purge", "--key", fmt.Sprint(i.present.name, "/", p.id), "--apply")
	if !slices.Contains([]int{exitDone, exitPartial, exitRefused}, exitCode) {
		i.fail("erasure fails", "exit code %d", exitCode)
	}
}

func (i *authorIncident) payByHand() {
	p := i.drawPurchase(isUnpaid)
	i.exec(`update orders set repaid = 'hand' where id = $1`, p.id)
	p.wasPaidByHand = true
	p.IsNoted = true
}
