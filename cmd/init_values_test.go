package cmd

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// tenantsEventsSQL has an event for each of five ids n of each tenant t. It takes the id and the tenants.
const tenantsEventsSQL = `
	drop table if exists outbox, invoices;
	create table outbox (id bigserial primary key, tenant_id text, aggregate_id text, event_type text default 'Issued',
		payload jsonb default '{}', created_at timestamptz default '2026-10-14 12:00Z');
	insert into outbox (tenant_id, aggregate_id)
	select t, %s from generate_series(1, 5) n, unnest(string_to_array('%s', ' ')) t order by n, t;`

const twoUUIDs = "00000000-0000-0000-0000-00000000000a 00000000-0000-0000-0000-00000000000b"

func TestInit_SlashJoinsATenant(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	for _, c := range []struct{ id, tenants, more, key, stop string }{
		{id: "n", tenants: "acme globex", key: "acme/1"},
		{id: "'eu-' || n", tenants: "1 2", key: "1/eu-1"},
		{id: "'eu-' || n", tenants: twoUUIDs, key: twoUUIDs[:36] + "/eu-1"},
		{id: "'eu-' || n", tenants: "acme globex", key: "acme/eu-1"},
		{id: "n", tenants: "acme big-corp", key: "acme/1"},
		{
			id: "n", tenants: "acme globex", key: "acme/1",
			more: `insert into outbox (tenant_id, aggregate_id)
				select case g when 600 then 'big-corp' else 'acme' end, g from generate_series(6, 1200) g`,
		},
		{id: "n", tenants: "acme big-corp x/y", key: "acme/1", stop: `tenant_id has a "/" in 5 of the sampled rows`},
		{id: "'eu-' || n", tenants: "a/b x/y", key: "a/b-eu-1", stop: `each tenant_id has a "/"`},
	} {
		s.exec(fmt.Sprintf(tenantsEventsSQL, c.id, c.tenants) + c.more)
		args := []string{"init"}
		if c.stop != "" {
			wantPhrases(t, s.unconfigured().want(exitUsage, args...).errout, c.stop)
			args = append(args, "--accept", "key")
		}
		shown := s.unconfigured().want(exitDone, args...)
		wantPhrases(t, shown.out, `"key":"`+c.key+`"`)
		wantWarning(t, c, shown.errout, "")
	}
}

// wantWarning wants a warning with a phrase, or none if the phrase is empty.
func wantWarning(t *testing.T, input any, errout, phrase string) {
	t.Helper()
	if !strings.Contains(errout, phrase) || strings.Contains(errout, "warning") != (phrase != "") {
		t.Errorf("%v: want the warning %q in\n%s", input, phrase, errout)
	}
}

func TestInit_StateOfSeveralColumnsGetsParts(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	for _, c := range []struct{ tenants, more, count, warning string }{
		{tenants: "acme globex", count: "10 of 10"},
		{tenants: twoUUIDs, count: "10 of 10"},
		{tenants: "acme big-corp globex", count: "15 of 15"},
		{
			tenants: "acme globex", count: "10 of 15", warning: "only 10 of 15 sampled keys have a row",
			more: `insert into outbox (tenant_id, aggregate_id) select 'acme', 'draft' || g from generate_series(1, 5) g`,
		},
		{
			tenants: "acme globex", count: "310 of 310",
			more: `insert into outbox (tenant_id, aggregate_id) select 'acme', g from generate_series(6, 305) g;
				insert into invoices select 'acme', g, 1, 1 from generate_series(6, 305) g`,
		},
	} {
		s.exec(fmt.Sprintf(tenantsEventsSQL, "n", c.tenants) + `
			create table invoices (tenant_id text, id int, fee int, version int not null, primary key (tenant_id, id));
			insert into invoices select tenant_id, aggregate_id::int, 1, 1 from outbox;` + c.more)
		shown := s.unconfigured().want(exitDone, "init", "--state", "invoices")
		wantPhrases(t, shown.out, "tenant_id, aggregate_id, joined by /", c.count+" sampled keys")
		wantPhrases(t, s.configText(), "key_columns = [\"tenant_id\", \"id\"]\nversion")
		wantWarning(t, c, shown.errout, c.warning)
	}
}

func TestInitRepair_TakesNoAmountForAnID(t *testing.T) {
	t.Parallel()
	s := repairSite(t, `create table bills (tenant_id int, number int, total int, created_at timestamptz,
			primary key (tenant_id, number));
		insert into bills values (1, 1, 107, now()), (2, 1, 114, now())`)
	refusal := s.want(exitUsage, "init", "--repair").errout
	wantPhrases(t, refusal, "its key is tenant_id, number", "--table repair_rows --column id=row_id")
	s.exec(regexp.MustCompile(`create view .*;`).FindString(refusal))
	s.want(exitDone, "init", "--repair", "--table", "repair_rows", "--column", "id=row_id")
	s.want(exitDone, "migrate")
	s.exec(`insert into bills values (1, 2, 107, now())`)
	s.answers("source pull", exitDone, "3 imported")
}

func TestInitRepair_TakesNoTimeOfAnUpdate(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ columns, values, want string }{
		{"b timestamptz default now(), a timestamptz", "at + (n = 6)::int * interval '3 days', at", `time = "a"`},
		{"updated_at timestamptz default now(), a timestamptz", "at, at", `time = "a"`},
		{"updated_at timestamptz", "at", "the time of the last update"},
	} {
		s := repairSite(t, `create table rides (id serial primary key, `+c.columns+`);
			insert into rides select n, `+c.values+`
			from generate_series(1, 12) n, lateral (select now() - interval '9 days' + n * interval '1 minute') t(at)`)
		said := s.want(exitDone, "init", "--repair")
		wantPhrases(t, strings.ReplaceAll(said.out+said.errout+s.configText(), "'", `"`), c.want)
	}
}

// Row n is written up to 8 hours after its event, which happened at z.
func TestInit_JudgesTimesByTheirValues(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	for _, c := range []struct{ key, member, stop string }{
		{"n", "z", "--column time=payload.x "},
		{"n / 2", "z", "--column time=payload.x "},
		{"n", "extract(epoch from z)::bigint", "--column time=payload.x "},
		{"n", "(extract(epoch from z) * 1000)::bigint::text", "--column time=payload.x "},
		{"n", "case when n = 7 then 'unknown' else to_jsonb(z) #>> '{}' end", "--column time=payload.x "},
		{"n", "z + interval '30 days'", ""},
		{"n", "z - n * interval '200 days 1 minute'", ""},
		{"n", "z::date", ""},
		{"n", "extract(epoch from date_trunc('day', z, 'UTC'))::bigint", ""},
		{"n / 2", "1000000000 + n", ""},
		{"n / 2", "z - n % 2 * interval '10 minutes'", ""},
	} {
		s.exec(fmt.Sprintf(`drop table if exists outbox;
			create table outbox (id bigserial primary key, aggregate_id int, event_type text, payload jsonb,
				created_at timestamptz);
			insert into outbox select n, %s, 'Paid', jsonb_build_object('x', %s), z + n %% 9 * interval '1 hour'
			from generate_series(1, 100) n, lateral (select timestamptz '2026-10-14 12:00Z' + n * interval '10 minutes') e(z)`,
			c.key, c.member))
		if c.stop == "" {
			wantWarning(t, c, s.unconfigured().want(exitDone, "init").errout, "")
		} else {
			wantPhrases(t, s.unconfigured().want(exitUsage, "init").errout, c.stop)
			wantPhrases(t, s.unconfigured().want(exitDone, "init", "--column", "time=payload.x").out, `"time":"2026-10-14T12:10:00Z"`)
		}
	}
}

func TestInit_MarksAndPartialIndexes(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(fmt.Sprintf(tenantsEventsSQL, "n", "acme"))
	table := func(column, values, condition string) {
		s.exec(`drop table if exists invoices;
			create table invoices (id int not null, fee int, version int not null, ` + column + `);
			create unique index one_each on invoices (id) where ` + condition + `;
			insert into invoices select n, 1, 1, (array[` + values + `])[n] from generate_series(1, 5) n`)
	}
	for _, c := range []struct{ column, values, condition, mark string }{
		{"is_deleted smallint default 0", "0, 0, 0, null, 1", "true", "is_deleted"},
		{"deleted_at bigint not null", "0, 0, 0, 0, 1790000000", "true", "deleted_at"},
		{"gone smallint default 0", "0, 0, 0, 0, 1", "gone = 0", "gone"},
		{"items_removed int", "0, 0, 0, 0, 1", "true", ""},
		{"removed int", "0, 0, 3, 0, 1", "true", ""},
	} {
		table(c.column, c.values, c.condition)
		shown := s.unconfigured().want(exitDone, "init", "--state", "invoices")
		if c.mark != "" {
			wantPhrases(t, shown.out, "set in 1 of 5")
			wantPhrases(t, s.configText(), `deleted = "`+c.mark+`"`, `columns = { fee = "" }`)
		} else if strings.Contains(s.configText(), "deleted =") {
			t.Errorf("%s is taken for a mark", c.column)
		}
	}
	const unsupported = "only a partial index that leaves out deleted rows"
	table("status text", "'open'", "status <> 'deleted'")
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--state", "invoices").errout,
		"one_each", "status <> 'deleted'", unsupported)
	table("active boolean", "true", "active")
	wantPhrases(t, s.want(exitUsage, "init", "--state", "invoices", "--state-key", "id").errout, "where active", unsupported)
	s.exec(`alter table invoices add token text primary key default gen_random_uuid()`)
	wantPhrases(t, s.want(exitUsage, "init", "--state", "invoices").errout, "one_each", unsupported)
	s.want(exitDone, "init", "--state", "invoices", "--accept", "state-key")
}
