package text

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Wrap breaks a clean line into pieces of a maximum width; further pieces are slightly indented.
func Wrap(line string, w int) []string {
	const indent = "  "
	if w <= 4 || Width(line) <= w {
		return []string{Truncate(line, w)}
	}
	first := cutWidth(line, w)
	rest := ansi.Hardwrap(line[len(first):], w-len(indent), true)
	return strings.Split(first+"\n"+indent+strings.ReplaceAll(rest, "\n", "\n"+indent), "\n")
}

// WrapWords breaks clean text at spaces into lines of a maximum width. It keeps spaces inside a line. It does not
// use [ansi.Wrap], because that also breaks at hyphens, and so splits the names and flags of commands to copy.
func WrapWords(s string, w int) []string {
	var out []string
	for s != "" && w > 0 {
		piece := cutWidth(s, w)
		rest := s[len(piece):]
		if rest != "" && rest[0] == ' ' {
			rest = rest[1:]
		} else if i := strings.LastIndexByte(piece, ' '); rest != "" && i > 0 {
			piece = piece[:i]
			rest = s[i+1:]
		}
		out = append(out, piece)
		s = rest
	}
	return out
}

// cutWidth returns the longest prefix of s that fits a width.
func cutWidth(s string, w int) string {
	piece := ansi.Truncate(Clip(s, w), w, "")
	if piece == "" && s != "" {
		piece = ansi.Truncate(s, 2, "") // a wide character in one column: exceed the width rather than loop for ever
	}
	return piece
}
