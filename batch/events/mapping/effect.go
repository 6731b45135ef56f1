package mapping

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/exports/outcome"
	receipts "reprise.dev/reprise/batch/exports/receipt"
	"reprise.dev/reprise/ledger"
)

// Columns of an effect that was sent. A mapping names them like those of events:
//
//	[columns]
//	evento_id   = { from = "metadata.event" }
//	tipo_efeito = { from = "template", translate = { order-paid = "notificar-vendedor" } }
//	enviado_em  = { from = "created", unit = "s" }
const (
	key        = "chave" // instead of the next three
	eventID    = "evento_id"
	effectKind = "tipo_efeito"
	part       = "parte"
	sentAt     = "enviado_em"
	content    = "conteudo"
	receipt    = "recibo"
)

// spellings are the usual column names in a file without a mapping.
var spellings = map[string][]string{
	key:        {key, "key", "idempotency_key"},
	eventID:    {eventID, "event_id"},
	effectKind: {effectKind, "kind"},
	part:       {part, "part"},
	sentAt:     {sentAt, "sent_at"},
	content:    {content, "content"},
	receipt:    {receipt, "receipt"},
}

// ReadEffects reads a mapping of sent effects. Its program may skip those that were not sent.
func ReadEffects(path string) (*Mapping, error) {
	return read(path, []string{key, eventID, effectKind, part, sentAt, content, receipt})
}

func (m *Mapping) ofEffects() bool { return m.columns[0] == key }

// Effects returns the format of sent effects: from the mapping or, if that is nil, with the usual names. kind is the
// default kind of effect. In its rows ID is the event, Kind the kind of effect, Order the part and Payload the content;
// unknown values are empty. It serves one file.
func (m *Mapping) Effects(kind string) *decode.Format { return m.EffectsWith(kind, Meanings{}) }

// EffectsWith is [Mapping.Effects] for a file with statuses that a person has explained.
func (m *Mapping) EffectsWith(kind string, said Meanings) *decode.Format {
	outcomes := &Outcomes{Meanings: said}
	f, x := m.effects(kind, outcomes)
	f.End = func(d *decode.Decoder) error { return cmp.Or(x.end(d), outcomes.remark(d)) }
	return f
}

func (m *Mapping) effects(kind string, outcomes *Outcomes) (*decode.Format, *export) {
	f := &decode.Format{Name: "effects", Closed: true}
	if m == nil {
		m = new(Mapping)
	} else {
		f.Name, f.Zone, f.Split = m.name, m.zone, m.split
	}
	x := &export{
		Mapping: m, members: map[string]bool{}, usual: map[string][]string{}, read: map[string]bool{},
		outcomes: outcomes, sayings: outcomes.sayings(), absent: map[*saying]*member{},
		root: member{inner: map[string]*member{}}, made: member{inner: map[string]*member{}, isWhole: true},
	}
	m.locate(f)
	if mapped := f.Bind; mapped != nil {
		f.Bind = func(d *decode.Decoder, names []string) error { return cmp.Or(x.bind(names), mapped(d, names)) }
	}
	f.Decode = func(c *decode.Document, r *decode.Row) { x.effect(c, r, kind) }
	return f, x
}

// original returns a line as the file has it, before any program.
func original(c *decode.Document, r *decode.Row) gjson.Result {
	if r.Original != nil {
		return gjson.ParseBytes(r.Original)
	}
	return c.Result
}

func (x *export) effect(c *decode.Document, r *decode.Row, kind string) {
	// A failure is read too, because it may take back an earlier line, or an effect that is done.
	if !x.survey(c, r) && r.Delivery.Step != outcome.Failed {
		return
	}
	if column, found := x.find(c, key); found {
		splitKey(c, r, string(x.text(c, column.From)))
	} else {
		x.event(c, r, kind)
	}
	if column, found := x.find(c, sentAt); found && filled(c.Get(column.From)) != "" {
		r.At = column.instant(c)
	}
	if len(x.Payload) > 0 {
		r.Payload = x.built(c)
	} else if column, found := x.find(c, content); found {
		r.Payload = column.json(c)
	}
	r.Receipt = x.receipt(c, string(r.Kind))
}

// receipt reads the provider's id of an effect, as JSON; nil if the line has none.
func (x *export) receipt(c *decode.Document, kind string) []byte {
	column, found := x.find(c, receipt)
	if path := x.receipts[kind]; !found && path != "" {
		column.From, found, x.read[path] = path, true, true
	}
	if !found {
		return nil
	}
	v := c.Get(column.From)
	switch text := filled(v); {
	case text == "":
		return nil
	case v.Type == gjson.String:
		c.Unrounded([]byte(text))
		return gjson.AppendJSONString(nil, receipts.AsAnswered(column.From, text))
	}
	return []byte(v.Raw)
}

// event reads an effect identified by event and kind.
func (x *export) event(c *decode.Document, r *decode.Row, kind string) {
	column, found := x.find(c, eventID)
	if !found {
		c.Fail(value.CodeMissing,
			"there is neither %s nor %s; a mapping says where they are",
			"não há %s nem %s; um mapeamento diz onde estão",
			key, eventID,
		)
		return
	}
	r.ID, r.Kind = x.text(c, column.From), []byte(kind)
	if column.CutAfter != "" {
		_, id, _ := strings.Cut(string(r.ID), column.CutAfter)
		r.ID = []byte(id)
	}
	if column, found := x.find(c, effectKind); found {
		r.Kind = x.text(c, column.From)
		if to, known := column.Translate[string(r.Kind)]; known {
			r.Kind = []byte(to)
		}
	}
	if column, found := x.find(c, part); found {
		r.Order = x.text(c, column.From)
	}
}

// splitKey reads an effect identified by its key.
func splitKey(c *decode.Document, r *decode.Row, text string) {
	event, kind, _ := ledger.SplitKey(text)
	part := ledger.PartOf(text)
	if ledger.PartKey(event, kind, part) != text {
		c.Fail(value.CodeType,
			"%s is no key of an effect, which is EVENT:KIND",
			"%s não é uma chave de efeito, que é EVENTO:TIPO",
			value.Excerpt(text),
		)
	}
	r.ID, r.Kind, r.Order = []byte(event), []byte(kind), []byte(part)
}

// find returns the column of a value: the one in the mapping, else one with a usual name.
func (x *export) find(c *decode.Document, name string) (column Column, found bool) {
	paths := x.usual[name]
	if x.program != nil {
		paths = spellings[name]
	}
	if len(x.Columns) > 0 {
		if column = x.Columns[name]; column.From == "" {
			return column, false
		}
		paths = []string{column.From}
	}
	for _, column.From = range paths {
		v := c.Get(column.From)
		if x.read[column.From] = x.read[column.From] || v.Exists(); v.Exists() && v.Type != gjson.Null {
			return column, true
		}
	}
	return column, false
}

// text reads a part of a key. Stray spaces need no reject here: the comparison with the handler's keys shows them.
func (x *export) text(c *decode.Document, path string) []byte {
	if x.Trim == nil {
		return c.Scalar(path)
	}
	return x.identifier(c, path)
}
