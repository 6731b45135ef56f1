package provider

import (
	"bufio"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
)

var attempt = ledger.Attempt{
	Key: "ev-1:notificar-vendedor", Number: 1,
	Content: json.RawMessage(`{"pedidoId":"P-1","valorCentavos":500}`),
}

func open(t testing.TB, c Config) *Provider {
	t.Helper()
	if c.Name == "" {
		c.Name = "p"
	}
	if c.Timeout == 0 {
		c.Timeout = time.Minute
	}
	p, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func serve(t testing.TB, h http.HandlerFunc) string {
	t.Helper()
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

// listen serves connections by hand.
func listen(t testing.TB, handle func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = c.Close() }()
				handle(c)
			}()
		}
	}()
	return "http://" + l.Addr().String()
}

// readRequest reads one whole request.
func readRequest(c net.Conn) error {
	r, err := http.ReadRequest(bufio.NewReader(c))
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, r.Body)
	return err
}

func wantAmbiguous(t *testing.T, err error, reason string) {
	t.Helper()
	var a *ledger.AmbiguousError
	if !errors.As(err, &a) || a.Reason != reason {
		t.Fatalf("got %v, want ambiguous for %q", err, reason)
	}
}

func wantNotSent(t *testing.T, err error) {
	t.Helper()
	var n *ledger.NotSentError
	var a *ledger.AmbiguousError
	if !errors.As(err, &n) || errors.As(err, &a) {
		t.Fatalf("got %v, want not sent", err)
	}
}

func TestRequest(t *testing.T) {
	var got *http.Request
	var body []byte
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		got = r
		body, _ = io.ReadAll(r.Body)
		_, _ = io.WriteString(w, `{"recibo":"r-1"}`)
	})
	p := open(t, Config{
		URL: url + "/notify?a=b", KeyHeader: "X-Key", Headers: map[string]secret.Ref{"X-Client": "c"},
		Secret: "Bearer s3cret", Receipt: "recibo",
	})
	answer, err := p.Call(t.Context(), "notificar-vendedor", attempt)
	if err != nil || string(answer) != `{"recibo":"r-1"}` {
		t.Fatalf("%s, %v", answer, err)
	}
	if got.Method != http.MethodPost || got.URL.String() != "/notify?a=b" || got.Proto != "HTTP/1.1" ||
		string(body) != string(attempt.Content) || got.ContentLength != int64(len(body)) {
		t.Errorf("%s %s %s, body %s", got.Method, got.URL, got.Proto, body)
	}
	for name, want := range map[string]string{
		"X-Key": attempt.Key, "X-Client": "c", "Authorization": "Bearer s3cret",
		"Content-Type": "application/json", "Accept-Encoding": "",
	} {
		if got.Header.Get(name) != want {
			t.Errorf("%s: %q, want %q", name, got.Header.Get(name), want)
		}
	}
}

// P: one attempt, one request. The server closes the connection after it has read the request; on a connection
// that was used before, net/http would send a request with an Idempotency-Key again.
func TestAttempt_OneRequest(t *testing.T) {
	wantOneRequestPerCall(t, Config{})
}

// wantOneRequestPerCall calls a server that drops each connection at its second request.
func wantOneRequestPerCall(t *testing.T, settings Config) {
	t.Helper()
	var requests, drops atomic.Int64
	settings.URL = listen(t, func(c net.Conn) {
		r := bufio.NewReader(c)
		for n := 0; ; n++ {
			q, err := http.ReadRequest(r)
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, q.Body)
			requests.Add(1)
			if n > 0 {
				drops.Add(1)
				return
			}
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")
		}
	})
	p := open(t, settings)
	// On a busy machine net/http may give up a sound connection. So the server says which calls it has dropped.
	const wantedDrops, mostCalls = 20, 60
	for calls := int64(1); drops.Load() < wantedDrops; calls++ {
		if calls > mostCalls {
			t.Fatalf("only %d of %d calls reused a connection", drops.Load(), mostCalls)
		}
		earlierDrops := drops.Load()
		_, err := p.Call(t.Context(), "k", attempt)
		if n := requests.Load(); n != calls {
			t.Fatalf("%d requests after %d calls", n, calls)
		}
		if drops.Load() > earlierDrops {
			wantAmbiguous(t, err, ReasonDropped)
		} else if err != nil {
			t.Fatalf("call %d: %v", calls, err)
		}
	}
}

// A server that closes an idle connection: the call either was not sent, or is ambiguous, and is never repeated.
func TestAttempt_IdleConnectionClosed(t *testing.T) {
	var requests atomic.Int64
	url := listen(t, func(c net.Conn) {
		if readRequest(c) == nil {
			requests.Add(1)
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")
		}
	})
	p := open(t, Config{URL: url})
	ok := 0
	for range 200 {
		_, err := p.Call(t.Context(), "k", attempt)
		var n *ledger.NotSentError
		switch {
		case err == nil:
			ok++
		case errors.As(err, &n):
		default:
			wantAmbiguous(t, err, ReasonDropped)
		}
	}
	if n := requests.Load(); ok == 0 || n != int64(ok) {
		t.Errorf("%d answered calls, %d requests", ok, n)
	}
}

func TestNothingLeft(t *testing.T) {
	silent := listen(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	for name, c := range map[string]struct {
		url, cause string
		timeout    time.Duration
	}{
		"nobody listens":      {url: nobody, cause: "refused"},
		"no such name":        {url: "https://provider.invalid/", cause: "lookup provider.invalid"},
		"TLS without an end":  {strings.Replace(silent, "http:", "https:", 1), "deadline", 100 * time.Millisecond},
		"TLS with a stranger": {url: tlsServer(t, nil), cause: "certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := open(t, Config{URL: c.url, Timeout: c.timeout}).Call(t.Context(), "k", attempt)
			wantNotSent(t, err)
			if !strings.Contains(err.Error(), c.cause) {
				t.Errorf("got %v, want the cause %q", err, c.cause)
			}
		})
	}
}

func tlsServer(t *testing.T, roots *x509.CertPool) string {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `{"proto":%q}`, r.Proto)
	}))
	s.Config.ErrorLog = discardLog
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	if roots != nil {
		roots.AddCert(s.Certificate())
	}
	return s.URL
}

func TestTLS_HTTP11(t *testing.T) {
	roots := x509.NewCertPool()
	url := tlsServer(t, roots)
	p := open(t, Config{URL: url, roots: roots})
	for range 2 {
		answer, err := p.Call(t.Context(), "k", attempt)
		if err != nil || string(answer) != `{"proto":"HTTP/1.1"}` {
			t.Fatalf("%s, %v", answer, err)
		}
	}
}

// A request that the kernel takes only in part may be acted upon.
func TestPartlyWritten_Ambiguous(t *testing.T) {
	url := listen(t, func(c net.Conn) {
		_, _ = io.ReadFull(c, make([]byte, 100))
		_ = c.(*net.TCPConn).SetLinger(0)
	})
	a := attempt
	a.Content = json.RawMessage(`"` + strings.Repeat("x", 32<<20) + `"`)
	_, err := open(t, Config{URL: url}).Call(t.Context(), "k", a)
	wantAmbiguous(t, err, ReasonDropped)
}

func TestInterrupted(t *testing.T) {
	got := make(chan struct{})
	url := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		close(got)
		<-r.Context().Done()
	})
	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-got; cancel() }()
	p := open(t, Config{URL: url, BreakerAfter: 1})
	_, err := p.Call(ctx, "k", attempt)
	wantAmbiguous(t, err, ReasonInterrupted)
	if release, err := p.Acquire(t.Context(), "a"); err != nil {
		t.Errorf("our own interruption opened the breaker: %v", err)
	} else {
		release()
	}
	_, err = p.Call(ctx, "k", attempt)
	wantNotSent(t, err)
}

// A write that is about to begin when the call is given up as not sent must not happen any more.
func TestSeal_ForbidsLaterWrites(t *testing.T) {
	a, b := net.Pipe()
	defer b.Close()
	c := &conn{Conn: a}
	if c.seal() {
		t.Fatal("nothing was written")
	}
	if _, err := c.Write([]byte("x")); !errors.Is(err, errSealed) {
		t.Errorf("wrote after the seal: %v", err)
	}
	go func() { _, _ = io.Copy(io.Discard, b) }()
	d := &conn{Conn: a}
	if _, err := d.Write([]byte("x")); err != nil || !d.seal() {
		t.Errorf("%v; what was written must show", err)
	}
	if d.begin(); d.seal() {
		t.Error("what another request wrote counts for the next")
	}
	e := &conn{Conn: a}
	_ = a.Close()
	if _, err := e.Write([]byte("x")); err == nil || e.seal() {
		t.Errorf("%v; a write that the connection refused is none", err)
	}
}

// Cancelling at any moment gives one of the two verdicts, and "not sent" is never said of what arrived.
func TestNotSent_NeverArrived(t *testing.T) {
	arrived := make(chan string, 10_000)
	var connections atomic.Int64
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			arrived <- r.Header.Get("Idempotency-Key")
		}
	}))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		connections.Add(map[http.ConnState]int64{http.StateNew: 1, http.StateClosed: -1}[state])
	}
	server.Start()
	defer server.Close()
	p := open(t, Config{URL: server.URL, BreakerAfter: 1 << 30})
	notSent := map[string]bool{}
	// The limit grows after a call that was not sent, and shrinks after any other. So it stays near the moment of the
	// first write, however fast the machine is.
	var limit time.Duration
	for i := range 2000 {
		a := attempt
		a.Key = fmt.Sprint("ev-", i, ":k")
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		_, err := p.Call(ctx, "k", a)
		cancel()
		var n *ledger.NotSentError
		if errors.As(err, &n) {
			notSent[a.Key] = true
			limit = min(limit+limit/4+time.Microsecond, time.Second)
		} else {
			limit -= limit / 4
		}
	}
	// Connections are accepted in order. Once a later one is answered and all are read to their end, nothing is in
	// transit.
	last, err := server.Client().Head(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	_ = last.Body.Close()
	for ; connections.Load() > 0; time.Sleep(time.Millisecond) {
		server.Client().CloseIdleConnections()
		p.Close()
	}
	if len(notSent) == 0 || len(arrived) == 0 {
		t.Fatalf("%d not sent, %d arrived: nothing was tested", len(notSent), len(arrived))
	}
	for len(arrived) > 0 {
		if key := <-arrived; notSent[key] {
			t.Errorf("%s arrived and counts as not sent", key)
		}
	}
}

func TestKey_NoHeaderCarriesIt(t *testing.T) {
	var requests atomic.Int64
	url := serve(t, func(http.ResponseWriter, *http.Request) { requests.Add(1) })
	p := open(t, Config{URL: url})
	for _, key := range []string{"a\nb:k", " a:k", "a\x00:k"} {
		_, err := p.Call(t.Context(), "k", ledger.Attempt{Key: key, Content: attempt.Content})
		var r *ledger.RefusedError
		if !errors.As(err, &r) || r.Reason != ReasonBadKey {
			t.Errorf("%q: %v", key, err)
		}
	}
	if n := requests.Load(); n != 0 {
		t.Errorf("%d requests", n)
	}
}
