package provider

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
)

// These addresses are only judged. None of them is dialled.
func TestAddress_IsPublic(t *testing.T) {
	for want, addresses := range map[bool]string{
		true: "1.1.1.1 100.63.255.255 172.32.0.1 2606:4700::1111 ::ffff:1.1.1.1 64:ff9b::101:101",
		false: `127.0.0.1 10.0.0.1 172.16.0.1 192.168.1.1 169.254.0.1 100.64.0.1 0.0.0.0 0.1.2.3 192.0.0.8 192.0.2.1
			198.18.0.1 224.0.0.1 240.0.0.1 255.255.255.255 :: ::1 fe80::1 fe80::1%eth0 fc00::1 fec0::1 ff02::1
			::ffff:10.0.0.1 ::10.0.0.1 64:ff9b::a00:1 2002:a00:1:: 2001::1 2001:db8::1`,
	} {
		for address := range strings.FieldsSeq(addresses) {
			parsed := netip.MustParseAddr(address)
			isRefused := errors.Is(onlyPublic(t.Context(), "tcp", netip.AddrPortFrom(parsed, 443).String(), nil), errNotPublic)
			if isPublic(parsed) != want || isRefused == want {
				t.Errorf("%s: want public = %v", address, want)
			}
		}
	}
}

func TestAddress_JudgesTheURL(t *testing.T) {
	c := Config{AllowHosts: []string{"Hooks.Internal", "127.0.0.1:8080"}}
	for text, want := range map[string]string{
		"https://a.example/hook": "", " https://a.example\n": "", "http://hooks.internal:9/x": "", "http://127.0.0.1:8080": "",
		"http://a.example": ReasonNoHTTPS, "http://hooks.internal.a.example": ReasonNoHTTPS,
		"http://hooks.internal@a.example": ReasonNoHTTPS,
		"https://127.0.0.1:8081":          ReasonNotPublic, "https://LOCALHOST./": ReasonNotPublic, "https://[::1]/": ReasonNotPublic,
		"": ReasonNoURL, "a.example/hook": ReasonNoURL, "ftp://a.example": ReasonNoURL, "https://": ReasonNoURL,
	} {
		if _, got := c.judgeURL(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// A name passes the look at its text, and then leads to this machine.
func TestAddress_TheDialledOneIsChecked(t *testing.T) {
	own := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request arrived") })
	_, port, _ := strings.Cut(strings.TrimPrefix(own, "http://"), ":")
	for _, proxy := range []secret.Ref{"", secret.Ref(own)} {
		_, err := Config{Proxy: proxy}.newDialer().forCustomers().connect(t.Context(), "tcp", "localhost:"+port)
		if !errors.Is(err, errNotPublic) {
			t.Errorf("with the proxy %q: %v", string(proxy), err)
		}
	}
}

const customersKey = "whsec_c2VjcmV0LW9mLWEtY3VzdG9tZXI="

func attemptFor(row map[string]any) ledger.Attempt {
	requestContext, _ := json.Marshal(map[string]any{"recipient": row})
	return ledger.Attempt{Key: "ev-1:hook", Number: 1, Content: []byte(`{"id":"msg_7"}`), Context: requestContext}
}

func TestAddress_OwnCredentialsGoOnlyToNamedHosts(t *testing.T) {
	t.Setenv("OWN_SECRET", "Bearer own")
	p := open(t, Config{
		URL: "recipient:url", AllowHosts: []string{"named.example"}, Secret: "env:OWN_SECRET",
		Headers: map[string]secret.Ref{"X-Client": "own"},
	})
	for host, want := range map[string]string{"named.example": "Bearer ownown", "other.example": ""} {
		r, err := p.requestOf(t.Context(), "hook", attemptFor(map[string]any{"url": "https://" + host}))
		if err != nil {
			t.Fatal(err)
		}
		header, _, err := p.transport.(*web).headerOf(t.Context(), r, "key", nil)
		if got := header.Get("Authorization") + header.Get("X-Client"); err != nil || got != want {
			t.Errorf("%s gets %q, want %q: %v", host, got, want, err)
		}
	}
	wary := Config{ClientCertificate: "env:A", ClientKey: "env:B", CA: "env:C"}.newDialer().forCustomers()
	if settings, err := wary.tls("other.example"); err != nil || settings.Certificates != nil {
		t.Errorf("a customer gets this host's certificate: %v", err)
	}
}

func TestAddress_SignsWithTheRowsKeys(t *testing.T) {
	var ids []string
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		verifier, _ := webhooks.NewWebhook(customersKey)
		if err := verifier.Verify(body, r.Header); err != nil {
			t.Error(err)
		}
		ids = append(ids, r.Header.Get("webhook-id"))
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/", http.StatusTemporaryRedirect)
		}
	})
	p := open(t, Config{
		URL: "recipient:url", AllowHosts: []string{"127.0.0.1"}, SigningKeys: []secret.Ref{"recipient:new", "recipient:old"},
		Request: `{headers: {"webhook-id": .content.id}}`,
	})
	for _, c := range []struct {
		url, newKey, oldKey any
		want                string
	}{
		{url, customersKey, nil, ""},
		{url, "b3RoZXI=", customersKey, ""},
		{url + "/moved", customersKey, nil, "resposta-307"},
		{url, nil, "", ReasonUnfitToSign},
		{url, "no base64!", customersKey, ReasonUnfitToSign},
		{nil, customersKey, nil, ReasonNoURL},
	} {
		_, err := p.Call(t.Context(), "hook", attemptFor(map[string]any{"url": c.url, "new": c.newKey, "old": c.oldKey}))
		if _, reason := outcomeOf(err); reason != c.want {
			t.Errorf("%v: %v, want %q", c, err, c.want)
		}
	}
	if got := strings.Join(ids, " "); got != "msg_7 msg_7 msg_7" {
		t.Errorf("the receiver has got %q", got)
	}
	lacking := attemptFor(map[string]any{"url": url, "new": customersKey})
	err := p.Check(t.Context(), ledger.Effect{EventID: "ev-1", Kind: "hook", Content: lacking.Content, Context: lacking.Context})
	if err == nil || !strings.Contains(err.Error(), `no column "old"`) {
		t.Errorf("a mistyped column gives %v", err)
	}
}

// The digest is that of test case 2 in RFC 4231.
func TestAskedWithRow_HidesWhatDependsOnACredential(t *testing.T) {
	c := Config{URL: nobody, Request: `{path: "/\(recipient.site)/x", body: {to: recipient.email, api_key: recipient.api_key},
		headers: {Authorization: "Basic \(recipient.login | @base64)", Sum: ("a" | hmac_sha256(recipient.login)),
			Fixed: ("what do ya want for nothing?" | hmac_sha256("Jefe"))}}`}
	attempt := attemptFor(map[string]any{"site": "s1", "email": "a@b.example", "api_key": "k1", "login": "a:pw"})
	got, err := c.AskedWithRow(t.Context(), ledger.Effect{EventID: "e", Kind: "k", Content: attempt.Content, Context: attempt.Context})
	const want = `{"body":{"api_key":"…","to":"a@b.example"},"headers":{"Authorization":"Basic …",` +
		`"Fixed":"5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843","Sum":"…"},"path":"/…"}`
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
}
