package incidents_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
)

// createClaimsSQL has a trigger that takes some notes back. The column tried
// says that a step has written a note.
const createClaimsSQL = `
	create table customers (id int primary key, balance int);
	create table claims (id int primary key, customer int, cents int, note text, tried boolean not null default false,
		loses_note boolean not null default false);
	create function lose_note() returns trigger language plpgsql as $$ begin
		if new.loses_note then new.note := null; end if;
		return new; end $$;
	create trigger lose_note before update on claims for each row execute function lose_note()`

// These say how a file pays.
const (
	paysByRequest   = "request"
	paysAfterRead   = "read and request"
	paysByStatement = "statement"
	paysByBalance   = "balance from the query"
)

// fileForm is one text of the file.
type fileForm struct {
	pays string
	// isFirst says that the statement which pays comes before the one that notes.
	isFirst                            bool
	isFollowUp, hasOtherIDs, isRespelt bool
}

func (f fileForm) isRequest() bool { return f.pays == paysByRequest || f.pays == paysAfterRead }

func (f fileForm) text(tillURL string) string {
	id := "claims.id"
	if f.hasOtherIDs {
		id = "1000 + claims.id as id"
	}
	columns := id + ", claims.id as claim, customer, cents from claims"
	if f.pays == paysByBalance {
		columns = id + ", claims.id as claim, customer, balance + cents as wanted " +
			"from claims join customers on customers.id = customer"
	}
	condition := "note is null"
	if f.isFollowUp {
		condition = "tried"
	}
	lines := []string{fmt.Sprintf(`rows = "select %s where %s"`, columns, condition)}
	if f.pays == paysAfterRead && !f.isFollowUp {
		lines = append(lines, `[[read]]
			url = "TILL/paid"
			timeout = "2s"
			request = '{path: "/\(.content.claim)"}'
			columns = 'if .body.paid == 0 then {} else "paid already" end'`)
	}
	steps := []string{f.payingStep(), `[[step]]
		name = "note"
		timeout = "2s"
		statement = "update claims set note = 'repaired', tried = true where id = @claim"`}
	switch {
	case f.isFollowUp:
		steps = steps[:1]
	case !f.isFirst && !f.isRequest():
		steps[0], steps[1] = steps[1], steps[0]
	}
	return strings.ReplaceAll(strings.Join(append(lines, steps...), "\n"), "TILL", tillURL)
}

func (f fileForm) payingStep() string {
	const head = "[[step]]\nname = \"pay\"\ntimeout = \"2s\"\n"
	const request = head + "concurrency = 1\non_failure = \"retry\"\ndeduplicates = true\ndedup_window = \"24h\"\n"
	switch {
	case f.isRequest() && f.isRespelt:
		return request + `url = "TILL"
			request = '.content as $row | {path: "/pay", body: {cents: ($row.cents + 0), claim: $row.claim}}'`
	case f.isRequest():
		return request + `url = "TILL/pay"
			request = '{body: {claim: .content.claim, cents: .content.cents}}'`
	case f.pays == paysByBalance:
		return head + `statement = "update customers set balance = @wanted where id = @customer"`
	case f.isRespelt:
		return head + `statement = "UPDATE customers c SET balance = @cents::int + c.balance WHERE c.id = @customer"`
	}
	return head + `statement = "update customers set balance = balance + @cents where id = @customer"`
}

// till is a provider that pays once for each key, and tells what an order has got.
type till struct {
	lock sync.Mutex
	paid map[int]int
	keys map[string]bool
	// mishaps happen at the first request for an order, under the lock. Each returns the answer's status, or 0.
	mishaps map[int]func() int
}

func (t *till) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var body struct{ Claim, Cents int }
	if request.Method == http.MethodGet {
		id, _ := strconv.Atoi(path.Base(request.URL.Path)) // No order has the id 0.
		fmt.Fprintf(response, `{"paid": %d}`, t.paidFor(id))
		return
	}
	if json.NewDecoder(request.Body).Decode(&body) != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}
	t.lock.Lock()
	defer t.lock.Unlock()
	if mishap := t.mishaps[body.Claim]; mishap != nil {
		delete(t.mishaps, body.Claim)
		if status := mishap(); status != 0 {
			response.WriteHeader(status)
			return
		}
	}
	if key := request.Header.Get("Idempotency-Key"); !t.keys[key] {
		t.keys[key] = true
		t.paid[body.Claim] += body.Cents
	}
	fmt.Fprint(response, "{}")
}

func (t *till) paidFor(id int) int {
	t.lock.Lock()
	defer t.lock.Unlock()
	return t.paid[id]
}

// payUnlessPaid is for support, who looks at the provider first. The caller holds the lock, or nothing runs.
func (t *till) payUnlessPaid(id, cents int) bool {
	if t.paid[id] > 0 {
		return false
	}
	t.paid[id] = cents
	return true
}
