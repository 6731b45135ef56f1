package formats

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// A transport wraps documents of other formats, as JSON or as text that holds JSON.
type transport struct {
	marks   []string // a document that matches has one of these keys
	matches func(gjson.Result) bool
	open    func(*decode.Decoder, gjson.Result) []decode.Part
}

var transports = []transport{
	{[]string{"ts"}, decode.Has("topic", "partition", "offset", "ts"), openKcat},
	{[]string{"value"}, decode.Has("offset", "timestamp", "value"), openConnect},
	{[]string{"message", "subject"}, isNATS, openNATS},
	{[]string{"Messages", "MessageId"}, isSQS, openSQS},
	{[]string{"Records", "eventSource"}, isLambda, openLambda},
	{[]string{"action", "change"}, isWal2json, openWal2json},
	{[]string{"specversion"}, isChangeEvent, openChangeEvent},
	{[]string{"table", "__op", "__deleted"}, isRowChange, openRowChange},
}

// marked has a bit for each transport that a key marks. One pass over a document's keys rules most transports out;
// asking each of them would take twenty.
var marked = func() map[string]uint {
	bits := map[string]uint{}
	for i, t := range transports {
		for _, key := range t.marks {
			bits[key] |= 1 << i
		}
	}
	return bits
}()

// maxCarried limits nested envelopes.
const maxCarried = 4

// opened returns the documents of a line without their envelopes.
func opened(d *decode.Decoder, doc gjson.Result) []decode.Part {
	return open(d, decode.Part{Doc: doc}, maxCarried)
}

func open(d *decode.Decoder, p decode.Part, depth int) []decode.Part {
	if depth == 0 || p.Fault != nil || !p.Doc.IsObject() {
		return []decode.Part{p}
	}
	var possible uint
	columns := 0
	for _, m := range d.Members(p.Doc) {
		if slices.Contains(outboxColumns, m.Key) {
			columns++
		} else {
			possible |= marked[m.Key]
		}
	}
	for i, t := range transports {
		if possible&(1<<i) == 0 || !t.matches(p.Doc) {
			continue
		}
		var parts []decode.Part
		carrier := p.Doc
		for _, inner := range t.open(d, carrier) {
			if inner.Message == nil {
				inner.Message = p.Message
			}
			for _, p := range open(d, inner, depth-1) {
				if !p.Outer.Exists() {
					p.Outer = carrier
				}
				parts = append(parts, p)
			}
		}
		return parts
	}
	if columns == len(outboxColumns) {
		p.Outer, p.Doc = p.Doc, rowChange("", "", writtenBy(byExport), p.Doc).Doc
	}
	return []decode.Part{p}
}

// content returns the content of a message: JSON, or text that holds it. That may be a text again, as Debezium's
// outbox router sends it. The schema that a connector puts beside it is left out.
func content(d *decode.Decoder, m *decode.Message, v gjson.Result) decode.Part {
	if v.Type != gjson.String {
		if inner := v.Get("payload"); inner.Exists() && hasOnly(v, "schema", "payload") && v.Get("schema").Exists() {
			return content(d, m, inner)
		}
		return decode.Part{Doc: v, Message: m}
	}
	if f := d.Check([]byte(v.Str)); f != nil {
		return decode.Part{Doc: v, Message: m, Fault: f}
	}
	doc := gjson.Parse(v.Str)
	if text := strings.TrimSpace(doc.Str); doc.Type == gjson.String && text != "" &&
		strings.ContainsRune(`{"`, rune(text[0])) {
		if inner := content(d, m, doc); inner.Fault == nil && inner.Doc.IsObject() {
			return inner
		}
	}
	if doc.IsObject() {
		return content(d, m, doc)
	}
	return decode.Part{Doc: doc, Message: m}
}

// hasOnly reports whether an object has no other members than these.
func hasOnly(doc gjson.Result, names ...string) bool {
	only := doc.IsObject()
	doc.ForEach(func(key, _ gjson.Result) bool {
		only = slices.Contains(names, key.Str)
		return only
	})
	return only
}

// openKcat unwraps a message from kcat -J. It needs all members, and finds them in one pass.
func openKcat(d *decode.Decoder, doc gjson.Result) []decode.Part {
	var topic, partition, headers, payload, failed gjson.Result
	m := &decode.Message{}
	stored := "" // the type of its time
	doc.ForEach(func(key, v gjson.Result) bool {
		switch key.Str {
		case "topic":
			topic = v
		case "partition":
			partition = v
		case "offset":
			m.Number = v
		case "key":
			m.Key = v
		case "ts":
			m.Sent = v
		case "tstype":
			stored = v.Str
		case "headers":
			headers = v
		case "payload":
			payload = v
		case "payload_error", "key_error":
			if v.Type != gjson.Null {
				failed = v
			}
		}
		return true
	})
	m.Topic, m.Whole = topic.Str, payload.String()
	readHeaders(m, headers)
	m.Log = topic.Str + "/" + partition.Raw
	m.ID = topic.Str + "-" + partition.Raw + "-" + m.Number.Raw
	if topic.Str == "" || partition.Type != gjson.Number {
		return []decode.Part{{
			Doc: doc, Message: m,
			Fault: value.Faultf(value.CodeMissing,
				"topic or partition is missing, and with it the log in which offset %s counts",
				"falta o tópico ou a partição, e com isso o log em que o offset %s conta",
				value.Excerpt(m.Number.Raw),
			),
		}}
	}
	if failed.Exists() {
		return []decode.Part{{
			Doc: doc, Message: m,
			Fault: value.Faultf(value.CodeUnsupported,
				"kcat could not read it: %s",
				"o kcat não conseguiu lê-la: %s",
				value.Excerpt(failed.String()),
			),
		}}
	}
	if stored != "create" {
		m.Stored = value.Faultf(value.CodeTime,
			"ts is of type %q: when the broker stored it, not when it happened; "+
				"name the time of the event in a mapping, or accept this one: ocorrido_em = { from = \"ts\", unit = \"ms\" }",
			"ts é do tipo %q: quando o broker a guardou, não quando aconteceu; "+
				"indique o horário do evento em um mapeamento, ou aceite este: ocorrido_em = { from = \"ts\", unit = \"ms\" }",
			value.Excerpt(stored),
		)
	}
	return []decode.Part{content(d, m, payload)}
}

// partitionFile matches connectors' file names: topic, partition and first offset.
var partitionFile = lazy.Regexp(`^(.+)[-+_]([0-9]+)[-+_][0-9]+(\.|$)`)

// openConnect unwraps a line of a Kafka Connect sink with keys and offsets. If the line lacks topic and partition, they
// come from the file's name.
func openConnect(d *decode.Decoder, doc gjson.Result) []decode.Part {
	topic, partition := doc.Get("topic").Str, doc.Get("partition").Raw
	if name := partitionFile().FindStringSubmatch(d.File); topic == "" && name != nil {
		topic, partition = name[1], strings.TrimLeft(name[2][:len(name[2])-1], "0")+name[2][len(name[2])-1:]
	}
	m := &decode.Message{
		Topic: topic, Log: cmp.Or(topic, d.File) + "/" + partition, Number: doc.Get("offset"), Key: doc.Get("key"),
		Sent: doc.Get("timestamp"),
	}
	readHeaders(m, doc.Get("headers"))
	if topic != "" {
		m.ID = fmt.Sprintf("%s-%s-%s", topic, partition, doc.Get("offset").Raw)
	}
	return []decode.Part{content(d, m, doc.Get("value"))}
}

func isSQS(doc gjson.Result) bool {
	return doc.Get("Messages").IsArray() || doc.Get("MessageId").Exists() &&
		(doc.Get("Body").Exists() || doc.Get("Message").Exists() && doc.Get("Type").Str == "Notification")
}

// openSQS unwraps Amazon SQS messages, and SNS notifications inside them.
func openSQS(d *decode.Decoder, doc gjson.Result) []decode.Part {
	if list := doc.Get("Messages"); list.IsArray() {
		return decode.Elements("Messages")(d, doc)
	}
	body := doc.Get("Body")
	if !body.Exists() {
		body = doc.Get("Message")
	}
	return received(d, body, doc.Get("Attributes"))
}

func isLambda(doc gjson.Result) bool {
	return cmp.Or(doc.Get("eventSource").Str, doc.Get("Records.0.eventSource").Str) == "aws:sqs"
}

// openLambda unwraps messages of SQS as a Lambda function gets them.
func openLambda(d *decode.Decoder, doc gjson.Result) []decode.Part {
	if doc.Get("Records").IsArray() {
		return decode.Elements("Records")(d, doc)
	}
	return received(d, doc.Get("body"), doc.Get("attributes"))
}

func received(d *decode.Decoder, body, attributes gjson.Result) []decode.Part {
	if attributes.Get("ApproximateReceiveCount").Int() > 1 {
		d.Remark("received more than once: its effects may have happened",
			"recebido mais de uma vez: seus efeitos podem ter acontecido")
	}
	return []decode.Part{content(d, nil, body)}
}

func isNATS(doc gjson.Result) bool {
	return decode.Has("message.subject", "message.seq")(doc) || decode.Has("subject", "seq", "data")(doc) ||
		decode.Has("subject", "seq", "hdrs")(doc)
}

// openNATS unwraps a JetStream message, as returned by its API.
func openNATS(d *decode.Decoder, doc gjson.Result) []decode.Part {
	if m := doc.Get("message"); m.IsObject() {
		doc = m
	}
	m := &decode.Message{
		Topic: doc.Get("subject").Str, Log: "nats", Number: doc.Get("seq"), FromOne: true, Sent: doc.Get("time"),
		ID: "nats-" + doc.Get("seq").Raw,
	}
	fail := func(f *value.Fault) []decode.Part { return []decode.Part{{Doc: doc, Message: m, Fault: f}} }
	if f := natsHeaders(m, doc.Get("hdrs").Str); f != nil {
		return fail(f)
	}
	if m.Header("Nats-Marker-Reason") != "" { // the server's note that it removed the last message of a subject
		return []decode.Part{{Message: m}}
	}
	text, err := base64.StdEncoding.DecodeString(doc.Get("data").Str)
	if err != nil || doc.Get("data").Type != gjson.String {
		return fail(value.Faultf(value.CodeType, "data is not base64", "data não é base64"))
	}
	m.Whole = string(text)
	return []decode.Part{content(d, m, gjson.Result{Type: gjson.String, Str: m.Whole})}
}
