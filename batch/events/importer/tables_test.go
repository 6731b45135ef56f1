package importer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/importer"
	mappings "reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/schema/pgtest"
)

const (
	orders        = "id;order;name;total;Created (UTC)\ne1;P-1;João;1599.50;03/10/2026 12:00\ne2;P-1;Zoé;5.5;14/10/2026 12:00\n"
	ordersMapping = `[columns]
id = { from = "id" }
tipo = { value = "paid" }
pedido_id = { from = "order" }
ocorrido_em = { from = "Created (UTC)", zone = "UTC" }
[payload]
name = { from = "name" }
cents = { from = "total", as = "cents", currency = "BRL" }
`
)

// TestTables_NoWrongHalf: a table is read right, or nothing of it is stored,
// and then the advised remedy reads it right.
func TestTables_NoWrongHalf(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	type edits []string
	type try struct {
		file, mapping edits
		o             importer.Options
	}
	page, mac, mixed := edits{"ã", "\xe3", "é", "\xe9"}, edits{"ã", "\x8b", "é", "\x8e"}, edits{"é", "\xe9"}
	dos := edits{"ã", "\xc6", "é", "\x82"}
	us, dayFirst := edits{"03/10", "10/03", "14/10", "10/14"}, edits{"zone", "day_first = true, zone"}
	reais, padded := edits{"1599.50", "R$ 1.599,50", "5.5", "5,5"}, edits{"e2;P-1", "e2;P-1 "}
	json := edits{orders, `{"id":"e1","order":"P-1","name":"Jo` + "\xe3" + `o","total":1599.5,"Created (UTC)":"03/10/2026 12:00"}
{"id":"e2","order":"P-1","name":"Zo\u00e9","total":5.5,"Created (UTC)":"14/10/2026 12:00"}`}
	windows := importer.Options{Encoding: "windows-1252"}
	run := func(c try) string {
		text := strings.NewReplacer(c.file...).Replace(orders)
		if c.o.Stdin = strings.NewReader(text); c.o.Files == nil {
			c.o.Files = []string{writeRaw(t, "orders", text)}
		}
		c.o.Mapping = mapping(t, strings.NewReplacer(c.mapping...).Replace(ordersMapping))
		r, err := importer.Import(t.Context(), pool, c.o)
		return fmt.Sprint(err, r.Rejects, r.Notes)
	}
	for _, c := range []struct {
		says   string
		first  try
		remedy *try
	}{
		{"line 2 is not UTF-8", try{file: page}, &try{file: page, o: windows}},
		{
			"of -: line 2 is not UTF-8",
			try{page, dayFirst, importer.Options{Files: []string{"-"}}},
			&try{page, dayFirst, importer.Options{Files: []string{"-"}, Encoding: "windows-1252"}},
		},
		{"were read month-first", try{file: us}, nil},
		{"is line 3", try{file: edits{"id;order", "Orders, October\n\nID; Órder", "1599.50", "1,599.50"}}, nil},
		{"day-first", try{file: edits{"id;order", "[id];[order]"}}, nil},
		{"macintosh", try{file: mac}, &try{file: mac, o: importer.Options{Encoding: "macintosh"}}},
		{"cp850", try{file: dos}, &try{file: dos, o: importer.Options{Encoding: "cp850"}}},
		{"line 3 is not UTF-8", try{file: mixed}, &try{}},
		{"waits for line 3", try{file: mixed, o: importer.Options{Encoding: "utf-8", Dates: value.DayFirst}}, &try{}},
		{"--encoding windows-1252", try{file: json}, &try{file: json, o: windows}},
		{"name utf-8, or a code page", try{o: importer.Options{Encoding: "ansi"}}, &try{file: page, o: windows}},
		{"is valid UTF-8, and windows-1252 would make", try{o: windows}, &try{}},
		{"use --dates month-first", try{file: us, mapping: dayFirst}, &try{file: us, o: importer.Options{Dates: value.MonthFirst}}},
		{"contradicts day_first", try{us, dayFirst, importer.Options{Dates: value.MonthFirst}}, &try{file: us}},
		{"contradicts zone", try{o: importer.Options{Zone: time.FixedZone("west", -3600)}}, &try{}},
		{"in one order", try{file: edits{"03/10", "10/13"}}, &try{}},
		{"decimal_comma = true", try{file: reais}, &try{file: reais, mapping: edits{"as =", "decimal_comma = true, as ="}}},
		{"is not in BRL", try{file: edits{"1599.50", "€1599.50"}}, &try{}},
		{"trim = true", try{file: padded}, &try{file: padded, mapping: edits{"[columns]", "trim = true\n[columns]"}}},
		{"a spreadsheet has rounded", try{file: edits{"P-1", "1,23457E+15"}}, &try{}},
		{"waits for line 2", try{file: edits{"João", "Jo;ão"}}, &try{}},
		{"reads order, which the file lacks; it has id, no", try{file: edits{"order", "no"}}, &try{}},
		{`may be column "Order" or "ORDER"`, try{file: edits{"order;name", "Order;ORDER"}}, &try{
			file: edits{"order;name", "Order;ORDER"}, mapping: edits{`"order"`, `"Order"`, `"name"`, `"ORDER"`},
		}},
	} {
		empty(t, pool)
		said := run(c.first)
		if !strings.Contains(said, c.says) {
			t.Errorf("%s: it says %s", c.says, said)
		}
		if c.remedy != nil {
			if rows := archived(t, pool); len(rows) > 0 {
				t.Errorf("%s: stored %v", c.says, rows)
			}
			said = run(*c.remedy)
		}
		if diff := cmp.Diff([]string{
			`1|e1|paid|P-1|1|{"name": "João", "cents": 159950}|2026-10-03T12:00:00+00:00`,
			`2|e2|paid|P-1|2|{"name": "Zoé", "cents": 550}|2026-10-14T12:00:00+00:00`,
		}, archived(t, pool)); diff != "" {
			t.Errorf("%s: %s\n%s", c.says, said, diff)
		}
	}

	// A rejected row holds neither other orders nor archived events.
	run(try{
		file:    edits{"e2;", "e3;P-1;A;x;13/10/2026 12:00\ne4;P-1 ;TV 50\";1;13/10/2026 12:00\ne2;"},
		mapping: edits{"[columns]", "trim = false\n[columns]"},
	})
	// An event before archived ones follows them only as advised.
	late := try{file: edits{"e1;", "e0;"}, mapping: dayFirst, o: importer.Options{OrderBy: number.ByFile}}
	if said := run(late); !strings.Contains(said, "import it without them, with --order-by file") {
		t.Error(said)
	}
	late.file = append(late.file, orders[strings.Index(orders, "e2;"):], "")
	run(late)
	if diff := cmp.Diff([]string{"1 e1 P-1 1", "2 e2 P-1 2", "3 e4 P-1  1", "4 e0 P-1 3"}, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
}

// TestTables_Long: the evidence may come after the first batch, and hopeless files are given up.
func TestTables_Long(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	var b strings.Builder
	b.WriteString("Posição;ID;Tipo;Pedido ID;Versão;Payload;Ocorrido em\n")
	for n := 1; n <= 3100; n++ {
		fmt.Fprintf(&b, "%d;e%[1]d;t;P;%[1]d;{};10/03/2026 12:00\n", n)
	}
	swapped := b.String() + "9000;e;t;Q;1;{};10/14/2026 12:00\n"
	for _, c := range [][2]string{
		{writeRaw(t, "a", swapped), "month-first"},
		{"-", "month-first"},
		{writeRaw(t, "b", gzipped(t, b.String()+"9000;Jo\xe3o\n")), "line 3102 is not"},
	} {
		r, err := importer.Import(t.Context(), pool, importer.Options{
			Files: c[:1], Dates: value.DayFirst, Zone: time.UTC, Stdin: strings.NewReader(swapped),
		})
		if err == nil || !strings.Contains(err.Error(), c[1]) || r.Imported > 0 {
			t.Errorf("%s: %d imported, %v", c[0], r.Imported, err)
		}
	}
	for format, text := range map[string]string{"ndjson": orders, "csv": event(1, paid)} {
		_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{write(t, "other", text)}, Format: format})
		if err == nil || !strings.Contains(err.Error(), "leave out --format") {
			t.Error(format, err)
		}
	}
	o := importer.Options{Files: []string{write(t, "bad", strings.Repeat("{x\n", 10_000), event(1, paid))}, DryRun: true}
	if _, err := importer.Import(t.Context(), pool, o); err == nil || !strings.Contains(err.Error(), "--rejects FILE reads on); line 1:") {
		t.Error(err)
	}
	o.Rejects = o.Files[0] + ".rejects"
	if r := do(t, pool, o); r.Imported != 1 || r.RejectedTotal() != 10_000 {
		t.Error(r.Imported, r.Rejected)
	}
}

// TestMapping_Advised: the mappings that an import proposes or names do what it says.
func TestMapping_Advised(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for text, payload := range map[string]string{
		"posicao;id;tipo;pedido_id;versao;valor;percentual;ocorrido_em\n1;x;t;P;1;1.599,00;5,5;14/10/2026 12:30":   `{"percentual": 5.5, "valorCentavos": 159900}`,
		"Event ID,Type,Order #,Total (net),Buyer's no.,Created (UTC)\nx,t,P,\"$1,599.50\",007,10/14/2026 12:30 PM": `{"buyer_s_no": "007", "total_net_cents": 159950}`,
	} {
		empty(t, pool)
		o := importer.Options{Files: []string{write(t, "sheet.csv", text)}}
		var unknown *formats.UnknownError
		if _, err := importer.Import(t.Context(), pool, o); !errors.As(err, &unknown) {
			t.Fatal(err)
		}
		proposed := mappings.Propose(unknown.Events).TOML()
		o.Mapping = mapping(t, proposed)
		r := do(t, pool, o)
		if diff := cmp.Diff([]string{"1|x|t|P|1|" + payload + "|2026-10-14T12:30:00+00:00"}, archived(t, pool)); diff != "" {
			t.Error(diff, proposed, r.Rejects)
		}
	}
	const cloud = `{"specversion":"1.0","id":"a","source":"s","type":"t","data":{"version":3}`
	for _, line := range []string{
		kcat(0, 1, second*1000, "a", `{"version":3}`), cloud + `,"subject":"P","time":"2026-10-14T12:30:00Z"}`,
	} {
		empty(t, pool)
		o := importer.Options{Files: []string{write(t, "topic", line)}, DryRun: true}
		for note := range do(t, pool, o).Notes {
			_, advised, _ := strings.Cut(note, "a mapping with ")
			o.Mapping = mapping(t, advised)
		}
		if r := do(t, pool, o); len(r.Samples) != 1 || r.Samples[0].Version != 3 || len(r.Notes) > 0 {
			t.Errorf("%s: %+v", line, r)
		}
	}
	padded := write(t, "padded", cloud+`,"subject":"P ","time":"2026-10-14T12:30:00Z"}`)
	if r := do(t, pool, importer.Options{Files: []string{padded}, Mapping: mapping(t, "trim = true")}); r.Samples[0].OrderID != "P" {
		t.Error(r.Samples)
	}
	r := do(t, pool, importer.Options{
		Files: []string{write(t, "timeless", cloud+"}")}, Mapping: mapping(t, `columns.pedido_id = { from = "id" }`),
	})
	if r.Rejected[value.CodeTime] != 1 {
		t.Errorf("the subject is mapped, and the time is missing: %v", r.Rejects)
	}
}
