package cmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/ledger"
)

// couponSQL has two orders for each of four customers. Order 3 has 30 cents to refund.
const couponSQL = `
	create table orders (id int primary key, email text, cents int, by_card boolean not null default true,
		refund_id text, placed_at timestamptz not null default '2026-10-14T12:00:00Z');
	create table credits (email text primary key, cents int not null check (cents < 1000));
	insert into orders (id, email, cents) select g, 'k' || (g + 1) / 2, 10 * g from generate_series(1, 8) g;
	insert into credits select distinct email, 0 from orders`

const couponFile = `rows = "select id, email, cents from orders where refund_id is null order by id"

[[step]]
name = "refund"
url = "URL/refund"
request = '{body: "\(.content.id):\(.content.cents)"}'
receipt = "id"
refused_statuses = [422]

[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id"
undo = "update orders set refund_id = null where id = @id"

[[step]]
name = "mail"
per = "email"
url = "URL/mail"
request = '{body: "\(.content.email):\([.content.rows[].cents] | add)"}'
`

const (
	allRefunds = "1:10 2:20 3:30 4:40 5:50 6:60 7:70 8:80"
	allMails   = "k1:30 k2:70 k3:110 k4:150"
)

// couponShop is a team with a repair file, and a provider that notes what it accepts.
type couponShop struct {
	*site
	*cashier
	path string
}

type cashier struct {
	url string

	lock     sync.Mutex
	accepted map[string][]string // It has the bodies by path.
	statuses map[string]int      // A status of 500 comes after the request was accepted.
	// putOffs has how often a body is still answered with 429.
	putOffs  map[string]int
	onAccept func(body string)
}

func (c *cashier) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return // Its sender was killed.
	}
	body := string(raw)
	_ = json.Unmarshal(raw, &body) // Any other body stays as it is.
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.putOffs[body] > 0 {
		c.putOffs[body]--
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	status := c.statuses[body]
	if status != http.StatusUnprocessableEntity {
		c.accepted[r.URL.Path] = append(c.accepted[r.URL.Path], body)
		c.onAccept(body)
	}
	w.WriteHeader(max(status, http.StatusOK))
	id, _, _ := strings.Cut(body, ":")
	fmt.Fprintf(w, `{"id": %q}`, "re_"+id)
}

func (c *cashier) answer(body string, status int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.statuses[body] = status
}

func (c *cashier) putOff(body string, times int) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.putOffs = map[string]int{body: times}
}

func (c *cashier) whenAccepted(do func(body string)) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.onAccept = do
}

func (c *cashier) got(path string) string {
	c.lock.Lock()
	defer c.lock.Unlock()
	return strings.Join(slices.Sorted(slices.Values(c.accepted[path])), " ")
}

func newCashier(t *testing.T) *cashier {
	c := &cashier{accepted: map[string][]string{}, statuses: map[string]int{}, onAccept: func(string) {}}
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	c.url = server.URL
	return c
}

// newCouponShop has the usual file with some replacements.
func newCouponShop(t *testing.T, edits ...string) *couponShop {
	t.Helper()
	t.Parallel()
	return couponShopOn(newStorySite(t, ledger.Keep, ""), edits...)
}

func couponShopOn(s *site, edits ...string) *couponShop {
	s.t.Helper()
	shop := &couponShop{site: s, cashier: newCashier(s.t), path: filepath.Join(s.t.TempDir(), "coupon.toml")}
	s.keepSessionsWarm()
	s.exec(couponSQL)
	shop.write(couponFile)
	shop.edit(edits...)
	return shop
}

func (s *couponShop) write(text string) {
	s.t.Helper()
	s.must(os.WriteFile(s.path, []byte(strings.ReplaceAll(text, "URL", s.cashier.url)), 0o600))
}

func (s *couponShop) edit(pairs ...string) {
	s.t.Helper()
	text := strings.ReplaceAll(textOfFile(s.t, s.path), s.cashier.url, "URL")
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			s.t.Fatalf("the file has no %s", pairs[i])
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	s.write(text)
}

// as returns the shop for another site, such as that of a role.
func (s *couponShop) as(other *site) *couponShop { return &couponShop{other, s.cashier, s.path} }

func (s *couponShop) args(more ...string) []string {
	return append([]string{"repair", s.path, "--nothing-sent"}, more...)
}

// repairs runs the file, and checks the exit code and the needs, each as its kind with the keys that it names.
func (s *couponShop) repairs(code int, needs string, more ...string) repaired {
	s.t.Helper()
	out := s.want(code, s.args(append(more, "--json")...)...).out
	report := decode[repaired](s.t, out)
	var said []string
	for _, n := range report.Needs {
		slices.Sort(n.Keys)
		said = append(said, strings.TrimSuffix(n.Kind+"="+strings.Join(n.Keys, ","), "="))
	}
	if got := strings.Join(said, " "); got != needs {
		s.t.Fatalf("repair %v needs %q, want %q", more, got, needs)
	}
	return report
}

func (s *couponShop) wantGot(path, want string) {
	s.t.Helper()
	if got := s.got(path); got != want {
		s.t.Errorf("%s has got %q, want %q", path, got, want)
	}
}

func (s *couponShop) wantSent(refunds, mails string) {
	s.t.Helper()
	s.wantGot("/refund", refunds)
	s.wantGot("/mail", mails)
}

func (s *couponShop) wantNotes(want string) {
	s.t.Helper()
	s.wantText(`select string_agg(coalesce(refund_id, '-'), ' ' order by id) from orders`, want)
}

func (s *couponShop) wantRepaired() {
	s.t.Helper()
	s.wantSent(allRefunds, allMails)
	s.wantNotes("re_1 re_2 re_3 re_4 re_5 re_6 re_7 re_8")
}

func (s *couponShop) review(args ...string) {
	s.t.Helper()
	s.want(exitDone, append(append([]string{"review"}, args...), "--note", "checked")...)
}

func keyOfStep(row int, step string) string { return fmt.Sprintf("coupon/%d:coupon.%s", row, step) }
