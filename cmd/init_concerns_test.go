package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// thingRows has two events of each of twelve things, for a select. Event n is step v of thing o.
const thingRows = `
	from (select *, 2 * o + v as n, (array['Order', 'Invoice'])[o % 2 + 1] as kind, (array['Placed', 'Paid'])[v] as did,
		timestamptz '2026-10-14 12:00Z' + (2 * o + v) * interval '1 hour' as at
		from generate_series(1, 12) o, generate_series(1, 2) v) r order by n`

// Each table gets a stop with the flag, and with that flag no warning. A table without a flag gets neither.
func TestInit_TestsItsGuesses(t *testing.T) {
	t.Parallel()
	const usual = "type text, payload jsonb, created_at timestamptz, "
	s := initSite(t, pgtest.NewEmptyURL(t))
	for name, c := range map[string]struct{ columns, values, more, flag, said string }{
		"tenants": {
			columns: usual + "org text, aggregate_id text", values: "did, '{}', at, 't' || o % 2, (o + 1) / 2",
			flag: "--column key=org,aggregate_id", said: "6 of 6 keys begin anew with Placed under another org",
		},
		"tenants in a known format": {
			columns: usual + "org text, aggregatetype text, aggregateid text", values: "did, '{}', at, 't' || o % 2, 'order', (o + 1) / 2",
			flag: "--column key=org,aggregatetype,aggregateid",
		},
		"tenants in the metadata": {
			columns: usual + "metadata jsonb, aggregate_id text", values: "did, '{}', at, jsonb_build_object('org', o % 2), (o + 1) / 2",
			more: "delete from events where type = 'Paid'", flag: "--column key=metadata.org,aggregate_id",
		},
		"one tenant so far": {
			columns: usual + "org text, aggregate_id text, step int", values: "did, '{}', at, 'north', o, v",
			more: "create unique index on events (org, aggregate_id, step)",
			flag: "--column key=org,aggregate_id", said: "the unique index on org, aggregate_id, step says so",
		},
		"one tenant so far, without versions": {
			columns: usual + "org text, aggregate_id text", values: "did, '{}', at, 'north', o",
			more: "create unique index on events (org, id)", flag: "--column key=org,aggregate_id",
		},
		"kinds": {
			columns: usual + "content_type_id int, object_id text", values: "kind || did, '{}', at, o % 2, (o + 1) / 2",
			flag: "--column key=content_type_id,object_id", said: "tells kinds of things apart",
		},
		"kinds whose numbers have yet to meet": {
			columns: usual + "item_type text, item_id int", values: "did, '{}', at, kind, o + o % 2 * 900",
			flag: "--column key=item_type,item_id", said: "may meet outside the sample",
		},
		"a stream": {
			columns: usual + "inner_no int, step int", values: "did, jsonb_build_object('customerId', o % 4), at, o, v - 1",
			more: "create unique index on events (inner_no, step)", flag: "--column key=inner_no",
		},
		"an id that most rows have": {
			columns: usual + "sent boolean", values: "did, jsonb_build_object('OrderId', o, 'CustomerId', o % 4), at, true",
			more: `insert into events (type, payload, created_at)
				select 'Registered', jsonb_build_object('CustomerId', g), now() from generate_series(4, 7) g`,
			flag: "--column key=payload.OrderId", said: "would be rejected: 4",
		},
		"the time of the order": {
			columns: "type text, payload jsonb, added timestamptz, aggregate_id int",
			values:  "did, jsonb_build_object('created_at', at - interval '3 days'), at, o",
			flag:    "--column time=added", said: "differs in 24 of 24 rows, by up to 72.0 hours",
		},
		"rows that were loaded later": {
			columns: usual + "aggregate_id int", values: "did, jsonb_build_object('moment', at), at + interval '9 days', o",
			flag: "--column time=payload.moment",
		},
		"ties": {
			columns: usual + "aggregate_id int, step int", values: "did, '{}', date_trunc('year', at), o, v",
			more: "alter table events alter id drop default, alter id type uuid using md5(id::text)::uuid",
			flag: "--column version=step", said: "12 of 24 events have the same created_at",
		},
		"what differs within a key": {
			columns: usual + "aggregate_id int, actor text, status text, topic text, format int",
			values: `did, jsonb_build_object('placed', at - v * interval '1 hour', 'due', at + interval '9 days', 'phase', did), at, o,
				'u' || n % 5, case when n > 25 then 'new' else 'sent' end, 'orders.' || did, v`,
			said: "keys: 12 in 24 events; 12 of 12 begin with a type that never comes again, such as Placed",
		},
		"histories that a clean-up has cut": {
			columns: usual + "aggregate_id int, topic text", values: "did, '{}', at, o, 'orders.' || did",
			more: "delete from events where type = 'Placed' and aggregate_id < 4",
		},
		"a topic for each type, and no beginning": {
			columns: usual + "aggregate_id int, topic text", values: "did, '{}', at, o % 3, 'orders.' || did",
		},
		"tenants with random ids": {
			columns: usual + "org text, aggregate_id uuid, version int", values: "did, '{}', at, 't' || o % 2, md5(o::text)::uuid, v",
			more: "create unique index on events (org, aggregate_id, version)", said: "the versions count",
		},
		"a payload's time that agrees": {
			columns: "type text, payload jsonb, added timestamptz, aggregate_id int",
			values:  "did, jsonb_build_object('occurred_at', at - interval '1 second'), at, o", said: "agrees with the row's own added",
		},
	} {
		s.exec(`drop table if exists events; create table events (id bigserial primary key, ` + c.columns + `);
			insert into events select nextval('events_id_seq'), ` + c.values + thingRows + `;` + c.more)
		code := exitDone
		if c.flag != "" {
			code = exitUsage
		}
		shown := s.unconfigured().want(code, "init")
		if c.flag != "" {
			if !strings.Contains(shown.errout, c.flag+" ") || !strings.Contains(shown.errout, c.said) {
				t.Errorf("%s: want %s and %q in\n%s", name, c.flag, c.said, shown.errout)
			}
			shown, c.said = s.unconfigured().want(exitDone, strings.Fields("init "+c.flag)...), ""
		}
		if strings.Contains(shown.errout, "warning") || !strings.Contains(shown.out, c.said) {
			t.Errorf("%s: want no warning, and %q in\n%s%s", name, c.said, shown.errout, shown.out)
		}
	}
}

// No flag can mend these, so the stop says what does.
func TestInit_StopsWithoutARemedy(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	for values, said := range map[string]string{
		"lower(kind || '.' || did), (o + 1) / 2, null":           "6 of 6 keys begin twice, as with invoice.placed and order.placed",
		"did, o, case when v = 1 or o > 6 then 'a' else 'b' end": "write pedido_id = { from = 'aggregate_id' }",
	} {
		s.exec(`drop table if exists events; create table events as select n as global_id, at as created_at, '{}'::jsonb as payload,
			type, aggregate_id, category::text from (select n, at, ` + values + thingRows + `) e(n, at, type, aggregate_id, category)`)
		wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--accept", "time").errout, said, "--accept key")
		if _, err := os.Stat(filepath.Dir(s.config)); err == nil {
			t.Fatal("something was written")
		}
		s.want(exitDone, "init", "--accept", "key")
	}
}

func TestInit_NotesASoleTenant(t *testing.T) {
	t.Parallel()
	s := repairSite(t, strings.ReplaceAll(twoTenantsSQL, "organization_id", "tenant_id")+`; delete from outbox where tenant_id = 'south'`)
	wantPhrases(t, s.want(exitDone, "init").errout, "all rows have one tenant_id")
}

func TestInit_AsksAboutConcerns(t *testing.T) {
	t.Parallel()
	s := repairSite(t, twoTenantsSQL)
	s.converse([]string{"init", "--zone", "UTC"}, [][2]string{
		{"choice: ", "1"}, {"[production]: ", ""}, {`"key":"north/INV-1"`, ""},
	})
	s.unconfigured().converse([]string{"init", "--repair", "--zone", "UTC"}, [][2]string{{"choice: ", "2"}, {`"key":"INV-1"`, ""}})
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--repair").errout, "--column key=organization_id,aggregate_id")
}

// The relay sets a time when it has published an event, and only that time has an index.
func TestInit_TimeThatIsSetLater(t *testing.T) {
	t.Parallel()
	for _, unpublished := range []string{"false", "n = 9"} {
		s := initSite(t, pgtest.NewEmptyURL(t))
		s.exec(`create table event_publication (id uuid primary key, completion_date timestamptz, event_type text,
				serialized_event text, publication_date timestamptz not null);
			create index on event_publication (completion_date);
			insert into event_publication select md5(n::text)::uuid, case when not ` + unpublished + ` then at + '1 second' end,
				did, jsonb_build_object('orderId', o), at` + thingRows)
		wantPhrases(t, strings.Join(strings.Fields(s.want(exitDone, "init").out), " "), "sorted by publication_date",
			"time publication_date")
	}
}

func TestInit_KnownOutboxWins(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL + `; create table webhook_events (id serial, order_id text, event_type text, payload jsonb, created_at timestamptz);
		insert into webhook_events values (default, '1', 'ping', '{}', now())`)
	shown := s.want(exitDone, "init")
	wantPhrases(t, shown.out, "public.outbox, sorted by seq")
	wantPhrases(t, shown.errout, "--table public.webhook_events")
	wantPhrases(t, s.unconfigured().want(exitDone, "init", "--table", "webhook_events").out, "public.webhook_events")
}

func TestPropose_LimitOfColumns(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.exec(`create table outbox (id serial, order_id int, type text, payload jsonb, created_at timestamptz)`)
	for columns, code := range map[int]int{9_990: exitDone, 10_001: exitUsage} {
		s.exec(fmt.Sprintf(`truncate outbox; insert into outbox (order_id, type, created_at, payload)
			select o, 'Paid', now(), (select jsonb_object_agg('m' || g, g) from generate_series(1, %d) g)
			from generate_series(1, 3) o`, columns))
		file := filepath.Join(t.TempDir(), "wide.ndjson")
		s.must(os.WriteFile(file, []byte(s.text(`select string_agg(row_to_json(o)::text, e'\n') from outbox o`)), 0o600))
		said := []string{s.unconfigured().want(code, "init").errout}
		s.config = filepath.Join(t.TempDir(), "empty.toml")
		s.must(os.WriteFile(s.config, nil, 0o600))
		for _, errout := range append(said, s.want(code, "import", file, "--propose="+file+".toml").errout) {
			if strings.Contains(errout, "for at most 10000") != (code == exitUsage) {
				t.Errorf("%d members: %s", columns, errout)
			}
		}
	}
}

func TestInit_TimesWithoutAZone(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	fill := func(zone, payload string) {
		s.unconfigured().exec(`drop table if exists events;
			create table events (id bigserial primary key, aggregate_id int, type text, payload jsonb,
				created_at timestamp);
			insert into events select n, o, did, ` + payload + `, at at time zone '` + zone + `'` + thingRows)
	}
	fill("Asia/Tokyo", `'{}'`)
	wantPhrases(t, s.want(exitUsage, "init", "--zone", "Asia/Tokyo").errout, "--source-zone UTC")
	wantPhrases(t, s.want(exitUsage, "init", "--source-zone", "Mars").errout, "--source-zone")
	s.want(exitDone, "init", "--source-zone", "Asia/Tokyo")
	wantPhrases(t, s.configText(), `zone = "Asia/Tokyo"  # of the table's times`)
	s.unconfigured().converse([]string{"init", "--zone", "UTC"}, [][2]string{
		{"such as UTC: ", ""}, {"such as UTC: ", "Asia/Tokyo"}, {"[production]: ", ""}, {"migrate --environment", ""},
	})
	wantPhrases(t, s.configText(), `zone = "Asia/Tokyo"  # of the table's times`)

	for _, zone := range []string{"UTC", "Asia/Tokyo"} {
		fill(zone, `jsonb_build_object('seen', at)`)
		s.want(exitDone, "init", "--zone", "Asia/Tokyo", "--column", "time=created_at")
		wantPhrases(t, s.configText(), `zone = "`+zone+`"  # of the table's times`)
	}
}
