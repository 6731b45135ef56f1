package cell

import (
	"net/mail"
	"strings"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"github.com/nyaruka/phonenumbers/v2"
	"github.com/tidwall/gjson"
	"golang.org/x/net/idna"
)

var phoneForm = lazy.Regexp(`^\(?\+?[\d\p{Pd} ()./]+$`)

// unknownRegion is the region code with which only a number that names its country is read.
const unknownRegion = "ZZ"

// standardSpelling returns one spelling for all texts that are provably the same: an address without the name around
// it, or an international number in E.164. The part of an address before the @ keeps its case, which a server may heed.
func standardSpelling(text string) string {
	if !strings.ContainsFunc(text, mayBeRespelled) { // Most cells are ids, which have no other spelling.
		return text
	}
	if strings.HasPrefix(text, `["`) && gjson.Valid(text) && gjson.Get(text, "#").Int() == 1 { // It is a list of one.
		text = gjson.Get(text, "0").Str
	}
	text = strings.Join(strings.Fields(text), " ")
	if address := addressIn(text); address != "" {
		return address
	}
	// A spreadsheet keeps a plus sign from being a formula with an apostrophe.
	number := strings.TrimPrefix(strings.TrimPrefix(text, "tel:"), "'")
	switch {
	case !strings.HasPrefix(number, "+"):
		return text
	case onlyDigits(number) == number[1:]:
		return number
	case !phoneForm().MatchString(number):
		return text
	}
	parsed, err := phonenumbers.Parse(number, unknownRegion)
	if err != nil || !phonenumbers.IsPossibleNumber(parsed) {
		return text
	}
	return phonenumbers.Format(parsed, phonenumbers.E164)
}

func mayBeRespelled(letter rune) bool {
	return letter == '@' || letter == '+' || letter == '[' || unicode.IsSpace(letter)
}

// addressIn returns the address of a text that is one mailbox, or "".
func addressIn(text string) string {
	if !strings.Contains(text, "@") {
		return ""
	}
	parsed, err := mail.ParseAddress(strings.TrimPrefix(text, "mailto:"))
	if err != nil {
		return ""
	}
	at := strings.LastIndexByte(parsed.Address, '@')
	domain, err := idna.ToASCII(strings.ToLower(parsed.Address[at+1:]))
	if err != nil {
		return parsed.Address
	}
	return parsed.Address[:at+1] + domain
}

func onlyDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, text)
}

var escapedSpaces = strings.NewReplacer(`\r`, "", `\n`, "", `\t`, "")

// withoutSpaces drops spaces and line breaks, also those that an export has written with a backslash.
func withoutSpaces(text string) string {
	return strings.Join(strings.Fields(escapedSpaces.Replace(text)), "")
}
