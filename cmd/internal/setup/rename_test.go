package setup

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"pgregory.net/rapid"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// eventsSQL has three events of each of 24 things, which overlap in time. Event n is step v of thing o.
const eventsSQL = `
	from (select *, row_number() over (order by o + 3 * v, o) as n, (array['Placed', 'Paid', 'Sent'])[v] as did,
		(array['Order', 'Invoice'])[o % 2 + 1] as kind from generate_series(1, 24) o, generate_series(1, 3) v) e order by n`

// shape is a table of events without names. Each column is a type, a colon, and a value.
type shape struct {
	name, kind string   // the latter is the value of the type
	key, more  []string // the last column of the key is the thing's own id
	unique     bool     // an index holds the key and the first of the other columns
	// patternless: neither types nor versions show the histories, so only names could tell its key from other columns.
	patternless bool
}

var shapes = []shape{
	{name: "one column", kind: "did", key: []string{"text:'P-' || o"}},
	{name: "random ids", kind: "did", key: []string{"uuid:md5('o' || o)::uuid"}, more: []string{"int:o % 3"}},
	{name: "tenants", kind: "did", key: []string{"text:'t' || o % 2", "text:'P-' || (o + 1) / 2"}},
	{name: "a small tenant", kind: "did", key: []string{"int:o / 23", "int:o % 23"}},
	{name: "kinds", kind: "kind || did", key: []string{"text:kind", "int:(o + 1) / 2"}},
	{name: "numbered kinds", kind: "kind || did", key: []string{"int:7 + o % 2", "int:(o + 1) / 2"}},
	{name: "kinds with the same types", kind: "did", key: []string{"text:kind", "int:(o + 1) / 2"}},
	{name: "tenants and kinds", kind: "did", key: []string{"int:10 + o / 2 % 2", "text:kind", "int:o / 4"}},
	{name: "a stream", kind: "'Changed'", key: []string{"int:o"}, more: []string{"int:v - 1"}, unique: true},
	{name: "tenants' streams", kind: "'Changed'", key: []string{"text:'t' || o % 2", "int:(o + 1) / 2"}, more: []string{"int:v"}},
	{name: "no beginning", kind: "'Booked'", patternless: true, key: []string{"text:'t' || o % 2", "int:(o + 1) / 2"}},
}

// harmless are columns that a table may have beside its key: an actor, a status, attempts, a request and a customer.
var harmless = []string{
	"text:'u' || (n * 7 + o) % 5", "text:case when n > 66 then 'new' else 'sent' end", "int:(n % 13 = 0)::int",
	"uuid:md5('r' || n)::uuid", "text:'c' || (o + 1) / 2 % 4",
}

// misleading are names that the guesses go by.
var misleading = strings.Fields(`aggregate_id order_id user_id account_id organization_id entity_key status ref owner
	customer_id stream_id tenant_id source number item_type item_id`)

// Whatever the columns are called, a key is right, or a person hears of the column that makes it so. A right key of a
// table whose histories have a beginning raises no concern.
func TestKey_AnyNames(t *testing.T) {
	t.Parallel()
	pool, err := schema.Open(t.Context(), pgtest.NewEmptyURL(t), schema.Options{MaxConns: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	anyName := rapid.OneOf(rapid.StringMatching(`zz[a-z]{2,5}(_id|_type|_at)?`), rapid.SampledFrom(misleading))
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.SampledFrom(shapes).Draw(t, "shape")
		columns := slices.Concat([]string{
			"bigserial primary key:nextval(pg_get_serial_sequence('events', $id))", "text:" + s.kind,
			"jsonb:jsonb_build_object('cents', n)", "timestamptz:timestamptz '2026-10-14 12:00Z' + n * interval '1 minute'",
		}, s.key, s.more)
		if !s.patternless {
			columns = append(columns, rapid.SliceOfDistinct(rapid.SampledFrom(harmless), rapid.ID).Draw(t, "others")...)
		}
		names := rapid.SliceOfNDistinct(anyName, len(columns), len(columns), rapid.ID).Draw(t, "names")
		key := names[4 : 4+len(s.key)]
		var declared, values []string
		for _, i := range rapid.Permutation(indexes(len(columns))).Draw(t, "sequence") {
			kind, value, _ := strings.Cut(columns[i], ":")
			declared = append(declared, names[i]+" "+kind)
			values = append(values, strings.Replace(value, "$id", "'"+names[0]+"'", 1))
		}
		if s.unique {
			declared = append(declared, "unique ("+strings.Join(names[4:5+len(s.key)], ", ")+")")
		}
		if _, err := pool.Exec(t.Context(), fmt.Sprintf(
			"drop table if exists events; create table events (%s); insert into events select %s %s",
			strings.Join(declared, ", "), strings.Join(values, ", "), eventsSQL)); err != nil {
			t.Fatal(err)
		}
		table := answered(t, pool, map[string]string{
			"id": names[0], "tipo": names[1], "payload": names[2], "ocorrido_em": names[3], "pedido_id": key[len(key)-1],
		})
		judge(t, &table, key)
	})
}

func indexes(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

// answered surveys a table as a person does who knows the right columns, but names the key only when asked for it.
func answered(t *rapid.T, pool *pgxpool.Pool, right map[string]string) Table {
	chosen := map[string]string{}
	for range len(right) {
		tables, _, err := Survey(t.Context(), pool, Choice{Table: "events", Columns: chosen}, func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		table, answers := tables[0], len(chosen)
		for column, name := range right {
			g := table.Column(column)
			asked := g.Rivals != nil || g.From == ""
			shownWrong := g.From != name && column != "pedido_id"
			if asked || shownWrong {
				chosen[column] = name
			}
		}
		if len(chosen) == answers && table.Unfit == nil {
			return table
		}
	}
	t.Fatalf("the questions do not end with %v", chosen)
	return Table{}
}

func judge(t *rapid.T, table *Table, key []string) {
	x := &trial{Table: table, places: placesOf(table.rows)}
	var parts []*place
	for _, name := range key {
		parts = append(parts, x.place(name))
	}
	every := indexes(len(table.rows))
	things, taken := group(table.rows, every, false, parts...), group(table.rows, every, true)
	both := group(table.rows, every, true, parts...)
	right := len(taken.groups) == len(things.groups) && len(both.groups) == len(things.groups)
	concerns := table.Test(nil).Concerns
	if right {
		if len(concerns) > 0 && things.hasOpener() {
			t.Fatalf("the key is right, and there is the concern %v", concerns)
		}
		return
	}
	has := pathsOf(x.keyPlaces())
	for _, c := range concerns {
		if !slices.Contains(key, has[0]) && strings.Contains(c.Reason.Error(), "write pedido_id = { from") {
			return
		}
		for _, r := range c.Remedies {
			offered := strings.Split(strings.TrimPrefix(r.Value, "key="), ",")
			addsPart := slices.ContainsFunc(key, func(name string) bool {
				return slices.Contains(offered, name) && !slices.Contains(has, name)
			})
			if addsPart || slices.Equal(offered, key) {
				return
			}
		}
	}
	t.Fatalf("the key is %v instead of %v, with the concerns %v", has, key, concerns)
}
