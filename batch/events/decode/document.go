package decode

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

// Document is one event in a foreign format. Its methods read values and keep the first fault.
type Document struct {
	gjson.Result
	*Message
	D      *Decoder
	outer  gjson.Result
	faults []*value.Fault
}

// document decodes one event with the format's function.
func (d *Decoder) document(p Part, r *Row, alone bool) *value.Fault {
	doc := p.Doc
	c := &Document{Result: doc, Message: p.Message, D: d, outer: p.Outer}
	switch {
	case doc.Type == gjson.Null:
		if _, at := d.locate(p); at != nil && p.Message != nil && at.Log == p.Message.Log {
			r.Place = at // any other number is that of the deleted event
		}
		return &value.Fault{Code: value.CodeIgnored, Reason: ErrTombstone}
	case !doc.IsObject():
		return value.Faultf(value.CodeType, "an event is a JSON object", "um evento é um objeto JSON")
	}
	if d.Format.Rule != nil {
		r.Place = new(Place)
	}
	if d.Format.NonEvent != nil {
		if what := d.Format.NonEvent(doc); what != nil {
			r.Position, r.Place = d.locate(p)
			c.Ignore(what)
			return c.Fault()
		}
	}
	if d.Former {
		r.Former = new(Former)
		defer c.former(r)
	}
	d.Format.Decode(c, r)
	for _, text := range [][]byte{r.ID, r.Kind, r.Order} { // these may come from an unwrapped text
		if !utf8.Valid(text) {
			c.Fail(value.CodeUTF8, "%s is not UTF-8", "%s não é UTF-8", value.Excerpt(text))
		}
		if bytes.IndexByte(text, 0) >= 0 {
			c.Fail(value.CodeNUL, "PostgreSQL stores no NUL", "o PostgreSQL não guarda NUL")
		}
	}
	if d.table {
		if f := d.checkCells(r); f != nil {
			c.Note(f)
		}
	}
	if r.Place != nil && r.Version == 0 && c.Fault() == nil {
		c.unusedVersion(r.Payload)
	}
	c.carried(r, alone)
	r.Metadata = c.metadata(r)
	d.complete(r)
	return c.Fault()
}

// locate returns where an entry that is no event stands in its source. Its faults and remarks are dropped.
func (d *Decoder) locate(p Part) (int64, *Place) {
	var r Row
	if d.Format.Rule != nil {
		r.Place = new(Place)
	}
	d.Format.Decode(&Document{Result: p.Doc, Message: p.Message, D: d.quiet(), outer: p.Outer}, &r)
	return r.Position, r.Place
}

// Get returns the value at a path, which may lead through texts that hold JSON.
func (c *Document) Get(path string) gjson.Result {
	if other, found := c.D.Format.Paths[path]; found {
		path = other
	}
	v := c.dig(c.Result, path)
	if !v.Exists() && c.D.Format.Wide && c.outer.Exists() {
		return c.dig(c.outer, path)
	}
	return v
}

func (c *Document) dig(doc gjson.Result, path string) gjson.Result {
	if path == "." {
		return doc
	}
	if v, ok := c.D.walk(doc, path); ok {
		return v
	}
	v := doc.Get(path)
	for i := 1; i < len(path) && !v.Exists(); i++ {
		if path[i] != '.' || path[i-1] == '\\' {
			continue
		}
		inner := doc.Get(path[:i])
		if text := strings.TrimSpace(inner.Str); inner.Type == gjson.String && text != "" &&
			(text[0] == '{' || text[0] == '[') && c.D.Check([]byte(text)) == nil {
			return c.dig(gjson.Parse(text), path[i+1:])
		}
	}
	return v
}

func (c *Document) Fail(code, english, portuguese string, args ...any) {
	c.Note(value.Faultf(code, english, portuguese, args...))
}

func (c *Document) Note(f *value.Fault) { c.faults = append(c.faults, f) }

// Fault returns the first fault.
func (c *Document) Fault() *value.Fault {
	if len(c.faults) == 0 {
		return nil
	}
	return c.faults[0]
}

// Forgive clears the faults so far, and returns them.
func (c *Document) Forgive() []*value.Fault {
	faults := c.faults
	c.faults = nil
	return faults
}

// Reasons for which entries are ignored.
var (
	ErrTombstone     = bilingual.New("tombstone", "tombstone")
	ErrOrderless     = bilingual.New("event of no order", "evento sem pedido")
	ErrOtherCategory = bilingual.New("event of another category", "evento de outra categoria")
	ErrOtherTenant   = bilingual.New("event of another tenant", "evento de outro tenant")
)

// NoInsert is the reason why a change of a table is ignored.
func NoInsert(op string) error {
	return bilingual.Errorf("change that is no insert (%s)", "mudança que não é um insert (%s)", value.Excerpt(op))
}

// IgnoreOther skips an event of a category or tenant that was not chosen.
func (c *Document) IgnoreOther(what error, name string) {
	c.Ignore(what)
	if len(c.D.Others) < mostOthers && !slices.Contains(c.D.Others, name) {
		c.D.Others = append(c.D.Others, name)
	}
}

const mostOthers = 20

// Ignore skips an entry that is not an event, and counts it by type.
func (c *Document) Ignore(what error) {
	c.Note(&value.Fault{Code: value.CodeIgnored, Reason: what})
}

// First returns the first non-null value among several spellings of a key.
func (c *Document) First(paths ...string) gjson.Result {
	for _, p := range paths {
		if v := c.Get(p); v.Exists() && v.Type != gjson.Null {
			return v
		}
	}
	return gjson.Result{}
}

// Text returns a required, non-empty text.
func (c *Document) Text(paths ...string) []byte {
	v := c.First(paths...)
	switch {
	case !v.Exists(), v.Type == gjson.String && v.Str == "":
		c.Fail(value.CodeMissing, "%s is missing or empty", "%s falta ou está vazio", paths[0])
	case v.Type != gjson.String:
		c.Fail(value.CodeType, "%s is %s, not a string", "%s é %s, e não um texto", paths[0], value.Excerpt(v.Raw))
	}
	return []byte(v.Str)
}

// Scalar returns a text or a number, as written.
func (c *Document) Scalar(paths ...string) []byte {
	if v := c.First(paths...); v.Type == gjson.Number {
		return []byte(v.Raw)
	}
	return c.Text(paths...)
}

// Count returns a required whole number plus shift, so that the result counts from 1. It accepts text, in which 64-bit
// numbers are often written.
func (c *Document) Count(code string, shift int64, paths ...string) int64 {
	v := c.First(paths...)
	if !v.Exists() {
		c.Fail(value.CodeMissing, "%s is missing", "falta %s", paths[0])
		return 0
	}
	raw := v.Raw
	if v.Type == gjson.String {
		raw = strings.TrimSpace(v.Str)
	}
	n, ok := value.Counted([]byte(raw))
	if !ok || n > n+shift {
		c.Fail(code,
			"%s is %s, which is not a whole number up to 9223372036854775807",
			"%s é %s, que não é um número inteiro até 9223372036854775807",
			paths[0], value.Excerpt(raw),
		)
		return 0
	}
	if n+shift < 1 {
		c.Fail(code, "%s is %d; it counts from %d", "%s é %d; conta-se a partir de %d", paths[0], n, 1-shift)
		return 0
	}
	if f := value.Reachable(code, paths[0], n+shift); f != nil {
		c.Note(f)
		return 0
	}
	return n + shift
}

// VersionIn returns the version inside a payload; 0 if it has none.
func (c *Document) VersionIn(payload []byte) int64 {
	v := gjson.GetBytes(payload, "versao")
	if !v.Exists() {
		return 0
	}
	n, f := value.Count(value.CodeVersion, "versao", []byte(v.Raw))
	if f != nil {
		c.Note(f)
	}
	return n
}

// Instant returns a time that is written as text. Inside a message it may be a number since 1970.
func (c *Document) Instant(paths ...string) value.Instant {
	v := c.First(paths...)
	if v.Type == gjson.Number && c.Message != nil { // as connectors write the times of tables
		return c.Epoch(v, value.UnitMillis, value.UnitMicros)
	}
	if v.Type == gjson.Number {
		c.Note(value.NumberForTime([]byte(v.Raw)))
		return value.Instant{}
	}
	if v.Type != gjson.String {
		c.Fail(value.CodeTime, "%s is missing, or not a text", "%s falta, ou não é um texto", paths[0])
		return value.Instant{}
	}
	at, f := c.D.instant([]byte(v.Str))
	if f != nil {
		c.Note(f)
	}
	return at
}

// Moment returns a time that is text, or a number since 1970 in one of the units.
func (c *Document) Moment(v gjson.Result, units ...int64) value.Instant {
	if v.Type != gjson.String {
		return c.Epoch(v, units...)
	}
	at, f := c.D.instant([]byte(v.Str))
	if f != nil {
		c.Note(f)
	}
	return at
}

// Epoch reads a number since 1970 in the first plausible unit. In any other unit the same number is centuries away, so
// at most one is plausible.
func (c *Document) Epoch(v gjson.Result, units ...int64) value.Instant {
	if v.Type != gjson.Number && v.Str == "" {
		c.Fail(value.CodeTime,
			"the time is missing, or no number since 1970: %s",
			"o horário falta, ou não é um número desde 1970: %s",
			value.Excerpt(v.Raw),
		)
		return value.Instant{}
	}
	var first *value.Fault
	for _, unit := range units {
		at, f := value.InstantOf([]byte(Written(v)), unit)
		if f == nil {
			return at
		}
		if first == nil {
			first = f
		}
	}
	c.Note(first)
	return value.Instant{}
}

// Verbatim returns a value as written.
func (c *Document) Verbatim(path string) []byte {
	v := c.Get(path)
	if !v.Exists() {
		c.Fail(value.CodeMissing, "%s is missing", "falta %s", path)
		return nil
	}
	if c.D.table && v.Type == gjson.String {
		return c.decoded(path, []byte(v.Str))
	}
	return []byte(v.Raw)
}

// Embedded returns JSON that may be wrapped in a string, once.
func (c *Document) Embedded(path string) []byte {
	v := c.Get(path)
	if v.Type != gjson.String || c.D.table {
		return c.Verbatim(path)
	}
	return c.decoded(path, []byte(v.Str))
}

// decoded checks unwrapped JSON.
func (c *Document) decoded(path string, text []byte) []byte {
	if f := c.D.Check(text); f != nil {
		f.In(path)
		c.Note(f)
		return nil
	}
	return bytes.TrimSpace(text)
}

// Base64 returns JSON from base64.
func (c *Document) Base64(path string) []byte {
	text, err := base64.StdEncoding.DecodeString(c.Get(path).Str)
	if err != nil || c.Get(path).Type != gjson.String {
		c.Fail(value.CodeType, "%s is not base64", "%s não é base64", path)
		return nil
	}
	return c.decoded(path, text)
}

// Bytea returns JSON from PostgreSQL's hexadecimal form of bytes, or from text.
func (c *Document) Bytea(paths ...string) []byte {
	v := c.First(paths...)
	switch {
	case !v.Exists():
		c.Fail(value.CodeMissing, "%s is missing", "falta %s", paths[0])
		return nil
	case v.Type == gjson.Number, v.Str != "" && strings.Trim(v.Str, "0123456789") == "":
		c.Fail(value.CodeUnsupported,
			"%s is the number of a large object; export its content (lo_get)",
			"%s é o número de um large object; exporte o conteúdo dele (lo_get)",
			paths[0],
		)
		return nil
	case v.Type != gjson.String:
		return []byte(v.Raw)
	}
	text := []byte(v.Str)
	if digits, ok := strings.CutPrefix(v.Str, `\x`); ok {
		var err error
		if text, err = hex.DecodeString(digits); err != nil {
			c.Fail(value.CodeType, "%s is not hexadecimal", "%s não é hexadecimal", paths[0])
			return nil
		}
	}
	if bytes.HasPrefix(text, []byte("---")) {
		c.Fail(value.CodeUnsupported,
			"%s is YAML; convert the events to JSON first", "%s é YAML; converta antes os eventos para JSON", paths[0])
		return nil
	}
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) {
		c.Fail(value.CodeUnsupported,
			"%s is XML; convert the events to JSON first",
			"%s é XML; converta antes os eventos para JSON",
			paths[0],
		)
		return nil
	}
	return c.decoded(paths[0], text)
}

// Check validates JSON inside a line; its fault has no column.
func (d *Decoder) Check(text []byte) *value.Fault {
	f := d.inner.Scan(text)
	if f != nil {
		f.Reason = bilingual.Errorf("%w (in what it holds as text)", "%w (no que ele tem como texto)", f.Reason)
		f.Column = 0
	}
	return f
}

// Constant ends the import if a value differs between its events.
func (c *Document) Constant(what, found, advice string) {
	before, known := c.D.Memory[what]
	if known && before != found {
		c.Fail(value.CodeFatal, "%s is %s in some events and %s in others: %s", "%s é %s em alguns eventos e %s em outros: %s",
			what, value.Excerpt(before), value.Excerpt(found), advice)
		return
	}
	c.D.Memory[what] = found
}

// Written returns a number or a text as written.
func Written(v gjson.Result) string {
	if v.Type == gjson.Number {
		return v.Raw
	}
	return v.String()
}
