package decode

import (
	"bytes"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	formatJSON = "ndjson"
	formatCSV  = "csv"
)

var (
	Native = &Format{Name: formatJSON, Matches: Has("posicao", "pedido_id")}
	CSV    = &Format{Name: formatCSV, Matches: func(gjson.Result) bool { return false }}
)

// Columns of the archive, as the native formats name them.
const (
	ColPosition = iota
	colID
	colType
	ColOrder
	colVersion
	colPayload
	colTime
	Columns
)

var ColumnNames = [Columns]string{"posicao", "id", "tipo", "pedido_id", "versao", "payload", "ocorrido_em"}

// Optional columns of the archive's own table. Whether an event is history is decided by each import.
const (
	historic = "historico"
	Original = "original"
)

// AllNames are the columns of the archive's own table.
var AllNames = append(ColumnNames[:], historic, Original, metadataColumn)

func optional(name string) bool {
	return name == historic || name == Original || name == metadataColumn
}

func columnOf(name []byte) (int, bool) {
	for i, n := range ColumnNames {
		if n == string(name) {
			return i, true
		}
	}
	return 0, false
}

// native decodes an event in the native format, whose keys are exactly the archive's columns.
func (d *Decoder) native(r *Row) *value.Fault {
	var values [Columns]*value.Member
	for i := range d.scan.Members {
		m := &d.scan.Members[i]
		col, known := columnOf(m.Key)
		if string(m.Key) == Original && string(m.Value) != "null" {
			r.Original = m.Value
		}
		if string(m.Key) == metadataColumn && string(m.Value) != "null" {
			r.Metadata = m.Value
		}
		if !known {
			if d.IgnoreExtras || optional(string(m.Key)) {
				continue
			}
			return &value.Fault{
				Code: value.CodeUnknownKey, Column: m.At + 1,
				Reason: bilingual.Errorf("key %s is not one of an event's (see --ignore-extras)",
					"a chave %s não é de um evento (veja --ignore-extras)", value.Excerpt(m.Key)),
			}
		}
		values[col] = m
	}
	for col, m := range values {
		if m == nil {
			return value.Faultf(value.CodeMissing, "%s is missing", "falta %s", ColumnNames[col])
		}
		if f := d.column(r, col, m.Value); f != nil {
			f.Column = m.At + 1
			return f
		}
	}
	return nil
}

// column decodes one value of the native NDJSON format.
func (d *Decoder) column(r *Row, col int, raw []byte) (f *value.Fault) {
	switch col {
	case ColPosition:
		r.Position, f = value.Count(value.CodePosition, "posicao", digits(raw))
	case colVersion:
		r.Version, f = value.Count(value.CodeVersion, "versao", digits(raw))
	case colPayload:
		r.Payload = raw
	default:
		if raw[0] != '"' {
			return value.Faultf(value.CodeType,
				"%s is %s, not a string",
				"%s é %s, e não um texto",
				ColumnNames[col], value.Excerpt(raw),
			)
		}
		return d.text(r, col, plainText(raw))
	}
	return f
}

// digits returns a number without quotes: JavaScript writes a bigint as text.
func digits(raw []byte) []byte {
	if _, whole := value.Counted(bytes.Trim(raw, `"`)); whole {
		return bytes.Trim(raw, `"`)
	}
	return raw
}

// text decodes a value that is text in every format.
func (d *Decoder) text(r *Row, col int, text []byte) (f *value.Fault) {
	if len(text) == 0 {
		return value.Faultf(value.CodeMissing, "%s is empty", "%s está vazio", ColumnNames[col])
	}
	switch col {
	case colID:
		r.ID = text
	case colType:
		r.Kind = text
	case ColOrder:
		r.Order = text
	case colTime:
		r.At, f = d.instant(text)
	}
	return f
}

// plainText returns the text of a valid JSON string.
func plainText(raw []byte) []byte {
	inner := raw[1 : len(raw)-1]
	for _, c := range inner {
		if c == '\\' {
			return value.Unquote(raw)
		}
	}
	return inner
}
