package formats

import (
	"bytes"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// cloudEventsFormat is CloudEvents 1.0 in JSON, an event or a batch of events a line.
var cloudEventsFormat = &decode.Format{
	Name:       "cloudevents",
	Categories: true,
	Matches: func(doc gjson.Result) bool {
		return doc.Get("specversion").Exists() && !isChangeEvent(doc) || doc.IsArray() && doc.Get("0.specversion").Exists()
	},
	Rule: bilingual.New(
		"posicao: sorted by (time, line); versao: extension sequence, else the payload's, else counted per order",
		"posicao: na ordem de (horário, linha); versao: a extensão sequence, senão a do payload, senão contada por pedido",
	),
	Split: decode.Elements(""),
	Decode: func(c *decode.Document, r *decode.Row) {
		if v := c.Get("specversion").Str; v != "1.0" {
			c.Fail(value.CodeUnsupported, "specversion is %q, not 1.0", "specversion é %q, e não 1.0", value.Excerpt(v))
		}
		if r.Listed = true; c.Message != nil {
			place(c, r)
		}
		// An id is unique only together with its source.
		source := c.Text("source")
		r.ID = bytes.Join([][]byte{source, c.Text("id")}, []byte("#"))
		c.CloudEvent(r, string(source), string(r.ID[len(source)+1:]))
		r.Kind = c.Text("type")
		if c.Message != nil && !c.First("subject").Exists() {
			c.Aggregate(r, string(source), messageKey(c), decode.KeyID)
		} else {
			places := append([]string{"subject"}, orderIDs("data.")...)
			if !c.First(places...).Exists() {
				c.Fail(value.CodeMissing, `subject is missing; name the order in a mapping: columns.pedido_id = { from = "data.NAME" }`,
					`falta subject; indique o pedido em um mapeamento: columns.pedido_id = { from = "data.NOME" }`)
			}
			c.Aggregate(r, string(source), c.Scalar(places...), decode.KeyID)
		}
		switch {
		case c.Get("data_base64").Exists():
			r.Payload = c.Base64("data_base64")
		case c.Get("data").Exists():
			r.Payload = c.Verbatim("data")
		default:
			r.Payload = []byte("null")
		}
		if sequence := c.First("sequence"); sequence.Exists() {
			r.Version = c.Count(value.CodeVersion, 0, "sequence")
		} else {
			r.Version = c.VersionIn(r.Payload)
		}
		r.At = c.Instant("time")
	},
}
