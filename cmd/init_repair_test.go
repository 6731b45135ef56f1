package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

const billsSQL = `
	create table accounts (id int primary key, balance numeric not null default 0);
	create table bills (id bigserial primary key, number text not null unique, account_id int references accounts,
		tax numeric, updated_at timestamptz, period_start timestamptz, due_on date, created_at timestamptz);
	insert into accounts select generate_series(1, 3);
	insert into bills (number, account_id, tax, updated_at, period_start, due_on, created_at)
	select 'B' || g, g, g * 1.25, at + interval '1 minute', date_trunc('day', at) - interval '30 days', at + interval '30 days', at
	from generate_series(1, 3) g, lateral (select date_trunc('second', now()) - interval '1:00:00.25') t(at)`

// repairSite has a team's tables, and nothing of Reprise.
func repairSite(t *testing.T, sql string) *site {
	t.Helper()
	url := pgtest.NewEmptyURL(t)
	if strings.Contains(url, "default_query_exec_mode") {
		t.Skip("behind a pooler the role chooses the schema")
	}
	s := initSite(t, url)
	s.exec(sql + ";")
	return s
}

func (s *site) archivedIDs() string {
	return s.text(`select coalesce(string_agg(id, ' ' order by id collate "C"), '') from reprise.evento_arquivado`)
}

// wantHealthy allows for the server of the tests, which does without fsync.
func (s *site) wantHealthy() {
	s.t.Helper()
	out := strings.ReplaceAll(s.run("doctor").out, "✗ durability", "")
	if strings.Contains(out, "✗") || !strings.Contains(out, "✓ source") {
		s.t.Error(out)
	}
}

// teamsObjectsSQL describes all that a team has in schema public.
const teamsObjectsSQL = `
	select concat_ws(' ',
		(select string_agg(concat_ws(':', relname, relnatts, relacl, relreplident), ' ' order by relname)
			from pg_class where relnamespace = 'public'::regnamespace),
		(select count(*) from pg_trigger t join pg_class c on c.oid = tgrelid where relnamespace = 'public'::regnamespace),
		(select count(*) from pg_proc where pronamespace = 'public'::regnamespace), (select count(*) from pg_publication),
		(select string_agg(b::text, ' ' order by id) from bills b))`

func TestInitRepair_ChangesNoTableOfTheTeam(t *testing.T) {
	t.Parallel()
	s := repairSite(t, billsSQL+`; create table comissao (whose text)`)
	owner := s.url
	_, s.url = pgtest.Role(t, s.pool, `grant select on bills to %s`, `alter role %s set default_transaction_read_only = on`)
	before := s.text(teamsObjectsSQL)
	r := s.want(exitDone, "init", "--repair")
	wantPhrases(t, strings.Join(strings.Fields(r.out), " "), "the rows of public.bills, sorted by id", "id id or --column id=number",
		"time created_at or --column time=period_start or --column time=updated_at or --column time=due_on",
		"reprise will hold", `"id":"bills-3"`, "edit the query in "+s.config)
	if text := s.configText(); r.errout != "" || strings.Count(text, "\n") > 25 || !strings.Contains(r.out, " repair --from") {
		t.Errorf("%s%s%s", r.errout, r.out, text)
	}
	if s.int(`select count(*) from pg_namespace where nspname = 'reprise'`) != 0 {
		t.Error("init has written to the database")
	}

	s.url = owner
	s.unconfigured().want(exitDone, "init", "--repair")
	s.url = ""
	s.answers("doctor", exitError, "reprise migrate")
	s.want(exitDone, "migrate")
	s.answers("source pull", exitDone, "3 imported")
	s.wantHealthy()
	s.want(exitDone, "status")
	s.want(exitDone, "source", "verify")
	if after := s.text(teamsObjectsSQL); after != before {
		t.Errorf("the team had\n%s\nand has\n%s", before, after)
	}

	s.url = owner
	as := s.withRoles()
	s.exec(`update bills set tax = 0, created_at = now(); delete from bills where id = 3;
		insert into bills (number, created_at) values ('B4', now())`)
	as("runner").answers("source pull", exitDone, "1 imported")
	as("runner").wantHealthy()
	as("operator").want(exitDone, "replay", "queue", "--id", "first-look", "--positions", "1:4", "--handler", "bills")
	as("runner").want(exitDone, "replay", "run", "first-look")
	as("viewer").converse(nil, [][2]string{{"All is well", "1"}, {"first-look", "q"}})
}

// The application's trigger names its tables as the application does, and Reprise has one of that name too.
func TestInitRepair_SkeletonToARepair(t *testing.T) {
	t.Parallel()
	s := repairSite(t, billsSQL+`; create table comissao (account int);
		create function note() returns trigger language plpgsql as 'begin insert into comissao values (new.id); return null; end';
		create trigger note after update on accounts for each row execute function note()`)
	s.want(exitDone, "init", "--repair")
	s.want(exitDone, "migrate")
	s.want(exitDone, "source", "pull")
	apply := func(s *site, id, want string) {
		t.Helper()
		s.want(exitDone, "replay", "queue", "--id", id, "--positions", "1:3", "--apply")
		s.want(exitDone, "replay", "run", id)
		const booked = `select string_agg(balance::text, ' ' order by id) || ', ' || (select count(*) from comissao) from accounts`
		if got := s.text(booked); got != want {
			t.Errorf("after %s: %s", id, got)
		}
	}
	apply(s, "unedited", "0 0 0, 0")
	s.configure("'id', r.id", "'account', a.id, 'amount', r.tax", "where false", "join accounts a on a.id = r.account_id where r.tax > 2",
		`mode = "suppress"`, `mode = "apply"`, "# [providers", "[providers", "# statement", "statement")
	s.wantHealthy()
	apply(s, "first", "0 -2.50 -3.75, 2")
	s.exec(`update bills set tax = 9; delete from bills where id = 3`)
	s.want(exitDone, "source", "pull")
	apply(s, "again", "0 -2.50 -3.75, 2")
}

func TestInitRepair_Layouts(t *testing.T) {
	t.Parallel()
	const odd = `"My Shop"."Bills ''' 2"`
	for name, c := range map[string]struct{ sql, table, flags, written, said, ids string }{
		"uuid": {
			sql: `create table t (id uuid primary key, at timestamptz default now());
				insert into t values ('00000000-0000-0000-0000-00000000000a')`,
			written: "cursor = \"at\"\noverlap = \"1h\"", said: "source verify", ids: "t-00000000-0000-0000-0000-00000000000a",
		},
		"text": {
			sql:     `create table t (code text primary key, at timestamptz default now()); insert into t values ('a'), ('a '), ('b:c~d')`,
			written: `id = "code"`, ids: "t-a t-a  t-b:c~d",
		},
		"large numbers": {
			sql: `create table t (id bigint primary key, at timestamptz default now(), n numeric default 1/3.0, f float8 default 'NaN');
				insert into t values (9007199254740993), (9007199254740992)`,
			written: `cursor = "at"`, ids: "t-9007199254740992 t-9007199254740993",
		},
		"quoted": {
			sql: `create schema "My Shop"; create table ` + odd + ` ("Bill.""Id""" serial primary key, "Made At" timestamptz default now());
				insert into ` + odd + ` default values`,
			table: `My Shop.Bills ''' 2`, written: `[sources.bills-2]`, ids: "bills-2-1",
		},
		"mixed case": {
			sql:   `create table "Bill" ("order" serial primary key, "createdAt" timestamp(3) default now()); insert into "Bill" default values`,
			table: "Bill", flags: "--source-zone UTC", written: `zone = "UTC"  # of the table's times`, ids: "bill-1",
		},
		"date": {
			sql:   `create table t (id text primary key, day date); insert into t values ('a', '2020-01-02')`,
			flags: "--zone America/Lima", written: `zone = "America/Lima"  # of the table's times`, said: "midnight", ids: "t-a",
		},
		"time comes later": {
			sql:     `create table t (id serial primary key, paid_at timestamptz); insert into t (paid_at) values (now()), (null), ('infinity')`,
			written: `cursor = "paid_at"`, said: "only when they get one", ids: "t-1",
		},
		"a time that all have": {
			sql: `create table t (id serial primary key, paid_at timestamptz, gone_at timestamptz, day date);
				insert into t (paid_at, day) values (now(), '2020-01-02'), (null, '2020-01-02')`,
			written: `time = "day"`, ids: "t-1 t-2",
		},
		"default of the clock": {
			sql: `create domain moment as timestamptz(0);
				create table t (id serial primary key, since timestamptz default now() - interval '1 day', at moment default now());
				insert into t default values`,
			flags: "--accept time", written: `time = "at"`, ids: "t-1",
		},
		"cached sequence": {
			sql: `create table t (id bigint generated always as identity (cache 20) primary key, at timestamptz default now());
				insert into t default values`,
			written: `cursor = "at"`, ids: "t-1",
		},
		"chosen": {
			sql: billsSQL, table: "bills", flags: "--column id=number --column time=due_on",
			written: `id = "number", time = "due_on"`, ids: "bills-B1 bills-B2 bills-B3",
		},
		"view": {
			sql:   billsSQL + `; create view t as select 'x' as i, 1 as value, 2 as t, number, created_at from bills`,
			table: "t", flags: "--column id=number", written: `id = "number"`,
			said: "no constraint keeps number unique", ids: "t-B1 t-B2 t-B3",
		},
		"partitions": {
			sql: `create table t (id bigserial, at timestamptz default now(), primary key (id, at)) partition by range (at);
				create table t_all partition of t default; insert into t default values`,
			written: `cursor = "id"`, ids: "t-1",
		},
		"columns like those of events": {
			sql: `create table t (id serial primary key, order_id int, type text, data jsonb, created_at timestamptz default now());
				insert into t (order_id, type, data) values (7, 'Paid', '{"a": 1}')`,
			written: `rows = {`, ids: "t-1",
		},
		"outbox": {
			sql:     shopSQL + `; delete from outbox where seq > 1; update outbox set id = '00000000-0000-0000-0000-00000000000a'`,
			written: `events = ["Sent"]`, ids: "00000000-0000-0000-0000-00000000000a",
		},
		"another database": {
			sql: billsSQL, flags: "--source-url env:REPRISE_DATABASE_URL", written: "e.payload is JSON", ids: "bills-1 bills-2 bills-3",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := repairSite(t, c.sql)
			r := s.want(exitDone, append([]string{"init", "--repair", "--table=" + c.table}, strings.Fields(c.flags)...)...)
			wantPhrases(t, r.errout, c.said)
			wantPhrases(t, s.configText(), c.written)
			s.want(exitDone, "migrate")
			s.want(exitDone, "source", "pull")
			if got := s.archivedIDs(); got != c.ids {
				t.Errorf("archived: %q", got)
			}
			s.configure("where false", "where true")
			s.want(exitDone, "replay", "queue", "--id", "all", "--from", "2020-01-01", "--to", "2100-01-01")
			s.answers("replay run all", exitDone, fmt.Sprintf("%d suppressed", len(strings.Fields(c.ids))))
		})
	}
}

func TestInitRepair_Refusals(t *testing.T) {
	t.Parallel()
	s := repairSite(t, "")
	for _, c := range []struct{ sql, flags, said string }{
		{"create table users (id serial, name text)", "", "has no table with a column of type timestamp or date"},
		{"", "--table users", "public.users: an event's time needs a column of type timestamp or date"},
		{"create table lines (bill int, n int, at timestamptz, primary key (bill, n))", "", "no row has a time in at"},
		{"insert into lines values (1, 1, now())", "", "no single column tells its rows apart"},
		{"insert into lines values (1, 2, now())", "--column id=bill", "bill is no id: it is null or repeated in 1 of"},
		{"", "--column id=absent", "--column id=absent: its columns are bill, n, at"},
		{"", "--column time=absent", "--column time=absent: its columns are"},
		{"", "--column time=n", "needs a column of type timestamp or date"},
		{"", "--column id=n --cursor absent", "has no column absent"},
		{"", "--state lines", "exclude each other"},
		{
			"create table log as select g % 10000 as n, now() as at from generate_series(0, 10000) g", "--table log",
			"no index shows which column",
		},
		{"", "--table log --column id=n", "n is no id"},
		{"", "", "one of:\n  --table public.lines\n  --table public.log\n"},
		{`create schema far; create table far."Bills" (at date)`, "--table bills", `--table 'far."Bills"'`},
		{"", `--table a.b.c"d`, "has no table or view"},
	} {
		s.exec(c.sql + ";")
		wantPhrases(t, s.want(exitUsage, strings.Fields("init --repair "+c.flags)...).errout, c.said)
		if _, err := os.Stat(filepath.Dir(s.config)); err == nil {
			t.Fatalf("%+v: something was written", c)
		}
	}
	s.url += "&default_query_exec_mode=exec" // as behind a pooler
	wantPhrases(t, s.want(exitError, "init", "--repair").errout, "connect to the server itself", "init --repair --database")
}

func TestInitRepair_MovesNoInstallation(t *testing.T) {
	t.Parallel()
	wantSchema := func(s *site, name, environment string) {
		t.Helper()
		if c, err := config.Parse(s.configText()); err != nil || c.Schema != name || c.Environment != environment {
			t.Errorf("%v in\n%s", err, s.configText())
		}
	}
	s := repairSite(t, billsSQL)
	s.want(exitDone, "init", "--repair", "--schema", "Night Shift")
	s.want(exitDone, "migrate", "--environment", "production")
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--repair", "--schema", "other").errout, "in schema Night Shift")
	listed := s.want(exitUsage, "init", "--repair").errout
	if strings.Count(listed, "--table") != 2 || !strings.Contains(listed, "evento_arquivado") {
		t.Errorf("want the bills and the archive:\n%s", listed)
	}
	wantPhrases(t, s.want(exitDone, "init", "--repair", "--table", "bills").out, "has Reprise's tables already")
	wantSchema(s, "Night Shift", "production")
	s.answers("source pull", exitDone, "3 imported")

	s = repairSite(t, billsSQL+";"+seedsql.Schema)
	s.archive(1)
	s.want(exitDone, "init", "--repair", "--table", "evento_arquivado")
	wantSchema(s, "public", "")
	if text := s.configText(); strings.Contains(text, "[sources") || !strings.Contains(text, `["pedido.pago"]`) {
		t.Errorf("for the archive:\n%s", text)
	}
	s.want(exitDone, "migrate")
}

func TestInitRepair_AsksForTheTable(t *testing.T) {
	t.Parallel()
	s := repairSite(t, billsSQL+`; alter table accounts add opened date`)
	s.converse([]string{"init", "--repair"}, [][2]string{{"repair: ", "2"}, {"[UTC]: ", ""}, {"' repair", ""}})
	wantPhrases(t, s.configText(), "[sources.bills]")
}
