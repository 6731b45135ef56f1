package demo

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

// The mail service breaks the connection of two requests after the canary. It has delivered only the first of them.
const (
	mailWithLostAnswer = 10
	droppedMail        = 20
)

// shopProviders plays the payment provider and the mail service of the repair. Neither deduplicates, so each repeated
// request is counted. It is safe for concurrent use.
type shopProviders struct {
	lock            sync.Mutex
	refundsByCharge map[string]int
	mailsByAddress  map[string]int
	mailRequests    int
	mailLines       []string
}

// providerCounts is what the providers have carried out.
type providerCounts struct {
	Refunds, Mails int
	// Repeats counts the refunds and mails beyond the first for a charge or an address.
	Repeats int
}

func newShopProviders() *shopProviders {
	return &shopProviders{refundsByCharge: map[string]int{}, mailsByAddress: map[string]int{}}
}

func (p *shopProviders) routes() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /v1/refunds", p.refund)
	routes.HandleFunc("POST /send", p.mail)
	return routes
}

func (p *shopProviders) refund(w http.ResponseWriter, r *http.Request) {
	charge := r.PostFormValue("charge")
	p.lock.Lock()
	defer p.lock.Unlock()
	p.refundsByCharge[charge]++
	fmt.Fprintf(w, `{"id": "re_%d"}`, 100+len(p.refundsByCharge))
}

func (p *shopProviders) mail(w http.ResponseWriter, r *http.Request) {
	var mail struct{ Email string }
	if err := json.NewDecoder(r.Body).Decode(&mail); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	p.mailRequests++
	if p.mailRequests == droppedMail {
		panic(http.ErrAbortHandler)
	}
	p.mailsByAddress[mail.Email]++
	p.mailLines = append(p.mailLines, mailLine(p.mailRequests, mail.Email, time.Now()))
	if p.mailRequests == mailWithLostAnswer {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprintf(w, `{"id": "msg_%d"}`, 100+p.mailRequests)
}

func mailLine(number int, address string, sentAt time.Time) string {
	return fmt.Sprintf("msg_%d,%s,%s,delivered\n", 100+number, address, sentAt.UTC().Format(time.RFC3339))
}

// mailList returns the mail service's export, as it would be an hour later. The shop's other mails show which time the
// list covers.
func (p *shopProviders) mailList() string {
	p.lock.Lock()
	defer p.lock.Unlock()
	earlier := mailLine(0, "orders@example.org", time.Now().Add(-2*time.Hour))
	later := mailLine(p.mailRequests+1, "billing@example.org", time.Now().Add(time.Hour))
	return "Message ID,To,Sent at,Status\n" + earlier + strings.Join(p.mailLines, "") + later
}

func (p *shopProviders) counts() (counted providerCounts) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, refunds := range p.refundsByCharge {
		counted.Refunds += refunds
	}
	for _, mails := range p.mailsByAddress {
		counted.Mails += mails
	}
	counted.Repeats = counted.Refunds - len(p.refundsByCharge) + counted.Mails - len(p.mailsByAddress)
	return counted
}
