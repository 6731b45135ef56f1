package cmd

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
)

// answeringShop is a coupon shop with one step, whose provider answers by a function and notes each body.
type answeringShop struct {
	*couponShop
	guard  sync.Mutex
	bodies []string
}

func newAnsweringShop(t *testing.T, file string, answer func(*http.Request, string) (int, string)) *answeringShop {
	t.Helper()
	s := &answeringShop{couponShop: newCouponShop(t)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.guard.Lock()
		defer s.guard.Unlock()
		s.bodies = append(s.bodies, string(body))
		status, text := answer(r, string(body))
		w.WriteHeader(status)
		fmt.Fprint(w, text)
	}))
	t.Cleanup(server.Close)
	s.write(strings.ReplaceAll(file, "HOST", server.URL))
	return s
}

func (s *answeringShop) wantBodies(want string) {
	s.t.Helper()
	s.guard.Lock()
	defer s.guard.Unlock()
	if got := strings.Join(slices.Sorted(slices.Values(s.bodies)), " "); got != want {
		s.t.Errorf("the provider has got %q, want %q", got, want)
	}
}

func TestP1_RepairFile_APartialBatchGoesToReview(t *testing.T) {
	s := newAnsweringShop(t, `strict = "all"
		rows = "select id, (id / 5)::text as batch from orders"
		[[step]]
		name = "mail"
		per = "batch"
		like = "postmark"
		url = "HOST/email/batch"
		request = '{body: [.content.rows[].id] | sort}'`,
		func(_ *http.Request, body string) (int, string) {
			items := slices.Repeat([]any{map[string]any{"ErrorCode": 0, "Message": "OK", "MessageID": "m"}}, 4)
			if body == "[5,6,7,8]" {
				items[1] = map[string]any{"ErrorCode": 406, "Message": "Inactive recipient"}
			}
			answer, _ := json.Marshal(items)
			return http.StatusOK, string(answer)
		})
	for range 2 {
		wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out, "1 accepted", "1 uncertain")
	}
	key := s.text(`select chave from efeito_aplicado where estado = 'incerto'`)
	wantPhrases(t, s.want(exitDone, "review", "show", key).out, "#2: 406 Inactive recipient")
	s.wantBodies("[1,2,3,4] [5,6,7,8]")
}

func TestP1_RepairFile_AnExpiredTokenCostsNoDecision(t *testing.T) {
	hasExpiredFor := map[string]bool{}
	s := newAnsweringShop(t, `rows = "select id from orders where id < 4"
		[[step]]
		name = "post"
		like = "slack"
		rate = 0
		url = "HOST/api/chat.postMessage"
		request = '{body: .content.id}'`,
		func(_ *http.Request, body string) (int, string) {
			if !hasExpiredFor[body] {
				hasExpiredFor[body] = true
				return http.StatusOK, `{"ok": false, "error": "token_expired"}`
			}
			return http.StatusOK, `{"ok": true, "ts": "1.2"}`
		})
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantBodies("1 1 2 2 3 3")
}

func TestP25_RepairFile_AnUnlistedRouteNeedsAKnownSuccess(t *testing.T) {
	s := newAnsweringShop(t, `rows = "select id from orders where id < 4"
		[[step]]
		name = "renew"
		like = "stripe"
		rate = 0
		url = "HOST/v1/subscriptions"
		request = '{body: .content.id}'`,
		func(_ *http.Request, body string) (int, string) {
			if body == "2" {
				return http.StatusOK, `{"id": "sub", "status": "incomplete"}`
			}
			return http.StatusOK, `{"id": "sub", "status": "active"}`
		})
	wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out, "2 done", "1 uncertain")
	s.wantText(`select chave from efeito_aplicado where estado = 'incerto'`, "coupon/2:coupon.renew")
	s.prints("no known success", exitDone, "review", "show", "coupon/2:coupon.renew")
	s.wantBodies("1 2 3")
}

func TestRepairFile_TheCanaryNamesATestKey(t *testing.T) {
	s := newCouponShop(t, `receipt = "id"`, "receipt = 'id'\nsecret = 'env:SANDBOX'")
	s.env = append(s.env, "SANDBOX=Bearer sk_test_made_up")
	printed := s.want(exitDone, s.args("--yes")...)
	wantPhrases(t, printed.out, "step refund runs in test mode: its secret is a test key")
	if strings.Count(printed.out, "test mode") != 1 || strings.Contains(printed.out+printed.errout, "made_up") {
		t.Errorf("the secret is printed, or the warning is repeated:\n%s", printed.out)
	}
}

func TestP1_RepairFile_ANullIsNoEvidence(t *testing.T) {
	s := newReadingShop(t, "order by id", "and id < 4",
		".content.owed - .body.amount_refunded", "if .body.data.refunded then 0 else .content.owed end")
	for charge, data := range map[string]string{"1": `{"refunded": false}`, "2": `{"refunded": true}`, "3": "null"} {
		s.suffers(charge, `answers {"data": `+data+"}")
	}
	wantPhrases(t, s.want(exitDone, s.args()...).out, "doubt:answer-member", `{"data": null}`)
	s.want(exitPartial, s.args("--yes")...)
	s.wantRefunded("1:10")
}

func TestRepairFile_MasksAKeyInItsURLs(t *testing.T) {
	s := newAnsweringShop(t, `rows = "select id from orders where id < 3"
		[[read]]
		url = "HOST/read?api_key=hidden-of-read"
		request = '{query: {id: .content.id}}'
		columns = '{link: .body.link}'
		[[step]]
		name = "refund"
		url = "HOST/refund?api_key=hidden-of-step"`,
		func(r *http.Request, _ string) (int, string) {
			status := http.StatusNotFound
			if r.URL.Query().Get("id") == "1" {
				status = http.StatusOK
			}
			return status, fmt.Sprintf(`{"link": %q}`, r.RequestURI)
		})
	var kept string
	for _, args := range [][]string{
		s.args("--yes", "--verbose"), s.args("--json"),
		{"repair", s.path, "--export", "csv"},
		{"config", "check", "--config", s.path},
		{"review", "show", keyOfStep(1, "refund")},
	} {
		printed := s.run(args...)
		kept += printed.out + printed.errout
	}
	kept += s.text(`select string_agg(query_to_xml(format('table %s', oid::regclass), false, false, '')::text, '')
		from pg_class where relkind = 'r' and relnamespace = current_schema()::regnamespace`)
	wantPhrases(t, kept, "/read?api_key=***", "/refund?api_key=***")
	if at := strings.Index(kept, "hidden-of"); at >= 0 {
		t.Errorf("a key is kept: %.400s", kept[max(at-200, 0):])
	}
}
