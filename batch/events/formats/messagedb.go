package formats

import (
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// messageDBFormat is table message_store.messages of Message DB (Eventide), a row a line. Its position counts from 0
// in each stream; its times have no zone and are UTC.
var messageDBFormat = &decode.Format{
	Name:       "messagedb",
	Categories: true,
	Matches:    decode.Has("global_position", "stream_name"),
	NonEvent:   notEvents,
	Zone:       time.UTC,
	Decode: func(c *decode.Document, r *decode.Row) {
		r.Position = c.Count(value.CodePosition, 0, "global_position")
		r.ID = c.Text("id")
		r.Kind = c.Text("type")
		stream := c.Text("stream_name")
		c.Stream(r, stream, "-")
		r.Version = c.Count(value.CodeVersion, 1, "position")
		r.Payload = c.Verbatim("data")
		if len(r.Payload) > 0 && r.Payload[0] == '"' {
			c.Fail(value.CodeType,
				"data is text; export the table itself (row_to_json), not what its functions return",
				"data é texto; exporte a própria tabela (row_to_json), e não o que as funções dela devolvem",
			)
		}
		r.At = c.Instant("time")
	},
}

// notEvents returns what a stream holds instead of events, from the types in its category, as in pedido:command+v0-P77;
// "" for events.
func notEvents(doc gjson.Result) error {
	category, _, _ := strings.Cut(doc.Get("stream_name").Str, "-")
	_, types, _ := strings.Cut(category, ":")
	for t := range strings.SplitSeq(types, "+") {
		if slices.Contains([]string{"command", "position", "snapshot"}, t) {
			return bilingual.Errorf("%ss, which are no events", "%ss, que não são eventos", t)
		}
	}
	return nil
}
