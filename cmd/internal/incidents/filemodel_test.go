package incidents_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
)

// createOrdersSQL has orders that are repaid to a card or as a credit. The query joins the customers.
const createOrdersSQL = `
	create table customers (email text primary key, is_loaded boolean not null default true);
	create table orders (id int primary key, email text, cents int, by_card boolean, repaid text);
	create table credits (order_id int, cents int)`

// order is a wrong order, with what the team knows of it.
type order struct {
	id, cents int
	email     string
	byCard    bool

	wasPaidByHand, isGivenUp bool
	// mayHaveBegun says that a killed process may have fixed the order's values, so that nobody edits it.
	mayHaveBegun bool
	// wasNamed says that a person was told that the order lacks its mail or a part of its repair.
	wasNamed bool
}

// bank takes refunds, reversals and mails. It does not deduplicate.
type bank struct {
	lock      sync.Mutex
	blocked   map[int]bool
	refunds   map[int][]int  // It has the amounts that stand for each order, without those that were reversed.
	keys      map[string]int // It has the order of each accepted request.
	mails     map[string][][]repayment
	wrongness []string
}

type repayment struct{ ID, Cents int }

func (b *bank) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var body struct {
		repayment
		Email, Receipt string
		Rows           []repayment
	}
	err := json.NewDecoder(request.Body).Decode(&body)
	b.lock.Lock()
	defer b.lock.Unlock()
	if err != nil || (request.URL.Path == "/refund" && b.blocked[body.ID]) {
		response.WriteHeader(http.StatusUnprocessableEntity)
		return
	}
	switch request.URL.Path {
	case "/refund":
		b.refunds[body.ID] = append(b.refunds[body.ID], body.Cents)
	case "/reverse":
		if len(b.refunds[body.ID]) == 0 || body.Receipt != receiptOf(body.ID) {
			b.wrongness = append(b.wrongness, fmt.Sprintf("a reversal of %q without its refund", body.Receipt))
		}
		b.refunds[body.ID] = nil
	default:
		b.mails[body.Email] = append(b.mails[body.Email], body.Rows)
	}
	b.keys[request.Header.Get("Idempotency-Key")] = body.ID
	fmt.Fprintf(response, `{"id": %q}`, receiptOf(body.ID))
}

func receiptOf(order int) string { return fmt.Sprint("re_", order) }

func (b *bank) block(order int, isBlocked bool) {
	b.lock.Lock()
	defer b.lock.Unlock()
	b.blocked[order] = isBlocked
}

func (b *bank) accepted(key string) (order int, wasAccepted bool) {
	b.lock.Lock()
	defer b.lock.Unlock()
	order, wasAccepted = b.keys[key]
	return order, wasAccepted
}

// repaidOf returns the amounts that the repair has paid for an order, and has not taken back.
func (i *fileIncident) repaidOf(o *order) []int {
	rows, err := i.database.Query(i.t.Context(), `select cents from credits where order_id = $1`, o.id)
	must(i.t, err)
	credited, err := pgx.CollectRows(rows, pgx.RowTo[int])
	must(i.t, err)
	i.bank.lock.Lock()
	defer i.bank.lock.Unlock()
	return slices.Concat(credited, i.bank.refunds[o.id])
}

func (i *fileIncident) mailsTo(email string) [][]repayment {
	i.bank.lock.Lock()
	defer i.bank.lock.Unlock()
	if len(i.bank.wrongness) > 0 {
		i.fail("wrong undo", "%v", i.bank.wrongness)
	}
	return i.bank.mails[email]
}

// requireNothingWrong holds after every command. No command both repairs and undoes, so a new mail must be true now.
func (i *fileIncident) requireNothingWrong() {
	for _, o := range i.orders {
		repaid := i.repaidOf(o)
		if len(repaid) > 1 || (len(repaid) == 1 && (o.wasPaidByHand || repaid[0] != o.cents)) {
			i.fail("paid twice or wrongly", "order %+v has got %v", *o, repaid)
		}
		mails := i.mailsTo(o.email)
		if len(mails) > 1 {
			i.fail("told twice", "%s has got %v", o.email, mails)
		}
		if len(mails) == 0 || i.checkedMails[o.email] {
			continue
		}
		for _, told := range mails[0] {
			if told.ID == o.id && !slices.Equal(repaid, []int{told.Cents}) {
				i.fail("false mail", "%s was told %v, and order %d has got %v", o.email, mails[0], o.id, repaid)
			}
		}
	}
	for _, o := range i.orders {
		i.checkedMails[o.email] = len(i.mailsTo(o.email)) > 0
	}
}

// requireAllRepaid holds whenever the repair calls itself complete, as long as the query can see the orders.
func (i *fileIncident) requireAllRepaid() {
	for _, o := range i.orders {
		isRepaid := len(i.repaidOf(o)) == 1
		isHidden := i.unloaded[o.email] && o.wasNamed
		if !isRepaid && !o.wasPaidByHand && !o.isGivenUp && !isHidden {
			i.fail("false completion", "order %+v is not repaid", *o)
		}
		isTold := func(mail []repayment) bool { return slices.Contains(mail, repayment{o.id, o.cents}) }
		if isRepaid && !o.wasNamed && !slices.ContainsFunc(i.mailsTo(o.email), isTold) {
			i.fail("false completion", "no mail has order %+v", *o)
		}
		if isRepaid && !o.wasNamed && !i.isNoted(o) {
			i.fail("false completion", "order %+v is not noted", *o)
		}
	}
}

// requireAllUndone holds whenever an undo calls itself complete.
func (i *fileIncident) requireAllUndone() {
	for _, o := range i.orders {
		stays := o.byCard && !i.reversesRefunds
		if (len(i.repaidOf(o)) > 0 && !stays) || (i.isNoted(o) && !o.wasPaidByHand) {
			i.fail("false completion", "order %+v is not undone", *o)
		}
	}
}

func (i *fileIncident) isNoted(o *order) (isNoted bool) {
	must(i.t, i.database.QueryRow(i.t.Context(), `select repaid is not null from orders where id = $1`, o.id).Scan(&isNoted))
	return isNoted
}
