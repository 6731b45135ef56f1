package cmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/schema/pgtest"
)

// checkedNoonSQL is the noon of the day that the last slot of init's nightly schedule checks. Until 02:30 that slot is
// yesterday's.
const checkedNoonSQL = `(now() at time zone 'UTC' - interval '150 minutes')::date - interval '12 hours'`

// Events in the columns of Emmett, and a read model whose consumer lost each order's second line last night.
const ordersWithLinesSQL = `
	create table emt_messages (stream_position bigint not null, global_position bigserial, created timestamptz not null,
		is_archived boolean not null default false, message_kind varchar(1) not null default 'E', stream_id text not null,
		partition text not null default 'emt:default', message_schema_version text not null default '1',
		message_id text not null default gen_random_uuid(), message_type text not null, message_data jsonb not null,
		message_metadata jsonb not null default '{}', primary key (stream_id, stream_position, partition, is_archived)
	) partition by list (partition);
	create table emt_messages_default partition of emt_messages default;
	insert into emt_messages (stream_id, stream_position, message_type, message_data, created)
	select 'order-' || o, v, case v when 1 then 'Placed' else 'LineAdded' end,
		jsonb_build_object('seller', 's' || o % 2, 'sku', chr(63 + v), 'quantity', o), ` + checkedNoonSQL + `
	from generate_series(1, 5) o, generate_series(1, 3) v;
	insert into emt_messages (stream_id, stream_position, message_type, message_data, created)
	select 'cart-' || o, 1, 'CartOpened', '{}', ` + checkedNoonSQL + ` from generate_series(1, 6) o;

	create type phase as enum ('open', 'paid');
	create table orders (id bigint primary key, seller text not null, status phase not null default 'open',
		total numeric(12,2) not null, placed timestamp(3), created_at timestamp default now(), updated_at timestamp);
	create table order_lines (id serial primary key, order_id bigint not null references orders, sku text not null,
		quantity int not null, unique (order_id, sku));
	create table payments (id serial, order_id bigint references orders);
	insert into orders (id, seller, total, placed)
	select o, 's' || o % 2, 2 * o, ` + checkedNoonSQL + ` from generate_series(1, 6) o where o <> 5;
	insert into order_lines (order_id, sku, quantity) select o, 'A', o from generate_series(1, 4) o;
	insert into order_lines (order_id, sku, quantity) values (1, 'B', 1), (2, 'B', 9)`

const ordersProgram = `program = '''
  if .type == "Placed" then {state: {seller: .payload.seller, status: "open", total: 0, placed: .time, lines: []}}
  else .payload as $p | {state: ($before | .total += $p.quantity | .lines += [$p])} end
'''`

// From init to a repair and back, with no change to the tables but the one that init prints.
func TestInit_OrdersWithLines(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.exec(`set timezone = 'UTC';` + ordersWithLinesSQL)
	shown := s.want(exitDone, "init", "--state", "orders")
	wantPhrases(t, shown.out, "key order-X is the row whose id is X; 4 of 5", "list lines in order_lines", "with stream_position as version")
	wantPhrases(t, shown.errout, "--child payments", "create index on public.emt_messages")
	described := decode[struct{ State setup.State }](t, s.unconfigured().want(exitDone, "init", "--state", "orders", "--json").out).State
	s.exec(described.Alter)
	for _, version := range []int{3, 2} { // the upsert takes no older version
		s.exec(described.Upsert, 6, "s0", "open", version, nil, version)
	}
	if s.int(`select total::int from orders where id = 6`) != 3 {
		t.Error("the upsert is not guarded")
	}
	s.exec(`update orders set version = 3`)
	written := regexp.MustCompile(`(?s)program = '''.*?'''`).ReplaceAllLiteralString(s.configText(), ordersProgram)
	s.must(os.WriteFile(s.config, []byte(written), 0o600))
	wantPhrases(t, written, `events = ["LineAdded", "Placed"]`, `touched = "updated_at"`, `key = ["sku"]`, `versions = "consecutive"`)

	s.want(exitPartial, "run", "--once")
	verdict := decode[[]record.Verdict](t, s.run("schedule", "checks", "--json").out)[0]
	if verdict.Left.Wrong != 3 || verdict.Left.Absent != 1 {
		t.Fatalf("%+v", verdict)
	}
	simulation := s.text(`select id from reprocessamento`)
	wantPhrases(t, s.want(exitDone, "replay", "diff", simulation).out, "lines[B].quantity 9 → 2", `lines[B] — → {"sku": "B", "quantity": 3}`)
	wantPhrases(t, s.want(exitPartial, "verify").out, "lines[B].quantity: 9 recorded, 2 by this code")
	const lines = `select string_agg(l::text, ' ' order by id) from order_lines l`
	before := s.text(lines)

	s.want(exitDone, "replay", "queue", "--id", "unrun", "--positions", "1:3")
	wantPhrases(t, s.want(exitDone, "replay", "diff", "unrun").errout, "unrun has not ended")
	s.want(exitDone, "replay", "approve", simulation, "--id", "fix")
	s.want(exitDone, "run", "--once")
	s.want(exitDone, "verify")
	if n := s.int(`select count(*) from order_lines where quantity = order_id`); n != 10 {
		t.Errorf("the lines are %s", s.text(lines))
	}
	wantPhrases(t, s.want(exitDone, "explain", "order-3").out, "quantity", "fix")
	wantPhrases(t, s.want(exitRefused, "source", "reset", "emt-messages", "--note", "n").errout, "apply fix covers them")

	s.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	if after := s.text(lines); after != before || s.int(`select count(*) from orders where id = 5`) != 0 {
		t.Errorf("the lines are %s, and were %s", after, before)
	}
	s.exec(`insert into emt_messages (stream_id, stream_position, message_type, message_data, created)
		values ('order-01', 1, 'Placed', '{"seller": "s"}', now())`)
	s.want(exitDone, "source", "pull")
	wantPhrases(t, s.want(exitPartial, "verify").out, "keys order-1 and order-01 both lead to row 1", "keys order-01 and order-1")
	s.exec(`alter table order_lines drop constraint order_lines_order_id_sku_key`)
	wantPhrases(t, s.run("doctor").out, "create index on order_lines (order_id)")
}

func TestInit_StateVersions(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(`create table saida (id bigserial primary key, pedido_id text, tipo text, dados jsonb, criado_em timestamptz);
		insert into saida (pedido_id, tipo, dados, criado_em) select 'P' || o, t, p, at` + layoutRows + `;
		create table "Pedido" (n serial primary key, "Código" text unique, "valor'''" int, lugar point);
		create table partes (pedido_id text, nome text);
		insert into "Pedido" ("Código") values ('P1')`)
	shown := s.want(exitDone, "init", "--state", `"Pedido"`, "--child", "partes")
	wantPhrases(t, shown.out, "whose Código is X; 1 of 4", "with id as version", `on conflict ("Código")`)
	wantPhrases(t, shown.errout, "a state cannot hold point", "create index on ", "partes (pedido_id)")
	wantPhrases(t, s.configText(), `versions = "sparse"`, "[handlers.saida.state.children.partes]")

	s.exec(`alter table "Pedido" add versao int; update "Pedido" set versao = 9`)
	wantPhrases(t, s.unconfigured().want(exitDone, "init", "--state", `"Pedido"`).out, "alter versao set not null")
	s.exec(`alter table "Pedido" alter versao set not null`)
	wantPhrases(t, s.unconfigured().want(exitDone, "init", "--state", `"Pedido"`).errout, "versao is beyond the versions")
	fitting := s.unconfigured().want(exitDone, "init", "--state", `"Pedido"`, "--column", "version=id")
	if strings.Contains(fitting.errout, "beyond") || strings.Contains(fitting.out, "alter table") {
		t.Error(fitting.errout, fitting.out)
	}
}
