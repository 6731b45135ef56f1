package cmd

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// payments is a provider that treats keys as Stripe's documents say. A charge is of 100 cents.
type payments struct {
	address string

	guard    sync.Mutex
	refunded map[string]int
	stored   map[string]paymentAnswer
	// mishaps has a word for some charges. keys has those of all refunds, by charge.
	mishaps map[string]string
	keys    map[string][]string
	reads   int
}

type paymentAnswer struct {
	status        int
	body, request string
}

func (p *payments) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	p.guard.Lock()
	defer p.guard.Unlock()
	answer := paymentAnswer{status: http.StatusUnauthorized}
	switch {
	case r.Header.Get("Authorization") != "Bearer sk_made_up":
	case strings.HasPrefix(r.URL.Path, "/keys/"):
		answer.status = http.StatusNotFound
		if known, isKnown := p.stored[path.Base(r.URL.Path)]; isKnown {
			answer = known
		}
	case r.Method == http.MethodGet:
		answer = p.read(path.Base(r.URL.Path))
	default:
		answer = p.refund(string(raw), r.Header.Get("Idempotency-Key"))
	}
	w.WriteHeader(answer.status)
	fmt.Fprint(w, answer.body)
}

func (p *payments) read(charge string) paymentAnswer {
	p.reads++
	if p.mishaps[charge] == "unknown" {
		return paymentAnswer{status: http.StatusNotFound, body: fmt.Sprintf(`{"request": %d}`, p.reads)}
	}
	// A plan reads its first rows twice, so the third read is the one before the step.
	if p.mishaps[charge] == "last read is outdated" && p.reads == 3 {
		defer func() {
			p.refunded[charge]++
			time.Sleep(time.Second) // The age of this answer is what the test is about.
		}()
	}
	if body, isCanned := strings.CutPrefix(p.mishaps[charge], "answers "); isCanned {
		return paymentAnswer{status: http.StatusOK, body: body}
	}
	return paymentAnswer{status: http.StatusOK, body: fmt.Sprintf(
		`{"amount": 1e2, "amount_refunded": %d, "currency": "eur", "request": %d, "description": %q}`,
		p.refunded[charge], p.reads, strings.Repeat("x", 20000))}
}

func (p *payments) refund(request, key string) paymentAnswer {
	form, _ := url.ParseQuery(request)
	charge := form.Get("charge")
	cents, _ := strconv.Atoi(form.Get("amount"))
	mishap := p.mishaps[charge]
	delete(p.mishaps, charge)
	p.keys[charge] = append(p.keys[charge], key)
	answer, isKnown := p.stored[key]
	if other, isPaid := strings.CutPrefix(mishap, "support pays "); isPaid {
		id, _ := strconv.Atoi(other)
		p.refunded[other] += 10 * id
	}
	switch {
	case mishap == "down, and support pays":
		p.refunded[charge] += cents
		return paymentAnswer{status: http.StatusServiceUnavailable}
	case mishap == "down":
		p.mishaps[charge] = mishap
		return paymentAnswer{status: http.StatusServiceUnavailable}
	case mishap == "in use":
		return paymentAnswer{status: http.StatusConflict, body: `{"error": {"code": "idempotency_key_in_use"}}`}
	case mishap == "busy":
		return paymentAnswer{status: http.StatusTooManyRequests}
	case isKnown && answer.request != request:
		return paymentAnswer{status: http.StatusBadRequest, body: `{"error": {"type": "idempotency_error"}}`}
	case isKnown:
	case mishap == "disputed":
		answer = paymentAnswer{http.StatusBadRequest, `{"error": {"code": "charge_disputed"}}`, request}
	case cents > 100:
		answer = paymentAnswer{http.StatusBadRequest, `{"error": {"code": "amount_too_large"}}`, request}
	default:
		status := "succeeded"
		if mishap == "failed" || mishap == "pending" {
			status = mishap
		}
		if status != "failed" {
			p.refunded[charge] += cents
		}
		answer = paymentAnswer{http.StatusOK, fmt.Sprintf(`{"id": "re_%s", "status": %q, "lines": %q}`,
			charge, status, strings.Repeat("x", 9000)), request}
	}
	p.stored[key] = answer
	if mishap == "never shown" {
		p.mishaps[charge] = `answers {"amount_refunded": 0}`
	}
	if mishap == "lost" {
		panic(http.ErrAbortHandler)
	}
	return answer
}

func (p *payments) locked(do func()) {
	p.guard.Lock()
	defer p.guard.Unlock()
	do()
}

func (p *payments) suffers(charge, mishap string) { p.locked(func() { p.mishaps[charge] = mishap }) }

func (p *payments) byHand(charge string, cents int) { p.locked(func() { p.refunded[charge] += cents }) }

func (p *payments) keysOf(charge string) (keys []string) {
	p.locked(func() { keys = slices.Compact(slices.Clone(p.keys[charge])) })
	return keys
}

func newPayments(t *testing.T) *payments {
	p := &payments{
		refunded: map[string]int{}, stored: map[string]paymentAnswer{}, mishaps: map[string]string{},
		keys: map[string][]string{},
	}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.address = server.URL
	return p
}

// paymentShop is a coupon shop whose refunds go to such a provider.
type paymentShop struct {
	*couponShop
	*payments
}

const chargeRead = `[[read]]
like = "stripe"
url = "PAY/v1/charges"
secret = "env:STRIPE"
request = '{path: "/\(.content.charge)"}'
columns = '.content.owed - .body.amount_refunded | if . > 0 then {cents: .} else "refunded already" end'

[[step]]`

func newPaymentShop(t *testing.T, edits ...string) paymentShop {
	t.Helper()
	return paymentShopOn(newCouponShop(t), newPayments(t), edits...)
}

// newReadingShop asks the provider what each order is still owed.
func newReadingShop(t *testing.T, edits ...string) paymentShop {
	t.Helper()
	return newPaymentShop(t, append([]string{"email, cents", "email, cents as owed", "[[step]]", chargeRead}, edits...)...)
}

func paymentShopOn(s *couponShop, provider *payments, edits ...string) paymentShop {
	s.t.Helper()
	s.env = append(s.env, "STRIPE=sk_made_up")
	s.edit("select id,", "select id, id::text as charge,", "URL/refund", "PAY/v1/refunds",
		`{body: "\(.content.id):\(.content.cents)"}`, "{form: {charge: .content.charge, amount: .content.cents}}",
		"receipt = \"id\"\nrefused_statuses = [422]", "rate = 0\nlike = 'stripe'\nsecret = 'env:STRIPE'\nacts_within = '0s'")
	s.edit(edits...)
	s.write(strings.ReplaceAll(textOfFile(s.t, s.path), "PAY", provider.address))
	return paymentShop{s, provider}
}

func (s paymentShop) wantRefunded(want string) {
	s.t.Helper()
	var said []string
	s.locked(func() {
		for _, charge := range slices.Sorted(maps.Keys(s.refunded)) {
			said = append(said, fmt.Sprint(charge, ":", s.refunded[charge]))
		}
	})
	if got := strings.Join(said, " "); got != want {
		s.t.Errorf("the provider has refunded %q, want %q", got, want)
	}
}

func (s *couponShop) exportedRows() string {
	return s.want(exitDone, "repair", s.path, "--export", "csv").out
}
