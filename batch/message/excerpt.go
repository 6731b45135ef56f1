package message

import "unicode/utf8"

// Excerpt returns the beginning of a foreign text.
func Excerpt(text string) string {
	const most = 200 // characters
	for i, n := 0, 0; i < len(text); n++ {
		if n == most {
			return text[:i] + "…"
		}
		_, size := utf8.DecodeRuneInString(text[i:])
		i += size
	}
	return text
}
