package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/importer"
	mappings "reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/schema/pgtest"
)

// TestCells imports one row each: want is its payload and time, or a part of its reject or note.
func TestCells(t *testing.T) {
	pool := pgtest.New(t)
	const (
		columns = "[columns]\nid.from='id'\ntipo.value='t'\npedido_id.from='id'\nocorrido_em={from='at',zone='UTC'}\n[payload]\n"
		noon    = "2026-10-14 12:30"
		text    = `v={from='v'}`
		real    = `v={from='v',as='cents',currency='BRL'}`
		peso    = `v={from='v',as='cents',currency='COP'}`
	)
	for _, c := range []struct {
		row, field string
		dates      value.Dates
		earlier    string // the mapping that an earlier release has used: this, or another
		want, says string
	}{
		{row: noon + ",1500", field: peso, want: "150000"},
		{row: noon + ",1500.00", field: `v={from='v',as='cents',currency='idr'}`, want: "150000"},
		{row: noon + ",1.5", field: `v={from='v',as='cents',currency='IQD'}`, want: "1500"},
		{row: noon + ",1.5", field: `v={from='v',as='cents',currency='VES'}`, earlier: "other", want: "150"},
		{row: noon + ",1500", field: peso, earlier: "this", want: "1500", says: "read as whole units"},
		{row: noon + ",1500", field: peso, earlier: "other", says: `scale = "iso"`},
		{row: noon + ",1500", field: strings.Replace(peso, "}", ",scale='iso'}", 1), earlier: "other", want: "150000"},
		{row: noon + ",1500", field: strings.Replace(peso, "}", ",scale='earlier'}", 1), want: "1500"},
		{row: noon + ",19.9000", field: real, earlier: "other", want: "1990"},
		{row: noon + ",.50", field: real, want: "50"},
		{row: noon + ",-R$ .5", field: real, want: "-50"},
		{row: noon + ",", field: real, want: "null", says: "became null"},
		{row: noon + `,""`, field: real, want: "null"},
		{row: noon + `,""`, field: text, want: `""`},
		{row: noon + `,""`, field: text, earlier: "this", want: "null"},
		{row: noon + ",", field: text, want: "null"},
		{row: "10/14/26 12:30,1", field: real, dates: value.MonthFirst, want: "100"},
		{row: "14.10.26 12h30,1", field: real, dates: value.DayFirst, want: "100"},
		{row: "26/10/14 12:30,1", field: real, says: "--dates"},
		{row: "14-Oct-26 12:30,1", field: real, want: "100"},
		{row: "2026-10-14 12h30,1", field: real, want: "100"},
		{row: "46309.52,1", field: real, says: "serial date"},
		{row: "1791981000,1", field: real, says: `unit = "s"`},
	} {
		path := write(t, "m.toml", columns+c.field)
		m, err := mappings.Read(path)
		if err == nil {
			_, err = pool.Exec(t.Context(), `with earlier as (delete from mapeamento_anterior where nome <> $1)
				insert into mapeamento_anterior select $1 where $1 <> '' on conflict do nothing`,
				strings.Replace(c.earlier, "this", m.Name(), 1))
		}
		if err != nil {
			t.Fatal(err)
		}
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{write(t, "f.csv", "id,at,v", "e,"+c.row)}, Mapping: path, Dates: c.dates})
		var want []string
		if c.want != "" {
			want = []string{`1|e|t|e|1|{"v": ` + c.want + `}|2026-10-14T12:30:00+00:00`}
		}
		said := fmt.Sprint(r.Rejects, r.Notes)
		if got := archived(t, pool); fmt.Sprint(got) != fmt.Sprint(want) || !strings.Contains(said, c.says) {
			t.Errorf("%s with %s: %v, want %v; %s", c.row, c.field, got, want, said)
		}
	}

	empty(t, pool)
	file := write(t, "f.ndjson", `{"id":"e","n":1.0,"at":"`+noon+`"}`)
	o := importer.Options{Files: []string{file}, Mapping: write(t, "m.toml", columns+real)}
	if r := do(t, pool, o); !strings.Contains(fmt.Sprint(r.Rejects), "optional = true") {
		t.Errorf("%+v", r)
	}
	o.Mapping = write(t, "m.toml", strings.Replace(columns, "[payload]", "versao.from='n'\n[payload]", 1)+`v={from='v',optional=true}`)
	if r := do(t, pool, o); r.Imported != 1 {
		t.Errorf("%+v", r)
	}
}
