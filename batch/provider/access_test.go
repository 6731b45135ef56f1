package provider

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
)

// guarded is a provider as it is in the world: a private authority certifies it, it wants a client's certificate and a
// token that it gave out, and it is reached through a proxy.
type guarded struct {
	url, proxy             string
	ca, certificate, key   secret.Ref
	requests, tokens, dead atomic.Int64 // dead: token requests that are refused
	tunnels                atomic.Int64
	handle                 func(w http.ResponseWriter, r *http.Request, body []byte)
}

func newGuarded(t *testing.T) *guarded {
	t.Helper()
	g := &guarded{handle: func(http.ResponseWriter, *http.Request, []byte) {}}
	certificate, key := newCertificate(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/token" {
			if g.dead.Add(-1) >= 0 {
				http.Error(w, `{"error":"try later"}`, http.StatusServiceUnavailable)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token":"t0k3n-%d","token_type":"Bearer","expires_in":3600}`, g.tokens.Add(1))
			return
		}
		g.requests.Add(1)
		g.handle(w, r, body)
	}))
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM(certificate)
	server.TLS = &tls.Config{
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: clients,
		MinVersion: tls.VersionTLS12,
	}
	server.Config.ErrorLog = discardLog
	server.StartTLS()
	t.Cleanup(server.Close)
	g.url = server.URL
	g.proxy = g.startProxy(t)
	g.ca = fileOf(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	g.certificate, g.key = fileOf(t, certificate), fileOf(t, key)
	return g
}

func fileOf(t *testing.T, text []byte) secret.Ref {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return secret.Ref("file:" + path)
}

func newCertificate(t *testing.T) (certificate, key []byte) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded})
}

// startProxy starts a proxy that wants a password.
func (g *guarded) startProxy(t *testing.T) string {
	t.Helper()
	want := "Basic " + base64.StdEncoding.EncodeToString([]byte("u:pr0xy-pass"))
	return strings.Replace(listen(t, func(c net.Conn) {
		r, err := http.ReadRequest(bufio.NewReader(c))
		if err != nil || r.Method != http.MethodConnect || r.Header.Get("Proxy-Authorization") != want {
			_, _ = io.WriteString(c, "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n")
			return
		}
		to, err := net.Dial("tcp", r.Host)
		if err != nil {
			return
		}
		defer func() { _ = to.Close() }()
		g.tunnels.Add(1)
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(to, c) }()
		_, _ = io.Copy(c, to)
	}), "http://", "http://u:pr0xy-pass@", 1)
}

func (g *guarded) contract() Config {
	return Config{
		URL: g.url + "/notify", CA: g.ca, ClientCertificate: g.certificate, ClientKey: g.key,
		Proxy:    secret.Ref(g.proxy),
		TokenURL: g.url + "/token", ClientID: "reprise", ClientSecret: "cl13nt-s3cret", BreakerAfter: 1 << 30,
	}
}

// TestAccess_Everything: certificates, proxy, token and signatures together, on the wire.
func TestAccess_Everything(t *testing.T) {
	g := newGuarded(t)
	older, newer := base64.StdEncoding.EncodeToString([]byte("the older key")),
		base64.StdEncoding.EncodeToString([]byte("the newer key"))
	g.handle = func(w http.ResponseWriter, r *http.Request, body []byte) {
		for _, key := range []string{older, newer} {
			if v, err := webhooks.NewWebhook(key); err != nil || v.Verify(body, r.Header) != nil {
				t.Errorf("the signature with %s does not hold: %v", key, r.Header)
			}
		}
		fmt.Fprintf(w, `{"id":%q,"auth":%q}`, r.Header.Get("webhook-id"), r.Header.Get("Authorization"))
	}
	c := g.contract()
	c.SigningKeys = []secret.Ref{fileOf(t, []byte("whsec_"+newer)), fileOf(t, []byte(older))}
	p := open(t, c)
	for range 3 {
		answer, err := p.Call(t.Context(), "k", attempt)
		if want := `{"id":"` + attempt.Key + `","auth":"***"}`; err != nil || string(answer) != want {
			t.Fatalf("%s, %v; want %s", answer, err, want)
		}
	}
	if g.requests.Load() != 3 || g.tokens.Load() != 1 || g.tunnels.Load() == 0 {
		t.Errorf("%d requests, %d tokens, %d tunnels", g.requests.Load(), g.tokens.Load(), g.tunnels.Load())
	}
}

// TestAccess_Missing: if credentials fail before the request, nothing is sent, and no error contains a secret.
func TestAccess_Missing(t *testing.T) {
	g := newGuarded(t)
	certificate, key := newCertificate(t)
	for name, change := range map[string]func(*Config){
		"no token":     func(*Config) { g.dead.Store(2) }, // the library asks in two ways
		"no authority": func(c *Config) { c.CA = "" },
		"another's certificate": func(c *Config) {
			c.ClientCertificate, c.ClientKey = fileOf(t, certificate),
				fileOf(t, key)
		},
		"proxy with other password": func(c *Config) {
			c.Proxy = secret.Ref(strings.Replace(g.proxy, "pr0xy-pass",
				"0ther-pass", 1))
		},
		"proxy that is away": func(c *Config) { c.Proxy = "http://u:pr0xy-pass@127.0.0.1:1" },
	} {
		g.dead.Store(0)
		c := g.contract()
		change(&c)
		var unsent *ledger.NotSentError
		_, err := open(t, c).Call(t.Context(), "k", attempt)
		if !errors.As(err, &unsent) {
			t.Errorf("%s: %v", name, err)
		}
		for _, canary := range []string{"pr0xy-pass", "0ther-pass", "cl13nt-s3cret"} {
			if strings.Contains(fmt.Sprint(err), canary) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	if n := g.requests.Load(); n != 0 {
		t.Errorf("%d requests reached the provider", n)
	}
}

// TestAccess_TokenIsRefused: the next call fetches another one.
func TestAccess_TokenIsRefused(t *testing.T) {
	g := newGuarded(t)
	g.handle = func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.Header.Get("Authorization") == "Bearer t0k3n-1" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}
	c := g.contract()
	c.NotSentStatuses = []int{401}
	p := open(t, c)
	if _, err := p.Call(t.Context(), "k", attempt); err == nil {
		t.Error("accepted")
	}
	if _, err := p.Call(t.Context(), "k", attempt); err != nil {
		t.Error(err)
	}
}

// TestEvidence: the stored part of an answer is short and has no secret, while the receipt is searched in the whole
// answer.
func TestEvidence(t *testing.T) {
	var answer string
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, answer) })
	t.Setenv("TOKEN", `Bearer c4n4ry"+/x`)
	t.Setenv("NUMBER", "4711471147114711")
	p := open(t, Config{
		URL: url, Receipt: "last", Secret: "env:TOKEN",
		Headers: map[string]secret.Ref{"X-Key": "env:NUMBER", "X-Client": "reprise"},
	})
	call := func() string {
		t.Helper()
		got, err := p.Call(t.Context(), "k", attempt)
		if err != nil || !json.Valid(got) {
			t.Fatalf("%s, %v", got, err)
		}
		return string(got)
	}
	answer = `{"echo":["Bearer c4n4ry\"+/x","c4n4ry\"+/x","` + base64.StdEncoding.EncodeToString([]byte(`c4n4ry"+/x`)) +
		`","reprise"],"last":1}`
	if got := call(); strings.Contains(got, "c4n4ry") || strings.Contains(got, "YzRuNHJ5") ||
		!strings.Contains(got, "reprise") {
		t.Error(got)
	}
	answer = `{"echo":4711471147114711,"last":1}`
	if got := call(); strings.Contains(got, "4711") {
		t.Error(got)
	}
	answer = `{"page":"` + strings.Repeat("é", 400_000) + `","last":1}`
	sum := sha256.Sum256([]byte(answer))
	got := call()
	if len(got) > longestKept+200 || !strings.Contains(got, hex.EncodeToString(sum[:])) ||
		!strings.Contains(got, fmt.Sprintf(`"bytes":%d`, len(answer))) {
		t.Errorf("%d bytes: %.100s…", len(got), got)
	}
}
