package provider

import (
	"fmt"
	"mime"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-smtp"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

func TestSMTP_Login(t *testing.T) {
	t.Parallel()
	c, got := serveMail(t, "starttls")
	if _, err := open(t, c).Call(t.Context(), "mail", mailAttempt("take")); err != nil {
		t.Fatal(err)
	}
	if name := (<-got).helo; !strings.Contains(name, ".") {
		t.Errorf("greets as %q", name)
	}
	c.Helo, c.Auth = "bastion.example.com", "plain"
	if _, err := open(t, c).Call(t.Context(), "mail", mailAttempt("take")); err != nil || (<-got).helo != c.Helo {
		t.Errorf("%v, or another greeting", err)
	}
	c.Auth = "cram-md5"
	if _, err := open(t, c).Call(t.Context(), "mail", mailAttempt("take")); !strings.Contains(fmt.Sprint(err), "CRAM-MD5") {
		t.Errorf("the chosen login was not tried: %v", err)
	}
	for want, change := range map[string]func(*Config){
		"auth = ":           func(c *Config) { c.Auth = "digest-md5" },
		"auth: it needs":    func(c *Config) { c.User, c.Password = "", "" },
		"helo = ":           func(c *Config) { c.Helo = "a\r\nRSET" },
		"place of password": func(c *Config) { c.TokenURL, c.ClientID, c.ClientSecret = nobody, "a", "b" },
		"all three or none": func(c *Config) { c.TokenURL = nobody },
	} {
		bad := c
		change(&bad)
		if _, err := New(bad); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// The server takes only the second token, as after an expiry.
func TestSMTP_XOAUTH2(t *testing.T) {
	t.Parallel()
	c, got := serveMail(t, "starttls")
	var issued atomic.Int32
	c.Password, c.ClientID, c.ClientSecret = "", "reprise", "cl13nt-s3cret"
	c.TokenURL = serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"token-%d","token_type":"Bearer","expires_in":3600}`, issued.Add(1))
	})
	p := open(t, c)
	_, err := p.Call(t.Context(), "mail", mailAttempt("take"))
	if wantNotSent(t, err); strings.Contains(message.Of(err).String()+wordsOf(err).String(), "token-1") {
		t.Errorf("shows the token: %v", err)
	}
	for range 2 {
		wantOpen(t, p)
		if _, err := p.Call(t.Context(), "mail", mailAttempt("take")); err != nil {
			t.Fatal(err)
		}
	}
	if len(got) != 2 || issued.Load() != 2 {
		t.Errorf("%d mails with %d tokens", len(got), issued.Load())
	}
}

func TestSMTP_InternationalAddresses(t *testing.T) {
	t.Parallel()
	for _, extended := range []bool{false, true} {
		c, got := serveMail(t, "starttls", func(s *smtp.Server) { s.EnableSMTPUTF8 = extended })
		send := func(members string) error {
			c.Request = ".content + {" + members + "}"
			_, err := open(t, c).Call(t.Context(), "mail", mailAttempt("take"))
			return err
		}
		if err := send(`to: "a@açaí.example"`); err != nil {
			t.Fatal(err)
		}
		if m := <-got; m.to[0] != "a@xn--aa-4iaz.example" || m.Header.Get("To") != "<"+m.to[0]+">" {
			t.Errorf("to %s: %v", m.to, m.Header)
		}
		for _, member := range []string{"to", "bcc", "reply_to"} {
			_, reason := outcomeOf(send(member + `: "joão@example.com"`))
			if extended && reason != "" || !extended && (reason != reasonInternational || len(got) > 0) {
				t.Errorf("%s, SMTPUTF8 %t: %q", member, extended, reason)
			}
		}
	}
}

func TestSMTP_EncodedWordsStayText(t *testing.T) {
	t.Parallel()
	c, got := serveMail(t, "starttls")
	c.Request = `.content | {to: {name: ., address: "ana@example.com"}, subject: ., text: "x",
		headers: {"X-Order": ., "List-Id": "\(.) <news.example.com>", "List-Unsubscribe": "<https://example.com/?a=?b>"}}`
	p := open(t, c)
	for _, text := range []string{"=?utf-8?q?x?=", "Promoção " + strings.Repeat("€", 60), `a "b" \ c`} {
		content := fmt.Appendf(nil, "%q", text)
		if _, err := p.Call(t.Context(), "mail", ledger.Attempt{Key: "k", Content: content}); err != nil {
			t.Fatal(err)
		}
		m := <-got
		read := func(name string) string {
			decoded, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get(name))
			return decoded
		}
		to, _ := m.Header.AddressList("To")
		if len(to) != 1 || to[0].Name != text || strings.Contains(m.Header.Get("To"), "?q?x") || read("Subject") != text ||
			read("X-Order") != text || read("List-Id") != text+" <news.example.com>" ||
			!strings.HasSuffix(m.Header.Get("List-Id"), " <news.example.com>") ||
			m.Header.Get("List-Unsubscribe") != "<https://example.com/?a=?b>" {
			t.Errorf("%s: %v", text, m.Header)
		}
	}
}
