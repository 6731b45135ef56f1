package mailer

import (
	"errors"
	"net/mail"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
)

// ErrInternational: an address needs an extension that the server lacks.
var ErrInternational = errors.New("the address has other letters than ASCII, and the server does not offer SMTPUTF8")

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

// domainOf returns the domain of an address as the DNS has it, which every server takes. It leaves an invalid one to
// the server's judgment.
func domainOf(a *mail.Address) string {
	domain := a.Address[strings.LastIndexByte(a.Address, '@')+1:]
	if isASCII(domain) {
		return domain
	}
	if encoded, err := idna.Lookup.ToASCII(domain); err == nil {
		return encoded
	}
	return domain
}

// path returns an address without its name, in angle brackets.
func path(a *mail.Address) string {
	return (&mail.Address{Address: a.Address[:strings.LastIndexByte(a.Address, '@')+1] + domainOf(a)}).String()
}

// shown returns an address as a header has it.
func shown(a *mail.Address) string {
	name := oneLine(a.Name)
	if name == "" {
		return path(a)
	}
	return phrase(name) + " " + path(a)
}
