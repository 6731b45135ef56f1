package provider

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/sleep"
)

func TestJudgesStatuses(t *testing.T) {
	var status atomic.Int64
	var body atomic.Value
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(int(status.Load()))
		_, _ = io.WriteString(w, body.Load().(string))
	})
	p := open(t, Config{
		URL: url, RefusedStatuses: []int{404, 422}, NotSentStatuses: []int{429},
		Receipt: "dados.recibo", BreakerAfter: 1 << 30,
	})
	for _, tc := range []struct {
		status             int
		body, want, answer string
	}{
		{200, `{"dados":{"recibo":"r"}}`, "ok", `{"dados":{"recibo":"r"}}`},
		{202, `{"dados":{"recibo":7}}`, "ok", `{"dados":{"recibo":7}}`},
		{200, `{"dados":{"recibo":null}}`, ReasonNoReceipt, `{"dados":{"recibo":null}}`},
		{200, `{"dados":{"recibo":""}}`, ReasonNoReceipt, `{"dados":{"recibo":""}}`},
		{200, `{"dados":{}}`, ReasonNoReceipt, `{"dados":{}}`},
		{200, `{"dados.recibo":"r"}`, ReasonNoReceipt, `{"dados.recibo":"r"}`},
		{200, `<html>recibo</html>`, ReasonNoReceipt, `"\u003chtml\u003erecibo\u003c/html\u003e"`},
		{200, ``, ReasonNoReceipt, ``},
		{204, ``, ReasonNoReceipt, ``},
		{302, ``, "resposta-302", ``},
		{307, ``, "resposta-307", ``},
		{400, `{}`, "resposta-400", `{}`},
		{404, `{"erro":"x"}`, "refused resposta-404", `{"erro":"x"}`},
		{422, `x`, "refused resposta-422", `"x"`},
		{429, ``, "not sent", ``},
		{500, `x`, "resposta-500", `"x"`},
		{503, ``, "resposta-503", ``},
	} {
		status.Store(int64(tc.status))
		body.Store(tc.body)
		answer, err := p.Call(t.Context(), "k", attempt)
		got := "ok"
		var a *ledger.AmbiguousError
		var r *ledger.RefusedError
		var n *ledger.NotSentError
		switch {
		case errors.As(err, &a):
			got, answer = a.Reason, a.Answer
		case errors.As(err, &r):
			got, answer = "refused "+r.Reason, r.Answer
		case errors.As(err, &n):
			got = "not sent"
		case err != nil:
			got = err.Error()
		}
		if got != tc.want || string(answer) != tc.answer {
			t.Errorf("%d %s: %s with %s, want %s with %s", tc.status, tc.body, got, answer, tc.want, tc.answer)
		}
	}
}

// TestJudgesAnswers: a success may say no, and an error that the work was done before.
func TestJudgesAnswers(t *testing.T) {
	var status int
	var body string
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
	p := open(t, Config{
		URL: url, DoneStatuses: []int{409}, Receipt: "id", BreakerAfter: 1 << 30,
		RefusedAnswers: []Sign{"ok=false", "error.code=21211"},
		NotSentAnswers: []Sign{"error=busy"}, UncertainAnswers: []Sign{"status=queued|pending"},
	})
	for _, tc := range []struct {
		status     int
		body, want string
	}{
		{200, `{"ok":true,"id":"m"}`, `<nil> {"ok":true,"id":"m"}`},
		{200, `{"ok":false,"id":"m"}`, "refused by the provider: disse-nao"},
		{200, `{"error":{"code":21211}}`, "refused by the provider: disse-nao"},
		{200, `{"ok":"no","error":"busy"}`, `not sent: the provider answered 200: {"ok":"no","error":"busy"}`},
		{202, `{"id":"m","status":"pending"}`, "ambiguous: pendente"},
		{
			409, `{"error":"already processed"}`,
			`<nil> {"motivo":"resposta-409","resposta":{"error":"already processed"}}`,
		},
		{409, ``, `<nil> {"motivo":"resposta-409"}`},
	} {
		status, body = tc.status, tc.body
		answer, err := p.Call(t.Context(), "k", attempt)
		if got := strings.TrimSpace(fmt.Sprintf("%v %s", err, []byte(answer))); got != tc.want {
			t.Errorf("%d %s: %s, want %s", tc.status, tc.body, got, tc.want)
		}
	}
}

func TestAmbiguous(t *testing.T) {
	for name, tc := range map[string]struct {
		handle func(net.Conn)
		reason string
	}{
		"closed after the request": {func(c net.Conn) { _ = readRequest(c) }, ReasonDropped},
		"reset after the request": {func(c net.Conn) {
			_ = readRequest(c)
			_ = c.(*net.TCPConn).SetLinger(0)
		}, ReasonDropped},
		"closed inside the headers": {func(c net.Conn) {
			_ = readRequest(c)
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n")
		}, ReasonDropped},
		"not HTTP": {func(c net.Conn) {
			_ = readRequest(c)
			_, _ = io.WriteString(c, "220 smtp.example.com ready\r\n\r\n")
		}, ReasonGarbled},
		"closed inside the body": {func(c net.Conn) {
			_ = readRequest(c)
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{")
		}, ReasonIncomplete},
		"headers without end": {func(c net.Conn) {
			_ = readRequest(c)
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n")
			for {
				if _, err := io.WriteString(c, "X: "+strings.Repeat("x", 1000)+"\r\n"); err != nil {
					return
				}
			}
		}, ReasonGarbled},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := open(t, Config{URL: listen(t, tc.handle)})
			_, err := p.Call(t.Context(), "k", attempt)
			wantAmbiguous(t, err, tc.reason)
		})
	}
}

// No answer, and a body without an end, last exactly as long as the timeout. The time is virtual.
func TestAmbiguous_AtTimeout(t *testing.T) {
	for reason, h := range map[string]http.HandlerFunc{
		ReasonNoAnswer: func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			<-r.Context().Done()
		},
		ReasonIncomplete: func(w http.ResponseWriter, r *http.Request) {
			for sleep.For(r.Context(), 70*time.Millisecond) {
				_, _ = io.WriteString(w, "{")
				w.(http.Flusher).Flush()
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			_, err := openPiped(t, Config{Timeout: time.Second}, h).Call(t.Context(), "k", attempt)
			wantAmbiguous(t, err, reason)
			if d := time.Since(start); d != time.Second {
				t.Errorf("%s: took %s", reason, d)
			}
		})
	}
}

func TestHugeAnswer(t *testing.T) {
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"recibo":"r","x":"`+strings.Repeat("x", 3<<20)+`"}`)
	})
	answer, err := open(t, Config{URL: url}).Call(t.Context(), "k", attempt)
	if err != nil || len(answer) > maxAnswer+1024 || !json.Valid(answer) {
		t.Errorf("%d bytes, valid %v, %v", len(answer), json.Valid(answer), err)
	}
	_, err = open(t, Config{URL: url, Receipt: "recibo"}).Call(t.Context(), "k", attempt)
	wantAmbiguous(t, err, reasonLong)
}

func TestReceipt_BehindByteOrderMark(t *testing.T) {
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "\ufeff"+`{"id":1}`) })
	answer, err := open(t, Config{URL: url, Receipt: "id"}).Call(t.Context(), "k", attempt)
	if err != nil || string(answer) != `{"id":1}` {
		t.Errorf("%s, %v", answer, err)
	}
}
