package text

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"
	"unicode/utf8"
)

// Excerpt is how many bytes of a value are shown; the pager shows the rest.
const Excerpt = 4096

// JSON lays out a value in clean lines, two columns a level, and keeps the spelling of numbers and the order of
// members. It examines at most limit bytes, so the cost does not depend on the size. A value that is cut, invalid or
// very deep stays one line.
func JSON(raw []byte, limit int) (lines []string, cut bool) {
	if cut = len(raw) > limit; cut {
		for limit > 0 && !utf8.RuneStart(raw[limit]) {
			limit--
		}
		raw = raw[:limit]
	}
	raw = bytes.TrimSpace(raw)
	if len(raw) == 0 {
		return nil, cut
	}
	value := jsontext.Value(raw).Clone()
	if isTooDeep(raw) || value.Indent(jsontext.WithIndent("  ")) != nil {
		return []string{CleanLine(string(raw))}, cut
	}
	for line := range strings.SplitSeq(string(value), "\n") {
		lines = append(lines, CleanLine(line))
	}
	return lines, cut
}

// isTooDeep reports whether the indentation of a value could take far more memory than the value itself.
func isTooDeep(raw []byte) bool {
	const deepest = 32
	tokens := jsontext.NewDecoder(bytes.NewReader(raw),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for tokens.StackDepth() <= deepest {
		if _, err := tokens.ReadToken(); err != nil {
			return false
		}
	}
	return true
}
