// Package shellword keeps a user's name one word in a command that is printed for a shell.
package shellword

import (
	"fmt"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/export"
)

var plain = lazy.Regexp(`^[\pL\pN_.:][\pL\pN_.:-]*$`)

// Quote quotes a name, where needed.
func Quote(name string) string {
	if plain().MatchString(name) && !strings.ContainsFunc(name, export.Hidden) {
		return name
	}
	if !strings.ContainsFunc(name, export.Hidden) && !strings.Contains(name, "  ") {
		return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
	}
	// A terminal would get such a letter as an escape, which only these quotes turn back. Bytes work in every locale.
	var word strings.Builder
	for _, letter := range name {
		if !export.Hidden(letter) && !strings.ContainsRune(`'\ `, letter) {
			word.WriteRune(letter)
			continue
		}
		for _, octet := range []byte(string(letter)) {
			fmt.Fprintf(&word, `\x%02x`, octet)
		}
	}
	return "$'" + word.String() + "'"
}
