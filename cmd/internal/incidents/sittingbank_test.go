package incidents_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

const sittingFile = `rows = "select id, 'ch_x' || id as charge, customer, cents from claims where note is null order by id"

[[step]]
name = "pay"
url = "BANK/pay"
receipt = "id"
refused_statuses = [402, 410]
breaker_after = 1000

[[step]]
name = "note"
statement = "update claims set note = 'repaired', tried = true where id = @id"

[[step]]
name = "mail"
per = "customer"
url = "BANK/mail"
request = '{body: {customer: .content.customer, cents: ([.content.rows[].cents] | add)}}'
`

// mishap is the status of the first answer for an order. Only a closed account gives it each time.
type mishap int

const (
	isBlocked    mishap = http.StatusPaymentRequired
	isClosed     mishap = http.StatusGone
	losesAnswer  mishap = http.StatusInternalServerError
	dropsRequest mishap = http.StatusBadGateway
)

var allMishaps = []mishap{isBlocked, isClosed, losesAnswer, dropsRequest}

// listingBank pays each request that it takes, and exports its payments.
type listingBank struct {
	lock     sync.Mutex
	mishaps  map[int]mishap
	payments []payment
	// mails has the sums that each customer was told.
	mails map[int][]int
}

type payment struct {
	order int
	at    time.Time
}

func newListingBank() *listingBank {
	return &listingBank{mishaps: map[int]mishap{}, mails: map[int][]int{}}
}

func (b *listingBank) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var body struct{ ID, Customer, Cents int }
	if json.NewDecoder(request.Body).Decode(&body) != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}
	b.lock.Lock()
	defer b.lock.Unlock()
	if request.URL.Path == "/mail" {
		b.mails[body.Customer] = append(b.mails[body.Customer], body.Cents)
		return
	}
	happens := b.mishaps[body.ID]
	if happens != isClosed {
		delete(b.mishaps, body.ID)
	}
	if happens == 0 || happens == losesAnswer {
		b.payments = append(b.payments, payment{body.ID, time.Now()})
	}
	if happens != 0 {
		response.WriteHeader(int(happens))
		return
	}
	fmt.Fprintf(response, `{"id": "re_%d"}`, 1000+len(b.payments))
}

// list ends with the last payment, however long ago that was.
func (b *listingBank) list() string {
	b.lock.Lock()
	defer b.lock.Unlock()
	lines := []string{"id,Charge ID,Amount,Created", "re_1,ch_y1,5.00," + time.Now().Add(-20*time.Hour).Format(time.RFC3339)}
	for number, paid := range b.payments {
		lines = append(lines, fmt.Sprintf("re_%d,ch_x%d,%.2f,%s", 1001+number, paid.order, float64(centsOf(paid.order))/100,
			paid.at.Format(time.RFC3339)))
	}
	return strings.Join(lines, "\n") + "\n"
}

func (b *listingBank) passAnHour() {
	b.lock.Lock()
	defer b.lock.Unlock()
	for number := range b.payments {
		b.payments[number].at = b.payments[number].at.Add(-time.Hour)
	}
}

func (b *listingBank) timesPaid() map[int]int {
	times := map[int]int{}
	for _, paid := range b.payments {
		times[paid.order]++
	}
	return times
}

func (b *listingBank) findRepeat() string {
	b.lock.Lock()
	defer b.lock.Unlock()
	for order, times := range b.timesPaid() {
		if times > 1 {
			return fmt.Sprintf("order %d was paid %d times", order, times)
		}
	}
	for customer, sums := range b.mails {
		if len(sums) > 1 {
			return fmt.Sprintf("customer %d was told %v", customer, sums)
		}
	}
	return ""
}

func (b *listingBank) findDebt(orders int) string {
	b.lock.Lock()
	defer b.lock.Unlock()
	paidTo := map[int]int{}
	for order := 1; order <= orders; order++ {
		if b.timesPaid()[order] == 1 {
			paidTo[order%3] += centsOf(order)
		} else if b.mishaps[order] != isClosed {
			return fmt.Sprintf("order %d is not paid", order)
		}
	}
	for customer, cents := range paidTo {
		if told := b.mails[customer]; len(told) != 1 || told[0] != cents {
			return fmt.Sprintf("customer %d has got %d, and was told %v", customer, cents, told)
		}
	}
	return ""
}
