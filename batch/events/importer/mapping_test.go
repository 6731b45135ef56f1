package importer_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/importer"
	mappings "reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func mapping(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "map.toml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const mapped = `
[columns]
posicao     = { from = "log.position", add = 1 }
id          = { from = "id" }
tipo        = { from = "type", translate = { OrderPaid = "pedido.pago" } }
pedido_id   = { from = "stream\\.name", cut_after = "-" }
versao      = { from = "version" }
ocorrido_em = { from = "time", zone = "America/Sao_Paulo" }
`

func TestMapping(t *testing.T) {
	pool := pgtest.New(t)
	line := func(position int, total, currency, rate string) string {
		return fmt.Sprintf(`{"log":{"position":%d},"id":%d,"type":"OrderPaid","stream.name":"order-P-%d","version":"1","time":"2026-10-14 09:30:05","total":%s,"currency":%s,"rate":%s}`,
			position, position, position, total, currency, rate)
	}
	path := write(t, "day",
		"["+line(0, `"1.599,90"`, `"BRL"`, `"1,15 %"`)+","+line(1, `1599`, `"JPY"`, `5`)+"]",
		line(2, `"-0,5"`, `"KWD"`, `"0"`),
		line(3, `"159.90"`, `"BRL"`, `5`), // a point groups thousands
		line(4, `"159,901"`, `"BRL"`, `5`),
		line(5, `"1"`, `"??"`, `5`))
	m := mapping(t, "events = \"nothing\"\n"+mapped+`
[payload]
valorCentavos = { from = "total", as = "cents", currency_from = "currency", decimal_comma = true }
percentual    = { from = "rate", as = "percent", decimal_comma = true }
fracao        = { from = "rate", as = "fraction", decimal_comma = true }
`)
	m2 := mapping(t, mapped+`payload = { from = "total" }`)
	if r := do(t, pool, importer.Options{Files: []string{path}, Mapping: m2, DryRun: true}); r.Imported != 6 {
		t.Errorf("%+v", r)
	}
	r := do(t, pool, importer.Options{Files: []string{path}, Mapping: m})
	want := []string{
		`2|1|pedido.pago|P-1|1|{"fracao": 500, "percentual": 5, "valorCentavos": 1599}|2026-10-14T12:30:05+00:00`,
		`3|2|pedido.pago|P-2|1|{"fracao": 0, "percentual": 0, "valorCentavos": -500}|2026-10-14T12:30:05+00:00`,
	}
	if diff := cmp.Diff(want, archived(t, pool)); diff != "" || r.Rejected[value.CodeNumber] != 4 ||
		!strings.HasPrefix(r.Files[0].Format, "mapping ") {
		t.Errorf("%s%+v", diff, r)
	}
}

func TestMapping_Refused(t *testing.T) {
	pool := pgtest.New(t)
	path := write(t, "day", event(1, paid))
	for name, text := range map[string]string{
		"no TOML":                "columns",
		"nothing":                "",
		"a program and its file": "program = \".\"\nprogram_file = \"x\"",
		"a broken program":       "program = \".a |\"",
		"an impure program":      "program = \"now\"",
		"half of what it gives":  "program = \".\"\n[columns]\nid = { from = \"id\" }",
		"columns of its own":     mapped,
		"an unknown key":         mapped + `payload = { from = "a", run = "rm" }`,
		"a modifier":             mapped + `payload = { from = "a.@reverse" }`,
		"a query":                mapped + `payload = { from = "a.#(b==1)" }`,
		"an unknown column":      mapped + "payload = { from = \"a\" }\nvalor = { from = \"b\" }",
		"a key of another":       mapped + `payload = { from = "a", add = 1 }`,
		"a decoding":             mapped + `payload = { from = "a", decode = "eval" }`,
		"two payloads":           mapped + "payload = { from = \"a\" }\n[payload]\na = { from = \"b\" }",
		"cents of no currency":   mapped + "[payload]\na = { from = \"b\", as = \"cents\" }",
		"an unknown currency":    mapped + "[payload]\na = { from = \"b\", as = \"cents\", currency = \"XXY\" }",
		"an unknown conversion":  mapped + "[payload]\na = { from = \"b\", as = \"sum\" }",
		"a zone":                 strings.Replace(mapped, "America/Sao_Paulo", "Lua", 1) + `payload = { from = "a" }`,
		"a file that is missing": "missing",
	} {
		m := mapping(t, text)
		if text == "missing" {
			m += "x"
		}
		if _, err := importer.Import(t.Context(), pool,
			importer.Options{Files: []string{path}, Mapping: m}); !errors.Is(err, record.ErrUsage) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestMapping_Over: columns by path over formats that are known, positions and versions that are derived, JSON inside
// of texts, and programs.
func TestMapping_Over(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	message := func(n int, payload string) string { return kcat(n%2, n, second*1000+n, fmt.Sprint("m", n), payload) }
	topic := write(t, "topic",
		message(1, `{"o":"A","v":"7","t":"2026-10-14T12:00:00Z","d":{"a":1}}`),
		message(2, `{"o":"B","v":"8","t":"2026-10-14T12:00:01Z","d":{"a":2}}`))
	table := write(t, "table.csv", "when;who;what;body",
		`14/10/2026 09:30;A;paid;"{""a"":1}"`, `14/10/2026 9:31:05;A;paid;"{""a"":2}"`)
	for name, c := range map[string]struct {
		file, text string
		want       []string
	}{
		"order, version, time and payload over kcat": {
			topic, "[columns]\npedido_id={from='o'}\nversao={from='v'}\nocorrido_em={from='t'}\npayload={from='d'}",
			[]string{
				`1|m1|pedidos|A|7|{"a": 1}|2026-10-14T12:00:00+00:00`,
				`2|m2|pedidos|B|8|{"a": 2}|2026-10-14T12:00:01+00:00`,
			},
		},
		"all of a message, through its text": {
			topic, "[columns]\nid={from='offset'}\ntipo={from='topic'}\npedido_id={from='payload.o'}\n" +
				"posicao={order='offset',log='partition'}\nocorrido_em={from='payload.t'}\npayload={from='payload.d'}",
			[]string{
				`1|1|pedidos|A|1|{"a": 1}|2026-10-14T12:00:00+00:00`,
				`2|2|pedidos|B|1|{"a": 2}|2026-10-14T12:00:01+00:00`,
			},
		},
		"a table with the day first": {
			table, "[columns]\nid={from='when'}\ntipo={from='what'}\npedido_id={from='who'}\n" +
				"ocorrido_em={from='when',day_first=true,zone='America/Sao_Paulo'}\npayload={from='body'}",
			[]string{
				`1|14/10/2026 09:30|paid|A|1|{"a": 1}|2026-10-14T12:30:00+00:00`,
				`2|14/10/2026 9:31:05|paid|A|2|{"a": 2}|2026-10-14T12:31:05+00:00`,
			},
		},
		"a program that makes two events of one, and none of another": {
			topic, `program = '''.payload | fromjson | select(.o == "A") | . as $p | (1, 2) |
				{id: "p\(.)", tipo: "t", pedido_id: $p.o, versao: ., payload: $p.d, ocorrido_em: $p.t}'''`,
			[]string{`1|p1|t|A|1|{"a": 1}|2026-10-14T12:00:00+00:00`, `2|p2|t|A|2|{"a": 1}|2026-10-14T12:00:00+00:00`},
		},
	} {
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{c.file}, Mapping: mapping(t, c.text)})
		if diff := cmp.Diff(c.want, archived(t, pool)); diff != "" || r.Partial() {
			t.Errorf("%s: %s%+v", name, diff, r)
		}
	}
}

// TestMapping_ChangesOfATable: changes of a table that is no outbox need a mapping, which Debezium's own marks do not
// escape: an update and a delete are no events, in a topic or alone.
func TestMapping_ChangesOfATable(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	change := func(n int, op string) string {
		row := fmt.Sprintf(`{"event_id":"r%d","order_id":"P","event_type":"paid","body":{"a":%d},"occurred_at":"2026-10-14T12:00:0%dZ"}`, n, n, n)
		if op == "d" {
			row = "null"
		}
		return fmt.Sprintf(`{"before":null,"after":%s,"source":{"lsn":%d,"ts_ms":1},"op":%q}`, row, n, op)
	}
	changes := []string{change(1, "c"), change(2, "c"), change(1, "u"), change(1, "d")}
	var messages []string
	for i, c := range changes {
		messages = append(messages, kcat(0, i, second*1000+i, fmt.Sprint("h", i), c))
	}
	messages = append(messages, strings.Replace(kcat(0, 9, second*1000, "h9", ""), `"payload":""`, `"payload":null`, 1))
	for _, path := range []string{write(t, "changes", changes...), write(t, "topic", messages...)} {
		empty(t, pool)
		_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{path}})
		var unknown *formats.UnknownError
		if !errors.As(err, &unknown) || !strings.Contains(err.Error(), "no outbox") {
			t.Fatal(err)
		}
		p := mappings.Propose(unknown.Events)
		if len(p.Missing()) > 0 {
			t.Fatal(p.TOML())
		}
		r := do(t, pool, importer.Options{Files: []string{path}, Mapping: mapping(t, p.TOML())})
		if diff := cmp.Diff([]string{"1 r1 P 1", "2 r2 P 2"}, numbersOf(archived(t, pool))); diff != "" || r.Partial() {
			t.Errorf("%s%+v\n%s", diff, r, p.TOML())
		}
	}
}

// TestMapping_KeepsTheOriginal beside a payload that the import made.
func TestMapping_KeepsTheOriginal(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	line := `{"id":"a","t":"x","o":"P","at":"2026-10-14T12:00:00Z","total":"1,50"}`
	m := mapping(t, "[columns]\nid={from='id'}\ntipo={from='t'}\npedido_id={from='o'}\nocorrido_em={from='at'}\n"+
		"[payload]\ncents={from='total',as='cents',currency='BRL',decimal_comma=true}")
	path := write(t, "day", line)
	do(t, pool, importer.Options{Files: []string{path}, Mapping: m})
	if r := do(t, pool, importer.Options{Files: []string{path}, Mapping: m}); r.Repeated != 1 {
		t.Errorf("%+v", r)
	}
	do(t, pool, importer.Options{Files: []string{write(t, "native", event(9, paid))}})
	var payload string
	var same, none bool
	err := pool.QueryRow(t.Context(), `select payload::text, original = $1::text::jsonb,
		(select original is null from evento_arquivado where posicao = 9)
		from evento_arquivado where id = 'a'`, line).Scan(&payload, &same, &none)
	if err != nil || payload != `{"cents": 150}` || !same || !none {
		t.Errorf("%s %v %v %v", payload, same, none, err)
	}
}
