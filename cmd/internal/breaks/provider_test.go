package breaks

import (
	"cmp"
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

// conduct is how the provider answers in one job.
type conduct struct {
	// answer is the body of each success, if it is not usualAnswer.
	answer string
	// failedRows get failedStatus until the provider recovers.
	failedRows   []int
	failedStatus int
}

// provider books each request. It does not deduplicate, so that a repeat shows in its books.
type provider struct {
	address string

	lock    sync.Mutex
	conduct conduct
	books   []string
	// While onBusy is set, the provider has taken capacity requests at most, and asks for the others to come later.
	capacity int
	onBusy   func()
}

func newProvider(t *testing.T, c conduct) *provider {
	p := &provider{conduct: c}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.address = server.URL
	return p
}

// digestKey matches the keys of a step with "like", which differ between databases on purpose.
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
	key := digestKey.ReplaceAllString(r.Header.Get("Idempotency-Key"), "DIGEST")
	request := fmt.Sprintf("%s %s key=%s authorization=%s %s", r.Method, r.URL.RequestURI(), key,
		r.Header.Get("Authorization"), strings.TrimSpace(string(body)))
	status, answer := p.book(key, request)
	digest := sha256.Sum256([]byte(request))
	receipt := fmt.Sprintf("re_%x", digest[:5])
	w.Header().Set("X-Message-Id", receipt)
	if isOfSendGrid := r.URL.Path == "/v3/mail/send"; isOfSendGrid && status == http.StatusOK {
		w.WriteHeader(http.StatusAccepted)
		return
	}
	w.WriteHeader(status)
	fmt.Fprint(w, strings.ReplaceAll(answer, "RECEIPT", receipt))
}

func (p *provider) book(key, request string) (status int, answer string) {
	p.lock.Lock()
	defer p.lock.Unlock()
	if p.onBusy != nil && len(p.books) >= p.capacity {
		p.onBusy()
		return http.StatusTooManyRequests, `{"message": "later"}`
	}
	isOfRow := func(row int) bool { return strings.Contains(key, fmt.Sprintf("/%d:", row)) }
	if slices.ContainsFunc(p.conduct.failedRows, isOfRow) {
		p.books = append(p.books, fmt.Sprint(request, " failed with ", p.conduct.failedStatus))
		return p.conduct.failedStatus, `{"message": "no"}`
	}
	p.books = append(p.books, request)
	return http.StatusOK, cmp.Or(p.conduct.answer, usualAnswer)
}

// describeCharge answers a read. Support has refunded the charge ch_2 by hand.
func (p *provider) describeCharge(path string) string {
	charge := path[strings.LastIndexByte(path, '/')+1:]
	isRefund := regexp.MustCompile(`/refunds .*charge=` + regexp.QuoteMeta(charge) + `\b`).MatchString
	refunded := 0
	if charge == "ch_2" || slices.ContainsFunc(p.sortedBooks(), isRefund) {
		refunded = 100
	}
	return fmt.Sprintf(`{"id": %q, "amount": 900, "amount_captured": 900, "amount_refunded": %d, "currency": "eur"}`,
		charge, refunded)
}

// limit sets the capacity, or lifts it if onBusy is nil.
func (p *provider) limit(capacity int, onBusy func()) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.capacity = capacity
	p.onBusy = onBusy
}

func (p *provider) endFailures() {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.conduct.failedRows = nil
}

func (p *provider) sortedBooks() []string {
	p.lock.Lock()
	defer p.lock.Unlock()
	return slices.Sorted(slices.Values(p.books))
}
