package importer_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func TestCSV(t *testing.T) {
	pool := pgtest.New(t)
	path := write(t, "day.csv",
		"\xef\xbb\xbfposicao,id,tipo,pedido_id,versao,payload,ocorrido_em",
		`1003,ev-1003,pedido.pago,P-77,2,"{""valorCentavos"":16990,""percentual"":5}",2026-10-14T12:45:00Z`,
		"1004,\"two\r\nlines, and \"\"quotes\"\"\",pedido.pago,P-78,1,\"{",
		` ""a"": 1 }",2026-10-14 12:45:00.5+00`,
		``,
		`1005,ev-1005,pedido.pago,P-79,1,5,"2026-10-14T12:45:00Z"`)
	r := do(t, pool, importer.Options{Files: []string{path}})
	want := []string{
		`1003|ev-1003|pedido.pago|P-77|2|{"percentual": 5, "valorCentavos": 16990}|2026-10-14T12:45:00+00:00`,
		"1004|two\r\nlines, and \"quotes\"|pedido.pago|P-78|1|{\"a\": 1}|2026-10-14T12:45:00.5+00:00",
		`1005|ev-1005|pedido.pago|P-79|1|5|2026-10-14T12:45:00+00:00`,
	}
	if diff := cmp.Diff(want, archived(t, pool)); diff != "" || r.Files[0].Format != "csv" {
		t.Error(diff, r)
	}
	if r := do(t, pool, importer.Options{Files: []string{path}}); r.Repeated != 3 {
		t.Errorf("%+v", r)
	}
}

func TestCSV_BrokenRecords(t *testing.T) {
	good := func(n string) string { return n + `,ev-` + n + `,t,P-` + n + `,1,"{}",2026-10-14T12:45:00Z` }
	cases := map[string]struct{ lines, code string }{
		"a quote left open":        {`2,ev-2,t,P-2,1,"{},2026-10-14T12:45:00Z`, value.CodeCSV},
		"a quote after a space":    {`2, "ev-2",t,P-2,1,{},2026-10-14T12:45:00Z`, value.CodeCSV},
		"quotes that are not two":  {`2,ev-2,t,P-2,1,"{"a":1}",2026-10-14T12:45:00Z`, value.CodeCSV},
		"a field too many":         {good("2") + ",5", value.CodeCSV},
		"a field too few":          {`2,ev-2,t,P-2,1,{}`, value.CodeCSV},
		"NUL":                      {"2,ev\x00-2,t,P-2,1,{},2026-10-14T12:45:00Z", value.CodeNUL},
		"NUL escape":               {`2,ev-2,t,P-2,1,"""\u0000""",2026-10-14T12:45:00Z`, value.CodeNUL},
		"not UTF-8":                {"2,ev\xff-2,t,P-2,1,{},2026-10-14T12:45:00Z", value.CodeUTF8},
		"no version":               {`2,ev-2,t,P-2,,{},2026-10-14T12:45:00Z`, value.CodeMissing},
		"position with a space":    {`2 0,ev-2,t,P-2,1,{},2026-10-14T12:45:00Z`, value.CodePosition},
		"a payload that is a text": {`2,ev-2,t,P-2,1,pago,2026-10-14T12:45:00Z`, value.CodeBadJSON},
		"infinity":                 {`2,ev-2,t,P-2,1,{},infinity`, value.CodeTime},
		"too long over lines": {
			`2,ev-2,t,P-2,1,"` + strings.Repeat(strings.Repeat("x", 1<<20)+"\n", 33),
			value.CodeCSV,
		},
	}
	header := "posicao,id,tipo,pedido_id,versao,payload,ocorrido_em"
	pool := pgtest.New(t)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			empty(t, pool)
			path := write(t, "day.csv", header, good("1"), c.lines, good("3"), good("4"))
			r := do(t, pool, importer.Options{Files: []string{path}, Encoding: "utf-8"})
			if r.Imported != 3 || r.Rejected[c.code] == 0 || r.Rejects[0].Line != 3 ||
				r.Rejects[0].Offset != int64(len(header)+len(good("1"))+2) {
				t.Errorf("%+v %+v", r.Rejected, r.Imported)
			}
		})
	}
	t.Run("the end is missing", func(t *testing.T) {
		empty(t, pool)
		path := write(t, "day.csv")
		if err := os.WriteFile(path, []byte(header+"\n"+good("1")+"\n2,ev-2,t,P-2,1"), 0o600); err != nil {
			t.Fatal(err)
		}
		r := do(t, pool, importer.Options{Files: []string{path}})
		if r.Imported != 1 || r.Rejected[value.CodeTruncated] != 1 {
			t.Errorf("%+v", r)
		}
	})
}

func TestCSV_Headers(t *testing.T) {
	pool := pgtest.New(t)
	row := `1,ev-1,t,P-1,1,{},2026-10-14T12:45:00Z`
	for _, header := range []string{
		"posicao,id,tipo,pedido_id,versao,payload", "posicao,id,tipo,pedido_id,versao,payload,ocorrido_em,loja",
		"posicao,id,id,pedido_id,versao,payload,ocorrido_em", `"posicao,id,tipo,pedido_id,versao,payload,ocorrido_em`,
	} {
		_, err := importer.Import(t.Context(), pool,
			importer.Options{Files: []string{write(t, "day.csv", header, row)}})
		if !errors.Is(err, decode.ErrFormat) || !errors.Is(err, record.ErrUsage) {
			t.Errorf("%s: %v", header, err)
		}
	}
	path := write(t, "day.csv", "loja,posicao,id,tipo,pedido_id,versao,payload,ocorrido_em", "7,"+row)
	if r := do(t, pool, importer.Options{Files: []string{path}, IgnoreExtras: true}); r.Imported != 1 {
		t.Errorf("%+v", r)
	}
	if r := do(t, pool, importer.Options{Files: []string{write(t, "empty.csv")}, Format: "csv"}); r.Read != 0 ||
		r.Partial() {
		t.Errorf("%+v", r)
	}
}

// TestDates: 01/02/2026 is ambiguous, and a person chooses the date.
func TestDates(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	path := write(t, "excel.csv", "posicao;id;tipo;pedido_id;versao;payload;ocorrido_em", "1;e;t;P;1;{};01/02/2026 9:30")
	for dates, want := range map[value.Dates]string{value.DayFirst: "2026-02-01", value.MonthFirst: "2026-01-02"} {
		empty(t, pool)
		do(t, pool, importer.Options{Files: []string{path}, Dates: dates, Zone: time.UTC})
		if rows := archived(t, pool); len(rows) != 1 || !strings.HasSuffix(rows[0], want+"T09:30:00+00:00") {
			t.Errorf("%s: %v", dates, rows)
		}
	}
	empty(t, pool)
	r := do(t, pool, importer.Options{Files: []string{path}})
	if r.Imported != 0 || len(r.Rejects) != 1 || !strings.Contains(r.Rejects[0].Reason, "--dates") {
		t.Errorf("%+v", r)
	}
}
