package cmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema"
)

// repairsConfig takes the provider's address.
const repairsConfig = `
zone = "UTC"
schema = "reprise"
[ledger]
sweep_age = "20m"
[sources.bills]
table = "public.bills"
cursor = "id"
rows = { type = "bills", id = "id", time = "created_at" }
[handlers.bills]
events = ["bills"]
query = '''
  select event.id as event_id, effect.kind, effect.content
  from reprise_events event, jsonb_populate_record(null::bills, event.payload) bill
  join accounts account on account.id = bill.account,
  lateral (values
    ('tax-refund', jsonb_build_object('account', account.id, 'cents', bill.total - bill.net)),
    ('sms', jsonb_build_object('to', account.phone, 'text', 'You owe ' || bill.net))) effect(kind, content)
'''
[handlers.fees]
events = ["invoiced"]
program = '{state: {fee: (.payload.cents / 10)}}'
[handlers.fees.state]
table = "public.invoices"
key_columns = ["tenant", "id"]
version = "version"
columns = { fee = "" }
[effects.tax-refund]
mode = "apply"
provider = "accounts"
[effects.sms]
mode = "apply"
provider = "texts"
correction = "sms-fix"
log = { match = { to = "To" }, time = "SentDate", told = { text = "Body" } }
[effects.sms-fix]
mode = "apply"
provider = "texts"
[providers.accounts]
statement = "update accounts set balance = balance - @cents where id = @account"
[providers.texts]
url = "%s/notify"
timeout = "2m"
concurrency = 1
`

// overchargedBillsSQL charges each of twelve accounts 10 cents too much: four on the 14th, and eight on the 15th.
const overchargedBillsSQL = `
	create table accounts (id bigint primary key, phone text not null, balance bigint not null);
	create table bills (id bigint primary key, account bigint references accounts, net bigint, total bigint,
		created_at timestamptz not null);
	create table invoices (tenant text, id bigint, version bigint not null, fee bigint not null,
		primary key (tenant, id));
	insert into accounts select number, '+1555' || 1000 + number, 110 from generate_series(1, 12) number;
	insert into bills
	select id, id, 100, 110, case when id <= 4 then '2026-10-14T08:00Z' else '2026-10-15T08:00Z' end::timestamptz
	from accounts`

const (
	finishedRepair = "repair --handler bills --from 2026-10-14 --to 2026-10-15 --sent 14th.csv --sent-is-complete"
	halfSentRepair = "repair --handler bills --from 2026-10-15 --to 2026-10-16 --sent 15th.csv --sent-is-complete"
	// textInFlight is the message that the provider has taken when the second repair is killed.
	textInFlight = "bills-9:sms"
)

// newRepairStory is the story of a team that has let Reprise into its application's database. The provider's exports
// show that the bills 1, 2 and 5 were told with the wrong total.
func newRepairStory(t *testing.T) *story {
	t.Helper()
	s := newStory(t)
	s.write("reprise.toml", fmt.Sprintf(repairsConfig, s.provider.URL))
	const heading = "To,Body,SentDate,Status\n"
	s.write("14th.csv", heading+"+15551001,You owe 110,2026-10-14T08:00:04Z,delivered\n"+
		"+15551002,You owe 110,2026-10-14T08:00:05Z,delivered\n")
	s.write("15th.csv", heading+"+15551005,You owe 110,2026-10-15T08:00:04Z,delivered\n")
	return s
}

// enterOwnSchema lets the story's statements find Reprise's tables, once the schema exists.
func (s *story) enterOwnSchema() {
	own, err := schema.Open(s.t.Context(), s.url, schema.Options{Schema: schema.UsualOwnSchema, MaxConns: 2})
	s.must(err)
	s.t.Cleanup(own.Close)
	s.pool = own
}

// tellRepairs leaves a finished repair of the 14th, and one of the 15th that was killed after its canary, with a
// message in flight. It also leaves invoices with a key of two columns, of which north/1 has an override.
func (s *story) tellRepairs() {
	s.exec(overchargedBillsSQL)
	s.steps(finishedRepair + " --json\n" + finishedRepair + " --yes --json")
	s.expect(exitDone, finishedRepair+" --yes", "nothing to write or send")
	s.enterOwnSchema()

	s.exec(`insert into evento_arquivado
		select 100 + number, 'invoice-' || number, 'invoiced', key, 1, '{"cents": 500}', '2026-10-13T08:00Z'
		from unnest(array['north/1', 'north/2', 'south/1']) with ordinality as invoice(key, number)`)
	s.expect(exitDone, "replay queue --id fees --handler fees --positions 101:103 --apply")
	s.expect(exitDone, "replay run fees")
	s.exec(`update public.invoices set fee = 0 where (tenant, id) = ('north', 1)`)
	s.expect(exitDone, "override add north/1 --handler fees --note goodwill")

	s.provider.Script(textInFlight, faultprovider.ActThenHang)
	s.while(halfSentRepair+" --yes", syscall.SIGKILL, func(string) bool {
		return s.provider.Delivered(textInFlight) > 0
	})
}

// repairsStoredSQL lists what else no upgrade may change.
const repairsStoredSQL = `
	select (numero, manipulador, codigo, estado, nota)::text from mudanca
	union all select (nome, ajustes, marca, importados)::text from fonte
	union all select (chave, resultado, contexto)::text from efeito_aplicado
	union all select account::text from public.accounts account
	union all select invoice::text from public.invoices invoice
	union all` + storedSQL

// TestRelease_Repairs migrates what [story.tellRepairs] left in a release's database. The finished repair stays
// finished, the other one sends exactly the rest, and the override holds.
func TestRelease_Repairs(t *testing.T) {
	t.Parallel()
	eachReleaseWith(t, "repairs", func(t *testing.T, folder string) {
		s := newRepairStory(t)
		s.restore(filepath.Join(folder, "database.sql.gz"))
		s.enterOwnSchema()
		s.continueInPlace()
		s.moveSourceTable("public.bills")
		s.migrateWhole(repairsStoredSQL)
		s.moveProviderOf(folder, repairsConfig, "bills")
		s.abandonCallsInFlight()

		s.expect(exitDone, finishedRepair+" --yes", "nothing to write or send")
		s.wantRequests(map[string]int{})
		s.expect(exitPartial, halfSentRepair+" --yes", "reprise review list")
		s.expect(exitDone, "review decide "+textInFlight+" confirm --note seen --force")
		s.expect(exitDone, halfSentRepair+" --yes")
		s.wantRequests(textsOwedAfter(t, folder))
		s.wantText(`select string_agg(distinct balance::text, ' ') from public.accounts`, "100")

		s.exec(`update public.invoices set fee = 7 where (tenant, id) = ('south', 1)`)
		s.expect(exitDone, "repair --handler fees --positions 101:103 --yes")
		s.wantText(`select string_agg(format('%s/%s=%s', tenant, id, fee), ' ' order by tenant, id) from public.invoices`,
			"north/1=0 north/2=50 south/1=50")
	})
}

// textsOwedAfter returns one request for each message of the 15th that the release had not delivered.
func textsOwedAfter(t *testing.T, folder string) map[string]int {
	t.Helper()
	owed := map[string]int{"bills-5:sms-fix~1": 1}
	for bill := 6; bill <= 12; bill++ {
		owed[fmt.Sprintf("bills-%d:sms", bill)] = 1
	}
	for key := range strings.FieldsSeq(textOfFile(t, filepath.Join(folder, "provider.txt"))) {
		delete(owed, key)
	}
	if len(owed) == 0 {
		t.Fatal("the release had sent everything")
	}
	return owed
}
