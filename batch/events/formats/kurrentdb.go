package formats

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// kurrentDBFormat is the format of KurrentDB (formerly EventStoreDB): pages of its HTTP feed with embedded bodies,
// single entries, or events written by a client. Event numbers count from 0.
var kurrentDBFormat = &decode.Format{
	Name:       "kurrentdb",
	Categories: true,
	Matches: func(doc gjson.Result) bool {
		stream := doc.Get("streamId").Exists()
		return decode.Has("eventId", "eventNumber")(doc) && (stream || doc.Get("eventStreamId").Exists() ||
			doc.Get("positionStreamId").Exists()) || doc.Get("entries").IsArray() && stream ||
			recorded(doc) || recorded(doc.Get("event"))
	},
	Rule: bilingual.New(
		"posicao: the commit position if every event has one, else sorted by time, and within a stream by eventNumber; versao: eventNumber + 1",
		"posicao: a posição de commit se todo evento tem uma, senão na ordem do horário, e dentro de um stream na de eventNumber; versao: eventNumber + 1",
	),
	Split: func(d *decode.Decoder, doc gjson.Result) []decode.Part {
		if event := doc.Get("event"); recorded(event) {
			return []decode.Part{{Doc: event}}
		}
		return decode.Elements("entries")(d, doc)
	},
	NonEvent: notInKurrentDB,
	Decode: func(c *decode.Document, r *decode.Row) {
		stream := c.Text("eventStreamId", "streamId", "positionStreamId")
		r.Kind = c.Text("eventType", "summary", "type")
		if json := c.Get("isJson"); json.Exists() && !json.Bool() {
			c.Fail(value.CodeUnsupported, "its data is not JSON", "o data dele não é JSON")
		}
		r.ID = c.Text("eventId", "id")
		c.Stream(r, stream, "-")
		r.Version = c.Count(value.CodeVersion, 1, "eventNumber", "revision")
		r.Payload = c.Embedded("data")
		if c.Get("position.commit").Exists() {
			r.Log, r.Number, r.Own = "$all", c.Count(value.CodePosition, 0, "position.commit"), true
		} else {
			r.Log, r.Number = string(stream), r.Version
		}
		r.At = c.Instant("created", "updated")
		if in := c.Get("positionStreamId").Str; in != "" && in != string(stream) && !c.First("created").Exists() {
			r.Names.Resendable = true
			c.D.Remark("it came through a link, and a feed gives the link's time: prefer $all or its own stream",
				"veio por um link, e um feed dá o horário do link: prefira $all ou o stream do próprio evento")
		}
	},
}

// recorded recognises an event as the client for Node returns it, alone or as member "event".
var recorded = decode.Has("streamId", "id", "revision", "isJson")
