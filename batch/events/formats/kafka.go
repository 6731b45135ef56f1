package formats

import (
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// kcatFormat is a team's own JSON in Kafka messages, from kcat -J or from a connector. Partitions of a topic have no
// common order.
var kcatFormat = &decode.Format{
	Name:       "kcat",
	Categories: true,
	Matches:    nothing,
	Rule: bilingual.New(
		"posicao: offset + 1 if there is one partition, else partitions are merged by time; versao: the payload's, else counted per order",
		"posicao: offset + 1 se há uma só partição, senão as partições são intercaladas por horário; versao: a do payload, senão contada por pedido",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		if !ownMessage(c, "Kafka") {
			return
		}
		if ofTable(c.Result) {
			c.Fail(value.CodeUnsupported,
				"it holds a change of a table that is no outbox (--mapping)",
				"tem uma mudança de uma tabela que não é um outbox (--mapping)",
			)
		}
		message(c, r)
		keyed(c, r, c.Topic, decode.KeyID)
		r.ID = []byte(c.Header("ce_id", "id"))
		if len(r.ID) == 0 {
			r.ID = []byte(c.Message.ID)
		}
		c.CloudEvent(r, c.Header("ce_source"), c.Header("ce_id"))
		r.Kind = []byte(c.Header("ce_type", "eventType", "type"))
		if len(r.Kind) == 0 {
			r.Kind = []byte(c.Topic)
		}
		if len(r.ID) == 0 || len(r.Kind) == 0 {
			c.Fail(value.CodeMissing,
				"neither the line nor the file's name says its topic, which makes its id and type: "+
					"name the file TOPIC+PARTITION+OFFSET.json, as connectors do, or write a mapping (--mapping)",
				"nem a linha nem o nome do arquivo diz o tópico, do qual se fazem o id e o tipo: "+
					"dê ao arquivo o nome TÓPICO+PARTIÇÃO+OFFSET.json, como os conectores, ou escreva um mapeamento (--mapping)",
			)
		}
	},
}

// keyed takes the order of an event from the key of its message.
func keyed(c *decode.Document, r *decode.Row, category string, by decode.KeyBy) {
	c.Aggregate(r, category, messageKey(c), by)
	if r.Former != nil {
		r.Former.Order = c.Key.Str
	}
}

// messageKey returns the key of a message: a text, or JSON with a single value, which connectors may wrap once more.
func messageKey(c *decode.Document) []byte {
	key := c.Key
	if c.D.Key == decode.KeyRaw && key.Str != "" {
		return []byte(key.Str)
	}
	if text := strings.TrimSpace(key.Str); key.Type == gjson.String && text != "" &&
		strings.ContainsRune(`{"`, rune(text[0])) && gjson.Valid(text) {
		key = gjson.Parse(text)
	}
	if inner := key.Get("payload"); key.Get("schema").Exists() && inner.Exists() {
		key = inner
	}
	if key.IsObject() {
		members := key.Map()
		if len(members) != 1 {
			c.Fail(value.CodeMissing,
				"the key %s holds several values: say which one names the order (--mapping)",
				"a chave %s tem vários valores: diga qual identifica o pedido (--mapping)",
				value.Excerpt(key.Raw),
			)
			return nil
		}
		for _, v := range members {
			key = v
		}
	}
	switch {
	case key.Type == gjson.Number:
		return []byte(key.Raw)
	case key.Type == gjson.String && key.Str != "":
		return []byte(key.Str)
	}
	if c.First(orderIDs("")...).Exists() {
		return c.Scalar(orderIDs("")...)
	}
	c.Fail(value.CodeMissing, "key is missing or empty", "key falta ou está vazio")
	return nil
}
