package decode

import (
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/ledger"
)

// Names tell that an event is archived already, if it came another way and got another id.
type Names struct {
	// A CloudEvent has its id alone in the headers of a message, and source#id in JSON.
	Source, Short, Long string

	Offset string // the id that its message gives an event without one
	Origin string // Offset and Sent: a log that was made anew repeats only the first
	Sent   int64  // the time of its message
	// OffsetID is the id that its message gives it, without prefixes. It is "" if the event has an id of its own.
	OffsetID string
	// Resendable: its time depends on the way it came, like that of its message, which the next delivery changes.
	Resendable bool
	// Updatable: it is a row of an ordinary table, and stays the same event if its payload or its time changes.
	Updatable bool

	// Its message repeats headers, of which earlier releases read the first. First is the id that it had then, and Last
	// its header now; both are "" if its id did not change.
	Repeats     bool
	First, Last string

	Unprefixed string // its id before [Decoder.Prefix]; "" without one
	Archived   string // its id in the archive, if that was looked up
}

// CloudEvent names the event of a source.
func (c *Document) CloudEvent(r *Row, source, id string) {
	if r.Place != nil && storable(source) != "" && storable(id) != "" {
		r.Names.Source, r.Names.Short, r.Names.Long = source, c.D.Prefix+id, c.D.Prefix+source+"#"+id
	}
}

// carried names the message of an event. One that holds several events identifies none of them.
func (c *Document) carried(r *Row, alone bool) {
	m := c.Message
	if m == nil || r.Place == nil {
		return
	}
	n := &r.Names
	if m.Sent.Type == gjson.String {
		at, _ := value.ParseInstant([]byte(m.Sent.Str), c.D.Zone)
		n.Sent = at.Micros
	} else {
		n.Sent = m.Sent.Int() * value.UnitMillis
	}
	n.Repeats = m.First != nil
	for _, name := range [...]string{"ce_id", "id"} {
		if n.Repeats && n.First == "" && m.Header(name) == string(r.ID) && m.First(name) != string(r.ID) {
			n.First, n.Last = c.D.Prefix+storable(m.First(name)), string(r.ID)
		}
	}
	if string(r.ID) != m.ID {
		n.Resendable = n.Resendable || r.At.Micros == n.Sent
	} else {
		n.OffsetID = m.ID
		if c.D.Generation != "" {
			r.ID = []byte(c.D.Generation + m.ID)
		}
	}
	if alone && storable(m.ID) != "" && len(m.ID) <= ledger.MaxName {
		n.Offset, n.Origin = m.ID, m.ID+"@"+strconv.FormatInt(n.Sent, 10)
	}
}

func (d *Decoder) prefix(r *Row) {
	if d.Prefix == "" {
		return
	}
	if r.Place != nil {
		r.Names.Unprefixed = string(r.ID)
	}
	r.ID = append([]byte(d.Prefix), r.ID...)
}
