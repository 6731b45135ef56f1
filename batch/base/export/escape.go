// Package export writes data as text without characters that could control a terminal or a spreadsheet.
package export

import (
	"fmt"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Hidden reports whether a terminal does not show r as a character of its own: controls (C0, DEL, C1), bidi controls,
// and characters that are invisible or change their neighbours, although Unicode classes them as letter, mark or
// symbol.
func Hidden(r rune) bool { return !unicode.IsPrint(r) || Invisible(r) }

// Invisible reports whether r is invisible although Unicode calls it printable.
func Invisible(r rune) bool {
	switch {
	case r == 0x034F, // combining grapheme joiner
		r == 0x115F, r == 0x1160, r == 0x3164, r == 0xFFA0, // Hangul fillers
		r == 0x17B4, r == 0x17B5, // Khmer inherent vowels
		r >= 0x180B && r <= 0x180F,   // Mongolian selectors
		r == 0x2800,                  // braille blank
		r >= 0xFE00 && r <= 0xFE0F,   // variation selectors
		r >= 0x1F1E6 && r <= 0x1F1FF, // regional indicators: shown as one flag or as two letters
		r >= 0x1F3FB && r <= 0x1F3FF, // skin tones: merge with the emoji before them on some terminals
		r >= 0xE0100 && r <= 0xE01EF:
		return true
	}
	return false
}

// escaped replaces every hidden character in valid JSON by an equivalent \uXXXX. Outside of strings, JSON has no hidden
// characters.
func escaped(text []byte) []byte {
	out := make([]byte, 0, len(text)+16)
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		switch {
		case r == utf8.RuneError && n == 1:
			out = append(out, `\ufffd`...)
		case r == '\n' || r == '\t' || !Hidden(r):
			out = append(out, text[:n]...)
		case r >= 0x10000:
			high, low := utf16.EncodeRune(r)
			out = fmt.Appendf(out, `\u%04x\u%04x`, high, low)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
		text = text[n:]
	}
	return out
}
