// Package nesting recognises JSON with more levels than the libraries for JSON and jq can read.
package nesting

// MostLevels is the deepest nesting that is read.
const MostLevels = 10_000

// IsTooDeep reports whether a text opens more than [MostLevels] lists and objects at once. It does not check that the
// text is valid JSON.
func IsTooDeep(text []byte) bool {
	if len(text) <= MostLevels {
		return false
	}
	depth := 0
	isQuoted := false
	for i := 0; i < len(text) && depth <= MostLevels; i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		}
	}
	return depth > MostLevels
}
