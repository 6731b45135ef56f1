package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

const teamTables = `
	create schema shop;
	create table shop.outbox (seq bigserial primary key, id uuid default gen_random_uuid(), aggregatetype text,
		aggregateid text, type text, payload jsonb, created_at timestamptz default now());
	insert into shop.outbox (aggregatetype, aggregateid, type, payload)
		values ('pedido', 'P-1', 'pedido.pago', '{"valorCentavos": 1000, "percentual": 5}');
	create table people (id text, email text, password text);
	create view "Sellers" as select id, email from people;
	create table regions (id text, secret text);
	create table notes (id serial);
	create function mine() returns int return 1; revoke execute on function mine from public`

func (s *site) readsTeamTables() {
	s.configure(`provider = "p"`, `provider = "p"
recipient = 'select email from "Sellers" s left join regions r on r.id = s.id where s.id = @event_key'`,
		"breaker_after = 100000", "request = '{body: recipient}'\n[sources.shop]\ntable = \"shop.outbox\"\ncursor = \"seq\"")
}

func TestRoles_LeaveAWorkingSiteWorking(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.exec(teamTables)
	prefix, owner := dropRolesAfter(t, s.pool), s.url
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	_, runner := pgtest.Role(t, s.pool, `grant `+prefix+`runner to %s`)
	_, reviewer := pgtest.Role(t, s.pool, `grant `+prefix+`reviewer to %s`)
	s.exec(strings.ReplaceAll(`grant all on notes, notes_id_seq to R; grant execute on function mine to R;
		grant select (id) on regions to R; grant delete on efeito_aplicado to R;
		grant all on efeito_ocorrencia_id_seq to R; grant execute on function efeito_recupera to R`, " R", " "+prefix+"runner"))

	s.readsTeamTables()
	s.url = runner
	if out := s.run("doctor").out; !strings.Contains(out, "✗ source") || !strings.Contains(out, "✗ recipients") {
		t.Error(out)
	}
	s.url = owner
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	s.url = runner
	if out := s.run("doctor").out; !strings.Contains(out, "✓ source") || !strings.Contains(out, "✓ recipients") {
		t.Error(out)
	}
	s.answers("source pull", exitDone, "1 imported")
	s.url = reviewer
	if out := s.run("doctor").out; strings.Contains(out, " source") {
		t.Errorf("a role that pulls nothing tries the source:\n%s", out)
	}
	for right, want := range map[string]int{
		`table_privilege(RUNNER, 'notes', 'insert')`:                        1,
		`sequence_privilege(RUNNER, 'notes_id_seq', 'usage')`:               1,
		`function_privilege(RUNNER, 'mine()', 'execute')`:                   1,
		`sequence_privilege(RUNNER, 'shop.outbox_seq_seq', 'select')`:       1,
		`table_privilege('PREFIXconsumer', '"Sellers"', 'select')`:          1,
		`table_privilege('PREFIXoperator', 'shop.outbox', 'select')`:        1,
		`table_privilege('PREFIXconsumer', 'shop.outbox', 'select')`:        0,
		`table_privilege('PREFIXviewer', '"Sellers"', 'select')`:            0,
		`table_privilege(RUNNER, 'people', 'select')`:                       0,
		`column_privilege(RUNNER, 'regions', 'secret', 'select')`:           0,
		`table_privilege(RUNNER, 'efeito_aplicado', 'delete')`:              0,
		`sequence_privilege(RUNNER, 'efeito_ocorrencia_id_seq', 'update')`:  0,
		`function_privilege(RUNNER, 'efeito_recupera'::regproc, 'execute')`: 0,
	} {
		asked := strings.NewReplacer("RUNNER", "'"+prefix+"runner'", "PREFIX", prefix).Replace(right)
		if got := s.int(`select has_` + asked + `::int`); got != want {
			t.Errorf("%s: %d", right, got)
		}
	}
}

// Tables of another owner, and those that are missing, are named and stop nothing.
func TestRoles_NameWhatTheyCannotGrant(t *testing.T) {
	t.Parallel()
	s, prefix := newManaged(t, ownsDatabase)
	s.want(exitDone, "migrate")
	s.readsTeamTables()
	s.answers("roles --apply --prefix "+prefix, exitDone, "there is no table or view shop.outbox")
	s.exec(teamTables)
	s.answers("roles --apply --prefix "+prefix, exitDone, "sources.shop.table: ")
	s.exec(`grant usage on schema shop to public`)
	s.answers("roles --apply --prefix "+prefix, exitDone, prefix+"runner cannot read shop.outbox: have its owner grant")
}

func TestStatus_Metrics_SayThatTheDatabaseIsAway(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.answers("status --metrics", exitDone, "reprise_scrape_failed 0 # HELP reprise_scrape_timestamp_seconds")
	s.url = "postgres://nobody@127.0.0.1:1/none?sslmode=disable"
	s.answers("status --metrics", exitError, "reprise_scrape_failed 1 # HELP reprise_scrape_timestamp_seconds")
}

func TestRoles_GrantTheSequenceOfAStateTable(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, `[handlers.totals]
events = ["pedido.pago"]
program = '{state: {total: .payload.valorCentavos}}'
state = {table = "totals", key = "k", version = "v", columns = {total = ""}}`)
	s.exec(`create table totals (id bigserial, k text primary key, v bigint not null, total bigint)`)
	prefix := dropRolesAfter(t, s.pool)
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	s.archive(1)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:1", "--apply", "--handler", "totals")
	_, s.url = pgtest.Role(t, s.pool, `grant `+prefix+`runner to %s`)
	s.want(exitDone, "replay", "run", "a")
	if total := s.int(`select total from totals`); total != 1001 {
		t.Error(total)
	}
}
