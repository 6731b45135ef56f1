package incidents_test

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// rightBalance is what each account would have without the bug.
const rightBalance = 1000

// customer has one bill on the day of the bug.
type customer struct {
	bill       int
	overcharge int
	// isLate says that a second bug has overcharged the bill after the repair began. No earlier plan can have it.
	isLate bool

	wasPaidByHand bool
	// A person has given up these, or the customer has left or was erased.
	forgoesRefund, forgoesText bool
	hasLeft                    bool
}

func (c *customer) account() string  { return fmt.Sprint("A", c.bill) }
func (c *customer) phone() string    { return fmt.Sprint("+1555", c.bill) }
func (c *customer) eventKey() string { return fmt.Sprint("bills-", c.bill) }

// dayOfBug returns the bug's day, or a later one.
func dayOfBug(daysLater int) string {
	return time.Now().UTC().AddDate(0, 0, daysLater-3).Format(time.DateOnly)
}

// begin creates the customers. The last one was billed rightly.
func (i *incident) begin() {
	count := 4 + i.dice.IntN(3)
	for bill := 1; bill <= count; bill++ {
		c := &customer{bill: bill}
		i.customers = append(i.customers, c)
		i.exec(`with account as (insert into accounts values ($1, $4, 0, false)), phone as (insert into phones values ($1, $2))
			insert into bills (account, net, total, created_at) values ($1, $4, $4, $3::text::timestamptz)`,
			c.account(), c.phone(), fmt.Sprintf("%s 08:%02dZ", dayOfBug(0), bill), rightBalance)
		if bill < count {
			i.overcharge(c, 10*(1+i.dice.IntN(9)))
		}
	}
}

func (i *incident) overcharge(c *customer, cents int) {
	c.overcharge += cents
	i.exec(`update bills set total = total + $2 where id = $1`, c.bill, cents)
	i.exec(`update accounts set balance = balance + $2 where id = $1`, c.account(), cents)
	i.exec(`insert into overcharges values ($1, $2) on conflict (bill) do update set cents = excluded.cents`,
		c.bill, c.overcharge)
}

// account is what the team's database has for a customer.
type account struct{ balance, bookings int }

func (i *incident) accountOf(c *customer) (a account) {
	row := i.database.QueryRow(i.t.Context(), `select balance, bookings from accounts where id = $1`, c.account())
	must(i.t, row.Scan(&a.balance, &a.bookings))
	return a
}

// untouched returns the overcharged customers who have got nothing yet, and are still owed everything.
func (i *incident) untouched() []*customer {
	return slices.DeleteFunc(slices.Clone(i.customers), func(c *customer) bool {
		isSettled := c.wasPaidByHand || c.forgoesRefund || c.forgoesText
		return c.overcharge == 0 || isSettled || i.accountOf(c).bookings > 0 || len(i.provider.textsTo(c.phone())) > 0
	})
}

// customerOf finds the customer of an effect's key, such as bills-3:refund.
func (i *incident) customerOf(effectKey string) (c *customer, kind string) {
	event, kind, _ := strings.Cut(effectKey, ":")
	index := slices.IndexFunc(i.customers, func(c *customer) bool { return c.eventKey() == event })
	if index < 0 {
		i.fail("unknown key", "%s", effectKey)
	}
	return i.customers[index], kind
}

// requireNothingTwice must hold after every command.
func (i *incident) requireNothingTwice() {
	for _, c := range i.customers {
		refunds := i.accountOf(c).bookings
		if c.wasPaidByHand {
			refunds++
		}
		originals := slices.DeleteFunc(i.provider.textsTo(c.phone()), func(t sentText) bool { return t.isCorrection })
		switch {
		case refunds > 1:
			i.fail("refunded twice", "%s", c.account())
		case len(originals) > 1:
			i.fail("told twice", "%s", c.account())
		case c.overcharge == 0 && refunds+len(originals) > 0:
			i.fail("not owed", "%s was billed rightly", c.account())
		}
	}
}

// requireAllRepaired must hold whenever a repair calls itself complete.
func (i *incident) requireAllRepaired() {
	for _, c := range i.customers {
		stored := i.accountOf(c)
		texts := i.provider.textsTo(c.phone())
		forwentRefund := c.forgoesRefund && stored.bookings == 0
		isOwedText := i.code.sendsTexts && c.overcharge > 0 && !c.forgoesText
		switch {
		case !forwentRefund && stored.balance != rightBalance:
			i.fail("false completion", "%s has %d, want %d", c.account(), stored.balance, rightBalance)
		case isOwedText && len(texts) == 0:
			i.fail("false completion", "%s has got no text", c.account())
		case isOwedText && texts[len(texts)-1].cents != c.overcharge:
			i.fail("false completion", "%s was told %d, want %d", c.account(), texts[len(texts)-1].cents, c.overcharge)
		}
	}
}
