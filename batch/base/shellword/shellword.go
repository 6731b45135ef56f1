// Package shellword keeps a user's name one word in a command that is printed for a shell.
package shellword

import (
	"regexp"
	"strings"
)

var plain = regexp.MustCompile(`^[\pL\pN_.:][\pL\pN_.:-]*$`)

// Quote quotes a name, where needed.
func Quote(name string) string {
	if plain.MatchString(name) {
		return name
	}
	return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
}
