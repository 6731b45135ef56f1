// Package mailer sends mail over SMTP, for effects and for reports, and says how far a failed mail came.
package mailer

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/textproto"
	"os"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// The values of [Server.TLS].
const (
	StartTLS = "starttls"
	Implicit = "tls"
	Plain    = "none"
)

// Server is a mail server with the way to reach it.
type Server struct {
	Host     string
	Port     int
	TLS      string
	User     string
	Password secret.Ref
	Auth     string // the mechanism of the login; "": the first of [logins] that the server offers
	Helo     string // this host's name for the server; "": see [Server.helo]

	OAuth bool // Token takes the place of the password
	Token string

	Dial         func(ctx context.Context, network, address string) (net.Conn, error)
	Certificates *tls.Config // nil: the system's
}

// logins are the mechanisms for a password. The connection is encrypted and verified, so the plain ones come first:
// many servers list the others without being able to check them.
var logins = []gomail.SMTPAuthType{
	gomail.SMTPAuthPlain, gomail.SMTPAuthLogin, gomail.SMTPAuthSCRAMSHA256PLUS, gomail.SMTPAuthSCRAMSHA256,
	gomail.SMTPAuthSCRAMSHA1PLUS, gomail.SMTPAuthSCRAMSHA1, gomail.SMTPAuthCramMD5, gomail.SMTPAuthNTLM,
}

func (s Server) login() gomail.SMTPAuthType { return gomail.SMTPAuthType(strings.ToUpper(s.Auth)) }

// hostName matches a domain, or an address in square brackets.
var hostName = lazy.Regexp(`^([A-Za-z0-9][A-Za-z0-9.-]{0,252}|\[[A-Za-z0-9.:]+\])$`)

// helo returns the name for the greeting. Strict servers refuse one without a domain, as containers have it.
func (s Server) helo(from *mail.Address) string {
	own, _ := os.Hostname() // "" has no domain either
	return heloOf(s.Helo, own, domainOf(from))
}

func heloOf(given, own, sender string) string {
	if !strings.Contains(own, ".") || !hostName().MatchString(own) {
		own = sender
	}
	return cmp.Or(given, own)
}

// Problems lists invalid settings of encryption and login, for the table at where.
func (s Server) Problems(where string) (list []error) {
	say := func(bad bool, english, portuguese string, args ...any) {
		if bad {
			list = append(list, bilingual.Errorf(english, portuguese, args...))
		}
	}
	say(s.TLS != StartTLS && s.TLS != Implicit && s.TLS != Plain,
		"%s.tls = %q: starttls, tls or none", "%s.tls = %q: starttls, tls ou none", where, s.TLS)
	say(s.User != "" && s.Password == "" && !s.OAuth,
		"%s.user and no %s.password", "%s.user sem %s.password", where, where)
	say(s.Auth != "" && !slices.Contains(logins, s.login()), "%s.auth = %q: one of %s", "%s.auth = %q: um destes: %s",
		where, s.Auth, strings.ToLower(fmt.Sprint(logins)))
	say(s.Auth != "" && s.Password == "", "%s.auth: it needs user and password", "%s.auth: precisa de user e password",
		where)
	say(s.Helo != "" && !hostName().MatchString(s.Helo),
		"%s.helo = %q: a host's name, such as bastion.example.com",
		"%s.helo = %q: o nome de uma máquina, como bastion.example.com", where, s.Helo)
	say(s.User != "" && s.TLS == Plain,
		`%s.user and %s.tls = "none" contradict: the password would be readable on the way`,
		`%s.user e %s.tls = "none" se contradizem: a senha poderia ser lida no caminho`, where, where)
	say(s.Password != "" && !s.Password.IsReference(),
		"%s.password: write env:NAME, file:PATH or credential:NAME, never the password itself",
		"%s.password: escreva env:NOME, file:CAMINHO ou credential:NOME, nunca a própria senha", where)
	return list
}

// Send offers a mail once, on a connection of its own, to all its recipients or none. It returns no error once the
// server has accepted the mail, and ends with the context.
func (s Server) Send(ctx context.Context, m *Mail) (r Result, err error) {
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	password, err := s.secret()
	if err != nil {
		return r, err
	}
	client, err := s.open(ctx, s.helo(m.From), password)
	if err == nil {
		r, err = offer(ctx, client, m)
	}
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		r.Code, r.Reply = reply.Code, reply.Msg
		r.namesSender, r.namesRecipient = r.names(m.From), r.names(m.recipients()...)
	} else if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	if client != nil && r.Code != 0 && client.UpdateDeadline(time.Second) == nil {
		_ = client.Quit() // a courtesy: the outcome stands
	}
	mask := secret.NewMask(password, "\x00"+s.User+"\x00"+password,
		"user="+s.User+"\x01auth=Bearer "+password+"\x01\x01")
	r.Reply = string(mask.In([]byte(r.Reply)))
	return r, mask.Error(err)
}

// secret returns the token or the password, if the server needs a login.
func (s Server) secret() (string, error) {
	switch {
	case s.User == "":
		return "", nil
	case s.OAuth:
		return s.Token, nil
	}
	password, err := s.Password.Read()
	if err != nil {
		return "", fmt.Errorf("password: %w", err)
	}
	return password, nil
}

// open connects and logs in. go-mail watches the context only while it dials, so the context's end closes the
// connection.
func (s Server) open(ctx context.Context, helo, password string) (*smtp.Client, error) {
	config := cmp.Or(s.Certificates, &tls.Config{ServerName: s.Host, MinVersion: tls.VersionTLS12})
	options := []gomail.Option{
		gomail.WithPort(s.Port), gomail.WithTLSConfig(config), gomail.WithTimeout(time.Hour), gomail.WithHELO(helo),
		gomail.WithDialContextFunc(func(_ context.Context, network, address string) (net.Conn, error) {
			c, err := s.Dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			context.AfterFunc(ctx, func() { _ = c.Close() })
			if s.TLS == Implicit {
				return tls.Client(c, config), nil
			}
			return c, nil
		}),
	}
	switch s.TLS {
	case Implicit:
		options = append(options, gomail.WithSSL())
	case Plain:
		options = append(options, gomail.WithTLSPolicy(gomail.NoTLS))
	default:
		options = append(options, gomail.WithTLSPolicy(gomail.TLSMandatory))
	}
	options = append(options, gomail.WithUsername(s.User), gomail.WithPassword(password))
	switch {
	case s.User == "":
	case s.OAuth:
		options = append(options, gomail.WithSMTPAuth(gomail.SMTPAuthXOAUTH2))
	case s.Auth != "":
		options = append(options, gomail.WithSMTPAuth(s.login()))
	default:
		options = append(options, gomail.WithOpportunisticSMTPAuth(logins...))
	}
	client, err := gomail.NewClient(s.Host, options...)
	if err != nil {
		return nil, err
	}
	return client.DialToSMTPClientWithContext(ctx)
}

// offer takes the steps itself, because go-mail's Send does not flush the text before the final dot.
func offer(ctx context.Context, client *smtp.Client, m *Mail) (r Result, err error) {
	takesAny, _ := client.Extension("SMTPUTF8")
	international := func(a *mail.Address) bool { return !isASCII(path(a)) }
	needsAny := slices.ContainsFunc(slices.Concat(m.recipients(), m.ReplyTo), international)
	if international(m.From) && !takesAny {
		return r, fmt.Errorf("from: %w", ErrInternational)
	}
	// A mail that asks for the extension without need may be returned by a later server that lacks it.
	client.SkipSMTPUTF8(!needsAny && !international(m.From))
	if err := client.Mail(path(m.From)); err != nil {
		return r, err
	}
	r.Stage = Recipients
	if needsAny && !takesAny {
		return r, ErrInternational
	}
	for _, to := range m.recipients() {
		if err := client.Rcpt(path(to)); err != nil {
			return r, err
		}
	}
	r.Stage = Offered
	text, err := client.Data()
	if err != nil {
		return r, err
	}
	if err := m.write(text); err != nil {
		return r, err
	}
	if err := cmp.Or(client.Text.W.Flush(), ctx.Err()); err != nil {
		return r, err
	}
	r.Stage = Ended
	if err := text.Close(); err != nil {
		return r, err
	}
	r.Code = 250
	if closer, ok := text.(*smtp.DataCloser); ok {
		r.Reply = closer.ServerResponse()
	}
	return r, nil
}
