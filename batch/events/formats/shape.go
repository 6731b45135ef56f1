package formats

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// lists are the members in which services return their events.
var lists = []string{
	"data", "Messages", "entries", "events", "Events", "items", "records", "Records", "results",
	"value", "rows",
}

// Shape determines how a file's events are written: one a line, as other JSON, or as records of a table. list is the
// member that holds them, and columns are a table's names, if a person gave them. It refuses a regular
// file that is not in its encoding throughout.
func Shape(s *input.Source, list string, columns []string) error {
	if err := findShape(s, list, columns); err != nil {
		return err
	}
	return s.CheckEncoding()
}

func findShape(s *input.Source, list string, columns []string) error {
	head, err := s.Head()
	if err != nil {
		return Foreign(s.Name, err)
	}
	text := bytes.TrimLeft(head, " \t\r\n")
	switch {
	case len(text) == 0:
		return nil
	case text[0] == '[' && !bracketed().Match(text):
		s.Values = &input.Values{Source: s}
		return nil
	case text[0] != '{' && (len(columns) > 0 || input.IsTable(text)):
		s.Table, err = s.AsTable(columns, archiveRow)
		if err != nil && !errors.Is(err, record.ErrUsage) {
			err = fmt.Errorf("%w csv: %w", error(decode.ErrFormat), err)
		}
		return err
	case text[0] != '{':
		return nil
	}
	line, rest, more := bytes.Cut(text, []byte("\n"))
	rest = bytes.TrimRight(rest, " \t\r\n")
	switch {
	case more && gjson.ValidBytes(line) && len(rest) > 0:
		page := ""
		if list == "" {
			page = listIn(s, line)
		}
		if page == "" || formatOf(s, gjson.GetBytes(line, page+".0")) == nil {
			return nil // one event a line
		}
		list = page // one page of events a line
	case more && bytes.HasPrefix(rest, []byte("{")) && !goesOn(line):
		return nil // one event a line, and the first is damaged
	case list == "":
		list = listIn(s, text)
	case !gjson.GetBytes(text, list+".0").Exists():
		list = "" // the member is in each event, or there is none
	}
	if list != "" || more && !gjson.ValidBytes(line) {
		s.Values = &input.Values{Source: s, List: list}
	}
	return nil
}

// Foreign says how to import a file of another type; it returns other errors unchanged.
func Foreign(name string, err error) error {
	if foreign := (*input.ForeignError)(nil); errors.As(err, &foreign) {
		return bilingual.Errorf("%w of %s: %w", "%w de %s: %w", decode.ErrFormat, name, foreign.Of(name))
	}
	return err
}

// goesOn reports whether a line of JSON ends where a value must follow.
func goesOn(line []byte) bool {
	line = bytes.TrimRight(line, " \t\r")
	return len(line) > 0 && bytes.IndexByte([]byte(",:[{"), line[len(line)-1]) >= 0
}

// listIn returns the member of a document that holds events; "" if the document is an event.
func listIn(s *input.Source, text []byte) string {
	doc := gjson.ParseBytes(text)
	if formatOf(s, doc) != nil {
		return ""
	}
	for _, name := range lists {
		if doc.Get(name + ".0").IsObject() {
			return name
		}
	}
	// An empty page shows no event. A single event may have an empty list too, but beside other members.
	if len(doc.Map()) > 1 && doc.Get("object").Str != "list" {
		return ""
	}
	for _, name := range lists {
		if list := doc.Get(name); list.IsArray() && len(list.Array()) == 0 {
			return name
		}
	}
	return ""
}

// bracketed is a header such as [id],[type].
var bracketed = lazy.Regexp(`^\[\pL[^]"{\n]*\][,;\t|]`)

// archiveRow recognises a row of the archive's own table, which needs no header.
func archiveRow(fields [][]byte) []string {
	if n := len(fields); n != decode.Columns && n != decode.Columns+2 && n != len(decode.AllNames) { // of each release
		return nil
	}
	if _, f := value.Count(value.CodePosition, "", fields[decode.ColPosition]); f != nil {
		return nil
	}
	return decode.AllNames[:len(fields)]
}

// recognizeTable returns the format of a table, from its columns and first record.
func recognizeTable(t *input.Table) (*decode.Format, error) {
	if t.Names == nil {
		return decode.CSV, nil
	}
	has := func(name string) bool { return heading.Find(t.Names, name) != nil }
	if has("posicao") && has("pedido_id") && has("payload") {
		return decode.CSV, nil
	}
	fields, err := t.Peek()
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if fields == nil { // a day without events
		fields = make([][]byte, len(t.Names))
	}
	var lower, snake []string
	for _, name := range t.Names {
		lower, snake = append(lower, strings.ToLower(name)), append(snake, heading.Snake(name))
	}
	for _, names := range [][]string{t.Names, lower, snake} {
		if f := formatOf(t.Source, decode.Record(names, fields)); f != nil && f != decode.Native {
			t.Names = names
			return f, nil
		}
	}
	found := unknown(t.Source.Name, bilingual.Errorf("a table with the columns %s", "uma tabela com as colunas %s",
		value.Printable(strings.Join(t.Names, ", "), mostNames)))
	for len(found.Events) < maxSampled {
		fields, _, fault, err := t.Next()
		if err != nil {
			break
		}
		if fault == nil {
			found.Events = append(found.Events, decode.Record(t.Names, fields))
		}
	}
	return nil, found
}

// UnknownError is the error for a readable file whose events have an unknown format. It is a [decode.ErrFormat].
type UnknownError struct {
	error
	File   string
	Events []gjson.Result // the first ones
}

// unknown returns the error for a file of another type.
func unknown(file string, is error) *UnknownError {
	return &UnknownError{File: file, error: bilingual.Errorf("%w of %s is not known: it is %w",
		"%w de %s desconhecido: é %w", decode.ErrFormat, file, is)}
}

func (e *UnknownError) Unwrap() error { return e.error }

const (
	maxSampled = 20  // events of an unknown format
	mostNames  = 300 // bytes of column or key names
)

// innerList returns the path of the first list of objects inside a document; "" if there is none.
func innerList(doc gjson.Result, prefix string) (path string) {
	doc.ForEach(func(key, v gjson.Result) bool {
		switch {
		case v.IsArray() && v.Get("0").IsObject():
			path = prefix + key.Str
		case v.IsObject():
			path = innerList(v, prefix+key.Str+".")
		}
		return path == ""
	})
	return path
}

// keysOf lists the keys of an event.
func keysOf(doc gjson.Result) string {
	var keys []string
	doc.ForEach(func(key, _ gjson.Result) bool {
		keys = append(keys, key.Str)
		return len(keys) < 20
	})
	return strings.Join(keys, ", ")
}
