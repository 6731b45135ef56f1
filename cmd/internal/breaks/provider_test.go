package breaks

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// usualAnswer has the receipt wherever one of the manual's providers has it.
const usualAnswer = `{"id": "RECEIPT", "status": "succeeded", "MessageID": "RECEIPT", "ErrorCode": 0,
	"data": {"refundCreate": {"refund": {"id": "RECEIPT"}, "userErrors": []}}}`

// provider books each request. It does not deduplicate, so that a repeat shows in its books.
type provider struct {
	address string

	lock sync.Mutex
	// The keys are kept apart from the requests, so that a meant change of keys excuses no other.
	requests, keys []string
}

func newProvider(t *testing.T) *provider {
	p := new(provider)
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.address = server.URL
	return p
}

// digestKey matches the keys that are digests, which differ between databases on purpose.
var digestKey = regexp.MustCompile(`^[0-9a-f]{32}$`)

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	w.Header().Set("Content-Type", "application/json")
	if r.Method == http.MethodGet {
		fmt.Fprint(w, p.describeCharge(r.URL.Path))
		return
	}
	request := withoutAccidents(fmt.Sprintf("%s %s authorization=%s %s", r.Method, r.URL.RequestURI(),
		r.Header.Get("Authorization"), strings.TrimSpace(string(body))))
	p.book(withoutAccidents(r.Header.Get("Idempotency-Key")), request)
	digest := sha256.Sum256([]byte(request))
	receipt := fmt.Sprintf("re_%x", digest[:5])
	w.Header().Set("X-Message-Id", receipt)
	if isOfSendGrid := r.URL.Path == "/v3/mail/send"; isOfSendGrid {
		w.WriteHeader(http.StatusAccepted)
		return
	}
	fmt.Fprint(w, strings.ReplaceAll(usualAnswer, "RECEIPT", receipt))
}

func (p *provider) book(key, request string) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.keys = append(p.keys, key)
	p.requests = append(p.requests, request)
}

// describeCharge answers a read. Support has refunded the charge ch_2 by hand.
func (p *provider) describeCharge(path string) string {
	charge := path[strings.LastIndexByte(path, '/')+1:]
	isRefund := regexp.MustCompile(`/refunds .*charge=` + regexp.QuoteMeta(charge) + `\b`).MatchString
	requests, _ := p.sortedBooks()
	refunded := 0
	if charge == "ch_2" || slices.ContainsFunc(requests, isRefund) {
		refunded = 100
	}
	return fmt.Sprintf(`{"id": %q, "amount": 900, "amount_captured": 900, "amount_refunded": %d, "currency": "eur"}`,
		charge, refunded)
}

func (p *provider) sortedBooks() (requests, keys []string) {
	p.lock.Lock()
	defer p.lock.Unlock()
	return slices.Sorted(slices.Values(p.requests)), slices.Sorted(slices.Values(p.keys))
}
