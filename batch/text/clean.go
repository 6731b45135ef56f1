package text

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/batch/base/export"
)

// Clean makes text from data safe to show on one line. It replaces control characters (C0, DEL, C1), invalid UTF-8,
// bidi controls and invisible characters by visible escapes, and doubles backslashes, so that these escapes cannot be
// confused with text in the data. The result has the width that [Width] returns on every terminal.
func Clean(s string) string {
	if plain(s) {
		return s
	}
	return escape(s, true)
}

// CleanLine is Clean for text with its own escapes, such as JSON or a program's message: it keeps backslashes, and tabs
// become spaces.
func CleanLine(s string) string {
	if plain(s) {
		return s
	}
	return escape(strings.ReplaceAll(s, "\t", "    "), false)
}

func plain(s string) bool {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '\\' {
			return false
		}
	}
	return true
}

// maxMarks limits the combining marks on one character, because more would reach into other lines.
const maxMarks = 3

func escape(s string, backslash bool) string {
	var b strings.Builder
	marks := maxMarks // a mark at the start has no base character
	for i := 0; i < len(s); {
		r, n := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && n == 1:
			fmt.Fprintf(&b, `\x%02x`, s[i])
			marks = maxMarks
		case r == '\\' && backslash:
			b.WriteString(`\\`)
			marks = 0
		case unicode.Is(unicode.M, r) && !export.Hidden(r):
			if marks >= maxMarks {
				writeEscape(&b, r)
				break
			}
			marks++
			b.WriteRune(r)
		case export.Hidden(r):
			writeEscape(&b, r)
			marks = maxMarks
		default:
			marks = 0
			b.WriteRune(r)
		}
		i += n
	}
	return b.String()
}

func writeEscape(b *strings.Builder, r rune) {
	switch {
	case r == '\n':
		b.WriteString(`\n`)
	case r == '\r':
		b.WriteString(`\r`)
	case r == '\t':
		b.WriteString(`\t`)
	case r < 0x80:
		fmt.Fprintf(b, `\x%02x`, r)
	case r < 0x10000:
		fmt.Fprintf(b, `\u%04x`, r)
	default:
		fmt.Fprintf(b, `\U%08x`, r)
	}
}

// Clip shortens a text, which may have megabytes, to the bytes that can fill w columns, combining marks included.
func Clip(s string, w int) string {
	most := max(w, 4) * 16
	if len(s) <= most {
		return s
	}
	for most > 0 && !utf8.RuneStart(s[most]) {
		most--
	}
	return s[:most]
}

// Width returns the number of columns of clean text.
func Width(s string) int { return ansi.StringWidth(s) }

// Truncate cuts clean or styled text to a width, and marks the cut with "…".
func Truncate(s string, w int) string {
	if w <= 0 {
		return ""
	}
	return ansi.Truncate(s, w, "…")
}

// Ends returns text from data in w columns, clean; it keeps the beginning and a little more of the end.
func Ends(s string, w int) string {
	if most := max(w, 4) * 16; len(s) > most { // like Clip, but with the end
		from := len(s) - most/2
		for from < len(s) && !utf8.RuneStart(s[from]) {
			from++
		}
		s = Clip(s, w/2) + s[from:]
	}
	s = Clean(s)
	n := Width(s)
	if n <= w || w < 3 {
		return Truncate(s, w)
	}
	tail := w / 2
	end := ansi.TruncateLeft(s, n-tail, "")
	if Width(end) > tail { // the cut was inside a wide character
		end = ansi.TruncateLeft(s, n-tail+1, "")
	}
	return ansi.Truncate(s, w-1-tail, "") + "…" + end
}

// Pad cuts or fills clean or styled text to an exact width.
func Pad(s string, w int) string {
	n := Width(s)
	if n > w {
		s = Truncate(s, w)
		n = Width(s) // cutting a wide character leaves a gap
	}
	if n < w {
		s += strings.Repeat(" ", w-n)
	}
	return s
}

// PadLeft is Pad with the text at the right.
func PadLeft(s string, w int) string {
	n := Width(s)
	if n > w {
		s = Truncate(s, w)
		n = Width(s)
	}
	if n < w {
		s = strings.Repeat(" ", w-n) + s
	}
	return s
}

// Spread places two texts at the ends of a line of w columns; the left one is cut if necessary.
func Spread(left, right string, w int) string {
	rw := Width(right)
	if rw >= w {
		return Pad(right, w)
	}
	return Pad(left, w-rw) + right
}
