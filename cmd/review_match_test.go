package cmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
)

const outageFile = `rows = "select id, email, charge, cents from orders where refund_id is null order by id"

[[step]]
name = "refund"
url = "URL/refund"
receipt = "id"
refused_statuses = [402]
timeout = "5s"
acts_within = "0s"
breaker_after = 1000

[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id"
timeout = "5s"

[[step]]
name = "mail"
per = "email"
url = "URL/mail"
timeout = "5s"
`

// outageShop is a repair of refunds, and a provider that keeps a list of them. During its outage, it loses the answers
// for the first orders, drops the requests for the next ones, and then refuses some.
type outageShop struct {
	*site
	path                   string
	lost, dropped, refused int

	lock     sync.Mutex
	isDown   bool
	refunds  map[string][]string // It has the receipts of each charge.
	mails    map[string]int
	list     []string
	received []time.Time
}

func (s *outageShop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var asked struct {
		ID, Cents     int
		Charge, Email string
	}
	if json.NewDecoder(r.Body).Decode(&asked) != nil {
		return
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	s.received = append(s.received, time.Now())
	isHit := func(orders int) bool { return s.isDown && asked.ID <= orders }
	switch {
	case r.URL.Path == "/mail":
		s.mails[asked.Email]++
	case isHit(s.lost):
		s.refund(asked.Charge, asked.Cents)
		panic(http.ErrAbortHandler)
	case isHit(s.lost + s.dropped):
		panic(http.ErrAbortHandler)
	case isHit(s.lost + s.dropped + s.refused):
		w.WriteHeader(http.StatusPaymentRequired)
		fmt.Fprintf(w, `{"error": {"code": "insufficient_funds"}, "request": %d}`, asked.ID)
	default:
		fmt.Fprintf(w, `{"id": %q}`, s.refund(asked.Charge, asked.Cents))
	}
}

func (s *outageShop) refund(charge string, cents int) (receipt string) {
	receipt = fmt.Sprint("re_", 1000+len(s.list))
	s.refunds[charge] = append(s.refunds[charge], receipt)
	s.list = append(s.list, fmt.Sprintf("%s,%s,%.2f,%s,succeeded", receipt, charge, float64(cents)/100, time.Now().Format(time.RFC3339)))
	return receipt
}

func newOutageShop(t *testing.T, orders, lost, dropped, refused int) *outageShop {
	t.Helper()
	t.Parallel()
	s := &outageShop{
		site: newStorySite(t, ledger.Keep, ""), path: filepath.Join(t.TempDir(), "coupon.toml"), lost: lost, dropped: dropped,
		refused: refused, isDown: true, refunds: map[string][]string{}, mails: map[string]int{},
	}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.createOrders(orders)
	s.must(os.WriteFile(s.path, []byte(strings.ReplaceAll(outageFile, "URL", server.URL)), 0o600))
	return s
}

func (s *outageShop) createOrders(orders int) {
	s.t.Helper()
	s.exec(`create table orders (id int primary key, email text, charge text, cents int, refund_id text)`)
	s.exec(`insert into orders select g, 'k' || (g + 1) / 2 || '@example.com', 'ch_x' || g, 100 + g from generate_series(1, $1) g`, orders)
}

func (s *outageShop) repairArguments() []string {
	return []string{"repair", s.path, "--nothing-sent", "--canary", "0", "--yes"}
}

// suffersOutage returns the provider's list, as exported once no request can act any more.
func (s *outageShop) suffersOutage() (list string) {
	s.t.Helper()
	s.prints("reprise review match FILE", exitPartial, s.repairArguments()...)
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() where estado = 'incerto'`)
	s.lock.Lock()
	defer s.lock.Unlock()
	s.isDown = false
	other := func(after time.Duration) string {
		return fmt.Sprintf("re_%d,ch_y%[1]d,5.00,%s,succeeded", int(after.Abs().Hours()), time.Now().Add(after).Format(time.RFC3339))
	}
	lines := slices.Concat([]string{"id,Charge ID,Amount,Created,Status", other(-2 * time.Hour)}, s.list, []string{other(time.Hour)})
	return seedFile(s.t, "list.csv", lines...)
}

func (s *outageShop) wantEachRefundedOnce() {
	s.t.Helper()
	s.want(exitDone, s.repairArguments()...)
	s.lock.Lock()
	defer s.lock.Unlock()
	orders := s.int(`select count(*) from orders`)
	if len(s.refunds) != orders || len(s.mails) != orders/2 || slices.Max(slices.Collect(maps.Values(s.mails))) != 1 {
		s.t.Errorf("%d orders have refunds for %d charges, and these mails: %v", orders, len(s.refunds), s.mails)
	}
	for charge, receipts := range s.refunds {
		if len(receipts) != 1 || s.int(`select count(*) from orders where (charge, refund_id) = ($1, $2)`, charge, receipts[0]) != 1 {
			s.t.Errorf("%s has the refunds %q, or its order has another receipt", charge, receipts)
		}
	}
}

func TestP1_Match_SettlesAnOutage(t *testing.T) {
	s := newOutageShop(t, 12, 4, 3, 2)
	list := s.suffersOutage()
	s.answers("status", exitPartial, "reprise review match FILE")
	s.answers("repair --list", exitDone, "coupon needs you 12")
	s.answers("repair --list coupon.toml", exitDone, "refund 3 done, 7 uncertain, 2 refused cents 333 note 3 done, 9 not sent yet mail")

	s.answers("review match "+list, exitDone, `"Charge ID" has charge; "Amount" has cents; "Created" has the time; "id" has the receipt`)
	s.answers("review match "+list+" --apply", exitUsage, "--note")
	s.answers("review match "+seedFile(t, "other.csv", "id,at", "re_1,2026-10-14T12:00:00Z")+" --apply --note n", exitUsage, "nothing is decided")
	if decisions := s.int(`select count(*) from efeito_revisao where chave like 'coupon/%'`); decisions != 0 {
		t.Fatalf("a preview and a wrong list have made %d decisions", decisions)
	}

	s.want(exitDone, "four-eyes", "on", "resend")
	s.answers("review match "+list+" --apply --note export", exitPartial, "confirmed: 4; to be sent again: 0 3 wait for a second person")
	s.answers("review undo coupon/1:coupon.refund --note again", exitDone, "")
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() + interval '1 minute' where chave = 'coupon/1:coupon.refund'`)
	second := *s.site
	second.asRole()
	second.answers("review match "+list+" --apply --note export", exitDone, "confirmed: 1; to be sent again: 3")
	fresher := seedFile(t, "fresher.csv", textOfFile(t, list), "re_hand,ch_x5,1.05,"+time.Now().Format(time.RFC3339)+",succeeded")
	s.answers("review match "+fresher, exitPartial, "the list now has a line with their value: coupon/5:coupon.refund. Take")
	s.answers("review log", exitDone, "export (list.csv:")

	s.want(exitPartial, "review", "resend", "--all", "--note", "funded")
	second.want(exitDone, "review", "resend", "--all", "--note", "funded")
	s.wantEachRefundedOnce()
	s.answers("repair --list", exitDone, "coupon complete 12 100%")
}

func TestP11_Decide_TakesTheFiltersOfTheList(t *testing.T) {
	s := newOutageShop(t, 12, 4, 3, 2)
	list := s.suffersOutage()
	listed := func(flags ...string) (ids []string) {
		for _, effect := range decode[[]ledger.UncertainEffect](t, s.want(exitDone, append([]string{"review", "list", "--json"}, flags...)...).out) {
			ids = append(ids, strings.TrimPrefix(effect.EventID, "coupon/"))
		}
		return ids
	}
	if got := strings.Join(listed("--sort", "amount"), " "); got != "7 6 5 4 3 2 1" {
		t.Errorf("by amount the uncertain effects are %s", got)
	}
	if got := strings.Join(listed("--sort", "amount", "--search", "K3@example|ch_x7 !ch_x6 connection"), " "); got != "7 5" {
		t.Errorf("the search finds %s", got)
	}
	s.answers("review resend --all --reason conexao-caiu --note n", exitDone, "uncertain effects match too")
	s.answers("review decide resend --note n", exitUsage, "--all")
	s.answers("review decide resend --search= --note n", exitUsage, "--search is empty")
	s.answers("review decide resend --search nobody --note n", exitRefused, "to be sent again: 0")
	s.answers("review decide confirm --all --note n", exitRefused, "a later step needs its receipt")
	s.answers("review decide resend --search ch_x5|ch_x6|ch_x7 --dry-run", exitDone, "selected: 3; nothing changed In all: cents 318")
	s.answers("review decide resend --search ch_x5|ch_x6|ch_x7 --note n", exitDone, "to be sent again: 3")
	s.answers("review decide coupon/1:coupon.refund confirm --note n", exitDone, "a later step waits for its receipt")
	s.answers("review undo coupon/1:coupon.refund --note n", exitDone, "")
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() where estado = 'incerto'`)
	s.answers("review match "+list+" --apply --note n", exitDone, "confirmed: 4")
	s.answers("review resend --all --note n", exitDone, "sent again: 2")
	s.wantEachRefundedOnce()
}

func TestP24_Throttle_CallsOfARepairStaySlowInItsNextApply(t *testing.T) {
	s := newOutageShop(t, 16, 0, 0, 0)
	s.want(exitDone, "stop")
	repairing, _, _ := s.start(s.repairArguments()...)
	s.until(`exists (select from reprocessamento where modo = 'aplicar')`)
	apply := s.text(`select id from reprocessamento where modo = 'aplicar'`)
	s.answers("replay throttle "+apply+" --calls-per-second 10", exitDone, "at most 10 calls a second")
	s.want(exitDone, "lift", "--note", "n")
	s.must(repairing.Wait())
	s.wantEachRefundedOnce()
	if slowed := s.int(`select count(*) from reprocessamento where chamadas_por_segundo = 10 and chama_apos is not null`); slowed != 2 {
		t.Errorf("%d applies have counted their calls, want that of the rows and that of the groups", slowed)
	}
	// A slow machine can only make this longer.
	if took := s.received[15].Sub(s.received[0]); took < time.Second {
		t.Errorf("16 refunds took %s at 10 a second", took)
	}
}

func TestP29_RepairList_SaysWhereARepairStands(t *testing.T) {
	s := newCouponShop(t)
	stands := func(want status.RepairState, commands ...string) {
		t.Helper()
		listed := decode[[]status.Repair](t, s.want(exitDone, "repair", "--list", "--json").out)
		if len(listed) != 1 || listed[0].State != want || !slices.Equal(listed[0].Commands, commands) {
			t.Errorf("the list has %+v, want %s with %q", listed, want, commands)
		}
	}
	s.answers("repair --list", exitDone, "no repair file")
	s.answers("repair --list --yes", exitUsage, "leave out --yes")
	s.run(s.args()...)
	stands(status.RepairPlanned, "reprise repair coupon.toml")
	s.env = append(s.env, "REPRISE_CONFIG="+s.config)
	s.want(exitDone, "replay", "approve", "coupon.rows-1", "--config", s.path)
	stands(status.RepairUnfinished, "reprise repair coupon.toml")
	s.want(exitDone, "replay", "cancel", "apply-coupon.rows-1")
	stands(status.RepairCancelled)
	s.want(exitDone, s.args("--yes")...)
	stands(status.RepairComplete)
	s.answers("repair --list coupon", exitDone, "refund 8 done cents 360 note 8 done mail 4 done cents 360")

	// The advice must never be an undo of all rows, where a person has meant two.
	undo := []string{"repair", s.path, "--undo", "--where", "id <= 2"}
	s.run(undo...)
	stands(status.RepairPlanned)
	s.want(exitDone, append(undo, "--yes")...)
	stands(status.RepairPartlyUndone)
	rows, err := status.ReadRepairRows(t.Context(), s.pool, "coupon", nil, 3)
	s.must(err)
	if got := fmt.Sprint(rows[0].Outcomes, rows[2].Outcomes["note"]); got != "map[mail:done note:undone refund:done]done" {
		t.Errorf("the rows have the outcomes %s", got)
	}
	s.run(s.args()...)
	stands(status.RepairNeedsPerson, "reprise repair coupon.toml")
}

func TestP29_RepairList_CountsNoUndoneMoney(t *testing.T) {
	s := newOutageShop(t, 3, 0, 0, 0)
	s.must(os.WriteFile(s.path, []byte(`rows = "select id, cents from orders where refund_id is null"
[[step]]
name = "book"
statement = "update orders set refund_id = @cents::text where id = @id"
undo = "update orders set refund_id = null where id = @id"
timeout = "5s"`), 0o600))
	s.want(exitDone, s.repairArguments()...)
	s.want(exitDone, "repair", s.path, "--undo", "--where", "id <= 2", "--yes")
	s.answers("repair --list coupon", exitDone, "book 1 done, 2 undone cents 103")
	s.run("repair", s.path)
	s.want(exitDone, s.repairArguments()...)
	s.answers("repair --list coupon", exitDone, "complete, 3 rows")
	s.answers("repair --list coupon", exitDone, "book 3 done, 2 undone cents 306")
}

func TestP11_ReviewList_IsNotEmptyBesideRefusals(t *testing.T) {
	s := newOutageShop(t, 3, 0, 0, 1)
	s.want(exitPartial, s.repairArguments()...)
	s.answers("review list", exitDone, "refused ones wait")
	s.answers("review decide discard --search funds --note late", exitRefused, "refused ones wait")
	s.answers("review list --search nobody", exitDone, "the whole queue")
}
