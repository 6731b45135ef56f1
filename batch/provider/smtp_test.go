package provider

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http/httptest"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

type received struct {
	*mail.Message
	to   []string
	helo string
}

// mailSession is the server's side of one connection.
type mailSession struct {
	conn  *smtp.Conn
	got   chan received
	known bool
	to    []string
}

func (*mailSession) Reset()        {}
func (*mailSession) Logout() error { return nil }

// It lists CRAM-MD5 without being able to check it, as many servers do.
func (*mailSession) AuthMechanisms() []string { return []string{"CRAM-MD5", sasl.Plain, "XOAUTH2"} }

type loginFunc func(response []byte) error

func (f loginFunc) Next(response []byte) ([]byte, bool, error) { return nil, true, f(response) }

func (s *mailSession) Auth(mechanism string) (sasl.Server, error) {
	if mechanism != sasl.Plain {
		return loginFunc(func(response []byte) error {
			s.known = string(response) == "user=shop\x01auth=Bearer token-2\x01\x01"
			if !s.known {
				return &smtp.SMTPError{Code: 535, Message: mechanism + " failed: " + strings.Trim(string(response), "\x01")}
			}
			return nil
		}), nil
	}
	return sasl.NewPlainServer(func(_, user, password string) error {
		if s.known = user == "shop" && password == "hunter2"; !s.known {
			return &smtp.SMTPError{Code: 535, Message: "wrong: " + password}
		}
		return nil
	}), nil
}

func (*mailSession) Mail(from string, _ *smtp.MailOptions) error {
	if from != "shop@example.com" {
		return &smtp.SMTPError{Code: 553, Message: "not your address"}
	}
	return nil
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	switch s.to = append(s.to, to); {
	case !s.known:
		return &smtp.SMTPError{Code: 530, Message: "log in"}
	case to == "gone@example.com":
		return &smtp.SMTPError{Code: 550, Message: "no such mailbox"}
	case rcptReplies[to] != "":
		fmt.Fprint(s.conn.Conn(), rcptReplies[to]+"\r\n")
		return s.conn.Conn().Close()
	case to == "cut@example.com":
		return s.conn.Conn().Close()
	}
	return nil
}

func (s *mailSession) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	m, err := mail.ReadMessage(bytes.NewReader(text))
	if err != nil {
		return err
	}
	s.got <- received{m, s.to, s.conn.Hostname()}
	switch m.Header.Get("Subject") {
	case "refuse":
		return &smtp.SMTPError{Code: 554, Message: "spam"}
	case "later":
		return &smtp.SMTPError{Code: 451, Message: "busy"}
	case "hang":
		_, _ = io.Copy(io.Discard, s.conn.Conn())
	case "rude":
		fmt.Fprint(s.conn.Conn(), "250 queued\r\n")
	case "garble":
		fmt.Fprint(s.conn.Conn(), "what?\r\n")
	case "drop":
	default:
		return nil
	}
	return s.conn.Conn().Close()
}

// rcptReplies are worded as by Postfix, Gmail and Microsoft 365.
var rcptReplies = map[string]string{
	"typo@example.com":  "450 4.1.2 <typo@example.com>: Recipient address rejected: Domain not found",
	"full@example.com":  "452 4.2.2 The recipient's inbox is out of storage space",
	"plain@example.com": "450 mailbox busy",
	"grey@example.com":  "451 4.7.1 <grey@example.com>: Recipient address rejected: Greylisted",
	"dns@example.com":   "450 4.4.3 Temporary DNS failure",
	"disk@example.com":  "452 4.3.1 Insufficient system storage",
	"helo@example.com":  "504 5.5.2 <box>: Helo command rejected: need fully-qualified hostname",
	"gmail@example.com": "550 5.4.5 Daily user sending limit exceeded",
	"365@example.com":   "554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
	"echo@example.com":  "550 5.1.1 <x>: Helo command rejected: @example.com>: Recipient address rejected: User unknown",
}

// serveMail starts a server that requires encryption and a login.
func serveMail(t *testing.T, encryption string, options ...func(*smtp.Server)) (Config, chan received) {
	t.Helper()
	lender := httptest.NewTLSServer(nil) // of a certificate
	lender.Close()
	got := make(chan received, 64)
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		return &mailSession{conn: c, got: got}, nil
	}))
	server.TLSConfig, server.ErrorLog = &tls.Config{Certificates: lender.TLS.Certificates}, discardLog
	for _, set := range options {
		set(server)
	}
	password := filepath.Join(t.TempDir(), "password")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err = errors.Join(err, os.WriteFile(password, []byte("hunter2"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if encryption == "tls" {
		l = tls.NewListener(l, server.TLSConfig)
	}
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = l.Close() })
	return Config{
		URL: "smtp://" + l.Addr().String(), TLS: encryption, From: "Shop <shop@example.com>",
		User: "shop", Password: secret.Ref("file:" + password),
		CA: secret.Ref(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw})),
	}, got
}

func TestP1_SMTP_Outcomes(t *testing.T) {
	t.Parallel()
	usual, got := serveMail(t, "tls")
	with := func(members string) func(*Config) { return func(c *Config) { c.Request = ".content + " + members } }
	for name, c := range map[string]struct {
		change  func(*Config)
		outcome string
		mails   int
	}{
		"cut after the 250":      {with(`{subject: "rude"}`), "done", 1},
		"nonsense after the dot": {with(`{subject: "garble"}`), "uncertain", 1},
		"cut before the dot":     {with(`{to: "cut@example.com"}`), "not sent", 0},
		"one mailbox is gone":    {with(`{cc: "gone@example.com"}`), "refused", 0},
		"wrong login":            {func(c *Config) { c.User = "other" }, "not sent", 0},
		"no login":               {func(c *Config) { c.User, c.Password = "", "" }, "not sent", 0},
		"wrong sender":           {func(c *Config) { c.From = "other@example.com" }, "not sent", 0},
		"unknown certificate":    {func(c *Config) { c.CA = "" }, "not sent", 0},
	} {
		config, before := usual, len(got)
		c.change(&config)
		_, err := open(t, config).Call(t.Context(), "mail", mailAttempt("take"))
		if outcome, _ := outcomeOf(err); outcome != c.outcome || len(got)-before != c.mails ||
			strings.Contains(message.Of(err).String(), "hunter2") {
			t.Errorf("%s: %s (%v) with %d mails", name, outcome, err, len(got)-before)
		}
	}
}

func TestSMTP_TextStaysText(t *testing.T) {
	t.Parallel()
	c, got := serveMail(t, "starttls")
	c.Request = `.content | {to: {name: ., address: "ana@example.com"}, bcc: "audit@example.com", subject: ., text: .,
		headers: {"X-Order": .}}`
	p := open(t, c)
	for _, text := range []string{"Olá\r\nCc: eve@example.com\r\n\r\n.\r\nQUIT", "a" + strings.Repeat(" ", 300) + `", <eve@example.com>`} {
		content, _ := json.Marshal(text)
		stored, err := p.Call(t.Context(), "mail", ledger.Attempt{Key: "k\nCc: x", Content: content})
		if err != nil {
			t.Fatal(err)
		}
		m := <-got
		to, _ := m.Header.AddressList("To")
		subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
		body, _ := io.ReadAll(quotedprintable.NewReader(m.Body))
		if len(to) != 1 || !slices.Equal(m.to, []string{"ana@example.com", "audit@example.com"}) ||
			m.Header.Get("Cc")+m.Header.Get("Bcc") != "" || subject != strings.Join(strings.Fields(text), " ") ||
			strings.TrimSpace(string(body)) != text || at(stored, "recibo").Str != m.Header.Get("Message-ID") {
			t.Errorf("to %v: %v\n%q\nstored %s", m.to, m.Header, body, stored)
		}
	}
	for _, members := range []string{
		`to: "a@example.com, b@example.com"`, `to: "a@example.com\r\nBcc: b@example.com"`, `to: null`, `cc: [null]`,
		`from: "a@example.com"`, `headers: {Bcc: "b@example.com"}`, `headers: {"X-A: b\nCc": "c"}`, `headers: {"X-A": 1}`,
		`subject: null`, `subject: ("x" * 1000)`, `text: null`, `html: 1`, `body: "x"`,
	} {
		c.Request = ".content + {" + members + "}"
		if err := open(t, c).Check(t.Context(), ledger.Effect{Content: mailAttempt("take").Content}); !message.Of(err).OfEffect() {
			t.Errorf("%s: %v", members, err)
		}
	}
}

func TestSMTP_GreetingBehindProxy(t *testing.T) {
	proxy := listen(t, func(c net.Conn) {
		if readRequest(c) == nil {
			fmt.Fprint(c, "HTTP/1.1 200 OK\r\n\r\n421 closing\r\n")
		}
	})
	p := open(t, Config{URL: "smtp://127.0.0.1:1", From: "shop@example.com", Proxy: secret.Ref(proxy)})
	_, err := p.Call(t.Context(), "mail", mailAttempt("take"))
	if wantNotSent(t, err); !strings.Contains(err.Error(), "closing") {
		t.Errorf("the greeting was lost: %v", err)
	}
}
