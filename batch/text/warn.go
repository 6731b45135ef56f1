package text

import (
	"strings"
	"unicode"
)

// Suspicion lists deceptive features of an identifier; the zero value is none.
type Suspicion struct {
	Hidden bool // it has invisible characters
	Mixed  bool // it mixes letters of similar scripts
	Spaced bool // it begins or ends with a space, or has several in a row
}

// lookAlike are the scripts with letters that resemble Latin ones.
var lookAlike = []*unicode.RangeTable{
	unicode.Latin, unicode.Cyrillic, unicode.Greek, unicode.Armenian,
	unicode.Cherokee, unicode.Coptic,
}

// Inspect checks an identifier.
func Inspect(s string) Suspicion {
	var out Suspicion
	out.Hidden = Clean(strings.ReplaceAll(s, `\`, "/")) != strings.ReplaceAll(s, `\`, "/")
	out.Spaced = strings.TrimSpace(s) != s || strings.Contains(s, "  ")
	scripts := 0
	for _, table := range lookAlike {
		if strings.IndexFunc(s, func(r rune) bool { return unicode.Is(table, r) }) >= 0 {
			scripts++
		}
	}
	fullwidth := strings.IndexFunc(s, func(r rune) bool {
		return r >= 0xFF01 && r <= 0xFF5E || r >= 0x1D400 &&
			r <= 0x1D7FF
	}) >= 0
	out.Mixed = scripts > 1 || fullwidth
	return out
}
