package exportfile

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	receipts "reprise.dev/reprise/batch/exports/internal/receipt"
	"reprise.dev/reprise/ledger"
)

// spellings are the usual column names in a file without a mapping.
var spellings = map[string][]string{
	mapping.EffectKey:     {mapping.EffectKey, "key", "idempotency_key"},
	mapping.EffectEvent:   {mapping.EffectEvent, "event_id"},
	mapping.EffectKind:    {mapping.EffectKind, "kind"},
	mapping.EffectPart:    {mapping.EffectPart, "part"},
	mapping.EffectSentAt:  {mapping.EffectSentAt, "sent_at"},
	mapping.EffectContent: {mapping.EffectContent, "content"},
	mapping.EffectReceipt: {mapping.EffectReceipt, "receipt"},
}

func effects(m *mapping.Mapping, kind string, outcomes *Outcomes) (*decode.Format, *export) {
	f := &decode.Format{Name: "effects", Closed: true}
	if m == nil {
		m = new(mapping.Mapping)
	} else {
		f.Name, f.Zone, f.Split = m.Name(), m.Zone(), m.Split
	}
	x := &export{
		Mapping: m, members: map[string]bool{}, usual: map[string][]string{}, read: map[string]bool{},
		outcomes: outcomes, sayings: outcomes.sayings(), absent: map[*saying]*member{},
		root: member{inner: map[string]*member{}}, made: member{inner: map[string]*member{}, isWhole: true},
	}
	m.Locate(f)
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
	// A failure is read too, because it may take back an earlier line, or an effect that is done. A line that a person
	// calls not sent shows how far the file reaches.
	if !x.survey(c, r) && DeliveryOf(r).Step != outcome.Failed && DeliveryOf(r).Step != outcome.Withheld {
		return
	}
	if column, found := x.find(c, mapping.EffectKey); found {
		splitKey(c, r, string(x.text(c, column.From)))
	} else {
		x.event(c, r, kind)
	}
	if column, found := x.find(c, mapping.EffectSentAt); found && filled(c.Get(column.From)) != "" {
		r.At = column.Instant(c)
	}
	if len(x.Payload) > 0 {
		r.Payload = x.BuildPayload(c)
	} else if column, found := x.find(c, mapping.EffectContent); found {
		r.Payload = column.JSON(c)
	}
	r.Receipt = x.receipt(c, string(r.Kind))
}

// receipt reads the provider's id of an effect, as JSON; nil if the line has none.
func (x *export) receipt(c *decode.Document, kind string) []byte {
	column, found := x.find(c, mapping.EffectReceipt)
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
	column, found := x.find(c, mapping.EffectEvent)
	if !found {
		c.Fail(value.CodeMissing,
			"there is neither %s nor %s; a mapping says where they are",
			"não há %s nem %s; um mapeamento diz onde estão",
			mapping.EffectKey, mapping.EffectEvent,
		)
		return
	}
	r.ID, r.Kind = x.text(c, column.From), []byte(kind)
	if column.CutAfter != "" {
		_, id, _ := strings.Cut(string(r.ID), column.CutAfter)
		r.ID = []byte(id)
	}
	if column, found := x.find(c, mapping.EffectKind); found {
		r.Kind = x.text(c, column.From)
		if to, known := column.Translate[string(r.Kind)]; known {
			r.Kind = []byte(to)
		}
	}
	if column, found := x.find(c, mapping.EffectPart); found {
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
func (x *export) find(c *decode.Document, name string) (column mapping.Column, found bool) {
	paths := x.usual[name]
	if x.HasProgram() {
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
	return x.Identifier(c, path)
}
