package formats

import (
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

const routedTopic = "outbox.event."

// debeziumFormat is an outbox table from Debezium, either as raw changes or routed to topics of events.
var debeziumFormat = &decode.Format{
	Name:       "debezium",
	Categories: true,
	Matches: func(doc gjson.Result) bool {
		return isOutbox(doc) || isOutbox(doc.Get("payload")) || isChangeEvent(doc) && isOutbox(changeIn(doc))
	},
	Rule: bilingual.New(
		"posicao: sorted by commit, or by the offset in each partition, merged by time; versao: the payload's, else counted per order",
		"posicao: na ordem dos commits, ou do offset em cada partição, intercaladas por horário; versao: a do payload, senão contada por pedido",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		if c.Get("schema").Exists() && c.Get("payload").Exists() {
			if c.Result = c.Get("payload"); c.Type == gjson.Null {
				c.Ignore(decode.ErrTombstone)
				return
			}
		}
		switch {
		case isChange(c.Result):
			outboxChange(c, r)
		case c.Message != nil:
			message(c, r)
			r.Own = false
			keyed(c, r, strings.TrimPrefix(c.Topic, routedTopic), decode.KeyCategory)
			r.ID = []byte(c.Header("id"))
			r.Kind = []byte(c.Header("eventType", "type"))
			if len(r.ID) == 0 {
				c.Fail(value.CodeMissing, "header id is missing", "falta o cabeçalho id")
			}
			if len(r.Kind) == 0 {
				c.Fail(value.CodeMissing,
					`header eventType is missing: name the type in a mapping (tipo = { value = "order.paid" }), or let `+
						"the router send it (table.fields.additional.placement=type:header:eventType)",
					`falta o cabeçalho eventType: indique o tipo em um mapeamento (tipo = { value = "order.paid" }), ou `+
						"faça o roteador enviá-lo (table.fields.additional.placement=type:header:eventType)")
			}
		default:
			c.Fail(value.CodeUnsupported,
				"this is no change that Debezium wrote",
				"isto não é uma mudança gravada pelo Debezium",
			)
		}
	},
}

// isChange recognises a change that Debezium wrote. Events of other systems may have op and source too.
func isChange(doc gjson.Result) bool {
	return doc.Get("op").Exists() && doc.Get("source").IsObject() &&
		(doc.Get("after").Exists() || doc.Get("before").Exists() || doc.Get("message").Exists())
}

// isOutbox recognises a change of an outbox table; without a row the table is unknown.
func isOutbox(doc gjson.Result) bool {
	row := doc.Get("after")
	return isChange(doc) && (!row.IsObject() || row.Get("aggregateid").Exists() && row.Get("payload").Exists())
}

// ofTable reports whether a document is a change of an ordinary table.
func ofTable(doc gjson.Result) bool {
	inner := doc.Get("payload")
	return isChange(doc) && !isOutbox(doc) || isChange(inner) && !isOutbox(inner)
}

func outboxChange(c *decode.Document, r *decode.Row) {
	op := c.Get("op").Str
	if op != "c" && op != "r" {
		c.Ignore(decode.NoInsert("op " + op))
		return
	}
	source := c.Get("source")
	outboxPlace(c, r, source)
	r.ID = c.Scalar("after.id")
	r.Kind = c.Text("after.type")
	c.Aggregate(r, c.Get("after.aggregatetype").Str, c.Scalar("after.aggregateid"), decode.KeyCategory)
	r.Payload = c.Embedded("after.payload")
	r.Version = c.VersionIn(r.Payload)
	switch t := c.First("after.timestamp", "after.created_at", "after.ocorrido_em"); {
	case t.Exists():
		r.At = c.Moment(t, value.UnitMillis, value.UnitMicros)
		if t.Type == gjson.Number && r.At.Micros != 0 && converted(source) == "" {
			wallTime(c, r, op == "r")
		}
	case op == "r":
		c.Fail(value.CodeTime,
			"a snapshot does not tell when the event happened, and the row has no timestamp",
			"um snapshot não diz quando o evento aconteceu, e a linha não tem timestamp",
		)
	case c.Message != nil && !changeTime(c).Exists():
		if r.At = c.Moment(c.Sent, value.UnitMillis); c.Stored != nil {
			c.Note(c.Stored)
		}
	case r.Instant == 0 && converted(source) == byWal2json:
		c.Fail(value.CodeTime, "neither the change nor its row has a time; ask wal2json for it (include-timestamp)",
			"nem a mudança nem a linha tem horário; peça-o ao wal2json (include-timestamp)")
	default:
		if r.At = c.Epoch(changeTime(c), value.UnitMillis); source.Get("ts_ms").Raw == "0" {
			c.D.Remark("its time is that of the snapshot which read it", "seu horário é o do snapshot que o leu")
		}
	}
}
