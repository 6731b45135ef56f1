package cmd

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"pgregory.net/rapid"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

var (
	psqlCases = flag.Int("psql.cases", 16, "number of drawn sessions in TestP26_AsInPsql")
	psqlFrom  = flag.Int("psql.from", 1, "seed of the first of them")
)

// psqlSchemaSQL has a function that shows how its session reads and writes values. Each kind of a team's SQL stores
// that result under its own name. The operators of citext are in a schema that only the search_path leads to.
const psqlSchemaSQL = `
	create schema extensions; create extension citext schema extensions;
	create function probe() returns text language plpgsql as $body$ declare seen text; begin
		execute $sql$ select concat_ws(' | ', current_setting('transaction_isolation'),
			to_char('03/04/2026'::date, 'MM'), date '2026-10-14', timestamptz '2026-10-14T23:30Z',
			interval '-1 day 2 hours', 1::float8 / 3, decode('ff41', 'hex'), quote_ident('a'), length('a\nb'),
			('{NULL}'::text[])[1] is null, (null::int = null) is true, current_setting('xmloption'),
			'A'::extensions.citext = 'a'::extensions.citext) $sql$ into seen;
		return seen;
	end $body$;
	create table seen (place text, probe text default probe());
	create function note_seen() returns trigger language plpgsql as $$ begin
		insert into seen (place) values (tg_name); return null; end $$;
	create table rows (key text primary key, version bigint not null, at timestamptz, share float8,
		touched timestamp, probe text default probe(), since timestamptz default '2026-01-01Z', took interval default '-1 day');
	create trigger "trigger" after insert on rows for each row execute function note_seen();
	create constraint trigger "deferred trigger" after insert on rows initially deferred
		for each row execute function note_seen();
	create table refunds (account text); insert into refunds values ('P-1');
	create domain document as jsonb`

// psqlConfig takes the address of the provider, and the parameters of the statement.
const psqlConfig = `
[handlers.effects]
events = ["pedido.pago"]
query = '''
select id as event_id, kind, payload || jsonb_build_object('probe', probe(), 'refunds', (select count(*) from refunds)) as content
from reprise_events, unnest(array['book', 'mail']) kind; -- 'its fee in $'
'''
[handlers.state]
events = ["state"]
program = '{state: {at: "2026-10-14T23:30:00Z", share: 0.1234567890123}}'
state = { table = "rows", key = "key", version = "version", touched = "touched", columns = { at = "", share = "" } }
[effects.book]
mode = "apply"
provider = "books"
[effects.mail]
mode = "apply"
provider = "mail"
recipient = "select probe(), to_jsonb(row(%[3]s)::typed) as typed"
[providers.mail]
url = "%[1]s/notify"
request = "{body: recipient}"
[providers.books]
statement = '''
with query as (insert into seen values ('query', @probe), ('refunds', @refunds)),
statement as (insert into seen values ('statement', probe()))
insert into typed values (%[2]s)
'''
`

// psqlSettings are those that a role or a database may have, with values other than the server's.
var psqlSettings = [][]string{
	{"datestyle", "'ISO, DMY'", "'SQL, DMY'", "'German'"},
	{"timezone", "'America/Sao_Paulo'", "'Asia/Kolkata'"},
	{"search_path", `"$user", public, extensions`, "extensions, public"},
	{"standard_conforming_strings", "off"},
	{"lc_monetary", "'pt_BR.utf8'"},
	// A pooler does not let Reprise override the following ones.
	{"default_transaction_isolation", "'serializable'", "'repeatable read'"},
	{"intervalstyle", "'iso_8601'", "'sql_standard'"},
	{"extra_float_digits", "-5"},
	{"bytea_output", "'escape'"},
	{"quote_all_identifiers", "on"},
	{"array_nulls", "off"},
	{"transform_null_equals", "on"},
	{"xmloption", "'document'"},
}

const settingsOfPoolers = 5

// psqlValue is a value as an event has it, and as a person would type it in psql.
type psqlValue struct{ sqlType, json, typed string }

var psqlValues = []psqlValue{
	{"date", `"03/04/2026"`, `'03/04/2026'`},
	{"timestamptz", `"2026-10-14 23:30"`, `'2026-10-14 23:30'`},
	{"interval", `"-1 2:03:04"`, `'-1 2:03:04'`},
	{"money", `12.50`, `12.50`},
	{"money", `"0.5"`, `0.5`},
	{"money[]", `[1234.5, -1]`, `array[1234.5, -1]`},
	{"jsonb", `"01234"`, `'"01234"'`},
	{"document", `"{\"admin\":true}"`, `to_jsonb('{"admin":true}'::text)`},
	{"jsonb", `{"a":[1,"2"]}`, `'{"a":[1,"2"]}'`},
	{"bigint", `120.0`, `120.0`},
	{"bigint", `9007199254740993`, `9007199254740993`},
	{"numeric", `0.10000000000000000000001`, `0.10000000000000000000001`},
	{"bigint[]", `[1, 2]`, `array[1, 2]`},
	{"text[]", `["a,b", "NULL", "\"\\"]`, `array['a,b', 'NULL', '"' || chr(92)]`},
	{"date[]", `["03/04/2026"]`, `array[date '03/04/2026']`},
	{"text", `"'; -- @a $1 \\"`, `'''; -- @a $1 ' || chr(92)`},
	{"boolean", `true`, `true`},
}

// psqlCase is one drawn session.
type psqlCase struct {
	ofRole, ofDatabase []string // assignments
	values             []psqlValue
	mode               string // of pgx; "" is a direct connection
	hidesRows          bool
}

var drawPsqlCase = rapid.Custom(func(t *rapid.T) (c psqlCase) {
	oneIn := func(n int) bool { return rapid.Uint64().Draw(t, "chance")*0x9e3779b97f4a7c15>>32%uint64(n) == 1 }
	if oneIn(3) {
		c.mode = rapid.SampledFrom([]string{"exec", "simple_protocol"}).Draw(t, "mode")
	}
	for i, setting := range psqlSettings {
		isRefused := c.mode != "" && i >= settingsOfPoolers
		if !oneIn(2) || (isRefused && !oneIn(12)) {
			continue
		}
		assignment := setting[0] + " = " + rapid.SampledFrom(setting[1:]).Draw(t, setting[0])
		if oneIn(2) {
			c.ofRole = append(c.ofRole, assignment)
		} else {
			c.ofDatabase = append(c.ofDatabase, assignment)
		}
	}
	c.values = rapid.Permutation(psqlValues).Draw(t, "values")[:len(psqlValues)/2]
	c.hidesRows = oneIn(6)
	return c
})

// TestP26_AsInPsql draws settings, values and a connection. A query, a statement, a recipient, triggers and defaults
// must give what they give in a plain session of the role, or Reprise must refuse before it writes anything.
func TestP26_AsInPsql(t *testing.T) {
	t.Parallel()
	for i := range *psqlCases {
		t.Run(fmt.Sprint(*psqlFrom+i), func(t *testing.T) {
			wholeMatrixCase(t, i < 3)
			c := drawPsqlCase.Example(*psqlFrom + i)
			t.Logf("%+v", c)
			s := newSite(t, ledger.Keep, "")
			s.setUpPsqlCase(c)
			plainURL := s.url
			if c.mode != "" {
				s.url = behindPooler(t, s.url, c.mode)
			}
			r := s.run("repair", "--handler", "effects", "--positions", "1:1", "--nothing-sent", "--yes")
			said := r.out + r.errout
			isRefusedByPooler := c.mode != "" && strings.Contains(said, "alter role")
			if c.hidesRows || isRefusedByPooler {
				isExplained := isRefusedByPooler || strings.Contains(said, "bypassrls")
				written := s.int(`select count(*) from seen`) + s.provider.Requests("ev-1:mail")
				if r.code == exitDone || !isExplained || written > 0 {
					t.Fatalf("want a refusal with its remedy; got exit %d, and %d rows or requests\n%s", r.code, written, said)
				}
				return
			}
			if r.code != exitDone {
				t.Fatalf("exit %d\n%s", r.code, said)
			}
			s.want(exitDone, "replay", "queue", "--id", "state", "--handler", "state", "--positions", "2:2", "--apply")
			s.want(exitDone, "replay", "run", "state")
			s.compareWithPsql(c, plainURL)
			// The images of the row are Reprise's own, and must be the same under all settings.
			s.wantText(`select concat_ws(' ', depois_estado, resto - 'probe') from reprocessamento_diff where execucao_id = 'state'`,
				`{"at": "2026-10-14T23:30:00+00:00", "share": 0.1234567890123} `+
					`{"took": "-1 days", "since": "2026-01-01T00:00:00+00:00"}`)
			s.wantText(`select (abs(extract(epoch from now() - (touched at time zone 'UTC'))) < 3000)::text from rows`, "true")
			s.want(exitDone, "replay", "revert", "state", "--confirm", "state")
			s.wantText(`select count(*)::text from rows`, "0")
		})
	}
}

// behindPooler returns the URL for a mode of pgx, through PgBouncer if that is installed.
func behindPooler(t *testing.T, url, mode string) string {
	if _, err := exec.LookPath("pgbouncer"); err == nil {
		url = pgtest.Pooled(t, url)
	}
	url, _, _ = strings.Cut(url, "?")
	return url + "?sslmode=disable&default_query_exec_mode=" + mode
}

func (s *site) setUpPsqlCase(c psqlCase) {
	var columns, members, parameters []string
	for i, value := range c.values {
		columns = append(columns, fmt.Sprintf("c%d %s", i, value.sqlType))
		members = append(members, fmt.Sprintf(`"v%d": %s`, i, value.json))
		parameters = append(parameters, fmt.Sprintf("@v%d", i))
	}
	var withTypes []string
	for i, value := range c.values {
		withTypes = append(withTypes, parameters[i]+"::"+value.sqlType)
	}
	s.exec(psqlSchemaSQL)
	s.exec(fmt.Sprintf(`create table typed (%s); create table typed_in_psql (like typed)`, strings.Join(columns, ", ")))
	s.exec(`insert into evento_arquivado values (1, 'ev-1', 'pedido.pago', 'P-1', 1, $1::text::jsonb, now()),
		(2, 'ev-2', 'state', 'P-2', 1, '{}', now())`, "{"+strings.Join(members, ", ")+"}")
	config := fmt.Sprintf(psqlConfig, s.provider.URL, strings.Join(parameters, ", "), strings.Join(withTypes, ", "))
	s.must(os.WriteFile(s.config, []byte(config), 0o600))
	if c.hidesRows {
		s.exec(`alter table refunds enable row level security, force row level security`)
	}
	targets := map[string][]string{
		"role " + s.asRole(): c.ofRole, "database " + s.text(`select current_database()::text`): c.ofDatabase,
	}
	for target, assignments := range targets {
		for _, assignment := range assignments {
			_, err := s.pool.Exec(s.t.Context(), "alter "+target+" set "+assignment)
			if isMissingLocale := strings.HasPrefix(assignment, "lc_"); !isMissingLocale {
				s.must(err)
			}
		}
	}
}

// compareWithPsql does the same in a plain session, and compares the results.
func (s *site) compareWithPsql(c psqlCase, url string) {
	ctx := s.t.Context()
	psql, err := pgx.Connect(ctx, url)
	s.must(err)
	defer psql.Close(ctx)
	var literals []string
	for _, value := range c.values {
		literals = append(literals, value.typed)
	}
	results, err := psql.PgConn().Exec(ctx, `insert into typed_in_psql values (`+strings.Join(literals, ", ")+`);
		select probe(), to_jsonb(typed_in_psql) from typed_in_psql`).ReadAll()
	s.must(err)
	probe := string(results[1].Rows[0][0])
	for _, place := range []string{"query", "statement", "trigger", "deferred trigger"} {
		s.wantText(`select string_agg(probe, ' and ') from seen where place = '`+place+`'`, probe)
	}
	s.wantText(`select probe from seen where place = 'refunds'`, "1")
	s.wantText(`select probe from rows`, probe)
	s.wantText(`select string_agg(typed::text, ' and ') from typed`, s.text(`select typed_in_psql::text from typed_in_psql`))
	const isRecipientSQL = `select ($1::text::jsonb = jsonb_build_object('probe', $2::text, 'typed', $3::text::jsonb))::int`
	if sent := s.provider.Bodies("ev-1:mail"); len(sent) != 1 {
		s.t.Errorf("got %d mails, want 1", len(sent))
	} else if want := string(results[1].Rows[0][1]); s.int(isRecipientSQL, string(sent[0]), probe, want) != 1 {
		s.t.Errorf("the recipient is %s\nwant the probe %s and the values %s", sent[0], probe, want)
	}
}

// TestP26_Money_ReadInTheLocale says so if the drawn sessions cannot have a locale with a decimal comma.
func TestP26_Money_ReadInTheLocale(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	database := s.text(`select current_database()::text`)
	if _, err := s.pool.Exec(t.Context(), `alter database `+database+` set lc_monetary = 'pt_BR.utf8'`); err != nil {
		t.Skip("left out: money under a decimal comma, which needs the locale pt_BR.utf8")
	}
	s.exec(`alter table accounts alter balance type money`)
	s.configure("b.total - b.net - b.tax)", "12.50)")
	s.applyAll("first", exitDone)
	s.wantText(`select balance::numeric::text from accounts where id = 2`, "2387.50")
}

// TestP26_State_ATriggerLeavesNothingInTheSession: Reprise's own SQL would not find its tables any more.
func TestP26_State_ATriggerLeavesNothingInTheSession(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	if schema.BehindPooler(s.pool) {
		t.Skip("behind a pooler the session is not Reprise's")
	}
	s.archive(4)
	s.exec(`create schema tenant;
		create function stray() returns trigger language plpgsql as $$ begin
			set search_path = tenant; set role pg_monitor; return new;
		end $$;
		create trigger stray before insert or update on comissao for each row execute function stray()`)
	s.want(exitDone, "replay", "queue", "--id", "stray", "--positions", "1:4", "--apply")
	s.want(exitDone, "replay", "run", "stray")
	s.wantText(`select count(*)::text from comissao`, "4")
}
