package input

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

// Records reads the records of a CSV file (RFC 4180). The standard library's reader changes line ends inside quotes,
// has no size limit, and loses everything after an unclosed quote.
type Records struct {
	Source  *Source
	Comma   byte   // field separator; 0 is a comma
	Escapes bool   // PostgreSQL's COPY text format: escapes instead of quotes, and \N for null
	Spaced  bool   // a space follows each separator, and does not belong to the field
	pending []Line // lines of a broken record, which are read again
}

func (c *Records) line() (Line, error) {
	if len(c.pending) > 0 {
		l := c.pending[0]
		c.pending = c.pending[1:]
		return l, nil
	}
	return c.Source.Read()
}

// Record reads the lines of one record. Of a broken record it drops only the first line: an unclosed quote must not
// swallow the events after it.
func (c *Records) Record() (fields [][]byte, l Line, f *value.Fault, err error) {
	for {
		if l, err = c.line(); err != nil {
			return nil, l, nil, err
		}
		l.Text = bytes.TrimPrefix(l.Text, byteOrderMark) // of a file that was joined to the one before
		if len(bytes.TrimSpace(l.Text)) > 0 {
			break
		}
	}
	if l.TooLong {
		return nil, l, TooLong(), nil
	}
	if c.Escapes {
		return c.unmarked(copied(l.Text)), l, nil, nil
	}
	taken, size := []Line{l}, len(l.Text)
	p := csvParser{buf: make([]byte, 0, len(l.Text)), comma: c.Comma, spaced: c.Spaced}
	p.hasFormulas = c.Source.IsProviderList
	if p.comma == 0 {
		p.comma = ','
	}
	for {
		last := taken[len(taken)-1]
		more, wrong := p.feed(last.Text)
		if wrong == nil && !more {
			break
		}
		if wrong == nil {
			next, err := c.line()
			switch {
			case errors.Is(err, io.EOF):
				wrong = bilingual.New("a quote is opened and never closed", "aspas são abertas e nunca fechadas")
			case err != nil:
				return nil, l, nil, err
			default:
				taken, size = append(taken, next), size+len(next.Text)+len(last.end)
				if !next.TooLong && size <= maxLine {
					p.newline(last.end)
					continue
				}
				wrong = bilingual.Errorf("a quote is opened and not closed within %d MiB",
					"aspas são abertas e não fechadas em %d MiB", maxLine>>20)
			}
		}
		c.pending = slices.Concat(taken[1:], c.pending)
		return nil, l, &value.Fault{Code: value.CodeCSV, Reason: wrong}, nil
	}
	if len(taken) > 1 {
		l = joined(taken)
	}
	return c.unmarked(p.fields()), l, nil, nil
}

// copied returns the fields of a line in COPY's text format.
func copied(line []byte) [][]byte {
	var fields [][]byte
	for field := range bytes.SplitSeq(line, []byte("\t")) {
		if string(field) == `\N` {
			field = nil
		} else if bytes.IndexByte(field, '\\') >= 0 {
			field = unescaped(field)
		}
		fields = append(fields, field)
	}
	return fields
}

func unescaped(field []byte) []byte {
	const escapes, meant = "btnvfr", "\b\t\n\v\f\r"
	text := make([]byte, 0, len(field))
	for i := 0; i < len(field); i++ {
		c := field[i]
		if c == '\\' && i+1 < len(field) {
			i++
			c = field[i]
			if at := strings.IndexByte(escapes, c); at >= 0 {
				c = meant[at]
			}
		}
		text = append(text, c)
	}
	return text
}

// joined merges the lines of a record.
func joined(taken []Line) Line {
	l := taken[0]
	text := append([]byte(nil), l.Text...)
	for i, next := range taken[1:] {
		text = append(append(text, taken[i].end...), next.Text...)
	}
	l.Text, l.Unfinished = text, taken[len(taken)-1].Unfinished
	return l
}

// csvParser splits a record into fields.
type csvParser struct {
	buf   []byte // the fields without quotes, concatenated
	ends  []int  // end of each field in buf
	nulls []int  // the fields that are empty and unquoted
	state csvState

	comma  byte
	spaced bool
	// hasFormulas lets a field such as ="007" pass as it is written.
	hasFormulas bool
}

type csvState int

const (
	atStart   csvState = iota // of a field
	unquoted                  // inside a field without quotes
	inQuotes                  // inside a quoted field
	afterward                 // after a quote in a quoted field: its end, or an escaped quote
)

// feed parses one line of the record. It returns whether the record continues in the next line, or the error.
func (p *csvParser) feed(text []byte) (more bool, wrong error) {
	for _, c := range text {
		switch p.state {
		case atStart, unquoted:
			switch {
			case c == p.comma:
				p.end()
			case c == ' ' && p.spaced && p.state == atStart:
			case c != '"':
				p.state = unquoted
				p.buf = append(p.buf, c)
			case p.state == atStart:
				p.state = inQuotes
			case p.inText(): // as in TV 50"
				p.buf = append(p.buf, c)
			default:
				return false, bilingual.New("a quote in the middle of a field; quote the field and double the quote",
					"aspas no meio de um campo; ponha o campo entre aspas e duplique as de dentro")
			}
		case inQuotes:
			if c == '"' {
				p.state = afterward
			} else {
				p.buf = append(p.buf, c)
			}
		case afterward:
			switch c {
			case '"':
				p.state = inQuotes
				p.buf = append(p.buf, c)
			case p.comma:
				p.end()
			default:
				return false, bilingual.New("a quote in a quoted field is not doubled, or one before it was left open",
					"aspas em um campo entre aspas não estão duplicadas, ou outras antes ficaram abertas")
			}
		}
	}
	if p.state == inQuotes {
		return true, nil
	}
	p.end()
	return false, nil
}

// inText reports whether a quote at this place cannot be meant to open the field, as it is after a space or in ="007".
func (p *csvParser) inText() bool {
	field := p.buf
	if n := len(p.ends); n > 0 {
		field = field[p.ends[n-1]:]
	}
	isFormula := p.hasFormulas && string(bytes.TrimSpace(field)) == "="
	return isFormula || len(bytes.TrimRight(field, " \t=")) > 0
}

func (p *csvParser) newline(end string) { p.buf = append(p.buf, end...) }

func (p *csvParser) end() {
	if p.state == atStart {
		p.nulls = append(p.nulls, len(p.ends))
	}
	p.ends = append(p.ends, len(p.buf))
	p.state = atStart
}

func (p *csvParser) fields() [][]byte {
	list := make([][]byte, len(p.ends))
	from := 0
	for i, to := range p.ends {
		list[i] = p.buf[from:to:to]
		from = to
	}
	for _, i := range p.nulls {
		list[i] = nil
	}
	return list
}
