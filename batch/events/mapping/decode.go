package mapping

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// Split returns the events of a document: from its list, and from the program's output for each.
func (m *Mapping) Split(d *decode.Decoder, doc gjson.Result) []decode.Part {
	parts := decode.Elements(m.Events)(d, doc)
	if m.program == nil {
		return parts
	}
	var made []decode.Part
	for _, p := range parts {
		made = append(made, m.run(d, p.Doc)...)
	}
	return made
}

func (m *Mapping) run(d *decode.Decoder, doc gjson.Result) (parts []decode.Part) {
	fail := func(err error) {
		parts = []decode.Part{{
			Doc:   doc,
			Fault: value.Faultf(value.CodeProgram, "the program: %s", "o programa: %s", value.Excerpt(err.Error())),
		}}
	}
	given := false
	input := func() (any, bool) {
		if given {
			return nil, false
		}
		given = true
		v, err := jq.Decode([]byte(doc.Raw))
		if err != nil {
			fail(err)
		}
		return v, err == nil
	}
	_ = m.program.Run(context.Background(), input, func(o jq.Output) { // its steps are limited
		if o.Err != nil {
			fail(o.Err)
			return
		}
		for _, v := range o.Values {
			text, err := jq.Encode(v)
			if err != nil {
				fail(err)
				return
			}
			if f := d.Check(text); f != nil {
				parts = []decode.Part{{Doc: doc, Fault: f}}
				return
			}
			parts = append(parts, decode.Part{Doc: gjson.ParseBytes(text), Original: []byte(doc.Raw)})
		}
		if len(o.Values) == 0 {
			parts = []decode.Part{{
				Doc:   doc,
				Fault: &value.Fault{Code: value.CodeIgnored, Reason: errPassedOver},
			}}
		}
	})
	return parts
}

// overlooked are faults of the file's own format that no longer matter once the mapping has completed the event.
var overlooked = []string{
	value.CodeIgnored, value.CodeMissing, value.CodeType, value.CodeTime, value.CodeNoZone, value.CodeUnsupported,
}

func (m *Mapping) decode(c *decode.Document, r *decode.Row, base *decode.Format) {
	if op := c.Get("op").Str; op != "" && op != "c" && op != "r" && c.Get("source").IsObject() {
		c.Ignore(decode.NoInsert("op " + op))
		return
	}
	var faults []*value.Fault
	if base != nil {
		base.Decode(c, r)
		faults = c.Forgive()
		if m.Trim != nil && *m.Trim {
			r.ID, r.Kind, r.Order = bytes.TrimSpace(r.ID), bytes.TrimSpace(r.Kind), bytes.TrimSpace(r.Order)
			if len(r.ID) == 0 || len(r.Kind) == 0 || len(r.Order) == 0 {
				faults = append(faults, value.Faultf(value.CodeMissing, "id, type or order is empty", "id, tipo ou pedido está vazio"))
			}
		}
	}
	for _, f := range faults {
		found := errors.Is(f.Reason, decode.ErrOrderless) && c.First(m.Columns["pedido_id"].sources()...).Exists()
		if f.Code == value.CodeIgnored && !found {
			c.Note(f)
			if errors.Is(f.Reason, decode.ErrOtherCategory) || errors.Is(f.Reason, decode.ErrOtherTenant) {
				m.place(c, r) // its position is no gap
			}
			return
		}
	}
	m.place(c, r)
	if version := m.Columns["versao"]; version.From != "" && c.Get(version.From).Exists() {
		r.Version = c.Count(value.CodeVersion, version.Add, version.From)
	} else if version.From != "" && m.program == nil {
		c.Fail(value.CodeMissing, "%s is missing", "falta %s", version.From)
	}
	if from := m.Columns["id"].From; from != "" {
		r.ID = m.Identifier(c, from)
	}
	if kind := m.Columns["tipo"]; kind.From != "" {
		r.Kind = m.Identifier(c, kind.From)
		if to, known := kind.Translate[string(r.Kind)]; known {
			r.Kind = []byte(to)
		}
	}
	if kind := m.Columns["tipo"].Value; kind != "" {
		r.Kind = []byte(kind)
	}
	m.order(c, r)
	m.time(c, r)
	m.payload(c, r)
	named := len(r.ID) > 0 && len(r.Kind) > 0 && len(r.Order) > 0
	other := slices.IndexFunc(faults, func(f *value.Fault) bool { return f.Code != value.CodeMissing })
	if named && other > 0 {
		faults = faults[other:] // what the format missed, the mapping has found
	}
	complete := named && len(r.Payload) > 0 && r.At.Micros != 0
	for _, f := range faults {
		if !complete || !slices.Contains(overlooked, f.Code) {
			c.Note(f)
		}
	}
}

// place reads the position, or the values that determine it.
func (m *Mapping) place(c *decode.Document, r *decode.Row) {
	column := m.Columns["posicao"]
	switch {
	case column.Order != "":
		r.Log, r.Number, r.Own = "numbers", c.Count(value.CodePosition, 1, column.Order), false
		if column.Log != "" {
			r.Log = string(c.Scalar(column.Log))
		}
	case column.From != "" && (m.program == nil || c.Get(column.From).Exists()):
		n := c.Count(value.CodePosition, column.Add, column.From)
		if r.Position = n; r.Place != nil {
			r.Log, r.Number, r.Own = "positions", n, true
		}
	case r.Place != nil && r.Log == "":
		r.Listed = true
	}
}

func (m *Mapping) order(c *decode.Document, r *decode.Row) {
	column := m.Columns["pedido_id"]
	if column.sources() == nil {
		return
	}
	if r.Place != nil {
		r.Category = ""
	}
	if column.Parts != nil {
		r.Order = m.joinedKey(c, column.Parts)
		return
	}
	r.Order = m.Identifier(c, column.From)
	if column.CutAfter != "" {
		_, id, found := strings.Cut(string(r.Order), column.CutAfter)
		if r.Order = []byte(id); !found || id == "" {
			c.Fail(value.CodeMissing,
				"%s has nothing after %q",
				"%s não tem nada depois de %q",
				column.From, column.CutAfter,
			)
		}
	}
	if column.PrefixFrom != "" && len(r.Order) > 0 {
		r.Order = slices.Concat(m.Identifier(c, column.PrefixFrom), []byte("-"), r.Order)
	}
}

func (m *Mapping) time(c *decode.Document, r *decode.Row) {
	if column := m.Columns[ocorridoEm]; column.From != "" {
		r.At = column.Instant(c)
	}
}

// Instant reads the column as a time.
func (column Column) Instant(c *decode.Document) value.Instant {
	switch v := c.Get(column.From); {
	case column.DayFirst:
		c.D.Dates = value.DayFirst
		return c.Instant(column.From)
	case column.Unit != "":
		if v.Type == gjson.String { // tables hold numbers as text
			v = gjson.Result{Type: gjson.Number, Raw: strings.TrimSpace(v.Str)}
		}
		return c.Epoch(v, TimeUnits[column.Unit])
	default:
		return c.Instant(column.From)
	}
}

func (m *Mapping) payload(c *decode.Document, r *decode.Row) {
	if len(m.Payload) > 0 {
		r.Payload, r.Original = m.BuildPayload(c), []byte(c.Raw)
		return
	}
	if column := m.Columns["payload"]; column.From != "" {
		r.Payload = column.JSON(c)
	}
}

// JSON reads the column as JSON, after its decoding.
func (column Column) JSON(c *decode.Document) []byte {
	switch column.Decode {
	case "json":
		return c.Embedded(column.From)
	case "base64":
		return c.Base64(column.From)
	case "hex":
		return c.Bytea(column.From)
	default:
		return c.Verbatim(column.From)
	}
}

// BuildPayload returns a payload composed of several values.
func (m *Mapping) BuildPayload(c *decode.Document) []byte {
	names := make([]string, 0, len(m.Payload))
	for name := range m.Payload {
		names = append(names, name)
	}
	slices.Sort(names)
	payload := []byte("{")
	for i, name := range names {
		if i > 0 {
			payload = append(payload, ',')
		}
		payload = append(gjson.AppendJSONString(payload, name), ':')
		payload = append(payload, m.Payload[name].value(c)...)
	}
	return append(payload, '}')
}

// value converts one value of the payload.
func (f Field) value(c *decode.Document) string {
	v := c.Get(f.From)
	switch {
	case !v.Exists() && f.Optional:
		return "null"
	case !v.Exists():
		c.Fail(value.CodeMissing, "%s is missing; if some events have none, say optional = true in the mapping",
			"falta %s; se alguns eventos não o têm, use optional = true no mapeamento", f.From)
		return ""
	case f.As == "":
		return v.Raw
	case strings.TrimSpace(v.String()) == "":
		if !f.Optional {
			c.D.Count(bilingual.Errorf("%s is empty, and became null", "%s está vazio, e virou null", f.From))
		}
		return "null"
	}
	f.DecimalComma = f.DecimalComma && v.Type != gjson.Number // JSON has one spelling
	out, wrong := f.convert(c, decode.Written(v))
	if wrong != nil {
		wrong.In(f.From)
		c.Note(wrong)
	}
	return out
}

func (f Field) convert(c *decode.Document, cell string) (out string, wrong *value.Fault) {
	if f.As == "percent" {
		cell = strings.TrimSuffix(strings.TrimSpace(cell), "%")
	}
	currency := f.Currency
	if f.CurrencyFrom != "" {
		currency = strings.TrimSpace(c.Get(f.CurrencyFrom).String())
	}
	text, unit, wrong := amount(cell, f.DecimalComma)
	if wrong = cmp.Or(wrong, inCurrency(cell, unit, currency)); wrong != nil {
		return "", wrong
	}
	switch f.As {
	case "fraction":
		return value.ShiftPoint(text, 2), nil
	case "cents":
		digits, wrong := f.digits(c.D, currency)
		if wrong != nil {
			return "", wrong
		}
		return value.MinorUnits(text, digits)
	}
	return text, nil
}

var errPassedOver = bilingual.New("passed over by the program", "deixado de lado pelo programa")
