package mapping

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// syntax are the signs that gjson would execute.
const syntax = `@#|*?!{}[]()"'<>=%~`

// isPath refuses what was meant as a query or a modifier. All other signs are part of a key.
func isPath(p string) bool { return !strings.Contains(p, ".@") && !strings.Contains(p, ".#") }

// LiteralPath returns a path for gjson in which only dots and backslashes have a meaning.
func LiteralPath(path string) string {
	var b strings.Builder
	escaped := false
	for _, c := range []byte(path) {
		if !escaped && strings.IndexByte(syntax, c) >= 0 {
			b.WriteByte('\\')
		}
		b.WriteByte(c)
		escaped = !escaped && c == '\\'
	}
	return b.String()
}

func (c Column) paths() []string {
	return append([]string{c.From, c.Order, c.Log, c.PrefixFrom}, c.Parts...)
}

// Paths lists all that the mapping reads.
func (m *Mapping) Paths() (list []string) {
	for _, c := range m.Columns {
		list = append(list, c.paths()...)
	}
	for _, f := range m.Payload {
		list = append(list, f.From, f.CurrencyFrom)
	}
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(p string) bool { return p == "" || p == "." })
}

// Locate tells a format where the mapping's paths lead.
func (m *Mapping) Locate(f *decode.Format) {
	f.Paths = map[string]string{}
	for _, path := range m.Paths() {
		if plain := LiteralPath(path); plain != path {
			f.Paths[path] = plain
		}
	}
	if m.program != nil || m.Events != "" { // the paths are not those of a record
		return
	}
	f.Bind = func(d *decode.Decoder, names []string) error {
		var absent []string
		for _, path := range m.Paths() {
			found, rest := ColumnsOf(names, path)
			switch {
			case len(found) == 0:
				absent = append(absent, path)
				continue
			case len(found) == 1:
			case found[0] == found[1]:
				d.Count(bilingual.Errorf("several columns are called %q; the first was read",
					"várias colunas se chamam %q; a primeira foi lida", found[0]))
			default:
				return bilingual.Errorf("%q may be column %q or %q; write it in the mapping as the file does",
					"%q pode ser a coluna %q ou %q; escreva no mapeamento como está no arquivo", path, found[0], found[1])
			}
			if plain := gjson.Escape(found[0]) + LiteralPath(rest); plain != path {
				f.Paths[path] = plain
			}
		}
		return LacksColumns(absent, names)
	}
}

// ColumnsOf returns the columns at which a path may begin, and the rest of it, which leads into JSON.
func ColumnsOf(names []string, path string) (found []string, rest string) {
	for end := 1; end <= len(path); end++ {
		if end < len(path) && (path[end] != '.' || path[end-1] == '\\') {
			continue
		}
		name := strings.ReplaceAll(path[:end], `\.`, ".")
		if alike := heading.Find(names, name); len(alike) > 0 && (found == nil || alike[0] == name) {
			found, rest = alike, path[end:]
		}
	}
	return found, rest
}

// LacksColumns returns the error for absent columns; nil without any.
func LacksColumns(absent, names []string) error {
	if len(absent) == 0 {
		return nil
	}
	return bilingual.Errorf("the mapping reads %s, which the file lacks; it has %s",
		"o mapeamento lê %s, que o arquivo não tem; há %s", ListNames(absent), ListNames(names))
}

// ListNames joins names for a message.
func ListNames(names []string) string { return value.Printable(strings.Join(names, ", "), maxShown) }

// Identifier reads an id, a type or a key. In a cell, outer spaces may be a slip,
// or part of names that are archived already.
func (m *Mapping) Identifier(c *decode.Document, path string) []byte {
	text := c.Scalar(path)
	bare := bytes.TrimSpace(text)
	switch {
	case len(bare) == len(text), m.Trim != nil && !*m.Trim, m.Trim == nil && !c.InTable():
		return text
	case len(bare) == 0:
		c.Fail(value.CodeMissing, "%s is missing or empty", "%s falta ou está vazio", path)
	case m.Trim == nil:
		c.Fail(value.CodeType,
			"%s: %q begins or ends with a space; begin the mapping with trim = true to remove it, or trim = false to keep it",
			"%s: %q começa ou termina com espaço; comece o mapeamento com trim = true para removê-lo, ou trim = false para mantê-lo",
			path, value.Excerpt(text))
	}
	return bare
}
