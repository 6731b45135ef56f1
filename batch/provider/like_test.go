package provider

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// openAgainst returns a client of a mock that answers "STATUS BODY" to a request with all of some headers.
func openAgainst(t *testing.T, c Config, answer string, headers ...string) *Provider {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, header := range headers {
			if name, value, _ := strings.Cut(header, ": "); r.Header.Get(name) != value {
				t.Errorf("%s is %q, want %q", name, r.Header.Get(name), value)
			}
		}
		status, _ := strconv.Atoi(answer[:3])
		w.Header().Set("X-Message-Id", "of-header")
		w.WriteHeader(status)
		fmt.Fprint(w, strings.TrimSpace(answer[3:]))
	}))
	t.Cleanup(server.Close)
	c.URL = server.URL + c.URL
	p, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func callOnce(t *testing.T, p *Provider) (stored json.RawMessage, outcome string) {
	ctx := WithTry(t.Context(), Try{Last: true})
	stored, err := p.Call(ctx, "kind", ledger.Attempt{Key: "key", Number: 1, Content: []byte(`{"id": "a", "odd": "a/b"}`)})
	outcome, _ = outcomeOf(err)
	if err == nil && p.IsOnlyAccepted(stored) {
		outcome = "accepted"
	}
	_, receipt := p.ReadStored(stored)
	return stored, strings.TrimSpace(outcome + " " + strings.Trim(string(receipt), `"`))
}

const partlyInactive = "Message OK, but will not deliver to these inactive addresses: a@example.com"

var documentedProviders = map[string]struct {
	path, request, secret, keyHeader string
	outcomes                         map[string]string
}{
	"stripe": {"/v1/refunds", "", "Authorization: Bearer a:b", "Idempotency-Key", map[string]string{
		`200 {"id": "re", "status": "succeeded"}`: "done re", `200 {"id": "re", "status": "pending"}`: "accepted re",
		`200 {"id": "re", "status": "failed"}`: "refused", `402 {"error": {"type": "card_error"}}`: "refused",
		`400 {"error": {"type": "idempotency_error"}}`: "uncertain", "429": "not sent",
		`409 {"error": {"code": "idempotency_key_in_use"}}`: "uncertain",
	}},
	"adyen": {"/checkout/v71/payments", `{path: "/\(.content.id | @uri)/refunds"}`, "X-API-Key: a:b", "Idempotency-Key", map[string]string{
		`201 {"pspReference": "p", "status": "received"}`: "accepted p", `422 {"errorCode": "704"}`: "uncertain",
		`422 {"errorCode": "167", "pspReference": "p"}`: "refused", "409": "uncertain",
	}},
	"paypal": {"/v2/payments", `.content | {"path": ("/captures/" + .id + "/refund")}`, "Authorization: Bearer a:b", "PayPal-Request-Id", map[string]string{
		`201 {"id": "r", "status": "COMPLETED"}`: "done r", `201 {"id": "r", "status": "PENDING"}`: "accepted r",
		`201 {"id": "r", "status": "CANCELLED"}`: "refused", "422": "refused", "429": "not sent",
		`409 {"details": [{"issue": "PREVIOUS_REQUEST_IN_PROGRESS"}]}`: "uncertain",
	}},
	"postmark": {"/email", "", "X-Postmark-Server-Token: a:b", "", map[string]string{
		`200 {"MessageID": "m", "ErrorCode": 0}`: "accepted m", `422 {"ErrorCode": 406}`: "refused",
		`422 {"ErrorCode": 405}`: "not sent", "429": "not sent", "413": "refused",
		`200 {"MessageID": "m", "ErrorCode": 0, "Message": "` + partlyInactive + `"}`: "uncertain",
		`422 {"ErrorCode": 406, "Message": "` + partlyInactive + `"}`:                 "uncertain",
	}},
	"sendgrid": {"/v3/mail/send", "", "Authorization: Bearer a:b", "", map[string]string{
		"202": "accepted of-header", "400": "refused", "403": "not sent", "429": "not sent",
	}},
	"mailgun": {"/v3/example.com/messages", "", "Authorization: Basic YXBpOmE6Yg==", "", map[string]string{
		`200 {"id": "m", "message": "Queued. Thank you."}`: "accepted m", "400": "refused", "404": "refused",
	}},
	"twilio": {"/2010-04-01/Accounts/AC1/Messages.json", "", "Authorization: Basic YTpi", "", map[string]string{
		`201 {"sid": "SM", "status": "queued"}`: "accepted SM", `201 {"sid": "SM", "status": "failed"}`: "refused",
		"400": "refused", "429": "not sent", "404": "refused",
	}},
	"slack": {"/api/chat.postMessage", "", "Authorization: Bearer a:b", "", map[string]string{
		`200 {"ok": true, "ts": "1.2"}`: "done 1.2", `200 {"ok": false, "error": "channel_not_found"}`: "refused",
		`200 {"ok": false, "error": "internal_error"}`: "uncertain", `200 {"ok": false, "error": "ratelimited"}`: "not sent",
		`200 {"ok": false, "error": "token_expired"}`:     "not sent",
		`200 {"ok": false, "error": "token_revoked"}`:     "not sent",
		`200 {"ok": false, "error": "invalid_blocks"}`:    "refused",
		`200 {"ok": false, "error": "fatal_error"}`:       "uncertain",
		`200 {"ok": false, "error": "restricted_action"}`: "refused", `503 {"error": "token_expired"}`: "uncertain",
	}},
	"hubspot": {"/crm/v3/objects/contacts/batch/upsert", "", "Authorization: Bearer a:b", "", map[string]string{
		`200 {"status": "COMPLETE", "results": [{"id": "7"}]}`: "done 7", "400": "refused", "477": "not sent",
		`207 {"results": [{"id": "7"}], "errors": [{"status": "error"}]}`: "uncertain", "409": "uncertain",
	}},
}

func TestLike_FollowsEachDocument(t *testing.T) {
	t.Setenv("BARE_SECRET", "a:b")
	for _, name := range contractNames() {
		documented := documentedProviders[name]
		documented.outcomes["500"] = "uncertain"
		c := Config{Like: name, URL: documented.path, Request: documented.request, Secret: "env:BARE_SECRET"}
		for answer, want := range documented.outcomes {
			p := openAgainst(t, c, answer, documented.secret, cmp.Or(documented.keyHeader, "Idempotency-Key")+": key")
			if _, got := callOnce(t, p); got != want || p.Contract().Retries != (documented.keyHeader != "") {
				t.Errorf("%s, %s: got %q with %+v, want %q", name, answer, got, p.Contract(), want)
			}
		}
		contract, _ := findContract(name)
		lacksSource := func(fact contractFact) bool { return !strings.HasPrefix(fact.Source, "https://") }
		if slices.ContainsFunc(contract.Facts, lacksSource) {
			t.Errorf("a fact of %s has no source", name)
		}
	}
}

func TestP1_Like_RetriesOnlyListedRequests(t *testing.T) {
	for _, c := range []Config{
		{URL: "/v2/refunds"},
		{URL: "/v1/refunds", Request: `{method: "DELETE"}`},
		{URL: "/v1/refunds", Request: `{path: "/\(.content.id)/cancel"}`},
		{URL: "/v1", Request: `if .content.id then {path: "/refunds"} else {path: "/other"} end`},
		{URL: "/v1/refunds", KeyHeader: "X-Key"},
	} {
		c.Like = "stripe"
		if p := openAgainst(t, c, "200"); p.Deduplicates || !slices.Contains(p.NotSentStatuses, 429) {
			t.Errorf("%s %s has %+v", c.URL, c.Request, p.Contract())
		}
	}
	c := Config{Like: "adyen", URL: "/v71/payments", Request: `{path: "/\(.content.odd)/refunds"}`}
	if _, got := callOnce(t, openAgainst(t, c, "201")); got != "not sent" {
		t.Errorf("a request beside its route is %s", got)
	}
}

func TestLike_AnOwnKeyWins(t *testing.T) {
	c := Config{Like: "stripe", URL: "/v1/refunds", RefusedStatuses: []int{400, 403}, UncertainAnswers: []Sign{"odd"}}
	for answer, want := range map[string]string{
		"403": "refused", "402": "uncertain", "429": "not sent", `400 {"error": {"type": "idempotency_error"}}`: "uncertain",
	} {
		if _, got := callOnce(t, openAgainst(t, c, answer)); got != want {
			t.Errorf("%s is %s, want %s", answer, got, want)
		}
	}
}

func TestLike_WarnsOfAReplacedList(t *testing.T) {
	c := Config{Like: "stripe", URL: "http://localhost/v1/refunds", RefusedAnswers: []Sign{"status=odd"}}
	if advice := fmt.Sprint(c.WithContract().AdviceOnContract()); !strings.Contains(advice, "status=failed|canceled") {
		t.Errorf("the advice is %s", advice)
	}
}

func TestLike_SharesTheRateOfAHost(t *testing.T) {
	configs := []*Config{{URL: "http://localhost/a"}, {URL: "http://localhost/b", Rate: 0.001}, {URL: "http://localhost:1/a"}}
	for _, c := range configs {
		c.Like = "stripe"
		*c = c.WithContract()
	}
	ShareRates(configs)
	for i, mustWait := range []bool{false, true, false} {
		p, err := New(*configs[i])
		if err != nil {
			t.Fatal(err)
		}
		if _, wait := p.limits.takeTurn(time.Hour); wait > time.Minute != mustWait {
			t.Errorf("provider %d waits %s", i, wait)
		}
	}
}

func TestP25_Like_AnUnlistedRequestNeedsAKnownSuccess(t *testing.T) {
	unlisted := Config{Step: new(slips.Step), Like: "stripe", URL: "/v1/subscriptions"}
	with := func(change func(*Config)) Config {
		c := unlisted
		change(&c)
		return c
	}
	const canceled = `200 {"id": "s", "status": "canceled"}`
	for _, tried := range []struct {
		Config
		want    string
		answers []string
	}{
		{unlisted, "done", []string{
			`200 {"id": "s", "status": "active"}`, `201 {"status": "COMPLETED"}`, `200 {"id": "cus", "status": null}`,
			`200 {"status": "succeeded", "outcome": {}}`, `200 {"ok": true}`, `201 {"sid": "a"}`, "204",
		}},
		{unlisted, "uncertain", []string{
			canceled, `200 {"id": "s", "status": "incomplete"}`, `200 {"id": "s", "status": "pending"}`,
			`200 {"id": "s", "state": "failed"}`, `200 {"id": "s", "resultCode": "Refused"}`, `200 {"id": "s", "status": 402}`,
			`200 {"status": "complete", "payment_status": "unpaid"}`, `200 {"id": "s", "status": ""}`,
			`200 {"id": "s", "error": "no"}`, `200 {"message": "maintenance"}`, `200 {"id": null}`, "200 fine", "200 []",
			"200", "202",
		}},
		{with(func(c *Config) { c.Receipt = "status=canceled" }), "done", []string{canceled}},
		{with(func(c *Config) { c.Answer = "{receipt: .body.id}" }), "done s", []string{canceled}},
		{with(func(c *Config) { c.Answer = "null" }), "uncertain", []string{canceled, `200 {"id": "s", "ok": false}`}},
		{with(func(c *Config) { c.RefusedAnswers = []Sign{"status=failed"} }), "uncertain", []string{canceled}},
		{with(func(c *Config) { c.URL = "/v1/transfers" }), "done s", []string{`200 {"id": "s", "status": "new"}`}},
	} {
		for _, answer := range tried.answers {
			if _, got := callOnce(t, openAgainst(t, tried.Config, answer)); got != tried.want {
				t.Errorf("%s is %s, want %s", answer, got, tried.want)
			}
		}
	}
}

func TestP25_ASuccessThatSaysNo(t *testing.T) {
	step := Config{Step: new(slips.Step)}
	withList := Config{RefusedAnswers: []Sign{"userErrors", "error"}}
	for _, tried := range []struct {
		Config
		want   string
		bodies []string
	}{
		{step, "uncertain", []string{`{"errors": [1]}`, `{"error": "no"}`, `{"ok": false}`, `{"success": false}`}},
		{step, "done", []string{`{"errors": []}`, `{"errors": {}, "error": 0}`, `{"a": {"ok": false}}`, "fine", ""}},
		{Config{Step: step.Step, Like: "slack", URL: "/api/other"}, "uncertain", []string{`{"ok": false}`}},
		{Config{Step: step.Step, Receipt: "id"}, "done 1", []string{`{"id": 1, "error": "of another day"}`}},
		{Config{}, "uncertain", []string{`{"ok": false}`, `{"status": "failed"}`, `{"Result": "DECLINED"}`, "TOKEN=1&ACK=Failure"}},
		{Config{}, "uncertain", []string{`<?xml version="1.0"?><reply><Status>Error</Status></reply>`, `<reply result="rejected"/>`}},
		{Config{}, "done", []string{`{"status": "queued"}`, `{"order": {"status": "failed"}}`, "ACK=Success", "no error"}},
		{Config{}, "uncertain", []string{`{"Success": false}`, "error=invalid_number", `<error><code>5</code></error>`}},
		{Config{}, "done", []string{"error=&id=1", `<reply><errors/><error>0</error></reply>`, `{"error": null}`}},
		{Config{Receipt: "id"}, "uncertain", []string{`{"id": 1, "status": "refused"}`}},
		{Config{Request: `{body: {status: "rejected"}}`}, "done", []string{`{"status": "rejected"}`}},
		{Config{Answer: `{receipt: 1}`}, "done 1", []string{`{"status": "failed"}`}},
		{withList, "done", []string{`{"userErrors": []}`, `{"userErrors": {}}`}},
		{withList, "refused", []string{`{"userErrors": [1]}`, `{"error": {}}`}},
	} {
		for _, body := range tried.bodies {
			if _, got := callOnce(t, openAgainst(t, tried.Config, "200 "+body)); got != tried.want {
				t.Errorf("%s is %s, want %s", body, got, tried.want)
			}
		}
	}
}

func TestLongAnswer_KeepsWhatIsQuoted(t *testing.T) {
	c := Config{Step: new(slips.Step), Receipt: "id", QuotedPaths: []string{"data.state", "absent"}}
	p := openAgainst(t, c, `200 {"data": {"rest": "`+strings.Repeat("x", 2*maxAnswer)+`", "state": [1.50]}, "id": 7}`)
	stored, outcome := callOnce(t, p)
	if answer, _ := p.ReadStored(stored); string(answer) != `{"data":{"state":[1.50]}}` || outcome != "done 7" {
		t.Errorf("%s with %.200s", outcome, answer)
	}
	p.QuotedPaths = []string{"data"}
	if answer, _ := p.ReadStored(stored); answer != nil || len(stored) > 2*longestKept {
		t.Errorf("%d bytes are stored, and an edited file reads %.200s", len(stored), answer)
	}
}

func TestP25_Read_PassesOnlyARealAnswer(t *testing.T) {
	for _, tried := range []struct {
		Config
		answer, failure string
	}{
		{Config{}, "200 {}", ""},
		{Config{DoneStatuses: []int{404}}, `404 {"error": "none"}`, ""},
		{Config{Request: `{method: "POST", body: {}}`}, "200 {}", ""},
		{Config{}, "404", "status 404"},
		{Config{}, "200", "status 200"},
		{Config{}, "202 {}", "status 202"},
		{Config{DoneStatuses: []int{204}}, "204", ""},
		{Config{}, "500", "status 500"},
		{Config{}, `200 {"ok": false}`, "status 200"},
		{Config{NotSentStatuses: []int{202}}, "202", "status 202"},
		{Config{Like: "stripe"}, `200 {"has_more": true}`, "incomplete"},
		{Config{}, "200 " + strings.Repeat("x", maxAnswerOfRepair+1), "more than 16 MB"},
		{Config{Request: `{query: {charge: .content.none}}`}, "200 {}", "null or empty"},
		{Config{Request: `{path: "/\(.content.none)"}`}, "200 {}", "null or empty"},
		{Config{Request: `{method: "DELETE"}`}, "200 {}", "must change nothing"},
		{Config{Like: "stripe", URL: "/v1/refunds", Request: `{method: "POST"}`}, "200 {}", "must change nothing"},
	} {
		tried.IsRead = true
		p := openAgainst(t, tried.Config, tried.answer, "Idempotency-Key: ")
		p.reads.failures.Store(mostFailedReads)
		_, err := p.Read(t.Context(), []byte(`{"id": 1}`))
		if (err == nil) != (tried.failure == "") || !strings.Contains(fmt.Sprint(err), tried.failure) {
			t.Errorf("%.40s %s: got %v, want %q", tried.answer, tried.Request, err, tried.failure)
		}
	}
}

func TestP27_AKeyInUseIsTriedAgain(t *testing.T) {
	for _, status := range []string{"409", "422"} {
		p := openAgainst(t, Config{Like: "adyen", URL: "/checkout/v71/payments/p/refunds"}, status+` {"errorCode": "704"}`)
		_, err := p.Call(t.Context(), "kind", ledger.Attempt{Key: "key", Number: 1, Content: []byte(`{}`)})
		if doubt, isInDoubt := errors.AsType[*ledger.AmbiguousError](err); !isInDoubt || doubt.Reason != "resposta-"+status {
			t.Errorf("status %s ends with %v, after which no retry follows", status, err)
		}
	}
}

func TestP27_ABatchNeedsAnItemForEachMail(t *testing.T) {
	for request, want := range map[string]string{`{body: [{}]}`: "accepted", `{body: [{}, {}]}`: "uncertain"} {
		p := openAgainst(t, Config{Like: "postmark", URL: "/email/batch", Request: request}, `200 [{"ErrorCode": 0, "MessageID": "m"}]`)
		if _, got := callOnce(t, p); !strings.HasPrefix(got, want) {
			t.Errorf("one item for %s is %s, want %s", request, got, want)
		}
	}
}
