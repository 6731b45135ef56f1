package formats

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// ownMessage checks that a document is a message of a system with a team's own JSON.
func ownMessage(c *decode.Document, system string) bool {
	if c.Message == nil {
		c.Fail(value.CodeUnsupported, "this is no message of %s", "isto não é uma mensagem do %s", system)
		return false
	}
	if f := ownFormat(c.Result); f != nil {
		c.Fail(value.CodeUnsupported,
			"it holds an event of %s (--format %s)",
			"tem um evento de %s (--format %s)",
			f.Name, f.Name,
		)
	}
	return true
}

// place takes the place of an event from its message.
func place(c *decode.Document, r *decode.Row) {
	shift := int64(1)
	if c.FromOne {
		shift = 0
	}
	number, ok := value.WholeNumber([]byte(c.Number.Raw))
	if !ok || number+shift < 1 || value.Reachable(value.CodePosition, "offset", number+shift) != nil {
		c.Fail(value.CodePosition, "the number in the log is %s", "o número no log é %s", value.Excerpt(c.Number.Raw))
		return
	}
	r.Log, r.Number, r.Own = c.Log, number+shift, true
	switch t := c.Sent; t.Type {
	case gjson.Number:
		r.Instant = t.Int() * value.UnitMillis
	case gjson.String:
		at, _ := value.ParseInstant([]byte(t.Str), c.D.Zone)
		r.Instant = at.Micros
	}
}

// message decodes an event whose document is only a payload.
func message(c *decode.Document, r *decode.Row) {
	place(c, r)
	r.Payload = []byte(c.Raw)
	r.Version = c.VersionIn(r.Payload)
	t := c.Sent
	if header := c.Header("ce_time"); header != "" {
		t = gjson.Result{Type: gjson.String, Str: header}
	} else if c.Stored != nil {
		c.Note(c.Stored)
	}
	r.At = c.Moment(t, value.UnitMillis)
}
