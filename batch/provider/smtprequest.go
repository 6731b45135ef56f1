package provider

import (
	"cmp"
	"maps"
	"net/mail"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/mailer"
)

// mail builds a mail from the program's result.
func (s *shaper) mail(result any, key string) (*mailer.Mail, error) {
	members, ok := result.(map[string]any)
	if !ok {
		return nil, unexpected("result", result, message.Object())
	}
	m := &mailer.Mail{Key: key, From: addressOf(s.From)}
	lists := map[string]*[]*mail.Address{"to": &m.To, "cc": &m.Cc, "bcc": &m.Bcc, "reply_to": &m.ReplyTo}
	texts := map[string]*string{"subject": &m.Subject, "text": &m.Text, "html": &m.HTML}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		var err error
		switch v := members[name]; {
		case lists[name] != nil:
			*lists[name], err = addressesOf(name, v)
		case texts[name] != nil:
			if *texts[name], ok = v.(string); !ok && v != nil {
				err = unexpected(name, v, message.SomeText())
			}
		case name == "headers":
			m.Headers, err = mailHeaders(v)
		case name == "from":
			err = message.NewError(message.ByContract(name))
		default:
			err = message.NewError(message.UnknownMember(name, "to, cc, bcc, reply_to, subject, text, html, headers"))
		}
		if err != nil {
			return nil, err
		}
	}
	switch {
	case len(m.To) == 0:
		return nil, unexpected("to", members["to"], message.Address())
	case m.Subject == "" || len(m.Subject) > longestHeader:
		return nil, unexpected("subject", members["subject"], message.HeaderValue())
	case m.Text == "" && m.HTML == "":
		return nil, unexpected("text", members["text"], message.SomeText())
	}
	return m, nil
}

// longestHeader keeps a value without blanks within SMTP's line of 998 bytes.
const longestHeader = 900

func addressesOf(path string, v any) (all []*mail.Address, err error) {
	list, several := v.([]any)
	if !several && v != nil {
		list = []any{v}
	}
	for _, item := range list {
		a := addressOf(item)
		if a == nil {
			return nil, unexpected(path, item, message.Address())
		}
		all = append(all, a)
	}
	return all, nil
}

// addressOf reads a text or {name, address}; nil unless that is exactly one address.
func addressOf(v any) *mail.Address {
	text, _ := v.(string)
	name := ""
	if members, ok := v.(map[string]any); ok {
		text, _ = members["address"].(string)
		name, _ = members["name"].(string)
	}
	text = strings.TrimSpace(text)
	a, err := mail.ParseAddress(text)
	if err != nil || !validValue(text) || len(text)+len(name) > longestHeader {
		return nil
	}
	a.Name = cmp.Or(name, a.Name)
	return a
}

// freeHeader matches the headers that say nothing of sender, recipients or body.
var freeHeader = lazy.Regexp(`^(?i:(X|List)-[a-z0-9-]{1,60}|In-Reply-To|References|Auto-Submitted)$`)

func mailHeaders(v any) (map[string]string, error) {
	members, ok := v.(map[string]any)
	if !ok {
		return nil, unexpected("headers", v, message.Object())
	}
	all := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if !validName(name) || !freeHeader().MatchString(name) {
			return nil, message.NewError(
				message.UnknownMember("headers."+name, "X-…, List-…, In-Reply-To, References, Auto-Submitted"))
		}
		if all[name], ok = members[name].(string); !ok || len(all[name]) > longestHeader {
			return nil, unexpected("headers."+name, members[name], message.HeaderValue())
		}
	}
	return all, nil
}
