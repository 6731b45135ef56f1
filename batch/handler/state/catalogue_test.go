package state_test

import (
	"errors"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// TestRead_Misfits: a table that a handler could not work with is refused before anything runs, and both sides are
// named.
func TestRead_Misfits(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	good := replay.Table{
		Name: "app.pedido", Key: "id", Version: "versao",
		Columns: []replay.Column{{Name: "status"}, {Name: "total"}}, Measure: "total",
	}
	const create = `drop schema if exists app cascade; create schema app; create table app.pedido (
		id text primary key, versao bigint not null, status text not null, total numeric(12,2), em timestamptz default now())`
	for name, tc := range map[string]struct {
		change string
		table  func(*replay.Table)
		want   string
	}{
		"fits":      {``, func(*replay.Table) {}, ""},
		"no table":  {``, func(d *replay.Table) { d.Name = "compra" }, "table compra: there is no such table"},
		"no schema": {``, func(d *replay.Table) { d.Name = "Pedido" }, "there is no such table, only app.pedido: write it as in SQL"},
		"no quotes": {
			`alter table app.pedido rename to "Meus Pedidos"`, func(d *replay.Table) { d.Name = "app.Meus Pedidos" },
			`there is no such table, only app."Meus Pedidos"`,
		},
		"a view": {
			`create view app.v as select * from app.pedido`,
			func(d *replay.Table) { d.Name = "app.v" }, "it is not a table",
		},
		"no column": {
			``, func(d *replay.Table) { d.Columns[0].Name = "estado" },
			"there is no column estado, only id, versao, status, total, em",
		},
		"a column twice": {``, func(d *replay.Table) { d.Columns[0].Name = "total" }, "column total is named twice"},
		"no values": {
			``, func(d *replay.Table) { d.Columns, d.Measure = nil, "" },
			"0 value columns are named: 1 to 50",
		},
		"another measure": {
			``, func(d *replay.Table) { d.Measure = "em" },
			"there is no column em, only status, total",
		},
		"a generated one": {`alter table app.pedido drop status; alter table app.pedido add status text generated always as (id) stored`, func(*replay.Table) {}, "column status is computed by the database"},
		"a type": {
			`alter table app.pedido alter status type point using null`, func(*replay.Table) {},
			"column status is point, must be smallint, integer, bigint, numeric, text",
		},
		"no time": {
			`alter table app.pedido alter em type date`,
			func(d *replay.Table) { d.Touched = "em" },
			"column em is date, must be timestamp with time zone, timestamp without time zone",
		},
		"a boundless sum": {
			`alter table app.pedido alter total type numeric`, func(*replay.Table) {},
			"column total is numeric; a measure is a whole number, or numeric with up to 18 digits",
		},
		"no unique key": {
			`alter table app.pedido drop constraint pedido_pkey`, func(*replay.Table) {},
			"column id is the key and has no unique index of its own: create unique index on app.pedido (id)",
		},
		"a partial index": {`alter table app.pedido drop constraint pedido_pkey; create unique index on app.pedido (id) where total > 0`, func(*replay.Table) {}, "is unique only where (total > (0)::numeric)"},
		"a deferred key":  {`alter table app.pedido drop constraint pedido_pkey; alter table app.pedido add primary key (id) deferrable`, func(*replay.Table) {}, "no unique index of its own"},
		"a nullable order": {
			`alter table app.pedido alter versao drop not null`, func(*replay.Table) {},
			"column versao is the version and may be null",
		},
		"another version": {
			`alter table app.pedido alter versao type text`, func(*replay.Table) {},
			"column versao is text, must be bigint",
		},
		"a key of money": {
			`alter table app.pedido alter id type numeric using 0`, func(*replay.Table) {},
			"column id is numeric, must be text, character varying, smallint, integer, bigint, uuid",
		},
		"a required column of the team": {`alter table app.pedido add loja text not null`, func(*replay.Table) {}, ""},
		"a part of the key": {
			`alter table app.pedido drop constraint pedido_pkey, add loja text, add primary key (loja, id)`,
			func(*replay.Table) {}, "only loja, id are unique together: name them in key_columns",
		},
		"a key of two columns without an index": {
			`alter table app.pedido add loja text`, func(d *replay.Table) { d.KeyColumns = []string{"loja", "id"} },
			"create unique index on app.pedido (loja, id)",
		},
		"an index that leaves out other rows than the deleted ones": {
			`alter table app.pedido drop constraint pedido_pkey; create unique index on app.pedido (id) where em is not null`,
			func(d *replay.Table) { d.Deleted = "em" }, "is unique only where (em IS NOT NULL)",
		},
		"a mark that every row has": {
			`alter table app.pedido alter em set not null`, func(d *replay.Table) { d.Deleted = "em" },
			"cannot mark deleted rows",
		},
		"a mark that the handler writes": {``, func(d *replay.Table) { d.Deleted = "total" }, "total is named twice"},
		"a text that rounds": {
			``, func(d *replay.Table) { d.Columns[0].Rounds = true }, "column status is text, must be smallint",
		},
		"two at once": {
			`alter table app.pedido alter versao drop not null, alter status type point using null`,
			func(*replay.Table) {}, "set not null; column status",
		},
	} {
		for _, sql := range strings.Split(create+";"+tc.change, ";") {
			exec(t, pool, sql)
		}
		described := good
		described.Columns = append([]replay.Column(nil), good.Columns...)
		tc.table(&described)
		_, err := state.Read(t.Context(), pool, "pedidos", described)
		switch {
		case tc.want == "" && err != nil:
			t.Errorf("%s: %v", name, err)
		case tc.want != "" && (!errors.Is(err, record.ErrUsage) || !strings.Contains(err.Error(), tc.want) ||
			!strings.Contains(err.Error(), "handler pedidos")):
			t.Errorf("%s: got %v\nwant %s", name, err, tc.want)
		}
	}
}

// TestRead_SnapshotMisfits: a snapshot that a fold could not go on from is refused as well.
func TestRead_SnapshotMisfits(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null)`)
	for name, tc := range map[string]struct{ create, want string }{
		"fits":          {`create table antes (id text primary key, versao bigint not null, valor numeric(12,2))`, ""},
		"no table":      {``, "table antes: there is no such table"},
		"a view":        {`create view antes as select * from conta`, "it is not a table"},
		"no value":      {`create table antes (id text primary key, versao bigint not null)`, "there is no column valor, only id, versao"},
		"another type":  {`create table antes (id text primary key, versao bigint not null, valor bigint)`, "column valor is bigint, must be numeric(12,2)"},
		"another key":   {`create table antes (id uuid primary key, versao bigint not null, valor numeric(12,2))`, "column id is uuid, must be text"},
		"no unique key": {`create table antes (id text, versao bigint not null, valor numeric(12,2))`, "create unique index on antes (id)"},
		"no version":    {`create table antes (id text primary key, versao bigint, valor numeric(12,2))`, "column versao is the version and may be null"},
	} {
		exec(t, pool, `do $$ begin drop table antes; exception when undefined_table then null; when wrong_object_type then drop view antes; end $$`)
		exec(t, pool, tc.create)
		_, err := state.Read(t.Context(), pool, "contas", replay.Table{
			Name: "conta", Key: "id", Version: "versao", Columns: []replay.Column{{Name: "saldo"}}, Fold: true,
			Snapshot: &replay.Snapshot{Table: "antes", Columns: map[string]string{"saldo": "valor"}},
		})
		if tc.want == "" && err != nil || tc.want != "" && (!errors.Is(err, record.ErrUsage) ||
			!strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%s: got %v\nwant %s", name, err, tc.want)
		}
	}
}

// TestCheckRights: a role without write permission gets the missing permission named, and can still read.
func TestCheckRights(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create table pedido (id text primary key, versao bigint not null, status text)`)
	own, _ := pgtest.As(t, pool, `grant select on efeito_aplicado, reprocessamento_diff to %s`,
		`grant select, update on pedido to %s`)
	table, err := state.Read(t.Context(), own, "pedidos",
		replay.Table{Name: "pedido", Key: "id", Version: "versao", Columns: []replay.Column{{Name: "status"}}})
	if err != nil {
		t.Fatal(err)
	}
	if err := table.CheckRights("pedidos"); !errors.Is(err, record.ErrNotAllowed) ||
		!strings.Contains(err.Error(), "may not insert column status") {
		t.Error(err)
	}
	exec(t, own, table.Drift, "r")

	exec(t, pool, `create table antes (id text primary key, versao bigint not null, status text)`)
	table, err = state.Read(t.Context(), own, "pedidos", replay.Table{
		Name: "pedido", Key: "id", Version: "versao", Columns: []replay.Column{{Name: "status"}}, Fold: true,
		Snapshot: &replay.Snapshot{Table: "antes"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := table.CheckRights("pedidos"); err == nil || !strings.Contains(err.Error(), "may not select column id") {
		t.Error(err)
	}
}

func TestRead_ChildMisfits(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create table pedido (id int primary key, versao bigint not null, total int);
		create table linha (n serial primary key, pedido bigint, dono uuid, sku text);
		create table nota (linha int references linha on delete cascade)`)
	for want, change := range map[string]func(*replay.Child){
		"":                            func(*replay.Child) {},
		"would reach nota":            func(c *replay.Child) { c.Key = nil },
		"no column n, only sku":       func(c *replay.Child) { c.Key = []string{"n"} },
		"dono is uuid, must be small": func(c *replay.Child) { c.Parent = "dono" },
		"column total is named twice": func(c *replay.Child) { c.Name = "total" },
		"names this table twice":      func(c *replay.Child) { c.Table = "pedido" },
	} {
		child := replay.Child{Name: "linhas", Table: "linha", Parent: "pedido", Key: []string{"sku"}, Columns: named("sku")}
		change(&child)
		_, err := state.Read(t.Context(), pool, "h", replay.Table{
			Name: "pedido", Key: "id", Version: "versao", Columns: named("total"), Children: []replay.Child{child},
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
