package mailer

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/mail"
	"slices"
	"strings"

	gomail "github.com/wneessen/go-mail"
)

// Mail is one message. Its texts may come from anywhere: none becomes a header or a recipient of its own.
type Mail struct {
	Key                  string // mails with the same key have the same Message-ID
	From                 *mail.Address
	To, Cc, Bcc, ReplyTo []*mail.Address
	Subject, Text, HTML  string
	Headers              map[string]string // the caller has checked the names
}

// ID returns the Message-ID, by which a mailbox can merge duplicates.
func (m *Mail) ID() string {
	return fmt.Sprintf("<%x@%s>", sha256.Sum256([]byte(m.Key)), domainOf(m.From))
}

func (m *Mail) recipients() []*mail.Address { return slices.Concat(m.To, m.Cc, m.Bcc) }

// Envelope returns the addresses of all recipients as one text.
func (m *Mail) Envelope() string {
	var all strings.Builder
	for _, to := range m.recipients() {
		all.WriteString(path(to))
	}
	return all.String()
}

// write leaves the body to go-mail. The headers that hold the caller's texts are encoded here.
func (m *Mail) write(w io.Writer) error {
	msg := gomail.NewMsg()
	set := func(name, value string) { msg.SetGenHeaderPreformatted(gomail.Header(name), folded(name, value)) }
	for name, list := range map[string][]*mail.Address{"From": {m.From}, "To": m.To, "Cc": m.Cc, "Reply-To": m.ReplyTo} {
		var all []string
		for _, a := range list {
			all = append(all, shown(a))
		}
		if len(all) > 0 {
			set(name, strings.Join(all, ", "))
		}
	}
	for name, value := range m.Headers {
		set(name, headerValue(name, value))
	}
	set("Subject", unstructured(oneLine(m.Subject)))
	msg.SetGenHeader(gomail.HeaderMessageID, m.ID()) // or go-mail adds one of its own
	if m.Text == "" && m.HTML != "" {
		msg.SetBodyString(gomail.TypeTextHTML, m.HTML)
	} else {
		msg.SetBodyString(gomail.TypeTextPlain, m.Text)
		if m.HTML != "" {
			msg.AddAlternativeString(gomail.TypeTextHTML, m.HTML)
		}
	}
	var text bytes.Buffer
	if _, err := msg.WriteTo(&text); err != nil {
		return err
	}
	// go-mail folds the id after the colon: see [folded].
	_, err := w.Write(bytes.Replace(text.Bytes(), []byte("\r\nMessage-ID:\r\n "), []byte("\r\nMessage-ID: "), 1))
	return err
}
