// Package heading compares the names of columns as people do: "Event ID", eventId and event_id are one name.
package heading

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Snake returns the words of a name in lower case, without accents, joined by underscores.
func Snake(name string) string {
	plain := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
	return strings.Join(strings.FieldsFunc(plain, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	}), "_")
}

// Fold returns what all spellings of a name have in common.
func Fold(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
		name = norm.NFD.String(name)
	}
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
}

// Stem folds a name without its remark in brackets, as in "Created (UTC)".
func Stem(name string) string {
	if at := strings.IndexAny(name, "(["); at > 0 {
		name = name[:at]
	}
	return Fold(name)
}

// Find returns the names that equal wanted, else its other spellings.
func Find(names []string, wanted string) []string {
	var same, alike []string
	folded := Fold(wanted)
	for _, name := range names {
		if name == wanted {
			same = append(same, name)
		} else if folded != "" && Fold(name) == folded {
			alike = append(alike, name)
		}
	}
	if same != nil {
		return same
	}
	return alike
}
