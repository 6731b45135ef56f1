package incidents_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
)

// These are the kinds of request that the bank knows. Each is a path of its URL.
const (
	refundPath   = "/refund"
	reversalPath = "/reverse"
	mailPath     = "/mail"
)

// booking is one request that has reached the bank.
type booking struct {
	repayment
	Email, Receipt string
	Rows           []repayment

	path, key  string
	wasRefused bool
}

// books has every request in the sequence of its arrival. It deduplicates nothing, and refuses only a blocked card.
type books struct {
	lock     sync.Mutex
	blocked  map[int]bool
	bookings []booking
}

func (b *books) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	next := booking{path: request.URL.Path, key: request.Header.Get("Idempotency-Key")}
	if err := json.NewDecoder(request.Body).Decode(&next); err != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}
	b.lock.Lock()
	defer b.lock.Unlock()
	if next.path == refundPath {
		next.wasRefused = b.blocked[next.ID]
		next.Receipt = fmt.Sprint("re_", len(b.bookings))
	}
	b.bookings = append(b.bookings, next)
	if next.wasRefused {
		response.WriteHeader(http.StatusUnprocessableEntity)
		return
	}
	fmt.Fprintf(response, `{"id": %q}`, next.Receipt)
}

func (b *books) block(order int, isBlocked bool) {
	b.lock.Lock()
	defer b.lock.Unlock()
	b.blocked[order] = isBlocked
}

// after returns the bookings that follow the first count.
func (b *books) after(count int) []booking {
	b.lock.Lock()
	defer b.lock.Unlock()
	return slices.Clone(b.bookings[count:])
}

// accepted returns the booking that the bank has accepted under a key.
func (b *books) accepted(key string) (found booking, wasAccepted bool) {
	for _, one := range b.after(0) {
		if one.key == key && !one.wasRefused {
			return one, true
		}
	}
	return booking{}, false
}

// The bank knows an effect by the key that it was sent with, and a reviewer by its key in the ledger.
const (
	sentKeySQL   = `select contexto ->> 'sent as' from efeito_aplicado where chave = $1`
	ledgerKeySQL = `select min(chave) from efeito_aplicado where contexto ->> 'sent as' = $1`
)

func (i *authorIncident) lookUp(sql, key string) (other string) {
	must(i.t, i.database.QueryRow(i.t.Context(), "select coalesce(("+sql+"), '')", key).Scan(&other))
	return other
}
