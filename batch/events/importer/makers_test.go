package importer_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/schema/pgtest"
)

// noon is 2026-10-14T12:00:00Z, in milliseconds.
const noon int64 = 1791979200000

func outboxOf(id, more string) string {
	return fmt.Sprintf(`{"id":%q,"aggregatetype":"o","aggregateid":"1","type":"t","payload":"{}"%s}`, id, more)
}

// committed is a change of PostgreSQL that committed some milliseconds after noon.
func committed(id string, lsn, after int64, more string) string {
	return fmt.Sprintf(`{"op":"c","source":{"connector":"postgresql","lsn":%d,"ts_ms":%d},"ts_ms":%d,"after":%s}`,
		lsn, noon+after, noon+60_000, outboxOf(id, more))
}

func onTopic(topic string, partition, offset int, headers, payload string) string {
	return fmt.Sprintf(`{"topic":%q,"partition":%d,"offset":%d,"tstype":"create","ts":%d,"key":"1","headers":{%s},`+
		`"payload":%q}`, topic, partition, offset, noon, headers, payload)
}

func wal2json(id, more string) string {
	return `{"action":"I",` + more + `"schema":"s","table":"t","columns":[{"name":"id","value":"` + id + `"},` +
		`{"name":"aggregateid","value":"o-1"},{"name":"type","value":"t"},{"name":"payload","value":"{}"}]}`
}

// makerCase is a file as its maker writes it.
type makerCase struct {
	name            string
	before, lines   []string // before is imported first, without options
	mapping         string
	by              number.By
	zone            *time.Location
	want, says      string // id, order, version and time of day of the archived events; a part of the report
	rejected, asked bool
}

func linesOf(all ...string) []string { return all }

func changeCases() []makerCase {
	const ba = "b o-1 1 12:00, a o-1 2 12:00"
	in := func(partition, offset int, change string) string { return onTopic("t", partition, offset, "", change) }
	maxwell := func(id, more string) string {
		return fmt.Sprintf(`{"database":"d","table":"t","type":"insert","ts":%d,"position":"m.000001:4",%s,"data":%s}`,
			noon/1000, more, outboxOf(id, ""))
	}
	b, a := committed("b", 200, 1, ""), committed("a", 100, 2, "")
	wall := linesOf(committed("a", 1, 0, fmt.Sprintf(`,"created_at":%d000`, noon-3*3600_000)))
	behind := time.FixedZone("", -3*3600)
	tied := linesOf(outboxOf("b", `,"created_at":"2026-10-14T12:00Z"`), outboxOf("a", `,"created_at":"2026-10-14T12:00Z"`))
	routed := linesOf(onTopic("outbox.event.o", 0, 0, `"id":7`, "{}"))
	return []makerCase{
		{name: "written first, committed last", lines: linesOf(b, a), want: ba},
		{name: "in two partitions", lines: linesOf(in(0, 0, a), in(1, 5, b)), want: ba},
		{name: "in one millisecond", lines: linesOf(in(0, 0, b), in(0, 1, committed("a", 100, 1, ""))), want: ba},
		{name: "one transaction", lines: linesOf(in(0, 0, committed("a", 201, 1, "")), in(1, 5, b)), want: ba},
		{name: "clock put back", lines: linesOf(b, committed("a", 300, 0, "")), want: ba},
		{name: "joined backwards", lines: linesOf(committed("a", 300, 2, ""), b), want: ba},
		{
			name: "archived in the order of lsn", before: linesOf(in(0, 0, a), in(0, 1, b)), lines: linesOf(b, a),
			want: "a o-1 1 12:00, b o-1 2 12:00",
		},
		{name: "wal2json", want: ba, lines: linesOf(
			wal2json("b", `"lsn":"0/200","timestamp":"2026-10-14 12:00:00.0001+00",`),
			wal2json("a", `"lsn":"0/100","timestamp":"2026-10-14 12:00:00.0002+00",`))},
		{name: "wal2json without times", lines: linesOf(wal2json("a", "")), says: "include-timestamp", rejected: true},
		{name: "wal2json by default", want: "a o 1 12:00", lines: linesOf(`{"change":[]}`,
			`{"change":[{"kind":"insert","table":"t","columnnames":["id","aggregateid","type","payload","created_at"],`+
				`"columnvalues":["a","o","t","{}","2026-10-14 09:00:00-03"]}]}`)},
		{name: "Maxwell's last row", lines: linesOf(maxwell("b", `"xoffset":1`), maxwell("a", `"commit":true`)), want: ba},
		{name: "wall time", lines: wall, zone: behind, want: "a o-1 1 12:00"},
		{name: "wall time without a zone", lines: wall, want: "a o-1 1 09:00", says: "--zone"},
		{name: "wall time, archived", before: wall, lines: wall, zone: behind, want: "a o-1 1 09:00"},
		{
			name: "an instant as a number", zone: behind, want: "a o-1 1 12:00",
			lines: linesOf(committed("a", 1, 0, fmt.Sprintf(`,"created_at":%d`, noon))),
		},
		{name: "old snapshot", lines: linesOf(committed("a", 1, -noon, "")), want: "a o-1 1 12:01", says: "snapshot"},
		{name: "tied rows", lines: tied, asked: true},
		{name: "tied rows, by file", lines: tied, by: number.ByFile, want: ba},
		{name: "router", lines: routed, rejected: true, says: `tipo = { value = "order.paid" }`},
		{name: "router, mapped", lines: routed, mapping: `tipo = { value = "order.paid" }`, want: "7 o-1 1 12:00"},
	}
}

func storeCases() []makerCase {
	const at = "2026-10-14T12:00:00Z"
	page := linesOf(`{"object":"list","data":[` + stripe("a", "o", int(noon/1000)+5) + "," +
		stripe("b", "o", int(noon/1000)) + "," + stripe("c", "o", int(noon/1000)) + `],"has_more":false}`)
	const cba = "c o 1 12:00, b o 2 12:00, a o 3 12:00"
	entry := func(id, in, minute string) string {
		return fmt.Sprintf(`{"eventId":%q,"eventType":"t","eventNumber":0,"data":"{}","streamId":"o-%[1]s",`+
			`"isLinkMetaData":%t,"positionStreamId":%q,"updated":"2026-10-14T12:%s:00Z"}`, id, in[0] == '$', in, minute)
	}
	const rails = "id,event_id,event_type,stream,position,data,created_at"
	listed := linesOf(onTopic("t", 0, 0, `"ce_id":["m"],"ce_type":["paid"]`, "{}"))
	marker := base64.StdEncoding.EncodeToString([]byte("NATS/1.0\r\nNats-Marker-Reason: MaxAge\r\n\r\n"))
	return []makerCase{
		{name: "Marten", want: "a o 1 12:00", says: "skipped event:1 tombstone:1", lines: linesOf(
			"seq_id,id,stream_id,version,type,data,is_skipped,timestamp",
			"1,a,o,1,t,{},f,"+at, "2,b,o,2,t,{},t,"+at, "3,c,x,3,tombstone,{},f,"+at)},
		{name: "Stripe", lines: page, asked: true},
		{name: "Stripe by time", lines: page, by: number.ByTime, want: cba},
		{name: "Stripe by file", lines: page, by: number.ByFile, want: cba},
		{
			name: "resolved links", before: linesOf(entry("a", "o-a", "00")), says: "link's time",
			lines: linesOf(entry("a", "$ce-o", "01"), entry("b", "$ce-o", "02"), entry("c", "paid-orders", "03")),
			want:  "a o-a 1 12:00, b o-b 1 12:02, c o-c 1 12:03",
		},
		{name: "Axon's large object", says: "lo_get", rejected: true, lines: linesOf(
			"global_index,event_identifier,aggregate_identifier,payload_type,sequence_number,payload,time_stamp",
			"1,a,o,t,0,24592,"+at)},
		{name: "Rails in bytea", lines: linesOf(rails, `1,a,t,o$1,0,\x7b7d,`+at), want: "a o$1 1 12:00"},
		{name: "Rails in YAML", lines: linesOf(rails, `1,a,t,o$1,0,\x2d2d2d0a,`+at), says: "is YAML", rejected: true},
		{name: "Rails without versions", lines: linesOf(rails, "1,a,t,o$1,,{},"+at), says: "row_number()", rejected: true},
		{name: "Shopify", want: "a 1 1 12:00", lines: linesOf(`{"headers":{"x-shopify-topic":"t","x-shopify-event-id":"a"},` +
			`"body":{"id":1,"total_price":"1.00","currency":"BRL","updated_at":"` + at + `"}}`)},
		{name: "Lambda", want: "a o 1 12:00", says: "replayed", lines: linesOf(`{"Records":[{"eventSource":"aws:sqs","body":` +
			quoted(`{"id":"a","replay-name":"r","detail-type":"t","detail":{"order_id":"o"},"time":"`+at+`"}`) + `}]}`)},
		{name: "NATS marker", want: "nats-1 o-1 1 12:00", says: "tombstone:1", lines: linesOf(
			`{"subject":"o.1.t","seq":1,"data":"e30=","time":"`+at+`"}`,
			`{"subject":"o.2.t","seq":2,"hdrs":"`+marker+`","time":"`+at+`"}`)},
		{name: "lists in headers", lines: listed, want: "m 1 1 12:00"},
		{name: "archived without them", before: linesOf(onTopic("t", 0, 0, "", "{}")), lines: listed, want: "t-0-0 1 1 12:00"},
		{name: "unsendable id", lines: linesOf(committed("a\nb", 1, 0, "")), want: "a\nb o-1 1 12:00", says: "key_digest"},
	}
}

// TestFormats_AsTheirMakersDefineThem: order, withdrawn events and zones. A second import changes nothing.
func TestFormats_AsTheirMakersDefineThem(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for _, c := range append(changeCases(), storeCases()...) {
		t.Run(c.name, func(t *testing.T) {
			if _, err := pool.Exec(t.Context(), "delete from evento_origem; delete from evento_arquivado"); err != nil {
				t.Fatal(err)
			}
			if c.before != nil {
				do(t, pool, importer.Options{Files: []string{write(t, "before", c.before...)}})
			}
			o := importer.Options{Files: []string{write(t, "events", c.lines...)}, OrderBy: c.by, Zone: c.zone}
			if c.mapping != "" {
				o.Mapping = write(t, "mapping.toml", "[columns]", c.mapping)
			}
			r, err := importer.Import(t.Context(), pool, o)
			if c.asked != errors.Is(err, number.ErrOrder) || !c.asked && err != nil {
				t.Fatal(err)
			}
			said := fmt.Sprint(r.Notes, r.Ignored, r.Rejects)
			if !strings.Contains(said, c.says) || c.rejected != (len(r.Rejects) > 0) {
				t.Errorf("the report says %s", said)
			}
			if c.want != "" && !testing.Short() {
				if r := do(t, pool, o); r.Imported != 0 || len(r.Rejects) > 0 {
					t.Errorf("again: %+v", r)
				}
			}
			var got string
			err = pool.QueryRow(t.Context(), `select coalesce(string_agg(concat_ws(' ', id, pedido_id, versao,
				to_char(ocorrido_em at time zone 'UTC', 'HH24:MI')), ', ' order by posicao), '') from evento_arquivado`).Scan(&got)
			if err != nil || got != c.want {
				t.Errorf("archived %q, %v; want %q", got, err, c.want)
			}
		})
	}
}
