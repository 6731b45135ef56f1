package incidents_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"
)

// TestP25_ReadIncidents plays the stories of a repair file with a read, at a bank that treats keys as Stripe does.
// Support also refunds at the bank alone, of which no table knows.
func TestP25_ReadIncidents(t *testing.T) { playFileIncidents(t, true) }

// bankCounter stands before the bank. It answers reads, and stores the answer to each key of a refund.
type bankCounter struct {
	bank *bank

	lock                      sync.Mutex
	byHand, down, losesAnswer map[int]bool
	stored                    map[string]storedAnswer
}

type storedAnswer struct {
	request, body string
	status        int
}

func newBankCounter(b *bank) *bankCounter {
	return &bankCounter{
		bank: b, byHand: map[int]bool{}, down: map[int]bool{}, losesAnswer: map[int]bool{},
		stored: map[string]storedAnswer{},
	}
}

func (c *bankCounter) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	c.lock.Lock()
	defer c.lock.Unlock()
	id, _ := strconv.Atoi(strings.TrimPrefix(request.URL.Path, "/v1/charges/"))
	switch {
	case c.down[id]:
		response.WriteHeader(http.StatusNotFound)
	case id > 0:
		c.bank.lock.Lock()
		defer c.bank.lock.Unlock()
		fmt.Fprintf(response, `{"refunded": %t}`, c.byHand[id] || len(c.bank.refunds[id]) > 0)
	case request.URL.Path == "/v1/refunds":
		c.refund(response, request)
	default:
		c.bank.ServeHTTP(response, request)
	}
}

func (c *bankCounter) refund(response http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return
	}
	key := request.Header.Get("Idempotency-Key")
	answer, isKnown := c.stored[key]
	if !isKnown {
		recorder := httptest.NewRecorder()
		request.URL.Path = "/refund"
		request.Body = io.NopCloser(bytes.NewReader(body))
		c.bank.ServeHTTP(recorder, request)
		answer = storedAnswer{string(body), recorder.Body.String(), min(recorder.Code, http.StatusBadRequest)}
		c.stored[key] = answer
	}
	if id := int(gjson.GetBytes(body, "id").Int()); c.losesAnswer[id] && answer.status == http.StatusOK {
		delete(c.losesAnswer, id)
		panic(http.ErrAbortHandler)
	}
	if answer.request != string(body) {
		answer = storedAnswer{body: `{"error": {"type": "idempotency_error"}}`, status: http.StatusBadRequest}
	}
	response.WriteHeader(answer.status)
	fmt.Fprint(response, answer.body)
}

func (c *bankCounter) mark(orders map[int]bool, id int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	orders[id] = true
}

func (c *bankCounter) isDown(id int) bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.down[id]
}

func (c *bankCounter) endOutages() {
	c.lock.Lock()
	defer c.lock.Unlock()
	clear(c.down)
}

// forgetRefusal stands for the day after which the bank takes a refused key again.
func (c *bankCounter) forgetRefusal(key string) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.stored[key].status != http.StatusOK {
		delete(c.stored, key)
	}
}

// withRead lets the amount pass through a read, so that every step depends on it.
func (i *fileIncident) withRead(file string) string {
	if i.counter == nil {
		return file
	}
	file = strings.NewReplacer("email, cents,", "email, cents as owed,", `/refund"`, `/v1/refunds"`,
		`receipt = "id"`, `like = "stripe"`, "refused_statuses = [422]", `acts_within = "0s"`).Replace(file)
	return file + fmt.Sprintf(`
		[[read]]
		like = "stripe"
		rate = 0
		url = "%s/v1/charges"
		request = '{path: "/\(.content.id)"}'
		columns = 'if .body.refunded then "refunded already" else {cents: .content.owed} end'`, i.bankURL)
}

func (i *fileIncident) stepsAtBank() []fileStep {
	if i.counter == nil {
		return nil
	}
	mark := func(orders map[int]bool) func() {
		return func() {
			o := i.drawOrder()
			i.say("  order %d", o.id)
			i.counter.mark(orders, o.id)
		}
	}
	byHand := fileStep{"refund at the bank", func() {
		if o := i.drawOrder(); len(i.repaidOf(o)) == 0 && !i.isNoted(o) && !i.mayBeRetried(o) {
			i.say("  order %d", o.id)
			o.wasPaidByHand = true
			i.counter.mark(i.counter.byHand, o.id)
		}
	}}
	outage := fileStep{"a read fails", mark(i.counter.down)}
	return []fileStep{byHand, byHand, byHand, byHand, outage, outage, {"lose an answer", mark(i.counter.losesAnswer)}}
}

// mayBeRetried reports whether the order's refund may have left. Its retry asks nobody, so support keeps away from it.
func (i *fileIncident) mayBeRetried(o *order) bool {
	return i.counter != nil && o.mayHaveBegun && o.byCard
}

// sentKeyOf returns the key under which a reviewer looks for an uncertain effect. Its resend keeps that key, so the
// reviewer mends the cause of a stored refusal, and waits until the bank has forgotten it.
func (i *fileIncident) sentKeyOf(key string) string {
	sent := gjson.Get(i.command("review", "show", key, "--json"), "sent_key").Str
	if i.counter != nil {
		i.bank.block(i.orderAt(key).id, false)
		i.counter.forgetRefusal(sent)
	}
	return sent
}
