package report

import (
	"context"
	"errors"
	"net"
	"net/mail"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/mailer"
	"reprise.dev/reprise/schema/bilingual"
)

// Mail configures a mail server and the recipients.
type Mail struct {
	Host     string     `toml:"host"`
	Port     int        `toml:"port"`
	TLS      string     `toml:"tls"` // starttls, tls or none
	User     string     `toml:"user"`
	Password secret.Ref `toml:"password"`
	Auth     string     `toml:"auth"` // the mechanism of the login; "": PLAIN where it is offered
	Helo     string     `toml:"helo"` // "": this host's name if it has a domain, else that of From
	From     string     `toml:"from"`
	To       string     `toml:"to"` // separated by commas
}

// DefaultMail returns the defaults.
func DefaultMail() Mail { return Mail{Port: 587, TLS: "starttls"} }

// Problems lists invalid settings, each with its key.
func (m Mail) Problems() (list []error) {
	say := func(bad bool, english, portuguese string, args ...any) {
		if bad {
			list = append(list, bilingual.Errorf(english, portuguese, args...))
		}
	}
	if m.Host == "" {
		say(m.To != "",
			"mail.to and no mail.host: name the server that takes the mail",
			"mail.to sem mail.host: indique o servidor que recebe o e-mail",
		)
		return list
	}
	_, err := mail.ParseAddress(m.From)
	say(err != nil, "mail.from = %q: not an address", "mail.from = %q: não é um endereço", m.From)
	_, err = mail.ParseAddressList(m.To)
	say(err != nil,
		"mail.to = %q: addresses with commas between",
		"mail.to = %q: endereços separados por vírgula",
		m.To,
	)
	say(m.Port < 1 || m.Port > 65535, "mail.port = %d: 1 to 65535", "mail.port = %d: de 1 a 65535", m.Port)
	return append(list, m.server().Problems("mail")...)
}

func (m Mail) server() mailer.Server {
	return mailer.Server{
		Host: m.Host, Port: m.Port, TLS: m.TLS, User: m.User, Password: m.Password, Auth: m.Auth, Helo: m.Helo,
		Dial: new(net.Dialer).DialContext,
	}
}

// Each is the mail to each address alone.
func (m Mail) Each() []Mail {
	people, err := mail.ParseAddressList(m.To)
	if err != nil { // [Mail.Problems] says so
		return nil
	}
	all := make([]Mail, len(people))
	for i, one := range people {
		all[i] = m
		all[i].To = one.Address
	}
	return all
}

// Send implements [Target].
func (m Mail) Send(ctx context.Context, l Letter) error {
	from, badFrom := mail.ParseAddress(m.From)
	to, badTo := mail.ParseAddressList(m.To)
	if err := errors.Join(badFrom, badTo); err != nil {
		return bilingual.Errorf("report by mail: %w", "relatório por e-mail: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := m.server().Send(ctx, &mailer.Mail{
		Key: l.Name + l.Subject + l.Text, From: from, To: to, Subject: l.Subject, Text: l.Text, HTML: l.HTML,
	})
	if err != nil {
		return bilingual.Errorf("report by mail to %s: %w", "relatório por e-mail para %s: %w", m.Host, err)
	}
	return nil
}
