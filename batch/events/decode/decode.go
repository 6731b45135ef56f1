package decode

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// Decoder converts lines to rows. It must not be used concurrently.
type Decoder struct {
	Format       *Format
	Zone         *time.Location
	Dates        value.Dates
	Types        map[string]string
	Patterns     []Pattern // of Types
	IgnoreExtras bool
	Stated       bool // a person named the format
	Tenant       string
	Category     string // the only one to import; its ids are used as keys
	Key          KeyBy
	Bare         bool   // by default the category is no part of a key, whatever the format says
	Former       bool   // rows say what an earlier release archived for them
	Prefix       string // goes before each id
	Generation   string // goes before ids that are offsets
	File         string // base name of the file
	List         string // the member of the file's objects that holds the events, if one does
	// Open returns the events in the envelopes of a transport, such as a message of Kafka; nil if lines have none.
	Open func(*Decoder, gjson.Result) []Part
	// ReadOn is the option that a person needs for a file that begins with thousands of rejects; "": none.
	ReadOn string
	// Ordered says that the caller knows the order of events, and chooses between the two instants of a repeated hour.
	Ordered bool
	Past    Past // what earlier releases have archived through mappings
	*Shared

	file        *file         // nil for the messages of a source
	unused      error         // the remark on a version in payloads
	scan, inner value.Scanner // for a line, and for JSON inside it
	recent      *recent
	repeated    [2]int64 // the instants of the last time that had two
	single      bool     // a line had a single backslash
	table       bool     // the document is a record of a table: JSON in it is text
}

// Shared is the common state of an import's decoders.
type Shared struct {
	Memory map[string]string // values that must be the same in all events
	Notes  map[string]int64
	Others []string // some categories or tenants that were not chosen
	// Said are the texts of notes and of ignored entries in both languages, by the English one.
	Said map[string]error
}

// Remark counts an event that is worth a check, and says why.
func (s *Shared) Remark(english, portuguese string) {
	if s.Notes[english]++; s.Notes[english] == 1 {
		s.Say(bilingual.New(english, portuguese))
	}
}

// Say keeps a text in both languages, and returns the English one.
func (s *Shared) Say(what error) string {
	if s.Said == nil {
		s.Said = map[string]error{}
	}
	english := what.Error()
	s.Said[english] = what
	return english
}

// entries returns the reader for the shape of a source.
func (d *Decoder) entries(s *input.Source) (next func(emit func(Row, *value.Fault)) error, err error) {
	if s.Table != nil && d.Format == Native || s.Table == nil && d.Format == CSV && hasText(s) {
		return nil, ofFile(s, bilingual.Errorf("it is not %s; leave out --format", "não é %s; tire --format", d.Format.Name))
	}
	if s.Table != nil && d.Format != CSV {
		return d.tableRows(s.Table), nil
	}
	if s.Table != nil {
		c, err := newCSV(s.Table, d)
		if err != nil {
			return nil, err
		}
		return c.next, nil
	}
	if s.Values != nil {
		d.List = s.Values.List
	}
	return func(emit func(Row, *value.Fault)) error {
		l, err := s.Read()
		if err == nil && len(bytes.TrimSpace(l.Text)) > 0 {
			d.Decode(l, emit)
		}
		return err
	}, nil
}

func hasText(s *input.Source) bool {
	head, _ := s.Head()
	return len(bytes.TrimSpace(head)) > 0
}

// maxJoined limits the events in one line. Files joined without a line end between them have two.
const maxJoined = 100

// Decode passes each event of a line, or its fault, to emit.
func (d *Decoder) Decode(l input.Line, emit func(Row, *value.Fault)) {
	if l.TooLong {
		emit(Row{Line: l}, input.TooLong())
		return
	}
	for range maxJoined {
		next := d.value(l, emit)
		if next == 0 {
			return
		}
		l.Text, l.Offset = l.Text[next:], l.Offset+int64(next)
	}
	emit(Row{Line: l}, value.Faultf(value.CodeBadJSON,
		"the line has more than %d events", "a linha tem mais de %d eventos", maxJoined))
}

// value reads the first value of a line. It returns where the next one begins; 0 if there is none.
func (d *Decoder) value(l input.Line, emit func(Row, *value.Fault)) (next int) {
	f := d.scan.Scan(l.Text)
	written := len(l.Text)
	l.Text, f = d.unframed(l.Text, f)
	d.single = d.single || len(l.Text) != written // its backslashes are ours
	if end := d.scan.End; end > 0 && l.Text[end] == '{' {
		l.Text, l.Unfinished, f, next = l.Text[:end], false, nil, end
	}
	if !d.Stated {
		f = d.doubled(l.Text, f)
	}
	r := Row{Line: l}
	if f != nil {
		if l.Unfinished && f.Column > len(l.Text) {
			f.Code, f.Reason = value.CodeTruncated, bilingual.Errorf("the file ends in the middle of an event: %w",
				"o arquivo termina no meio de um evento: %w", f.Reason)
		}
		emit(r, f)
		return 0
	}
	if d.Format == Native {
		if bytes.TrimLeft(l.Text, " \t\r")[0] != '{' {
			emit(r, value.Faultf(value.CodeType, "an event is a JSON object", "um evento é um objeto JSON"))
			return next
		}
		f := d.native(&r)
		d.complete(&r)
		emit(r, f)
		return next
	}
	d.events(l, gjson.ParseBytes(l.Text), emit)
	return next
}

// events decodes the events of a document.
func (d *Decoder) events(l input.Line, doc gjson.Result, emit func(Row, *value.Fault)) {
	parts := d.parts(doc)
	for _, p := range parts {
		r := Row{Line: l, Original: p.Original}
		f := p.Fault
		if f == nil {
			f = d.document(p, &r, len(parts) == 1)
		}
		emit(r, f)
	}
}

// parts returns the events of a line.
func (d *Decoder) parts(doc gjson.Result) []Part {
	parts := []Part{{Doc: doc}}
	if d.Open != nil {
		parts = d.Open(d, doc)
	}
	if d.Format.Split == nil {
		return parts
	}
	var split []Part
	for _, p := range parts {
		if p.Fault != nil {
			split = append(split, p)
			continue
		}
		for _, q := range d.Format.Split(d, p.Doc) {
			q.Message, q.Outer = p.Message, p.Outer
			split = append(split, q)
		}
	}
	return split
}

// complete finishes a row of any format.
func (d *Decoder) complete(r *Row) {
	d.translate(r)
	if r.At.Micros == d.repeated[0] {
		r.OtherAt = d.repeated[1]
	}
	d.repeated = [2]int64{}
}

// translate replaces the event's type by its configured name, and gives its id the prefix.
func (d *Decoder) translate(r *Row) {
	d.prefix(r)
	if to, ok := d.Types[string(r.Kind)]; ok {
		r.Kind = []byte(to)
		return
	}
	for _, p := range d.Patterns {
		if p.From.Match(r.Kind) {
			r.Kind = []byte(p.To)
			return
		}
	}
}

// Pattern translates matching types.
type Pattern struct {
	From *regexp.Regexp
	To   string
}

// Patterns returns the translations whose types contain the wildcard *, sorted by name.
func Patterns(types map[string]string) (list []Pattern) {
	for _, from := range slices.Sorted(maps.Keys(types)) {
		if strings.Contains(from, "*") {
			any := strings.ReplaceAll(regexp.QuoteMeta(from), `\*`, ".*")
			list = append(list, Pattern{regexp.MustCompile("^" + any + "$"), types[from]})
		}
	}
	return list
}
