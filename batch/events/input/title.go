package input

import (
	"bytes"
	"cmp"
	"slices"
)

const (
	maxTitles = 20                     // lines above a header, without empty ones
	blank     = separators + " \"\r\n" // all that an empty row holds
)

// IsTable reports whether a text begins as a table of several columns, perhaps under a title.
func IsTable(text []byte) bool {
	line, _, _ := bytes.Cut(text[headerAt(text, 0):], []byte("\n"))
	return bytes.ContainsAny(line, separators) || bytes.HasPrefix(line, []byte("sep="))
}

// separatorOf returns the most frequent separator of a line; 0 if it has none.
func separatorOf(line []byte) (comma byte) {
	best := 0
	for _, c := range []byte(separators) {
		if n := bytes.Count(line, []byte{c}); n > best && !onlyQuoted(line, c) {
			best, comma = n, c
		}
	}
	return comma
}

// headerAt returns the offset of the header: the first line that is wider than all above it,
// and no wider than the next.
// Two columns may be a title still ("Account;Shop"). comma is the separator, or 0 if that is unknown.
func headerAt(head []byte, comma byte) (offset int) {
	var lines [][]byte
	var offsets []int
	at := 0
	for line := range bytes.Lines(head) {
		if len(bytes.Trim(line, blank)) > 0 {
			lines, offsets = append(lines, bytes.TrimRight(line, "\r\n")), append(offsets, at)
		}
		if at += len(line); len(lines) > maxTitles+1 {
			break
		}
	}
	for i, line := range lines[:min(len(lines), maxTitles+1)] {
		if i == 0 {
			offset = offsets[0]
		}
		if bytes.IndexByte(line, '{') >= 0 { // data, which must never pass for a title
			break
		}
		c := cmp.Or(comma, separatorOf(line))
		n := width(line, c)
		if n < 2 || slices.ContainsFunc(lines[:i], func(above []byte) bool { return width(above, c) >= n }) {
			continue
		}
		if i+1 < len(lines) {
			if next, whole := cells(lines[i+1], c); whole && len(next) < n {
				continue
			}
		}
		if offset, comma = offsets[i], c; n > 2 {
			break
		}
	}
	return offset
}

// cells splits a line, as far as it is a record.
func cells(line []byte, comma byte) (fields [][]byte, whole bool) {
	p := csvParser{comma: comma, spaced: true}
	more, wrong := p.feed(line)
	return p.fields(), !more && wrong == nil
}

// width counts the cells up to the last filled one. A single text counts as one, wherever it stands.
func width(line []byte, comma byte) int {
	fields, whole := cells(line, comma)
	if !whole { // a header may have a line end in a name
		return bytes.Count(line, []byte{comma}) + 1
	}
	if fields = trimmed(fields, 0); len(fields) > 0 && len(trimmed(fields[:len(fields)-1], 0)) == 0 {
		return 1
	}
	return len(fields)
}

// skipTitle reads the lines above the table, and returns the beginning of the rest.
func (t *Table) skipTitle() ([]byte, error) {
	head, err := t.Source.Head()
	if err != nil {
		return nil, err
	}
	at := 0
	line, rest, _ := bytes.Cut(head, []byte("\n"))
	// Excel's declaration of the separator
	if sep, named := bytes.CutPrefix(bytes.Trim(line, " \r"), []byte("sep=")); named && len(sep) == 1 {
		t.Comma, at = sep[0], len(head)-len(rest)
	}
	title := head[at : at+headerAt(head[at:], t.Comma)]
	filled := len(bytes.Trim(title, blank)) > 0
	if !filled || t.Names == nil { // without a header nothing tells a title from a damaged record
		at += len(title)
	}
	lines := bytes.Count(head[:at], []byte("\n"))
	if filled && t.Names == nil {
		t.titled = int64(lines) + 1
	}
	head = bytes.Clone(head[at:])
	for range lines {
		if _, err := t.Source.Read(); err != nil {
			return nil, err
		}
	}
	return head, nil
}
