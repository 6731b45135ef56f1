package formats

import (
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// railsFormat is Rails Event Store: its events joined with their streams, a row a line. Positions count from 0 in each
// stream; streams that begin with $ hold links.
var railsFormat = &decode.Format{
	Name:       "railseventstore",
	Categories: true,
	Matches:    decode.Has("event_id", "event_type", "stream", "position", "created_at"),
	NonEvent:   railsLink,
	Zone:       time.UTC,
	Decode: func(c *decode.Document, r *decode.Row) {
		stream := c.Text("stream")
		r.Position = c.Count(value.CodePosition, 0, "global_id", "id")
		r.ID = c.Text("event_id")
		r.Kind = c.Text("event_type")
		c.Stream(r, stream, "$")
		if !c.First("position").Exists() {
			c.Fail(value.CodeMissing, "position is null, as expected_version :any leaves it; export in its place: %s",
				"position é nulo, como expected_version :any o deixa; exporte no lugar dele: %s",
				"row_number() over (partition by stream order by event_store_events_in_streams.id) - 1 as position")
		}
		r.Version = c.Count(value.CodeVersion, 1, "position")
		r.Payload = storedData(c)
		r.At = c.Instant("valid_at", "created_at")
	},
}

// commandedFormat is the event store of Commanded (Elixir): recorded events, a row a line.
var commandedFormat = &decode.Format{
	Name:       "commanded",
	Categories: true,
	Matches:    decode.Has("event_number", "stream_uuid", "stream_version", "event_type"),
	Zone:       time.UTC,
	Decode: func(c *decode.Document, r *decode.Row) {
		r.Position = c.Count(value.CodePosition, 0, "event_number")
		r.ID = c.Text("event_id")
		r.Kind = c.Text("event_type")
		c.Stream(r, c.Text("stream_uuid"), "-")
		r.Version = c.Count(value.CodeVersion, 0, "stream_version")
		r.Payload = storedData(c)
		r.At = c.Instant("created_at")
	},
}

// storedData returns the column data, which is bytea unless a team chose otherwise.
func storedData(c *decode.Document) []byte {
	if strings.HasPrefix(c.Get("data").Str, `\x`) {
		return c.Bytea("data")
	}
	return c.Embedded("data")
}

// orderIDs are the usual names of an order's id in payloads.
func orderIDs(prefix string) []string {
	return []string{prefix + "pedido_id", prefix + "pedidoId", prefix + "order_id", prefix + "orderId"}
}

// segmentFormat is Segment's stored calls: its events are those of type track with an order.
var segmentFormat = &decode.Format{
	Name:    "segment",
	Matches: decode.Has("messageId", "originalTimestamp", "type"),
	Rule: bilingual.New(
		"posicao: sorted by timestamp; versao: counted per order, sorted likewise",
		"posicao: na ordem de timestamp; versao: contada por pedido nessa ordem",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		switch kind := c.Get("type").Str; {
		case kind != "track":
			c.Ignore(bilingual.Errorf("call of type %s", "chamada do tipo %s", value.Excerpt(kind)))
			return
		case !c.First(orderIDs("properties.")...).Exists():
			c.Ignore(decode.ErrOrderless)
		}
		r.ID = c.Text("messageId")
		r.Kind = c.Text("event")
		r.Order = c.Scalar(orderIDs("properties.")...)
		r.Payload = c.Verbatim("properties")
		r.At = c.Instant("timestamp", "originalTimestamp")
	},
}
