package decode

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// csvReader reads the native CSV format, whose columns are the archive's, in any order.
type csvReader struct {
	*input.Table
	decoder  *Decoder
	columns  []int // index of each field's column, or -1
	original int   // number of the field with the original, from 1; 0 is none
	metadata int   // likewise
}

func newCSV(t *input.Table, d *Decoder) (*csvReader, error) {
	c := &csvReader{Table: t, decoder: d}
	if len(t.Names) == 0 {
		return c, nil
	}
	for _, name := range t.Names {
		// Beside a column's own name, another spelling of it is an extra.
		if own := heading.Find(AllNames, name); own != nil && slices.Contains(heading.Find(t.Names, own[0]), name) {
			name = own[0]
		}
		col, known := columnOf([]byte(name))
		if known && slices.Contains(c.columns, col) {
			return nil, bilingual.Errorf(
				"%w csv: %s names %s twice",
				"%w csv: %s cita %s duas vezes",
				ErrFormat, t.Source.Name, name,
			)
		}
		if name == Original {
			c.original = len(c.columns) + 1
		}
		if name == metadataColumn {
			c.metadata = len(c.columns) + 1
		}
		if !known {
			if !d.IgnoreExtras && !optional(name) {
				return nil, bilingual.Errorf(
					"%w csv: %s: %q is not a column of an event (see --ignore-extras)",
					"%w csv: %s: %q não é uma coluna de evento (veja --ignore-extras)",
					ErrFormat,
					t.Source.Name, value.Excerpt(name),
				)
			}
			col = -1
		}
		c.columns = append(c.columns, col)
	}
	for col, name := range ColumnNames {
		if !slices.Contains(c.columns, col) {
			return nil, bilingual.Errorf(
				"%w csv: %s lacks %s; it has %s",
				"%w csv: em %s falta %s; há %s",
				ErrFormat, t.Source.Name, name,
				value.Excerpt(strings.Join(t.Names, ", ")),
			)
		}
	}
	return c, nil
}

// next reads one record and passes its event or fault to emit.
func (c *csvReader) next(emit func(Row, *value.Fault)) error {
	fields, l, f, err := c.Next()
	if err != nil {
		return err
	}
	r := Row{Line: l}
	if f == nil {
		f = c.decode(&r, fields)
		c.decoder.complete(&r)
	}
	emit(r, f)
	return nil
}

// wellFormed checks the structure of a record.
func wellFormed(l input.Line, fields, names int) *value.Fault {
	if !utf8.Valid(l.Text) {
		return value.InvalidUTF8(l.Text)
	}
	if i := bytes.IndexByte(l.Text, 0); i >= 0 {
		return &value.Fault{Code: value.CodeNUL, Column: i + 1, Reason: bilingual.New("PostgreSQL stores no NUL",
			"o PostgreSQL não guarda NUL")}
	}
	if fields != names {
		if l.Unfinished && fields < names {
			return value.Faultf(value.CodeTruncated,
				"the file ends in the middle of an event, after %d of %d fields",
				"o arquivo termina no meio de um evento, depois de %d de %d campos",
				fields, names,
			)
		}
		return value.Faultf(value.CodeCSV,
			"there are %d fields, in the header %d",
			"há %d campos, e no cabeçalho %d",
			fields, names,
		)
	}
	return nil
}

func (c *csvReader) decode(r *Row, fields [][]byte) *value.Fault {
	if f := wellFormed(r.Line, len(fields), len(c.columns)); f != nil {
		return f
	}
	for i, field := range fields {
		if (i+1 == c.original || i+1 == c.metadata) && len(field) > 0 {
			if f := c.decoder.Check(field); f != nil {
				return f
			}
			if i+1 == c.original {
				r.Original = field
			} else {
				r.Metadata = field
			}
		}
		if c.columns[i] < 0 {
			continue
		}
		if f := c.decoder.field(r, c.columns[i], field); f != nil {
			return f
		}
	}
	return c.decoder.checkCells(r)
}

// field reads one value of a record.
func (d *Decoder) field(r *Row, col int, field []byte) (f *value.Fault) {
	if len(field) == 0 {
		return value.Faultf(value.CodeMissing, "%s is empty", "%s está vazio", ColumnNames[col])
	}
	switch col {
	case ColPosition:
		r.Position, f = value.Count(value.CodePosition, "posicao", bytes.TrimSpace(field))
	case colVersion:
		r.Version, f = value.Count(value.CodeVersion, "versao", bytes.TrimSpace(field))
	case colPayload:
		if f = d.scan.Scan(field); f != nil {
			f.In(fmt.Sprintf("payload, byte %d", f.Column))
			f.Column = 0 // quoting shifts bytes
		}
		r.Payload = field
	default:
		f = d.text(r, col, field)
	}
	return f
}
