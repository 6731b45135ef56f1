// Package addresses finds whom an effect goes to. Teams name their members freely, so it goes by the values.
package addresses

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// addressText matches a mail address, an international phone number or an IBAN.
var addressText = lazy.Regexp(
	`^(.*<)?[^@\s]+@[^@\s]+$|^(\w+:)?\+[0-9][0-9 ()-]{6,}$|^[A-Z]{2}[0-9]{2}[A-Z0-9 ]{11,}$`)

// senderName matches the names of members that say where a message comes from.
var senderName = lazy.Regexp(`(?i)^(from|sender|reply_?to|remetente)`)

// In returns the addresses in a content, each once.
func In(content []byte) []string { return appendAddresses(nil, gjson.ParseBytes(content)) }

func appendAddresses(found []string, value gjson.Result) []string {
	if value.Type == gjson.JSON {
		value.ForEach(func(name, inner gjson.Result) bool {
			if more := appendAddresses(found, inner); len(more) > len(found) && !senderName().MatchString(name.Str) {
				found = more
			}
			return true
		})
		return found
	}
	if isAddress(value.Str) && !slices.Contains(found, value.Str) {
		return append(found, value.Str)
	}
	return found
}

func isAddress(text string) bool {
	const shortestIBAN = 15
	// The pattern is slow, and most texts cannot match it.
	mayMatch := strings.ContainsAny(text, "@+") || (len(text) >= shortestIBAN && text[2] <= '9')
	return mayMatch && addressText().MatchString(text)
}
