package incidents_test

import (
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// purchase is a wrong order, with what the books and the table have of it, and what a person has said about it.
type purchase struct {
	id, cents int
	email     string
	byCard    bool
	twin      *purchase
	tableRow

	// refunds stand in the books. A redo moves them to formerRefunds, because the person has asked for another.
	refunds, formerRefunds []booking
	// toldCents has the amounts that mails have told since the order was last undone or redone.
	toldCents []int
	// mailedCents has all amounts that mails have ever told.
	mailedCents []int
	// owner is the name of the repair that has last done something for the order.
	owner string
	// ranUnder has the files under which the order may have had a step since it was last undone.
	ranUnder []meaning
	// toldUnder has those under which a mail has told of it. That is one of its steps too.
	toldUnder []meaning
	// refusedKey is the key of its refund, while that is refused and nobody has decided about it.
	refusedKey string
	// plannedCents is the amount with which the order began, if the table has another by now.
	plannedCents int
	// setValue is the value of the column that a reviewer has given to a refused step.
	setValue int

	wasPaidByHand, wasResent, wasErased, wasNarrowedOut bool
	// mayHaveBegun says that a run may have fixed the order's values, and wasInterrupted that a killed one may have.
	mayHaveBegun, wasInterrupted        bool
	isBeingUndone, wasUndone, wasRedone bool
	// wasProven says that a complete run has ended with its note, and isBack that it has lost that note since.
	wasProven, isBack, wasBack bool
	// isHidden says that the repair's own write has taken it out of the query.
	isHidden bool
	// awaitsRedo says that a person has asked for its steps, whether the query finds it or not.
	awaitsRedo bool
	// awaitsFile says that it was resent without the file, after the present runner had read its own.
	awaitsFile bool

	// These three follow from what a person was shown, and has answered.
	mayStayUnpaid, mayHaveAnyAmount, mayLackMail bool
	// calledRightUnder is the file under which it was named as of an earlier one, and called right.
	calledRightUnder *meaning
	// comparedWith has all such files. hasOtherExcuse says that it was also called right for another reason.
	comparedWith   []meaning
	hasOtherExcuse bool
}

// tableRow is what the steps write.
type tableRow struct {
	IsFlagged, IsNoted bool
	Undos              int
}

func (p *purchase) String() string {
	return fmt.Sprintf("order %d (%d cents, %s, card %v)", p.id, p.cents, p.email, p.byCard)
}

func (p *purchase) paid() (cents int) {
	for _, refund := range p.refunds {
		cents += refund.Cents
	}
	return cents
}

func (p *purchase) hasStep() bool { return p.IsFlagged || p.IsNoted || len(p.refunds) > 0 }

// actor is a command that may send or write.
type actor struct {
	name string
	edition
}

// finds reports whether the query of a file has the order now.
func (i *authorIncident) finds(m meaning, p *purchase) bool {
	switch {
	case p.email == m.leftOutEmail:
		return false
	case i.layout.finds == findsTwins:
		return !p.IsNoted && !p.twin.IsNoted
	}
	return i.layout.finds == findsAll || !p.IsNoted
}

// observe brings the model up to date after a command, and returns the new bookings.
func (i *authorIncident) observe(by actor, wasKilled bool) []booking {
	wasFound := map[int]bool{}
	for _, p := range i.purchases {
		wasFound[p.id] = i.finds(by.meaning, p)
	}
	bookings := i.books.after(i.seenBookings)
	i.seenBookings += len(bookings)
	i.requireSequence(bookings)
	for _, next := range bookings {
		i.book(by, next)
	}
	rows, err := i.database.Query(i.t.Context(), `select is_flagged, repaid is not null, undos from orders order by id`)
	must(i.t, err)
	table, err := pgx.CollectRows(rows, pgx.RowToStructByPos[tableRow])
	must(i.t, err)
	for index, p := range i.purchases {
		if wasKilled && (!p.IsNoted || len(p.refunds) == 0) {
			p.ranUnder = append(p.ranUnder, by.meaning)
			p.mayHaveBegun = true
			p.wasInterrupted = true
		}
		p.takeRow(by, table[index])
	}
	for _, p := range i.purchases {
		isFound := i.finds(by.meaning, p)
		// An order that was undone alone may never have been planned again.
		wasPlanned := !p.wasErased && (!p.wasUndone || (p.twin != nil && p.twin.wasUndone))
		switch {
		case isFound:
			p.isHidden = false
		case wasFound[p.id] && wasPlanned && !p.hasStep() && !p.isBack:
			p.isHidden = true
			p.touch(by)
		}
	}
	return bookings
}

func (p *purchase) touch(by actor) {
	p.owner = by.name
	p.ranUnder = append(p.ranUnder, by.meaning)
	p.mayHaveBegun = true
}

// book takes one request into the model. It fails if anybody has got something twice.
func (i *authorIncident) book(by actor, next booking) {
	if next.path == mailPath {
		i.bookMail(by, next)
		return
	}
	p := i.purchases[next.ID-1]
	switch {
	case next.path == reversalPath:
		i.say("      the bank reverses %s of order %d", next.Receipt, p.id)
		isReversed := func(refund booking) bool { return refund.Receipt == next.Receipt }
		if !slices.ContainsFunc(slices.Concat(p.refunds, p.formerRefunds), isReversed) {
			i.fail("wrong undo", "%v has no refund %q", p, next.Receipt)
		}
		p.refunds = slices.DeleteFunc(p.refunds, isReversed)
		p.formerRefunds = slices.DeleteFunc(p.formerRefunds, isReversed)
		p.isBeingUndone = true
	case next.wasRefused:
		i.say("      the bank refuses %d for order %d", next.Cents, p.id)
		p.refusedKey = i.lookUp(ledgerKeySQL, next.key)
		p.touch(by)
	default:
		i.say("      the bank pays %d for order %d", next.Cents, p.id)
		if len(p.refunds) > 0 || p.wasPaidByHand {
			i.fail("paid twice", "%v had got %d, or was paid by hand", p, p.paid())
		}
		p.refunds = append(p.refunds, next)
		p.refusedKey = ""
		p.touch(by)
	}
}

func (i *authorIncident) bookMail(by actor, mail booking) {
	i.say("      %s is told %v", mail.Email, mail.Rows)
	group := by.name + " " + mail.Email
	if i.toldGroups[group] {
		i.fail("told twice", "%s has got a second mail", mail.Email)
	}
	i.toldGroups[group] = true
	for _, told := range mail.Rows {
		p := i.purchases[told.ID-1]
		if len(p.toldCents) > 0 {
			i.fail("told twice", "a second mail has %v", p)
		}
		p.toldUnder = append(p.toldUnder, by.meaning)
		p.toldCents = append(p.toldCents, told.Cents)
		p.mailedCents = append(p.mailedCents, told.Cents)
	}
}

// takeRow notes what statements have done to the order, and forgets its past once all its steps are undone.
func (p *purchase) takeRow(by actor, now tableRow) {
	before := p.tableRow
	p.tableRow = now
	if (now.IsFlagged && !before.IsFlagged) || (now.IsNoted && !before.IsNoted) {
		p.touch(by)
		p.isBack = p.isBack && !now.IsNoted
	}
	if now.Undos > before.Undos || (before.IsFlagged && !now.IsFlagged) {
		p.isBeingUndone = true
	}
	if p.isBeingUndone && !p.hasStep() {
		*p = purchase{
			id: p.id, cents: p.cents, email: p.email, byCard: p.byCard, twin: p.twin, tableRow: now,
			formerRefunds: p.formerRefunds, mailedCents: p.mailedCents, wasErased: p.wasErased, wasRedone: p.wasRedone,
			wasNarrowedOut: p.wasNarrowedOut, mayStayUnpaid: p.mayStayUnpaid, mayLackMail: p.mayLackMail,
			mayHaveBegun: true, wasInterrupted: p.wasInterrupted, wasUndone: true,
		}
	}
}

// askForRedo allows the order one more refund.
func (p *purchase) askForRedo() {
	p.formerRefunds = append(p.formerRefunds, p.refunds...)
	p.refunds = nil
	p.toldCents = nil
	p.plannedCents = 0
	p.calledRightUnder = nil
	p.mayHaveAnyAmount = false
	p.wasRedone = true
	p.awaitsRedo = true
}

// callRight notes a person's answer. It excuses only what the person was shown.
func (p *purchase) callRight(kinds []string, under meaning) {
	for _, kind := range kinds {
		switch kind {
		case "earlier-file":
			p.calledRightUnder = &under
			p.comparedWith = append(p.comparedWith, under)
			p.mayHaveAnyAmount = true
		case "other-values", "partly-undone":
			p.hasOtherExcuse = true
			p.mayHaveAnyAmount = true
		case "hidden-rows", "erased-rows":
			p.mayStayUnpaid = true
		case "late-rows":
			p.mayLackMail = true
			continue
		}
		p.isBack = false
		// The person may have cancelled a redo before it paid.
		p.mayStayUnpaid = p.mayStayUnpaid || p.awaitsRedo
	}
}
