package importer_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func quoted(text string) string { return string(gjson.AppendJSONString(nil, text)) }

// outboxRow is a change of an outbox table, as Debezium writes it.
func outboxRow(n int, op string) string {
	row := fmt.Sprintf(`{"id":"o-%d","aggregatetype":"pedido","aggregateid":"7","type":"Pago","payload":"{\"a\":%d}"}`,
		n, n)
	before, after := "null", row
	if op == "d" {
		before, after = row, "null"
	}
	return fmt.Sprintf(`{"before":%s,"after":%s,"source":{"lsn":%d,"ts_ms":%d},"op":%q,"ts_ms":1}`, before, after, n,
		second*1000+n, op)
}

// cloudChange is such a change as Debezium's converter for CloudEvents writes it.
func cloudChange(n int, op string) string {
	change := gjson.Parse(outboxRow(n, op))
	return fmt.Sprintf(`{"specversion":"1.0","id":"name:s;lsn:%d","source":"/debezium/postgresql/s","type":"io.debezium.connector.postgresql.DataChangeEvent","time":"2026-10-14T12:30:05Z","iodebeziumop":%q,"iodebeziumtsms":"%d","iodebeziumlsn":"%d","data":{"before":%s,"after":%s}}`,
		n, op, second*1000+n, n, change.Get("before").Raw, change.Get("after").Raw)
}

// rowChanges write a change of the outbox table as other programs than Debezium do.
var rowChanges = map[string]func(n int, kind string) string{
	"maxwell": func(n int, kind string) string {
		return fmt.Sprintf(`{"database":"d","table":"outbox","type":%q,"ts":%d,"xid":%d,"position":"log.000003:%d","data":%s}`,
			kind, second, n, 100+n, gjson.Get(outboxRow(n, "c"), "after").Raw)
	},
	"canal": func(n int, kind string) string {
		return fmt.Sprintf(`{"data":[%s],"database":"d","es":%d,"id":%d,"isDdl":false,"table":"outbox","type":%q}`,
			gjson.Get(outboxRow(n, "c"), "after").Raw, second*1000+n, n, strings.ToUpper(kind))
	},
	"a flattened row": func(n int, kind string) string {
		row := strings.TrimSuffix(gjson.Get(outboxRow(n, "c"), "after").Raw, "}")
		return fmt.Sprintf(`%s,"created_at":%d,"__deleted":"%t"}`, row, second*1000+n, kind == "delete")
	},
}

// transports carry a document as the n-th message of a log; "" is a message without content.
var transports = map[string]func(n int, doc string) string{
	"a line": func(_ int, doc string) string { return doc },
	"kcat": func(n int, doc string) string {
		return fmt.Sprintf(`{"topic":"t","partition":0,"offset":%d,"tstype":"create","ts":%d,"broker":1,"key":"{\"id\":\"%d\"}","payload":%s}`, n, second*1000+n, n, doc)
	},
	"a connector": func(n int, doc string) string {
		return fmt.Sprintf(`{"key":null,"offset":%d,"timestamp":"2026-10-14T12:30:05.%03dZ","value":%s,"headers":[]}`,
			n, n, doc)
	},
	"NATS": func(n int, doc string) string {
		return fmt.Sprintf(`{"subject":"a.b.c","seq":%d,"data":%q,"time":"2026-10-14T12:30:05.%03dZ"}`, n,
			base64.StdEncoding.EncodeToString([]byte(doc)), n)
	},
	"SQS": func(n int, doc string) string {
		return fmt.Sprintf(`{"Messages":[{"MessageId":"m%d","Body":%s}]}`, n, doc)
	},
	"SNS in SQS": func(n int, doc string) string {
		return fmt.Sprintf(`{"MessageId":"m%d","Body":%s}`, n,
			quoted(fmt.Sprintf(`{"Type":"Notification","MessageId":"n","Message":%s}`, quoted(doc))))
	},
}

// TestEnvelopes: a self-describing document is found in any envelope, as JSON, as text, and as text inside text, beside
// messages without content. Deletes are not events.
func TestEnvelopes(t *testing.T) {
	t.Parallel()
	cloud := func(n int) string {
		return fmt.Sprintf(`{"specversion":"1.0","id":"c-%d","source":"s","type":"Pago","subject":"7","time":"2026-10-14T12:30:05.%03dZ","data":{"a":%d}}`, n, n, n)
	}
	contents := map[string]struct{ docs, want []string }{
		"debezium": {
			[]string{outboxRow(1, "c"), outboxRow(1, "d"), outboxRow(2, "c")},
			[]string{"o-1 pedido-7 1", "o-2 pedido-7 2"},
		},
		"a schema around debezium": {
			[]string{`{"schema":{},"payload":` + outboxRow(1, "c") + `}`, `{"schema":{},"payload":` +
				outboxRow(1, "d") + `}`, `{"schema":{},"payload":` + outboxRow(2, "c") + `}`},
			[]string{"o-1 pedido-7 1", "o-2 pedido-7 2"},
		},
		"cloudevents": {[]string{cloud(1), cloud(2)}, []string{"s#c-1 7 1", "s#c-2 7 2"}},
		"debezium, written as cloudevents": {
			[]string{cloudChange(1, "c"), cloudChange(1, "d"), cloudChange(2, "c")},
			[]string{"o-1 pedido-7 1", "o-2 pedido-7 2"},
		},
	}
	for name, write := range rowChanges {
		contents[name+", read as debezium"] = struct{ docs, want []string }{
			[]string{write(1, "insert"), write(1, "delete"), write(2, "insert")},
			[]string{"o-1 pedido-7 1", "o-2 pedido-7 2"},
		}
	}
	forms := map[string]func(string) string{
		"json":           func(doc string) string { return doc },
		"text":           quoted,
		"text of a text": func(doc string) string { return quoted(quoted(doc)) },
	}
	pool := pgtest.New(t)
	for content, c := range contents {
		for carrier, carry := range transports {
			for form, write1 := range forms {
				if carrier == "a line" && form != "json" || carrier == "SNS in SQS" && form == "text of a text" {
					continue
				}
				if strings.HasSuffix(content, "read as debezium") && carrier != "a line" && carrier != "kcat" {
					continue
				}
				name := strings.Join([]string{content, carrier, form}, " in ")
				lines := []string{carry(1, "null")} // a tombstone, which holds no data
				for i, doc := range c.docs {
					lines = append(lines, carry(i+2, write1(doc)))
				}
				if carrier == "a line" {
					lines = lines[1:]
				}
				empty(t, pool)
				r := do(t, pool, importer.Options{Files: []string{write(t, "day", lines...)}})
				var got []string
				for _, row := range numbersOf(archived(t, pool)) {
					_, rest, _ := strings.Cut(row, " ")
					got = append(got, rest)
				}
				if diff := cmp.Diff(c.want, got); diff != "" || r.Partial() ||
					!strings.Contains(content, r.Files[0].Format) {
					t.Errorf("%s: %s%+v", name, diff, r)
				}
			}
		}
	}
}

// TestKeys: the category of a stream belongs to the key by default; if a source has no category and two topics share a
// key, the import asks.
func TestKeys(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	stream := func(n int, name string) string {
		return fmt.Sprintf(`{"global_position":%d,"position":0,"id":"m%d","time":"2026-10-14T12:30:05","stream_name":%q,"type":"T","data":{}}`, n, n, name)
	}
	streams := write(t, "streams", stream(1, "pedido-77"), stream(2, "conta-77"), stream(3, "pedido"),
		stream(4, "conta:command-77"))
	topics := write(t, "topics", kcat(0, 1, second*1000, "a", "{}"),
		strings.Replace(kcat(0, 9, second*1000+1, "b", "{}"), "pedidos", "contas", 1))
	for _, c := range []struct {
		o    importer.Options
		want []string
	}{
		{importer.Options{Files: []string{streams}}, []string{"1 m1 pedido-77 1", "2 m2 conta-77 1", "3 m3 pedido 1"}},
		{importer.Options{Files: []string{streams}, Category: "conta"}, []string{"2 m2 77 1"}},
		{importer.Options{Files: []string{topics}, Category: "contas"}, []string{"10 b P 1"}},
		{importer.Options{Files: []string{topics}, Key: decode.KeyID}, []string{"1 a P 1", "2 b P 2"}},
		{
			importer.Options{Files: []string{topics}, Key: decode.KeyCategory},
			[]string{"1 a pedidos-P 1", "2 b contas-P 1"},
		},
	} {
		empty(t, pool)
		r := do(t, pool, c.o)
		if diff := cmp.Diff(c.want, numbersOf(archived(t, pool))); diff != "" || r.Partial() {
			t.Errorf("%+v: %s%+v", c.o, diff, r)
		}
	}
	empty(t, pool)
	_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{topics}})
	if !errors.Is(err, number.ErrShared) || !strings.Contains(err.Error(), "P is in contas and in pedidos") ||
		len(archived(t, pool)) != 0 {
		t.Errorf("%v", err)
	}
	for range 2 { // a refused import does not make its category known
		_, err = importer.Import(t.Context(), pool, importer.Options{Files: []string{streams}, Category: "cont"})
		if !errors.Is(err, record.ErrUsage) ||
			!strings.Contains(err.Error(), `no event is of "cont"; there are events of pedido, conta`) {
			t.Errorf("a category that does not exist: %v", err)
		}
	}
	do(t, pool, importer.Options{Files: []string{topics}, Category: "contas"})
	if r := do(t, pool, importer.Options{Files: []string{streams}, Category: "contas"}); r.Imported != 0 || r.Partial() {
		t.Errorf("a quiet period of a known category: %+v", r)
	}
}

// TestKeys_WithoutCategories: an option that a format ignores is refused, not ignored.
func TestKeys_WithoutCategories(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for _, o := range []importer.Options{{Category: "pedido"}, {Key: decode.KeyID}, {Tenant: "a"}} {
		o.Files = []string{write(t, "day", event(1, "{}"))}
		if _, err := importer.Import(t.Context(), pool, o); !errors.Is(err, decode.ErrFormat) {
			t.Errorf("%+v: %v", o, err)
		}
	}
	if rows := archived(t, pool); len(rows) != 0 {
		t.Error(rows)
	}
}

// TestMessages_TopicUnknown: a connector's line may lack the topic. A name of the file is none, unless it is a
// connector's: the same events under another name would be others.
func TestMessages_TopicUnknown(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	line := `{"key":"P","offset":41,"timestamp":"2026-10-14T12:30:05Z","value":{"a":1}}`
	r := do(t, pool, importer.Options{Files: []string{write(t, "day.json", line)}})
	if r.Rejected[value.CodeMissing] != 1 || !strings.Contains(r.Rejects[0].Why.Error(), "TOPIC+PARTITION+OFFSET.json") {
		t.Errorf("%+v", r)
	}
	do(t, pool, importer.Options{Files: []string{write(t, "pedidos+0+41.json", line)}})
	if diff := cmp.Diff([]string{"42 pedidos-0-41 P 1"}, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
}

// TestMessages_SchemaRegistry: its serializers put five bytes before JSON, which kcat prints.
func TestMessages_SchemaRegistry(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const frame = `"\u0000\u0000\u0000\u0001A`
	json := strings.NewReplacer(`"payload":"`, `"payload":`+frame, `"key":"P"`, `"key":`+frame+`\"P\""`)
	avro := strings.NewReplacer(`"payload":"{}"`, `"payload":`+frame+`\u0002H"`)
	r := do(t, pool, importer.Options{Files: []string{write(t, "topic",
		json.Replace(kcat(0, 1, second*1000, "a", `{"a":1}`)), avro.Replace(kcat(0, 2, second*1000, "b", "{}")))}})
	if diff := cmp.Diff([]string{"2 a P 1"}, numbersOf(archived(t, pool))); diff != "" ||
		r.Rejected[value.CodeUnsupported] != 1 {
		t.Errorf("%s%+v", diff, r)
	}
}

// TestChanges_WithoutLogPosition: changes whose database names no position are in the order of their messages.
func TestChanges_WithoutLogPosition(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	change := func(n int) string {
		return strings.NewReplacer(`"lsn":`, `"connector":"sqlserver","serial":`, fmt.Sprint(second*1000+n),
			fmt.Sprint(second*1000)).Replace(outboxRow(n, "c"))
	}
	do(t, pool, importer.Options{Files: []string{write(t, "day", transports["kcat"](9, change(2)),
		transports["kcat"](8, change(1)))}})
	want := []string{"1 o-1 pedido-7 1", "2 o-2 pedido-7 2"}
	if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
}

// TestMessages: the topic's own names and a connector's envelope do not change the events.
func TestMessages(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const own = "2 pedidos-0-1 P 1"
	for payload, want := range map[string]string{
		`{"schema":{"type":"struct"},"payload":{"a":1}}`: own,
		`{"action":"C","a":1}`:                           own,
		`{"action":"I","a":1}`:                           own,
		`{"MessageId":"x","Message":"obrigado","a":1}`:   own,
		`{"op":"venda","source":"loja","a":1}`:           own,
		event(7, paid):                                   "7 ev-7 P-7 1",
	} {
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{write(t, "day", kcat(0, 1, second*1000, "", payload))}})
		rows := archived(t, pool)
		if got := numbersOf(rows); len(got) != 1 || got[0] != want || strings.Contains(rows[0], "schema") {
			t.Errorf("%s: %v %+v", payload, rows, r.Rejects)
		}
	}
	// A compacted topic may begin with nothing but messages without content.
	empty(t, pool)
	lines := slices.Repeat([]string{kcat(0, 1, second*1000, "", "null")}, 50)
	r := do(t, pool, importer.Options{Files: []string{write(t, "none", lines...)}})
	if r.Partial() || r.Ignored[decode.ErrTombstone.Error()] != 50 {
		t.Errorf("%+v", r)
	}
	r = do(t, pool, importer.Options{Files: []string{write(t, "late", append(lines, kcat(0, 99, second*1000, "", "{}"))...)}})
	if r.Partial() || r.Imported != 1 {
		t.Errorf("%+v", r)
	}
}
