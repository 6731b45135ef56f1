package cmd

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/schema/pgtest"
)

// Two tenants number their orders from 1. The application has deleted one order, and made another anew.
const tenantsOrdersSQL = `
	create table outbox (id bigserial primary key, OWNER text, aggregate_id text, version int, event_type text,
		payload jsonb, created_at timestamptz default '2026-10-14 12:00Z');
	insert into outbox (OWNER, aggregate_id, version, event_type, payload)
	select t, o, v, (array['Placed', 'LineAdded'])[v], jsonb_build_object('buyer', t || ' buyer ' || o, 'sku', 'A', 'quantity', o)
	from generate_series(1, 4) o, unnest(array['north', 'south']) t, generate_series(1, 2) v order by o, t, v;

	create table orders (id int not null, shop text not null, customer text, total int, phone text not null,
		transfer_id text, token uuid, gone timestamptz, version int not null);
	create unique index on orders (id, shop) where gone is null;
	insert into orders select o, t, t || ' buyer ' || o, o, '+1 555 01' || o, null, gen_random_uuid(), null, 2
	from generate_series(1, 4) o, unnest(array['north', 'south']) t;
	update orders set gone = now(), total = 99 where id = 4 and shop = 'north';
	insert into orders (id, shop, total, phone, gone, version) values (1, 'south', 99, '', now(), 1);
	create table order_lines (order_id int, shop text, sku text, quantity int, picked_by uuid,
		primary key (shop, order_id, sku));
	insert into order_lines select id, shop, 'A', id, gen_random_uuid() from orders where gone is null`

const tenantsProgram = `program = '''
  .payload as $p | if .type == "Placed" then {state: {customer: $p.buyer, total: 0, lines: []}}
  else {state: ($before | .total += $p.quantity | .lines += [$p | {sku, quantity}])} end
'''`

func TestInit_StateOfTenants(t *testing.T) {
	t.Parallel()
	for owner, c := range map[string]struct{ flags, written string }{
		"org":       {"--column key=org,aggregate_id", "key_columns = [\"shop\", \"id\"]\nversion"},
		"tenant_id": {"", "key_columns = [\"shop\", \"id\"]\nversion"},
	} {
		t.Run(owner, func(t *testing.T) {
			t.Parallel()
			s := initSite(t, pgtest.NewURL(t))
			s.exec(strings.ReplaceAll(tenantsOrdersSQL, "OWNER", owner))
			shown := s.want(exitDone, strings.Fields("init --state orders --child order_lines "+c.flags)...)
			wantPhrases(t, shown.out, "7 of 8 sampled keys", "gone marks deleted rows", "set in 2 of 9", "a fold, because 8 of 8")
			wantPhrases(t, shown.errout, "no event holds the values of phone, transfer_id, token,", "needs phone", "of picked_by")
			wantPhrases(t, s.configText(), c.written, `deleted = "gone"`, `parent_columns = ["shop", "order_id"]`, `key = ["sku"]`,
				`columns = { customer = "", total = "" }`)
			written := regexp.MustCompile(`(?s)program = '''.*?'''`).ReplaceAllLiteralString(s.configText(), tenantsProgram)
			s.must(os.WriteFile(s.config, []byte(written), 0o600))
			s.want(exitDone, "source", "pull")
			s.want(exitDone, "verify")
			s.exec(`update order_lines set quantity = 7 where shop = 'south' and order_id = 2`)
			wantPhrases(t, s.want(exitPartial, "verify").out, "south", "7 recorded, 2 by this code")
		})
	}
}

// The consumer's statement runs as it is printed, with and without columns that only the application can fill.
func TestInit_StatementForTenants(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(strings.ReplaceAll(tenantsOrdersSQL, "OWNER", "tenant_id") + `;
		create unique index on orders (shop, id, phone); drop table order_lines`)
	for _, change := range []string{"", ", alter phone drop not null"} {
		s.exec(`alter table orders drop version` + change)
		found := decode[struct{ State setup.State }](t, s.unconfigured().want(exitDone, "init", "--state", "orders", "--json").out).State
		s.exec(found.Alter)
		for _, version := range []int{3, 2} {
			s.exec(found.Upsert, "south", 1, "somebody", version, version)
		}
		s.wantText(`select string_agg(total::text, ' ' order by total) from orders where shop = 'south' and id = 1`, "3 99")
	}
}

func TestInit_StateKeyFromForeignKey(t *testing.T) {
	t.Parallel()
	s := repairSite(t, twoTenantsSQL+`;
		create table invoices (organization_id text, number text, total int, deleted_at timestamptz,
			version int not null, primary key (organization_id, number));
		create table invoice_items (doc text, org text, sku text,
			foreign key (doc, org) references invoices (number, organization_id));
		insert into invoices values ('north', 'INV-1', 5, null, 1)`)
	shown := s.want(exitDone, "init", "--state", "invoices", "--column", "key=organization_id,aggregate_id")
	wantPhrases(t, shown.out, "only its name says so", "no fold, because each of 10")
	wantPhrases(t, s.configText(), `parent_columns = ["org", "doc"]`, `deleted = "deleted_at"`)

	s.exec(`delete from outbox where organization_id = 'south'; update outbox set aggregate_id = right(aggregate_id, 1)`)
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--state", "invoices").errout, "--column key=organization_id,aggregate_id")
}

func TestInit_TwoColumnsFindTheRows(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(`create table outbox (id bigserial primary key, aggregate_id text, event_type text, payload jsonb, created_at timestamptz);
		insert into outbox select g, g, 'OrderPaid', '{}', now() from generate_series(1, 20) g;
		create table commissions (id bigserial primary key, order_id bigint unique, cents bigint,
			version bigint not null);
		insert into commissions (order_id, cents, version)
		select g, 5 * g, 1 from generate_series(20, 1, -1) g where g <> 7;
		create table orders (like commissions including all); insert into orders table commissions;
		create table copies (like commissions including all);
		insert into copies select id, id, cents, version from commissions;
		create table fees (id serial primary key, order_id bigint, cents bigint, version bigint not null); insert into fees table commissions`)
	for _, c := range []struct{ flags, key, stop string }{
		{"commissions", "order_id", "--state-key id "},
		{"commissions --state-key id", "id", ""},
		{"orders", "id", "--state-key order_id "},
		{"copies", "id", ""},
		{"fees", "id", "order_id finds rows for 19 of 20 keys; if that is the key, create a unique index"},
	} {
		args := slices.Concat([]string{"init", "--state"}, strings.Fields(c.flags))
		if c.stop != "" {
			wantPhrases(t, s.unconfigured().want(exitUsage, args...).errout, c.stop, "--accept state-key")
			args = append(args, "--accept", "state-key")
		}
		wantWarning(t, c, s.unconfigured().want(exitDone, args...).errout, "")
		wantPhrases(t, s.configText(), "\nkey = \""+c.key+"\"")
	}
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--state", "fees", "--state-key", "cents").errout, "no unique index")
	wantPhrases(t, s.want(exitUsage, "init", "--state-key", "id").errout, "goes with --state")
	s.converse([]string{"init", "--zone", "UTC", "--state", "commissions"},
		[][2]string{{"choice: ", "1"}, {"[production]: ", ""}, {"whose id is X", ""}})
}

// An event store has carts and orders with the same numbers.
func TestInit_StatePrefixGoesByVersions(t *testing.T) {
	t.Parallel()
	const streamsSQL = `
		create table events (id bigserial primary key, stream_id text, version int, event_type text, payload jsonb,
			created_at timestamptz default '2026-10-14 12:00Z');
		insert into events (stream_id, version, event_type, payload)
		select kind || '-' || n, v, kind || v, jsonb_build_object('cents', n)
		from generate_series(1000, 1019) n, (values ('cart', 1), ('order', 1), ('order', 2)) event(kind, v) order by n, kind, v;
		create table commissions (id int primary key, cents int not null, version int not null);
		insert into commissions select n, n, 2 from generate_series(1000, 1019) n`
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(streamsSQL)
	prefixOf := func(flags ...string) string {
		args := append([]string{"init", "--state", "commissions", "--json"}, flags...)
		return decode[struct{ State setup.State }](t, s.unconfigured().want(exitDone, args...).out).State.KeyPrefix
	}
	if prefix := prefixOf(); prefix != "order-" {
		t.Errorf("the prefix is %q, although only the orders' versions fit", prefix)
	}
	s.exec(`insert into events (stream_id, version, event_type, payload)
		select stream_id, 2, 'cart2', payload from events where event_type = 'cart1'`)
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--state", "commissions").errout,
		"other keys fit its rows as well", "--state-prefix", "--accept state-prefix")
	if prefix := prefixOf("--state-prefix", "cart-"); prefix != "cart-" {
		t.Errorf("the prefix is %q, although cart- was chosen", prefix)
	}
	wantPhrases(t, s.unconfigured().want(exitUsage, "init", "--state", "commissions", "--state-prefix", "Order-").errout,
		"no key of the newest events begins with that")
}
