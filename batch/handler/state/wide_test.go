package state_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/pgtest"
)

// shelf is a table with what its rows may hold.
type shelf struct {
	create string
	table  replay.Table
	keys   []string
	values map[string]*rapid.Generator[string] // of each column, as JSON
}

func orNull(values ...string) *rapid.Generator[string] {
	return rapid.SampledFrom(append(values, "null"))
}

var shelves = map[string]shelf{
	"one integer": {
		table: *commission.New(commission.Options{}).State(), keys: []string{"P-1", "P-2", "a b", "ç"},
		values: map[string]*rapid.Generator[string]{"valor_centavos": rapid.SampledFrom([]string{
			"1", "2",
			"-9223372036854775808",
		})},
	},
	// Names that SQL has to quote, and those that the statements use themselves.
	"every type": {
		create: `create table "Pedido" (id uuid primary key, "Versão" bigint not null, antes text not null, versao varchar(5), depois numeric(12,2),
			itens smallint, n integer, saldo bigint, pago boolean, dia date, "entregue em" timestamptz, dono uuid,
				extra jsonb, livre numeric,
			mudado timestamptz not null)`,
		table: replay.Table{
			Name: `"Pedido"`, Key: "id", Version: "Versão", Touched: "mudado", Measure: "depois",
			Columns: []replay.Column{
				{Name: "antes"},
				{Name: "versao"},
				{Name: "depois"},
				{Name: "itens"},
				{Name: "n"},
				{Name: "saldo"},
				{Name: "pago"},
				{Name: "dia"},
				{Name: "entregue em"},
				{Name: "dono"},
				{Name: "extra"},
				{Name: "livre"},
			},
		},
		keys: []string{
			"00000000-0000-0000-0000-000000000001", "00000000-0000-0000-0000-00000000000a",
			"ffffffff-0000-0000-0000-000000000000",
		},
		values: map[string]*rapid.Generator[string]{
			"antes":  rapid.SampledFrom([]string{`""`, `"a'b\"\\"`, `"null"`, `"é\n"`}),
			"versao": orNull(`"12345"`, `"ççççç"`),
			"depois": orNull(`12.30`, `"12.3"`, `-9999999999.99`, `1e2`), "itens": orNull("32767", "1.0"),
			"n":     orNull("-2147483648"),
			"saldo": orNull("9223372036854775807", `"9007199254740993"`), "pago": orNull("true", "false"),
			"dia": orNull(`"2026-02-28"`, `"0001-01-01"`),
			"entregue em": orNull(`"2026-10-14T12:30:05.123456-03:00"`, `"2026-10-14T15:30:05.123456Z"`,
				`"9999-12-31T23:59:59Z"`),
			"dono":  orNull(`"FFFFFFFF-0000-0000-0000-000000000000"`),
			"extra": orNull(`{"a":[1,null,"x"]}`, `[]`, `"x"`, `0`),
			"livre": orNull("0.1", "1e100", "123456789012345678901234567890.5"),
		},
	},
	"types as teams have them": {
		create: `create type app."Fase" as enum ('nova', 'paga', 'a''b'); create domain app.fase as app."Fase";
			create domain app.preco as numeric(8,2) not null; create domain app.id as varchar(9);
			create table app.pedido (id app.id primary key, v integer not null, fase app."Fase", outra app.fase,
				preco app.preco, em timestamp(3), com timestamptz(0), hora time, peso real, taxa float8, uf char(3),
				extra json, marcas text[], fases app."Fase"[], mudado timestamp)`,
		table: replay.Table{
			Name: "app.pedido", Key: "id", KeyPrefix: "é'-", Version: "v", Touched: "mudado", Measure: "preco",
			Columns: named("fase", "outra", "preco", "em", "com", "hora", "peso", "taxa", "uf", "extra", "marcas", "fases"),
		},
		keys: []string{"é'-a", "é'-007", "é'-7"},
		values: map[string]*rapid.Generator[string]{
			"fase": orNull(`"nova"`, `"a'b"`), "outra": orNull(`"paga"`), "preco": rapid.SampledFrom([]string{"1.5", "2"}),
			"em":  orNull(`"2026-10-14T12:30:05.1235"`, `"2026-10-14 12:30:05"`, `"2026-10-14T09:30:05-03:00"`),
			"com": orNull(`"2026-10-14T12:30:05.5Z"`), "hora": orNull(`"12:30"`, `"23:59:59.999999"`),
			"peso": orNull("0.1", "1e20"), "taxa": orNull("0.30000000000000004", "-1e-300"), "uf": orNull(`"SP"`, `"SP "`, `""`),
			"extra": orNull(`{"b":1, "a":[]}`, `"x"`), "marcas": orNull(`[]`, `["a",null,"{,}"]`, `["b","a"]`),
			"fases": orNull(`["paga","nova"]`),
		},
	},
	// One list has a key and the team's own columns; the other has neither, and its table has partitions.
	"children": {
		create: `create type app.tom as enum ('claro', 'escuro');
			create table app.pedido (id bigint primary key, v bigint not null, total bigint not null, nota text default 'x');
			create table app.linha (n bigint generated always as identity, chave integer not null references app.pedido,
				linha text not null, item numeric(6,2), e app.tom, resto text default md5(random()::text),
				unique (chave, linha));
			create table app."Marca" (pedido bigint references app.pedido on delete cascade, nome text, em timestamp(0))
				partition by hash (nome);
			create table app.m0 partition of app."Marca" for values with (modulus 2, remainder 0);
			create table app.m1 partition of app."Marca" for values with (modulus 2, remainder 1)`,
		table: replay.Table{
			Name: "app.pedido", Key: "id", KeyPrefix: "order-", Version: "v", Columns: named("total"), Measure: "total",
			Children: []replay.Child{
				{Name: "lines", Table: "app.linha", Parent: "chave", Key: []string{"linha"}, Columns: named("linha", "item", "e")},
				{Name: "a'b", Table: `app."Marca"`, Parent: "pedido", Columns: named("nome", "em")},
			},
		},
		keys: []string{"order-7", "order-010", "order-0"},
		values: map[string]*rapid.Generator[string]{
			"total": rapid.SampledFrom([]string{"1", "2"}), "linha": rapid.SampledFrom([]string{`"a"`, `"B"`, `"é"`}),
			"item": orNull("1.5", `"1.50"`, "10"), "e": orNull(`"claro"`), "nome": orNull(`"x"`, `"y"`, `"z"`),
			"em": orNull(`"2026-10-14T12:30:05.4Z"`),
		},
	},
	"tables named like parts of the statements": {
		create: `create table nossas (id bigint primary key, v bigint not null, total bigint not null, nota text default 'x');
			create table pais (pedido bigint references nossas, nome text not null);
			create table n (pedido bigint references nossas, total bigint)`,
		table: replay.Table{
			Name: "nossas", Key: "id", Version: "v", Columns: named("total"),
			Children: []replay.Child{
				{Name: "lands", Table: "pais", Parent: "pedido", Key: []string{"nome"}, Columns: named("nome")},
				{Name: "parts", Table: "n", Parent: "pedido", Columns: named("total")},
			},
		},
		keys: []string{"1", "2", "3"},
		values: map[string]*rapid.Generator[string]{
			"total": rapid.SampledFrom([]string{"1", "2"}), "nome": rapid.SampledFrom([]string{`"x"`, `"y"`, `"z"`}),
		},
	},
	// The uuid holds the separator, and so may the last column.
	"a key of three columns": {
		create: `create table app.pedido (dono uuid, loja smallint, id text collate "C", v bigint not null,
				total bigint not null, nota text default 'x', primary key (id, dono, loja));
			create table app.linha (n serial, dono uuid, loja bigint, pedido varchar(9), linha text not null,
				item integer, foreign key (pedido, dono, loja) references app.pedido)`,
		table: replay.Table{
			Name: "app.pedido", KeyColumns: []string{"dono", "loja", "id"}, KeySeparator: "-", KeyPrefix: "o:",
			Version: "v", Columns: named("total"),
			Children: []replay.Child{{
				Name: "lines", Table: "app.linha", ParentColumns: []string{"dono", "loja", "pedido"},
				Key: []string{"linha"}, Columns: named("linha", "item"),
			}},
		},
		keys: []string{
			"o:00000000-0000-0000-0000-000000000001-1-a", "o:00000000-0000-0000-0000-000000000001-2-a",
			"o:00000000-0000-0000-0000-000000000002-1-a", "o:00000000-0000-0000-0000-000000000001-1-a-ç",
		},
		values: map[string]*rapid.Generator[string]{
			"total": rapid.SampledFrom([]string{"1", "2"}), "linha": rapid.SampledFrom([]string{`"a"`, `"B"`}),
			"item": orNull("1", "2"),
		},
	},
	"a uuid between two texts": {
		create: `create table app.saldo (a text, b uuid, c text, v bigint not null, n bigint not null, unique (a, b, c))`,
		table: replay.Table{
			Name: "app.saldo", KeyColumns: []string{"a", "b", "c"}, Version: "v", Columns: named("n"),
		},
		keys:   []string{"x/00000000-0000-0000-0000-000000000001/y", "x/00000000-0000-0000-0000-000000000001/y/z"},
		values: map[string]*rapid.Generator[string]{"n": rapid.SampledFrom([]string{"0", "5"})},
	},
	"tenants": {
		create: `create table app.saldo (dono text, id bigint, v bigint not null, n bigint not null, unique (dono, id))`,
		table: replay.Table{
			Name: "app.saldo", KeyColumns: []string{"dono", "id"}, Version: "v", Columns: named("n"),
		},
		keys:   []string{"a/1", "a/11", "a1/1", "ç '/-1"},
		values: map[string]*rapid.Generator[string]{"n": rapid.SampledFrom([]string{"0", "5"})},
	},
	"rows that are updated, not upserted": {
		create: `create table app.saldo (dono text, id bigint, v bigint not null, n bigint not null,
			limite bigint default 9 check (n < limite), primary key (dono, id), unique (dono, id, n))`,
		table: replay.Table{
			Name: "app.saldo", KeyColumns: []string{"dono", "id"}, Version: "v", Columns: named("n"),
		},
		keys:   []string{"a/1", "a/2", "b/1"},
		values: map[string]*rapid.Generator[string]{"n": rapid.SampledFrom([]string{"0", "5"})},
	},
	"a number as key": {
		create: `create table app.estoque (produto integer primary key, v bigint not null, quantidade integer not null)`,
		table: replay.Table{
			Name: "app.estoque", Key: "produto", Version: "v",
			Columns: []replay.Column{{Name: "quantidade", Source: "estoque.quantidade"}}, Measure: "quantidade",
		},
		keys:   []string{"7", "10", "-3", "2000000000"},
		values: map[string]*rapid.Generator[string]{"quantidade": rapid.SampledFrom([]string{"0", "5", "-5"})},
	},
}

func named(names ...string) (columns []replay.Column) {
	for _, name := range names {
		columns = append(columns, replay.Column{Name: name})
	}
	return columns
}

// draw is a state that the handler of a shelf may give.
func (s shelf) draw(rt *rapid.T) any {
	members := s.members(rt, s.table.Columns)
	for _, child := range s.table.Children {
		var items []string
		seen := map[string]bool{}
		for range rapid.IntRange(0, 4).Draw(rt, "items") {
			item := s.members(rt, child.Columns)
			if !seen[item[0]] || child.Key == nil {
				items, seen[item[0]] = append(items, "{"+strings.Join(item, ",")+"}"), true
			}
		}
		members = append(members, fmt.Sprintf("%q:[%s]", child.Name, strings.Join(items, ",")))
	}
	return json.RawMessage("{" + strings.Join(members, ",") + "}")
}

func (s shelf) members(rt *rapid.T, columns []replay.Column) (members []string) {
	for _, c := range columns {
		member := fmt.Sprintf("%q:%s", c.Name, s.values[c.Name].Draw(rt, c.Name))
		if outer, inner, nested := strings.Cut(c.Source, "."); nested {
			member = fmt.Sprintf("%q:{%q:%s}", outer, inner, s.values[c.Name].Draw(rt, c.Name))
		}
		members = append(members, member)
	}
	return members
}

type said struct {
	key     string
	version int64
	integer int64
	values  string
}

func (s shelf) say(rt *rapid.T, t *state.Table) said {
	one := said{key: rapid.SampledFrom(s.keys).Draw(rt, "key"), version: rapid.Int64Range(1, 5).Draw(rt, "version")}
	var err error
	if one.integer, one.values, err = t.Encode(s.draw(rt)); err != nil {
		rt.Fatal(err)
	}
	if err := t.CheckKey(one.key); err != nil {
		rt.Fatal(err)
	}
	return one
}

// given are the arguments of statements that take keys, values and versions.
func given(t *state.Table, list []said) []any {
	var keys, values []string
	var integers, versions []int64
	for _, one := range list {
		keys, values, integers, versions = append(keys, one.key), append(values, one.values),
			append(integers, one.integer), append(versions, one.version)
	}
	if t.Integer() {
		return []any{keys, integers, versions}
	}
	return []any{keys, values, versions}
}

// TestP7_AnyTable: for any table and events, the newest version of each key is kept, a simulation's diff equals the
// changes of an apply, and a revert restores the table.
func TestP7_AnyTable(t *testing.T) {
	t.Parallel()
	for name, s := range shelves {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pool := pgtest.New(t)
			exec(t, pool, `create schema app`)
			if s.create != "" {
				exec(t, pool, s.create)
			}
			table, err := state.Read(t.Context(), pool, "h", s.table)
			if err != nil {
				t.Fatal(err)
			}
			rapid.Check(t, func(rt *rapid.T) { s.check(t, rt, pool, table) })
		})
	}
}

func (s shelf) check(t *testing.T, rt *rapid.T, pool *pgxpool.Pool, table *state.Table) {
	exec(t, pool, `truncate `+table.Name+`, reprocessamento_diff, reprocessamento_projetado, estado_apagado cascade`)
	touched := ""
	if table.Touched != "" {
		touched = "- '" + s.table.Touched + "'"
	}
	rows := func() []string {
		all := lines(t, pool, `select to_jsonb(x)`+touched+`::text from `+table.Name+` x order by 1`)
		for _, child := range table.Children {
			all = append(all, lines(t, pool, `select to_jsonb(x)::text from `+child.Name+` x order by 1`)...)
		}
		return all
	}
	newest := map[string]said{}
	var before []said
	for range rapid.IntRange(0, 3).Draw(rt, "rows") {
		one := s.say(rt, table)
		if _, twice := newest[one.key]; !twice {
			newest[one.key] = one
			before = append(before, one)
		}
	}
	follow := func() int {
		if table.Follow != "" {
			return int(exec(t, pool, table.Follow, given(table, before)...))
		}
		return len(lines(t, pool, table.Put+` where not igual`, append(given(table, before), nil)...))
	}
	if first, again := follow(), follow(); first != len(before) || again != 0 {
		rt.Fatalf("%d rows of %d were written; followed again, %d", first, len(before), again)
	}
	found := rows()

	leads := map[string]said{}
	for range rapid.IntRange(1, 6).Draw(rt, "events") {
		one := s.say(rt, table)
		if other, twice := leads[one.key]; twice && other.version >= one.version {
			continue // an event's version is its own
		}
		leads[one.key] = one
		values := []any{[]string{one.key}, []int64{one.version}, []int64{one.integer}, nil}
		if !table.Integer() {
			values = []any{[]string{one.key}, []int64{one.version}, nil, []string{one.values}}
		}
		exec(t, pool, `insert into reprocessamento_projetado (execucao_id, particao, parte, pedidos, versoes, depois, valores) values ('run', 0, 0, $1, $2, $3, $4)`, values...)
	}
	var wins []said
	for key, one := range leads {
		if newest[key].version <= one.version {
			wins = append(wins, one)
		}
	}

	exec(t, pool, table.Diff, "run", 0)
	const images = `select pedido_id, antes, antes_versao, antes_estado::text, depois, depois_versao, depois_estado::text from reprocessamento_diff
		where execucao_id = $1 and (antes, antes_versao, antes_estado) is distinct from (depois, depois_versao, depois_estado) order by pedido_id`
	simulated := lines(t, pool, images, "run")
	want(t, lines(t, pool, table.Drift, "run"), "0")
	if n := len(lines(t, pool, `select from reprocessamento_diff`)); n != len(wins) {
		rt.Fatalf("the diff has %d rows, want %d", n, len(wins))
	}
	exec(t, pool, `truncate reprocessamento_diff`)
	untouched := s.childRows(t, pool, table)
	if wrote, err := db.One[state.Written](t.Context(), pool, table.Write, "run", 0, false); err != nil || !wrote.Sure {
		rt.Fatalf("%+v, %v", wrote, err)
	}
	for row, place := range s.childRows(t, pool, table) {
		if was, same := untouched[row]; same && was != place {
			rt.Fatalf("%s is as it was, and was written", row)
		}
	}
	if diff := cmp.Diff(simulated, lines(t, pool, images, "run")); diff != "" {
		rt.Fatalf("an apply changes something else than its simulation said (-simulated +applied):\n%s", diff)
	}
	if wrong := lines(t, pool, table.Wrong, given(table, wins)...); len(wrong) != 0 {
		rt.Fatalf("the state is not what the newest events say: %v", wrong)
	}
	written := rows()
	exec(t, pool, table.Write, "run", 0, true)
	if diff := cmp.Diff(written, rows()); diff != "" {
		rt.Fatalf("written again, it is another state:\n%s", diff)
	}
	if n := exec(t, pool, table.Revert, "run"); int(n) != len(simulated) {
		rt.Fatalf("%d reverted, want %d", n, len(simulated))
	}
	if diff := cmp.Diff(found, rows()); diff != "" {
		rt.Fatalf("reverted, the table is not as it was:\n%s", diff)
	}

	// The same stepwise, and some keys are deleted instead.
	slices.SortFunc(wins, func(a, b said) int { return strings.Compare(a.key, b.key) })
	kept := rapid.IntRange(0, len(wins)).Draw(rt, "kept")
	deleted := given(table, wins[kept:])
	deleted[1] = nil
	did := slices.Concat(lines(t, pool, table.Put, append(given(table, wins[:kept]), "steps")...),
		lines(t, pool, table.Remove, append(deleted, "steps")...))
	if wrong := slices.Concat(lines(t, pool, table.Wrong, given(table, wins[:kept])...),
		lines(t, pool, table.Wrong, deleted...)); len(wrong) != 0 || strings.Contains(fmt.Sprint(did), "dropped") {
		rt.Fatalf("stepwise, the state is not what the newest events say: %v after %v", wrong, did)
	}
	for _, one := range wins[:kept] { // a fold goes on from either
		stored, err := db.One[state.Stored](t.Context(), pool, table.States, []string{one.key})
		if err != nil {
			rt.Fatal(err)
		}
		integer, values, err := table.FromStored(stored.Image)
		if err != nil || !canonical.Equal(table.Object(integer, values), table.Object(one.integer, one.values)) {
			rt.Fatalf("%s was written, and %s is read: %v", one.values, values, err)
		}
	}
	exec(t, pool, table.Revert, "steps")
	if diff := cmp.Diff(found, rows()); diff != "" {
		rt.Fatalf("reverted after steps, the table is not as it was:\n%s", diff)
	}
}

// childRows returns the places of the child rows that have a key, by their values.
func (s shelf) childRows(t *testing.T, pool *pgxpool.Pool, table *state.Table) map[string]string {
	if len(table.Children) == 0 {
		return nil
	}
	child := table.Children[0]
	places, err := db.Pairs[string, string](t.Context(), pool,
		`select (`+child.KeyNames()+`, `+child.Names()+`)::text, ctid::text from `+child.Name)
	if err != nil {
		t.Fatal(err)
	}
	return places
}

// TestEncode: the database stores an accepted value unchanged; a value that it would round, cut or refuse fails its
// event.
func TestEncode(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create type fase as enum ('nova'); create domain positivo as integer check (value > 0);
		create extension citext`)
	for column, values := range map[string]struct{ takes, refuses []string }{
		"smallint": {
			[]string{"1", "1.0", "1e3", `"5"`, "-32768"},
			[]string{"32768", "1.5", `"x"`, "true", "null", `""`, `"+1"`, "1e999999999"},
		},
		"bigint":       {[]string{"9223372036854775807", "0"}, []string{"9223372036854775808", "[]"}},
		"numeric(5,2)": {[]string{"999.99", "1.100", `"0.01"`, "1e2"}, []string{"1000", "0.001", `"1,5"`, `"NaN"`}},
		"numeric":      {[]string{"1e100", "0.123456789"}, []string{"1e1000", `"infinity"`}},
		"text":         {[]string{`""`, `"\ud83d\ude00"`}, []string{"1", `"a\u0000b"`, "{}"}},
		"varchar(2)":   {[]string{`"çç"`}, []string{`"abc"`}},
		"boolean":      {[]string{"true"}, []string{`"true"`, "1"}},
		"uuid": {
			[]string{`"AAAAAAAA-0000-0000-0000-000000000000"`},
			[]string{`"aaaaaaaa00000000000000000000000"`},
		},
		"date": {
			[]string{`"2024-02-29"`},
			[]string{`"2023-02-29"`, `"14/10/2026"`, `"2026-10-14T00:00:00Z"`, `"infinity"`},
		},
		"timestamptz": {
			[]string{`"2026-10-14T00:00:00+14:00"`, `"2026-10-14T00:00:00.1234567Z"`},
			[]string{`"2026-10-14T00:00:00"`, `"now"`, "0"},
		},
		"jsonb": {
			[]string{`{"a":1}`, `"x"`, "1e999", `"\\u0000"`},
			[]string{`{"a":["\u0000"]}`, `{"\u0000":1}`, "[1e1000]"},
		},
		"timestamp(3)": {
			[]string{`"2026-10-14T00:00:00"`, `"2026-10-14 00:00:00.5"`, `"2026-10-14T00:00:00+14:00"`},
			[]string{`"2026-10-14"`, `"infinity"`, "0"},
		},
		"time(0)":         {[]string{`"23:59"`}, []string{`"23:59:59.6"`, `"25:00"`, `"12:30Z"`}},
		"real":            {[]string{"0.1", `"1e30"`}, []string{"16777217", "1e39", `"NaN"`}},
		"char(2)":         {[]string{`"SP "`}, []string{`"abc"`}},
		"fase":            {[]string{`"nova"`}, []string{`"Nova"`, `""`, "1"}},
		"smallint[]":      {[]string{"[]", "[1,null]"}, []string{"1", "[32768]", "[[1]]", `"{1}"`}},
		"positivo":        {[]string{"1"}, []string{"1.5"}},
		"citext":          {[]string{`"A"`}, []string{"1"}},
		"bigint not null": {[]string{"5"}, []string{"null"}},
	} {
		exec(t, pool, `drop table if exists x`)
		exec(t, pool, `create table x (k text primary key, v bigint not null, "a.b" `+column+`)`)
		table, err := state.Read(t.Context(), pool, "h",
			replay.Table{Name: "x", Key: "k", Version: "v", Columns: []replay.Column{{Name: "a.b"}}})
		if err != nil {
			t.Fatal(err)
		}
		for _, value := range values.takes {
			integer, list, err := table.Encode(json.RawMessage(`{"a.b":` + value + `}`))
			if err != nil {
				t.Errorf("%s: %v", column, err)
				continue
			}
			exec(t, pool, `truncate x`)
			exec(t, pool, table.Follow, given(table, []said{{"k", 1, integer, list}})...)
		}
		for _, value := range values.refuses {
			if column != "bigint not null" && value == "null" {
				continue
			}
			if _, list, err := table.Encode(json.RawMessage(`{"a.b":` + value + `}`)); err == nil {
				t.Errorf("%s takes %s as %s", column, value, list)
			}
		}
		if _, _, err := table.Encode(map[string]any{"outro": 1}); err == nil ||
			!strings.Contains(err.Error(), "ausente") {
			t.Errorf("%s: a missing value: %v", column, err)
		}
	}
}
