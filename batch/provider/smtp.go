package provider

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/mailer"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// relay is the transport over SMTP.
type relay struct {
	limits *limits
	server mailer.Server
	dialer *dialer
	tokens *tokens // nil: none

	refusals mailRefusals
}

func newRelay(l *limits) (*relay, []error) {
	r := &relay{limits: l, server: l.mailServer(), dialer: l.newDialer()}
	r.server.Dial, r.tokens = r.dial, l.newTokens(newTransport(1, r.dialer))
	errs := []error{r.dialer.check()}
	if _, err := l.Password.Read(); l.Password != "" && err != nil {
		errs = append(errs, fmt.Errorf("password: %w", err))
	}
	return r, errs
}

// mailServer returns the contract's server; its port is 0 if the URL is invalid.
func (c Config) mailServer() mailer.Server {
	s := mailer.Server{
		TLS: cmp.Or(c.TLS, mailer.StartTLS), User: c.User, Password: c.Password, Auth: c.Auth, Helo: c.Helo,
		OAuth: c.TokenURL != "",
	}
	if u, err := url.Parse(c.URL); err == nil && strings.TrimSuffix(c.URL, "/") == "smtp://"+u.Host {
		s.Host = u.Hostname()
		s.Port, _ = strconv.Atoi(u.Port())
	}
	return s
}

func (c Config) mailProblems(where string) []error {
	s := c.mailServer()
	problems := s.Problems(where)
	if s.Host == "" || s.Port < 1 || s.Port > 65535 {
		problems = append(problems, bilingual.Errorf(
			"%s.url: write smtp://host:port; tls, user and password are keys of their own",
			"%s.url: escreva smtp://máquina:porta; tls, user e password são chaves à parte", where))
	}
	if c.Password != "" && c.User == "" {
		problems = append(problems, bilingual.Errorf("%s.password: it needs user", "%s.password: precisa de user", where))
	}
	if c.TokenURL != "" && (c.User == "" || c.Password != "") {
		problems = append(problems, bilingual.Errorf("%s.token_url: it needs user, and takes the place of password",
			"%s.token_url: precisa de user, e fica no lugar de password", where))
	}
	if addressOf(c.From) == nil {
		problems = append(problems, bilingual.Errorf("%s.from = %q: not an address",
			"%s.from = %q: não é um endereço", where, c.From))
	}
	return problems
}

func (r *relay) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := r.dialer.connect(ctx, network, address)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	return &conn{Conn: c, until: deadline}, nil
}

func (r *relay) close() {
	if r.tokens != nil {
		r.tokens.client.CloseIdleConnections()
	}
}

func (r *relay) send(ctx context.Context, _ ledger.Attempt, q request) (_ json.RawMessage, err error) {
	server := r.server
	if server.Certificates, err = r.dialer.tls(server.Host); err != nil {
		return nil, ledger.NotSent(err)
	}
	server.Certificates.NextProtos = nil
	var authorized string
	if r.tokens != nil {
		authorized, err = r.tokens.now(ctx)
		if err != nil {
			return nil, ledger.NotSent(err)
		}
		_, server.Token, _ = strings.Cut(authorized, " ")
	}
	end, err := server.Send(ctx, q.mail)
	words := fmt.Sprintf("%d %s", end.Code, end.Reply)
	said := evidence(storable([]byte(words)), secret.Mask{})
	switch class := end.Code / 100; {
	case err == nil:
		r.refusals.noteAccepted()
		return withValue(reply{kept: said}, "recibo", q.mail.ID()), nil
	case end.LoginRefused() && r.tokens != nil:
		first := r.tokens.forget(authorized)
		return nil, onceForToken(r.limits.turnedAway(ctx, errors.New(words), ofProvider, false), first)
	case class == 5 && r.refusals.isFinal(ctx, end, q.mail):
		return nil, blamedError{error: ledger.RefusedBy("resposta-"+strconv.Itoa(end.Code), said), words: words}
	case class == 4 || class == 5: // also after the dot: RFC 5321, 4.2.5
		return nil, r.limits.turnedAway(ctx, errors.New(words), mailBlame(ctx, end), false)
	case errors.Is(err, mailer.ErrInternational) && end.Stage != mailer.Session:
		return nil, ledger.RefusedBy(reasonInternational, nil)
	case end.Stage != mailer.Ended:
		return nil, blamedError{error: ledger.NotSent(err), blame: mailBlame(ctx, end)}
	case end.Code != 0 || errors.As(err, new(textproto.ProtocolError)):
		return nil, &ledger.AmbiguousError{Reason: ReasonGarbled, Err: err}
	}
	return nil, &ledger.AmbiguousError{Reason: silence(ctx, ReasonDropped), Err: err}
}

// mailBlame judges a mail that was not sent. Once a recipient is named, only its first try pauses the provider at once:
// a server may refuse the sender for one recipient alone.
func mailBlame(ctx context.Context, end mailer.Result) blame {
	switch {
	case end.AboutSender() && (end.Stage == mailer.Session || !tryOf(ctx).Again):
		return ofAccount
	case end.AboutRecipient():
		return ofEffect
	case end.Stage == mailer.Session:
		return ofProvider
	}
	return ofEither
}
