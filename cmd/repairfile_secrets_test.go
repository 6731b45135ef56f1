package cmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// tenantDesk is a provider that notes the credential and the key of each request, and quotes the credential.
type tenantDesk struct {
	lock         sync.Mutex
	status       int
	tokens, keys []string
}

func (d *tenantDesk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.lock.Lock()
	defer d.lock.Unlock()
	d.tokens = append(d.tokens, r.Header.Get("X-Token"))
	d.keys = append(d.keys, r.Header.Get("Idempotency-Key"))
	w.WriteHeader(d.status)
	fmt.Fprintf(w, `{"id": "r1", "seen": %q}`, r.Header.Get("X-Token"))
}

func (d *tenantDesk) answersWith(status int) {
	d.lock.Lock()
	defer d.lock.Unlock()
	d.status = status
}

func (d *tenantDesk) seen() (tokens, keys string) {
	d.lock.Lock()
	defer d.lock.Unlock()
	distinct := func(all []string) string { return strings.Join(slices.Compact(slices.Clone(all)), " ") }
	return distinct(d.tokens), distinct(d.keys)
}

func newTenantShop(t *testing.T) (*couponShop, *tenantDesk) {
	t.Helper()
	s := newCouponShop(t)
	desk := &tenantDesk{status: http.StatusOK}
	server := httptest.NewServer(desk)
	t.Cleanup(server.Close)
	s.exec(`create table sites as select 'first0token' as token, 'ann@example.com' as owner`)
	s.write(`rows = "select id from orders where id = 1"
[[step]]
name = "push"
url = "` + server.URL + `"
deduplicates = true
dedup_window = "24h"
on_failure = "retry"
recipient = "select token, owner from sites"
request = 'recipient as $site | {headers: {"X-Token": $site.token}, body: {to: $site.owner}}'`)
	return s, desk
}

func (s *couponShop) wantNoToken(printed string) {
	s.t.Helper()
	printed += s.want(exitDone, "review", "show", keyOfStep(1, "push")).out
	if strings.Contains(printed, "0token") {
		s.t.Errorf("a token is printed:\n%s", printed)
	}
	s.wantText(`select count(*)::text from (
		select entry::text from efeito_aplicado entry union all select noted::text from efeito_ocorrencia noted
		union all select failure::text from reprocessamento_falha failure) stored(line) where line like '%0token%'`, "0")
}

func TestP11_Recipient_ACredentialIsStoredAsADigest(t *testing.T) {
	s, desk := newTenantShop(t)
	s.exec(`update sites set token = token || E'\n'`)
	refused := s.want(exitPartial, s.args("--yes")...).out
	wantPhrases(t, refused, "headers.X-Token")
	s.exec(`update sites set token = 'first0token'`)
	s.wantNoToken(refused + s.want(exitDone, s.args()...).out + s.want(exitDone, s.args("--yes")...).out)
	s.prints("ann@example.com", exitDone, "review", "show", keyOfStep(1, "push"))
	if tokens, _ := desk.seen(); tokens != "first0token" {
		t.Errorf("the provider has got %q", tokens)
	}
}

func TestP2_Recipient_ARetryWithAnotherCredentialNeedsAPerson(t *testing.T) {
	t.Parallel()
	for token, needs := range map[string]string{"first0token": "", "second0token": "uncertain=" + keyOfStep(1, "push")} {
		t.Run(token, func(t *testing.T) {
			s, desk := newTenantShop(t)
			desk.answersWith(http.StatusServiceUnavailable)
			interrupted := s.background(s.args("--yes")...)
			s.until(`exists (select from efeito_aplicado where livre and pode_ter_saido)`)
			interrupted.signal(syscall.SIGTERM)
			interrupted.wait(time.Minute)
			desk.answersWith(http.StatusOK)
			s.exec(`update sites set token = '` + token + `'`)
			if needs != "" {
				s.repairs(exitPartial, needs, "--yes")
				if tokens, _ := desk.seen(); tokens != "first0token" {
					t.Errorf("the provider has got %q before any decision", tokens)
				}
				s.review("decide", keyOfStep(1, "push"), "resend", "--force")
			}
			s.repairs(exitDone, "", "--yes")
			tokens, keys := desk.seen()
			if !strings.HasSuffix(tokens, token) || len(keys) != 32 {
				t.Errorf("the provider has got %q under the keys %q", tokens, keys)
			}
			s.wantNoToken("")
		})
	}
}

func TestP25_RepairFile_ATestKeyHasPaidNobody(t *testing.T) {
	s := newCouponShop(t, "receipt =", "secret = 'env:PAYMENTS'\nreceipt =", "order by id", "and id < 3")
	s.env = append(s.env, "PAYMENTS=Bearer sk_test_1")
	for range 2 {
		s.repairs(exitDone, "", "--yes")
	}
	s.env = append(s.env, "PAYMENTS=Bearer sk_live_1")
	s.repairs(exitPartial, "earlier-file=1,2", "--yes")
	s.prints("only with a test key", exitPartial, s.args("--yes")...)
	s.wantGot("/refund", "1:10 2:20")

	s.exec(`update orders set refund_id = null where id = 1`)
	s.run(s.args("--redo", "--order", "1", "--yes")...)
	s.wantGot("/refund", "1:10 1:10 2:20")
	s.repairs(exitPartial, "earlier-file=2 late-rows=1", "--yes")
	s.prints("--redo --order 2", exitPartial, s.args("--yes")...)

	s.run(s.args("--undo", "--order", "2", "--yes")...)
	for range 2 {
		s.run(s.args("--redo", "--order", "2", "--yes")...)
		s.wantGot("/refund", "1:10 1:10 2:20 2:20")
	}
}
