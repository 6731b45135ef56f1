package input

import (
	"bytes"
	"cmp"
	"errors"
	"io"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

// Table is a text of records with named fields.
type Table struct {
	Records
	Names []string
	// TellsNull: it quotes only where needed, as PostgreSQL does, so a quoted empty field is a text.
	TellsNull bool

	first []tableRecord // read in advance
	order []int         // positions of the named fields, if a later header changed them

	titled int64 // the line of a header under a title
	// The arguments of [Source.AsTable].
	given []string
	isRow func([][]byte) []string

	totals totals
	// ahead has the records that looked like a footer, and the one that has shown them not to be the last.
	ahead []tableRecord
}

type tableRecord struct {
	fields [][]byte
	line   Line
	fault  *value.Fault
}

const separators = ",;\t|"

// AsTable reads the beginning of a file as a table. names are the columns of a table without a header. isRow detects a
// first line that is data, and returns the names.
func (s *Source) AsTable(names []string, isRow func([][]byte) []string) (*Table, error) {
	t := &Table{Records: Records{Source: s}, Names: names, given: names, isRow: isRow}
	head, err := t.skipTitle()
	if err != nil {
		return nil, err
	}
	line, rest, _ := bytes.Cut(head, []byte("\n"))
	t.Comma = cmp.Or(t.Comma, separatorOf(line))
	// PostgreSQL's text format has no quotes.
	second, _, _ := bytes.Cut(rest, []byte("\n"))
	t.Escapes = t.Comma == '\t' && !quotes(line) && !quotes(second) && !quotedCell().Match(head)
	t.TellsNull = !quotes(line) && !t.Escapes
	t.Spaced = bytes.Count(line, []byte{t.Comma}) == bytes.Count(line, []byte{t.Comma, ' '})
	fields, l, fault, err := t.Record()
	if errors.Is(err, io.EOF) {
		return t, nil
	}
	if err != nil {
		return nil, err
	}
	if fault != nil {
		return nil, bilingual.Errorf("header of %s: %w", "cabeçalho de %s: %w", s.Name, fault.Reason)
	}
	if t.Names == nil {
		t.Names = isRow(fields)
	}
	if t.Names != nil {
		if header, _ := t.header(fields); !header {
			t.first = []tableRecord{{fields, l, nil}}
			t.totals.add(fields)
		}
		return t, nil
	}
	for _, field := range trimmed(fields, 0) {
		t.Names = append(t.Names, string(bytes.TrimSpace(field)))
	}
	return t, nil
}

// quotedCell is a cell as spreadsheets quote it between tabs: with a doubled quote, or
// with a comma in a line of Windows.
var quotedCell = lazy.Regexp(`\t"[^"\t\n\\]*(""|,[^"\t\n\\]*"(\t[^\n]*)?\r\n)`)

// quotes reports whether a line has quoted fields with properly doubled quotes.
func quotes(line []byte) bool {
	return bytes.HasPrefix(line, []byte(`"`)) || bytes.Contains(line, []byte(`"{""`)) ||
		bytes.Contains(line, []byte("\t\"{}\"\t"))
}

// onlyQuoted reports whether a byte occurs in quoted fields only.
func onlyQuoted(line []byte, c byte) bool {
	quoted := false
	for _, b := range line {
		if b == '"' {
			quoted = !quoted
		} else if b == c && !quoted {
			return false
		}
	}
	return true
}

// Peek reads a record in advance; nil if there is none, or a broken one.
func (t *Table) Peek() ([][]byte, error) {
	if len(t.first) == 0 {
		fields, l, fault, err := t.next()
		if errors.Is(err, io.EOF) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		t.first = append(t.first, tableRecord{fields, l, fault})
	}
	return t.first[0].fields, nil
}

// Next reads the next record.
func (t *Table) Next() ([][]byte, Line, *value.Fault, error) {
	if len(t.first) > 0 {
		r := t.first[0]
		t.first = nil
		return r.fields, r.line, r.fault, nil
	}
	return t.next()
}

func (t *Table) next() ([][]byte, Line, *value.Fault, error) {
	if t.Source.IsProviderList {
		return t.nextOfList()
	}
	return t.nextFilled()
}

// nextFilled passes over rows without any value, as spreadsheets leave them, and over the headers of tables that were
// joined.
func (t *Table) nextFilled() ([][]byte, Line, *value.Fault, error) {
	for {
		fields, l, fault, err := t.Record()
		if err != nil || fault != nil {
			return nil, l, fault, err
		}
		fields = trimmed(fields, len(t.Names))
		if len(trimmed(fields, 0)) == 0 {
			continue
		}
		header, fault := t.header(fields)
		if fault != nil {
			return nil, l, fault, nil
		}
		if !header {
			return t.ordered(fields), l, nil, nil
		}
	}
}

// trimmed leaves out empty fields at the end, beyond the first ones.
func trimmed(fields [][]byte, first int) [][]byte {
	for len(fields) > first && len(bytes.TrimSpace(fields[len(fields)-1])) == 0 {
		fields = fields[:len(fields)-1]
	}
	return fields
}
