package file

import (
	"fmt"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/schema/bilingual"
)

// The TOML parser does not tell on which line a key stands, and its time and memory grow with the square of a key's
// depth. So this file first cuts the text into entries, which gives their lines and bounds their depth.

// The limits of a file.
const (
	mostBytes  = 64 << 20
	mostLevels = 32
)

// entry is a key with its value, or the header of a table.
type entry struct {
	line int
	text string
}

// entriesOf cuts a text into its entries. It refuses only a text that is nested too deeply, and leaves any other
// mistake for the parser to name.
func entriesOf(text string) (entries []entry, err error) {
	line := 1
	var start, brackets, dots int
	for at := 0; at <= len(text); at++ {
		if at == len(text) || (text[at] == '\n' && brackets == 0) {
			entries = append(entries, entry{line, strings.TrimSpace(text[start:at])})
			line += strings.Count(text[start:at], "\n") + 1
			start = at + 1
			dots = 0
			continue
		}
		switch text[at] {
		case '"', '\'':
			at = endOfString(text, at) - 1
		case '#':
			comment, _, _ := strings.Cut(text[at:], "\n")
			at += len(comment) - 1
		case '[', '{':
			brackets++
		case ']', '}':
			brackets = max(brackets-1, 0)
		case '.':
			dots++
		case ',':
			dots = 0
		}
		if brackets+dots > mostLevels {
			return nil, bilingual.Errorf("line %d: tables and lists may be nested at most %d deep",
				"linha %d: tabelas e listas podem ter no máximo %d níveis", line, mostLevels)
		}
	}
	return entries, nil
}

func endOfString(text string, start int) int {
	quote := text[start : start+1]
	if triple := strings.Repeat(quote, 3); strings.HasPrefix(text[start:], triple) {
		quote = triple
	}
	for at := start + len(quote); at < len(text); at++ {
		switch {
		case text[at] == '\\' && quote[0] == '"':
			at++
		case len(quote) == 1 && text[at] == '\n':
			return at
		// A string of several lines may end with quotes of its own.
		case strings.HasPrefix(text[at:], quote) && (len(quote) == 1 || !strings.HasPrefix(text[at+1:], quote)):
			return at + len(quote)
		}
	}
	return len(text)
}

// linesOfKeys returns the line on which each key of a valid file begins, by paths such as "rows" and "step 2.undo.url".
func linesOfKeys(entries []entry) map[string]int {
	lines := map[string]int{}
	var table toml.Key
	numberOf := map[string]int{}
	for _, one := range entries {
		if one.text == "" || one.text[0] == '#' {
			continue
		}
		meta, _ := toml.Decode(one.text, new(map[string]any)) // Each entry of a valid file is valid.
		for _, key := range meta.Keys() {
			if one.text[0] == '[' {
				table = key
			} else {
				key = slices.Concat(table, key)
			}
			path := strings.Join(key, ".")
			if list := key[0]; list == "step" || list == "read" {
				if path == list {
					numberOf[list]++
				}
				path = fmt.Sprintf("%s %d%s", list, numberOf[list], strings.TrimPrefix(path, list))
			}
			lines[path] = one.line
		}
	}
	return lines
}

func pathOfStep(number int) string { return fmt.Sprint("step ", number) }

// errorAt puts the file and the line of a key before an error. A key that the file lacks gets the line of its table.
func (f *File) errorAt(path string, err error) error {
	for f.lines[path] == 0 && strings.Contains(path, ".") {
		path = path[:strings.LastIndex(path, ".")]
	}
	return bilingual.Errorf("%s, line %d: %w", "%s, linha %d: %w", f.Path, max(f.lines[path], 1), err)
}
