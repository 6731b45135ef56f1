package decode

import (
	"errors"
	"io"
	"slices"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// hopeless is the number of rejects at the beginning of a file after which [Decoder.ReadOn] is needed.
const hopeless = 10_000

// file is what a decoder knows of the whole of its input.
type file struct {
	source *input.Source
	stop   error // why the file cannot be read on
	dates  dates

	readable bool // an entry was not rejected
	rejects  int  // before that one
	first    error
}

// Events returns a function that reads the next line or record and passes each of its events or faults to emit. It
// returns io.EOF at the end.
func (d *Decoder) Events(s *input.Source) (next func(emit func(Row, *value.Fault)) error, err error) {
	d.file = &file{source: s}
	if err := d.bind(s.Table); err != nil {
		return nil, err
	}
	read, err := d.entries(s)
	if err != nil {
		return nil, err
	}
	return func(emit func(Row, *value.Fault)) error {
		if !d.file.readable && d.ReadOn != "" {
			emit = d.watched(emit)
		}
		err := read(emit)
		if errors.Is(err, io.EOF) {
			d.end()
		}
		if d.file.stop != nil {
			return ofFile(s, d.file.stop)
		}
		return err
	}, nil
}

func ofFile(s *input.Source, err error) error {
	return bilingual.Errorf("%w of %s: %w", "%w de %s: %w", ErrFormat, s.Name, err)
}

// bind shows the format a table's columns, unless its records are envelopes.
func (d *Decoder) bind(t *input.Table) error {
	if t == nil || len(t.Names) == 0 || d.Format.Bind == nil {
		return nil
	}
	if d.Open != nil {
		fields, err := t.Peek()
		if err != nil {
			return err
		}
		doc := Record(t.Names, append(slices.Clip(fields), make([][]byte, len(t.Names))...))
		if parts := d.Open(d.quiet(), doc); len(parts) != 1 || parts[0].Message != nil || parts[0].Doc.Raw != doc.Raw {
			return nil
		}
	}
	if err := d.Format.Bind(d, t.Names); err != nil {
		return ofFile(t.Source, err)
	}
	return nil
}

// watched stops a file that begins with nothing but rejects.
func (d *Decoder) watched(emit func(Row, *value.Fault)) func(Row, *value.Fault) {
	return func(r Row, fault *value.Fault) {
		emit(r, fault)
		f := d.file
		if f.readable = f.readable || fault == nil || fault.Code == value.CodeIgnored; f.readable {
			return
		}
		switch f.rejects++; f.rejects {
		case 1:
			f.first = bilingual.Errorf("line %d: %w", "linha %d: %w", r.Line.Number, fault.Reason)
		case hopeless:
			f.stop = bilingual.Errorf(
				"its first %d entries were all rejected, so the rest was not read (%s reads on); %w",
				"as primeiras %d entradas foram todas rejeitadas, e o resto não foi lido (%s continua a leitura); %w",
				hopeless, d.ReadOn, f.first)
		}
	}
}

func (d *Decoder) end() {
	for _, what := range d.file.source.Assumed() {
		d.Count(what)
	}
	if d.Format.End != nil {
		d.file.stop = d.Format.End(d)
	}
}

// Count is [Shared.Remark] for a text with arguments.
func (s *Shared) Count(what error) {
	if s != nil && s.Notes != nil {
		s.Notes[s.Say(what)]++
	}
}

// quiet returns a decoder like d whose findings are dropped.
func (d *Decoder) quiet() *Decoder {
	quiet := *d
	quiet.Shared = &Shared{Memory: map[string]string{}, Notes: map[string]int64{}}
	quiet.file, quiet.recent, quiet.scan, quiet.inner = nil, nil, value.Scanner{}, value.Scanner{}
	return &quiet
}
