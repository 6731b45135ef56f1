package cmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/emersion/go-smtp"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// recipe returns a block of code from a section of the page about providers.
func recipe(t *testing.T, section, language string) string {
	t.Helper()
	page, err := os.ReadFile("manual/providers.md")
	found := regexp.MustCompile("(?s)\n#{2,4} " + section + "\n.*?```" + language + "\n(.*?)```").FindSubmatch(page)
	if found == nil {
		t.Fatalf("no recipe %q: %v", section, err)
	}
	return string(found[1])
}

// recipeSite has a recipe's configuration, and a handler that wants one effect of each of three events.
func recipeSite(t *testing.T, section, kind, variable string) *site {
	t.Helper()
	s := newStorySite(t, ledger.Keep, "")
	s.env = append(os.Environ(), variable)
	s.must(os.WriteFile(s.config, fmt.Appendf(nil, `%s
timeout = "1m"
[handlers.h]
events = ["pedido.pago"]
program = '{effects: [{kind: %q, content: {order: .key, seller: .position, customer: "cus_1", cents: 500}}]}'
`, recipe(t, section, "toml"), kind), 0o600))
	s.archive(3)
	return s
}

func (s *site) applyAll(id string, code int) {
	s.t.Helper()
	s.want(exitDone, "replay", "queue", "--id", id, "--apply", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(code, "replay", "run", id)
}

func (s *site) prints(want string, code int, args ...string) {
	s.t.Helper()
	if r := s.want(code, args...); !strings.Contains(r.out+r.errout, want) {
		s.t.Errorf("reprise %v lacks %q:\n%s%s", args, want, r.out, r.errout)
	}
}

func TestRecipe_Stripe(t *testing.T) {
	fullOnly(t, "builds stripe-mock")
	t.Parallel()
	program := filepath.Join(t.TempDir(), "stripe-mock")
	build := pgtest.Command(t, "go", "-C", "../scripts/tools", "build", "-o", program, "github.com/stripe/stripe-mock")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s := recipeSite(t, "Stripe charge and refund", "charge", "STRIPE_AUTHORIZATION=Bearer sk_test_123")
	mock := pgtest.Command(t, program, "-http-addr", "127.0.0.1:0", "-https-addr", "127.0.0.1:0")
	out, err := mock.StdoutPipe()
	s.must(errors.Join(err, mock.Start()))
	t.Cleanup(func() { _, _ = mock.Process.Kill(), mock.Wait() })
	address := ""
	for lines := bufio.NewScanner(out); address == ""; {
		if !lines.Scan() {
			t.Fatal("stripe-mock ended")
		}
		_, address, _ = strings.Cut(lines.Text(), "Listening for HTTP at address: ")
	}
	s.configure("https://api.stripe.com", "http://"+address)
	s.applyAll("charge", exitDone)
	s.configure("cents: 500}}", "cents: 500}} | select(.content.seller == 1)")
	s.applyAll("refund", exitDone)
	if n := s.int(`select count(*) from efeito_aplicado c join efeito_aplicado r using (evento_id)
		where c.resultado->>'object' = 'charge' and c.resultado->>'amount' = '500'
			and r.resultado->>'object' = 'refund' and r.resultado->>'charge' = c.resultado->>'id'`); n != 2 {
		t.Errorf("%d refunds name their charge", n)
	}
}

// inbox is a mail server's session that takes every mail.
type inbox struct{ *output }

func (inbox) Reset()                               {}
func (inbox) Logout() error                        { return nil }
func (inbox) Mail(string, *smtp.MailOptions) error { return nil }
func (inbox) Rcpt(string, *smtp.RcptOptions) error { return nil }

func (i inbox) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	fmt.Fprint(i, string(text))
	return err
}

// Encryption and login are tested in package provider.
func TestRecipe_Mail(t *testing.T) {
	t.Parallel()
	s, got := recipeSite(t, "Mail", "seller-mail", "MAIL_PASSWORD="), inbox{new(output)}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	defer l.Close()
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return got, nil }))
	go func() { _ = server.Serve(l) }()
	s.configure("mail.example.com:587", l.Addr().String(), "starttls", "none", "user =", "#", "password =", "#")
	s.prints(`"sellers" does not exist`, exitUsage, "run", "--once")
	s.exec(`create table sellers as select g as id, 'S' as name, g || '@example.com' as email from generate_series(1, 2) g`)
	s.prints("needs recipient", exitDone, "handler", "try", "ev-1")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(exitPartial, "replay", "run", "sim")
	s.want(exitDone, "replay", "approve", "sim", "--id", "mails")
	s.want(exitPartial, "replay", "run", "mails")
	if n := s.int(`select count(*) from reprocessamento_falha where motivo like '%no row for @seller = "3"%'`); n != 2 {
		t.Errorf("%d of the two replays give the reason", n)
	}
	if mails := got.String(); strings.Count(mails, "Your commission: 500 cents.") != 2 ||
		!strings.Contains(mails, `To: "S" <2@example.com>`) {
		t.Error(mails)
	}
	s.prints(`"email": "2@example.com"`, exitDone, "review", "show", "ev-2:seller-mail")
}

func TestRecipe_SDK(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("left out: this machine has no node")
	}
	t.Parallel()
	const section = "An SDK or a queue"
	s := recipeSite(t, section, "notify-seller", "GATEWAY_TOKEN=t0ken")
	folder := filepath.Join(filepath.Dir(s.config), "gateway")
	adapter, err := os.ReadFile("../scripts/handlers/serve.mjs")
	s.must(errors.Join(err, os.Mkdir(folder, 0o700)))
	for name, text := range map[string]string{
		"serve.mjs": string(adapter), "send.mjs": recipe(t, section, "js"),
		"gateway.mjs": `export const gateway = { async notificarVendedor({ seller, order }) {
			if (seller === 2) throw { status: 422, message: 'no such seller' };
			if (seller === 3) process.exit(1);
			return 'sent-' + order;
		} };`,
	} {
		s.must(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	s.applyAll("sdk", exitPartial)
	s.prints("sent-P-1", exitDone, "effects", "--replay", "sdk", "--outcome", "applied")
	s.prints("no such seller", exitDone, "effects", "--json")
	decide := func(event, verdict string) []string {
		return []string{"review", "decide", event + ":notify-seller", verdict, "--receipt", "r-3", "--note", "n", "--force"}
	}
	s.prints("own receipt", exitRefused, decide("ev-1", "confirm")...)
	s.prints("with confirm alone", exitUsage, decide("ev-3", "discard")...)
	s.want(exitDone, decide("ev-3", "confirm")...)
	s.prints(`receipt "r-3", recorded by`, exitDone, "explain", "ev-3")
}
