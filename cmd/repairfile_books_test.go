package cmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// refundBooks is a provider that gives each refund an id of its own, stores the answer to each key, and exports what
// it has done.
type refundBooks struct {
	guard   sync.Mutex
	refunds []*bookedRefund
	stored  map[string]paymentAnswer
	// mishaps has a word for the next new request of a charge. keys has those of all requests, by charge.
	mishaps map[string]string
	keys    map[string][]string
}

type bookedRefund struct {
	id, charge       string
	cents            int
	bookedAt, failed time.Time
}

func (b *refundBooks) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	b.guard.Lock()
	defer b.guard.Unlock()
	form, _ := url.ParseQuery(string(raw))
	charge := form.Get("charge")
	key := r.Header.Get("Idempotency-Key")
	b.keys[charge] = append(b.keys[charge], key)
	answer, isStored := b.stored[key]
	if isStored {
		w.Header().Set("Idempotent-Replayed", "true")
	} else {
		cents, _ := strconv.Atoi(form.Get("amount"))
		answer = b.answerNewRequest(key, charge, cents)
	}
	w.WriteHeader(answer.status)
	fmt.Fprint(w, answer.body)
}

func (b *refundBooks) answerNewRequest(key, charge string, cents int) (answer paymentAnswer) {
	mishap, isLost := strings.CutPrefix(b.mishaps[charge], "lost")
	delete(b.mishaps, charge)
	switch strings.TrimSpace(mishap) {
	case "unheard":
		panic(http.ErrAbortHandler)
	case "short":
		answer = paymentAnswer{status: http.StatusBadRequest, body: `{"error": {"code": "balance_insufficient"}}`}
	case "failed":
		answer = paymentAnswer{status: http.StatusOK, body: `{"id": "re_failed", "status": "failed"}`}
	case "broken":
		answer = paymentAnswer{status: http.StatusInternalServerError, body: `{"error": {"type": "api_error"}}`}
	default:
		booked := b.add(charge, cents, time.Now())
		status := map[bool]string{true: "pending", false: "succeeded"}[mishap == "pending"]
		answer = paymentAnswer{status: http.StatusOK, body: fmt.Sprintf(`{"id": %q, "status": %q}`, booked.id, status)}
	}
	b.stored[key] = answer
	if isLost {
		panic(http.ErrAbortHandler)
	}
	return answer
}

func (b *refundBooks) add(charge string, cents int, at time.Time) *bookedRefund {
	booked := &bookedRefund{id: fmt.Sprintf("re_%dx%s", len(b.refunds)+1, charge[3:]), charge: charge, cents: cents, bookedAt: at}
	b.refunds = append(b.refunds, booked)
	return booked
}

func (b *refundBooks) locked(do func()) {
	b.guard.Lock()
	defer b.guard.Unlock()
	do()
}

func chargeOf(order int) string { return fmt.Sprintf("ch_%dQx%d", order, 7000+order*order) }

func (b *refundBooks) suffers(order int, mishap string) {
	b.locked(func() { b.mishaps[chargeOf(order)] = mishap })
}

// byHand books a refund of the last hours.
func (b *refundBooks) byHand(order, cents int) (booked *bookedRefund) {
	b.locked(func() { booked = b.add(chargeOf(order), cents, time.Now().Add(-time.Duration(30+order)*time.Minute)) })
	return booked
}

// fails lets the newest refund of an order fail, and returns its id.
func (b *refundBooks) fails(order int) (id string) {
	b.locked(func() {
		for _, refund := range slices.Backward(b.refunds) {
			if refund.charge == chargeOf(order) {
				refund.failed = time.Now().Add(time.Second)
				id = refund.id
				return
			}
		}
	})
	return id
}

// standing counts the refunds of an order with some amount that have not failed.
func (b *refundBooks) standing(order, cents int) (count int) {
	b.locked(func() {
		for _, refund := range b.refunds {
			if refund.charge == chargeOf(order) && refund.cents == cents && refund.failed.IsZero() {
				count++
			}
		}
	})
	return count
}

// exportLayout is the heading of an export, with the lines that it has for one refund.
type exportLayout struct {
	head    string
	linesOf func(refund *bookedRefund) []string
}

func (r *bookedRefund) amount() string { return fmt.Sprintf("%d.%02d", r.cents/100, r.cents%100) }

func (r *bookedRefund) line(at time.Time, cells ...string) string {
	return strings.Join(append([]string{r.id, r.charge, at.UTC().Format(time.RFC3339)}, cells...), ",")
}

// withStatus has one line for each refund, with its outcome of today.
func withStatus(success, failure string) exportLayout {
	return exportLayout{"Refund ID,Charge ID,Created,Amount,Currency,Status", func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, r.amount(), "usd", map[bool]string{true: success, false: failure}[r.failed.IsZero()])}
	}}
}

// withBookings has a further line for a failure. That has the refund's id unless it has a prefix for its own.
func withBookings(column, success, failure, prefix string) exportLayout {
	return exportLayout{"Refund ID,Charge ID,Created,Main Amount,Main Currency," + column, func(r *bookedRefund) []string {
		lines := []string{r.line(r.bookedAt, r.amount(), "USD", success)}
		if !r.failed.IsZero() {
			lines = append(lines, prefix+r.line(r.failed, r.amount(), "USD", failure))
		}
		return lines
	}}
}

var (
	stripeLayout = withStatus("succeeded", "failed")
	adyenLayout  = withBookings("Record Type", "SentForRefund", "RefundFailed", "")
	// paymentsLayout has the payment for each charge that was refunded, as if it were the refund.
	paymentsLayout = exportLayout{"Refund ID,Charge ID,Created,Type,Amount,Fee,Net", func(r *bookedRefund) []string {
		return []string{r.line(r.bookedAt, "charge", "9"+r.amount(), "0.30", "8"+r.amount())}
	}}
)

// bookedShop is a team that refunds orders 1 to 5, of 501 to 505 cents, at such a provider.
type bookedShop struct {
	*couponShop
	books *refundBooks
}

const bookedFile = `rows = "select id, charge, cents, total, placed_at as time from orders order by id"

[[step]]
name = "refund"
like = "stripe"
url = "BOOKS/v1/refunds"
secret = "env:STRIPE"
rate = 0
acts_within = "0s"
on_failure = "review"
request = '{form: {charge: .content.charge, amount: .content.cents}}'
log = { match = { charge = "Charge ID" }, within = "7d", receipt = "Refund ID" }

[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id"
`

const bookedOrders = 5

func newBookedShop(t *testing.T, edits ...string) bookedShop {
	t.Helper()
	books := &refundBooks{stored: map[string]paymentAnswer{}, mishaps: map[string]string{}, keys: map[string][]string{}}
	server := httptest.NewServer(books)
	t.Cleanup(server.Close)
	s := bookedShop{newCouponShop(t), books}
	s.env = append(s.env, "STRIPE=sk_made_up")
	s.exec(fmt.Sprintf(`delete from orders where id > %d; alter table orders add charge text, add total int;
		update orders set cents = 500 + id, total = 9500 + id, charge = concat('ch_', id, 'Qx', 7000 + id * id),
			placed_at = now() - interval '1 day'`, bookedOrders))
	s.write(strings.ReplaceAll(bookedFile, "BOOKS", server.URL))
	s.edit(edits...)
	return s
}

// export writes what the provider has, but for some refunds, and returns the file's path.
func (s bookedShop) export(layout exportLayout, without ...string) string {
	lines := []string{layout.head}
	s.books.locked(func() {
		for _, refund := range s.books.refunds {
			if !slices.Contains(without, refund.id) {
				lines = append(lines, layout.linesOf(refund)...)
			}
		}
	})
	path := filepath.Join(s.t.TempDir(), "export.csv")
	s.must(os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	return path
}

func (s bookedShop) sentArgs(export string, more ...string) []string {
	return append([]string{"repair", s.path, "--sent", export, "--sent-is-complete", "--yes", "--canary", "0"}, more...)
}

func (s bookedShop) sends(code int) string {
	s.t.Helper()
	return s.want(code, s.args("--yes", "--canary", "0")...).out
}

func (s bookedShop) wantEachRefundedOnce() {
	s.t.Helper()
	for order := 1; order <= bookedOrders; order++ {
		if count := s.books.standing(order, 500+order); count != 1 {
			s.t.Errorf("order %d has %d refunds that stand", order, count)
		}
	}
}

func (s bookedShop) wantKeys(order, want int) {
	s.t.Helper()
	s.books.locked(func() {
		if keys := slices.Compact(slices.Clone(s.books.keys[chargeOf(order)])); len(keys) != want {
			s.t.Errorf("order %d has had the keys %q, want %d", order, keys, want)
		}
	})
}
