package provider

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

var order = ledger.Attempt{
	Key: "ev-1:order-mail", Number: 1,
	Content: json.RawMessage(`{"to":"a+b@example.com","order":"P/7 ü","total":9007199254740993,"tags":["x","y"],"note":"<5 & \"6\""}`),
}

// TestRequest_ByProgram: the provider receives the program's request together with the contract's headers.
func TestRequest_ByProgram(t *testing.T) {
	var got string
	var header http.Header
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got, header = fmt.Sprintf("%s %s %s %s", r.Method, r.RequestURI, r.Header.Get("Content-Type"), body), r.Header
		_, _ = io.WriteString(w, `{}`)
	})
	for program, want := range map[string]string{
		`{}`: "POST /v1?token=t application/json " + string(order.Content),
		`{path: "/orders/\(.content.order | @uri)", method: "PUT"}`: `PUT /v1/orders/P%2F7%20%C3%BC?token=t application/json ` +
			string(order.Content),
		`{path: "/a b?c#d"}`:                    "POST /v1/a%20b%3Fc%23d?token=t application/json " + string(order.Content),
		`{body: {id: .key, n: .content.total}}`: `POST /v1?token=t application/json {"id":"ev-1:order-mail","n":9007199254740993}`,
		`{body: null}`:                          "POST /v1?token=t application/json null",
		`{form: {To: .content.to, tag: .content.tags, n: .content.total, none: null, yes: true}}`: "POST /v1?token=t " +
			"application/x-www-form-urlencoded To=a%2Bb%40example.com&n=9007199254740993&tag=x&tag=y&yes=true",
		`{headers: {"content-type": "text/xml"}, text: "<n>\(.content.note | @html)</n>"}`: "POST /v1?token=t text/xml " +
			"<n>&lt;5 &amp; &quot;6&quot;</n>",
		`{method: "GET", query: {q: .kind, n: [1, 2]}}`: "GET /v1?token=t&n=1&n=2&q=order-mail  ",
		`{method: "DELETE", body: 1}`:                   "DELETE /v1?token=t application/json 1",
		`{text: ""}`:                                    "POST /v1?token=t  ",
	} {
		p := open(t, Config{
			URL: url + "/v1/?token=t", Request: program, Secret: "Bearer s3cret!", Headers: map[string]secret.Ref{"X-Client": "c"},
		})
		got = ""
		if _, err := p.Call(t.Context(), "order-mail", order); err != nil {
			t.Errorf("%s: %v", program, err)
		}
		if strings.Replace(got, "/v1/?", "/v1?", 1) != want {
			t.Errorf("%s\n got %s\nwant %s", program, got, want)
		}
		if header.Get("Idempotency-Key") != order.Key || header.Get("Authorization") != "Bearer s3cret!" ||
			header.Get("X-Client") != "c" {
			t.Errorf("%s: headers %v", program, header)
		}
	}
}

// TestRequest_WhatAProgramCannot: an invalid result sends nothing, and the effect is marked as one that cannot be sent.
func TestRequest_WhatAProgramCannot(t *testing.T) {
	url := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request arrived") })
	for program, want := range map[string]string{
		`{url: "https://evil.example.com"}`:          "url is unknown; known members: method, path, query, headers, body, form, text",
		`{headers: {Host: "evil.example.com"}}`:      "only the configuration may set headers.Host",
		`{headers: {authorization: "x"}}`:            "only the configuration may set headers.authorization",
		`{headers: {"x-key": "other"}}`:              "only the configuration may set headers.x-key",
		`{headers: {"x-client": null}}`:              "only the configuration may set headers.x-client",
		`{headers: {"X-A": "a\r\nX-Key: other"}}`:    `headers.X-A is "a\r\nX-Key: other", not a text that a header can carry`,
		`{headers: {"X-A: b\r\nX": "a"}}`:            "headers.X-A: b\r\nX is \"a\", not a text that a header can carry",
		`{query: {token: "mine"}}`:                   "only the configuration may set query.token",
		`{path: "https://evil.example.com/"}`:        `path is "https://evil.example.com/", not a path that begins with "/", without "." and ".." as parts`,
		`{path: "/x/%2e%2e/../y"}`:                   `path is "/x/%2e%2e/../y", not a path that begins with "/", without "." and ".." as parts`,
		`{path: "/%zz"}`:                             `path is "/%zz", not a path that begins with "/", without "." and ".." as parts`,
		`{method: "CONNECT"}`:                        `method is "CONNECT", not one of DELETE, GET, PATCH, POST, PUT`,
		`{body: 1, text: "1"}`:                       "body, form and text exclude each other",
		`{form: {a: {b: 1}}}`:                        `form.a is {"b":1}, not an object of texts, numbers, true, false, and lists of them; write each inner member as a field of its own, as in "a[order]": …`,
		`{body: infinite}`:                           "the program failed: a number is infinite or not a number",
		`.content.to | error("no address for \(.)")`: "the program failed: no address for a+b@example.com",
		`empty`:  "the program gave 0 results; it must give one",
		`{}, {}`: "the program gave 2 results; it must give one",
		`[]`:     "result is [], not an object",
	} {
		p := open(t, Config{
			URL: url + "?token=t", KeyHeader: "X-Key", Request: program, Headers: map[string]secret.Ref{"X-Client": "c"},
		})
		err := p.Check(t.Context(), ledger.Effect{EventID: "ev-1", Kind: "order-mail", Content: order.Content})
		if want = "no request can be made of its effect order-mail: " + want; err == nil || err.Error() != want {
			t.Errorf("%s\n got %v\nwant %s", program, err, want)
		}
		if !message.Of(err).OfEffect() {
			t.Errorf("%s: it counts as a fault of the event", program)
		}
		_, err = p.Call(t.Context(), "order-mail", order)
		wantNotSent(t, err)
	}
}

// TestRequest_WithoutBodyIsOne: net/http sends a request without a body that has an Idempotency-Key a second time if
// the server closes the connection on which it was.
func TestRequest_WithoutBodyIsOne(t *testing.T) {
	wantOneRequestPerCall(t, Config{Request: `{method: "DELETE"}`, BreakerAfter: 1 << 30})
}

// TestAnswer_ByProgram: XML, a text, and JSON that no sign describes.
func TestAnswer_ByProgram(t *testing.T) {
	t.Setenv("PROVIDER_TOKEN", "Bearer s3cret!")
	const program = `
		if .headers["x-maintenance"] then {not_sent: "maintenance"}
		elif .status == 500 and (.body | type) == "string" then .body
			| if test("<dup/>") then {receipt: true} elif test("<bad>") then {refused: capture("<bad>(?<why>.*)</bad>").why}
				else null end
		elif .body == "strange" then {accepted: true}
		elif .body == "fails" then error("x")
		elif (.body | type) == "array" then {receipt: .body[0].id}
		elif .body.later then {uncertain: true}
		else null end`
	var status int
	var body string
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		if body == "maintenance" {
			w.Header().Set("X-Maintenance", "1")
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
	p := open(t, Config{
		URL: url, Answer: program, Receipt: "id", NotSentStatuses: []int{429}, BreakerAfter: 1 << 30, Secret: "env:PROVIDER_TOKEN",
	})
	for _, tc := range []struct {
		status     int
		body, want string
	}{
		{500, "<dup/>", `<nil> "<dup/>"`},
		{500, "<bad>no such s3cret!</bad>", `refused by the provider: disse-nao {"motivo":"no such ***","resposta":"<bad>no such ***</bad>"}`},
		{500, "<else/>", `ambiguous: resposta-500 "<else/>"`},
		{200, `[{"id":"r-1"}]`, `<nil> {"recibo":"r-1","resposta":[{"id":"r-1"}]}`},
		{200, `[]`, `ambiguous: nao-entendida []`},
		{200, `{"later":true}`, `ambiguous: pendente {"later":true}`},
		{200, `{"id":"r-1"}`, `<nil> {"id":"r-1"}`},
		{200, `{}`, `ambiguous: sem-recibo {}`},
		{200, "strange", `ambiguous: nao-entendida "strange"`},
		{200, "fails", `ambiguous: nao-entendida "fails"`},
		{503, "maintenance", `not sent: the provider answered 503: maintenance`},
		{429, "fails", `not sent: the provider answered 429: fails`},
		{200, strings.Repeat(" ", maxAnswer) + "[]", `ambiguous: resposta-longa`},
	} {
		status, body = tc.status, tc.body
		answer, err := p.Call(t.Context(), "k", attempt)
		var refused *ledger.RefusedError
		var ambiguous *ledger.AmbiguousError
		if errors.As(err, &refused) {
			answer = refused.Answer
		} else if errors.As(err, &ambiguous) {
			answer = ambiguous.Answer
		}
		answer = []byte(strings.NewReplacer(`\u003c`, "<", `\u003e`, ">").Replace(string(answer)))
		if got := strings.TrimSpace(fmt.Sprintf("%v %s", err, answer)); got != tc.want && len(body) < 1000 ||
			!strings.HasPrefix(got, tc.want) {
			t.Errorf("%d %.40s\n got %.300s\nwant %s", tc.status, tc.body, got, tc.want)
		}
	}
}
