package cmd

import (
	"fmt"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
)

const shopConfig = `
zone = "UTC"
environment = "shop"
[ledger]
sweep_age = "20m"
[sources.shop]
table = "outbox"
cursor = "seq"
feed_live = true
[handlers.billing]
events = ["pedido.pago"]
ordered = true
program = '''(.payload.cents // error("no amount")) as $cents
	| {state: {total: $cents}, effects: [{kind: "charge", content: {$cents}}]}'''
state = { table = "totals", key = "id", version = "version", columns = { total = "" }, measure = "total" }
[effects.charge]
mode = "apply"
provider = "p"
[providers.p]
url = "%[1]s/notify"
look_up_url = "%[1]s/lookup/{key}"
look_up_proof = "*"
timeout = "2m"
concurrency = 1
refused_statuses = [422]
[[schedule]]
name = "accepted"
spec = "0 3 29 2 *"
task = "queue"
days_ago = 9
[[schedule]]
name = "nightly"
spec = "0 4 29 2 *"
task = "queue"
`

// newShop returns the story of a team with an outbox, a handler of its own and nightly checks.
func newShop(t *testing.T) *story {
	t.Helper()
	s := newStory(t)
	s.write("reprise.toml", fmt.Sprintf(shopConfig, s.provider.URL))
	s.write("retired.toml", "environment = \"shop\"\n[sources.retired]\ntable = \"retired\"\ncursor = \"seq\"\n")
	return s
}

// sell writes events into the outbox, on the day that a schedule checks. Event a2 is the second one of order a.
func (s *story) sell(schedule string, ids ...string) {
	s.t.Helper()
	s.exec(`insert into outbox (id, aggregateid, created_at)
		select e.id, left(e.id, 1), r.janela_de + substr(e.id, 2)::int * interval '1 minute'
		from reprocessamento r, unnest($2::text[]) with ordinality e(id, n)
		where r.agenda = $1 and r.modo = 'simular' order by e.n`, schedule, ids)
}

// tellShop leaves a source with a rejected row, an acknowledged and an open verdict, and these orders: a, whose first
// charge is uncertain and holds the second in an apply; l, the same in the live consumer; c, whose canary has sent one
// charge of three; s, sent through the SQL functions; r, refused.
func (s *story) tellShop() {
	s.exec(`create table totals (id text primary key, version bigint not null, total bigint not null);
		create table outbox (seq bigserial primary key, id text, aggregatetype text default 'order', aggregateid text,
			type text default 'pedido.pago', payload jsonb default '{"cents": 500}', created_at timestamptz);
		create table retired (like outbox including indexes)`)
	s.provider.Script("a1:charge", faultprovider.ActThenFail)
	s.provider.Script("l1:charge", faultprovider.ActThenFail)
	s.provider.Script("r1:charge", faultprovider.Refuse)
	s.steps("migrate --environment shop --json")
	s.steps(`
		schedule run accepted
		schedule run nightly`)
	s.check = s.text(`select id from reprocessamento where agenda = 'accepted'`)
	s.sell("accepted", "t1")
	s.sell("nightly", "a1", "a2", "r1", "c1", "c2", "c3", "s1", "s2")
	s.steps("init --table outbox --zone UTC --config first.toml --json")
	s.exec(`insert into outbox (id, created_at) values ('x1', now()), ('x2', now());
		select efeito_conclui(chave, dono, '{"id": 1}')
		from efeito_reserva('s1', 'charge', '{"cents": 500}', p_ambiente => 'shop');
		select efeito_falha(chave, dono, 'falha-ambigua', 'sem-resposta')
		from efeito_reserva('s2', 'charge', '{"cents": 500}', p_ambiente => 'shop', p_ao_falhar => 'consultar');
		update efeito_aplicado set consultar_em = now() + interval '1 day' where evento_id = 's2'`)
	s.steps(`
		source pull --json
		source rejects shop --json
		source retry shop --json
		source dismiss shop 10 --note test --json
		source verify --json
		source pull --config retired.toml`)
	s.exec(`drop table retired; create table retired (like outbox including indexes)`)
	s.steps(`
		source pull retired --config retired.toml
		source accept retired --note moved --config retired.toml --json
		source forget retired --note closed --json
		replay queue --id few --positions 5:7 --partitions 1
		replay queue --id spare --positions 1:1 --partitions 1
		run --json --once
		replay acknowledge CHECK --note test --json
		replay delete spare --json
		replay queue --id blocked --positions 2:4 --partitions 1 --apply
		replay run blocked --json
		replay approve few --id canary --limit-effects 1 --json
		replay run canary --json`)

	s.sell("nightly", "p1", "l1", "l2")
	s.exec(`update outbox set payload = '{}' where id = 'p1';
		insert into reprocessamento_checkpoint values ('ao-vivo/retired', 0, 'epoch')`)
	s.steps("source pull shop")
	s.while("live --from 9", syscall.SIGTERM, func(string) bool {
		return s.int(`select count(*) from reprocessamento_checkpoint where ultima_posicao = 12
			and exists (select from efeito_aplicado where evento_id = 'l1' and estado = 'incerto')`) > 0
	})
	s.steps(`
		live --json failures
		live dismiss --positions 10:10 --note test --json
		live forget retired --json
		effects --outcome waiting --json
		review show a1:charge --json
		review resend r1:charge --note fixed --json
		review undo r1:charge --note early --json
		review ask s2:charge --json
		review decide s2:charge confirm --receipt 2 --note seen --force --json
		verify --provider p --positions 1:9 --json
		replay show canary --json
		report CHECK --json
		provider delivered URL a1:charge --json
		replay events blocked --outcome newer --json
		review list --counts --json
		report --night --json
		review list --kind charge --json
		review resend --all --note fixed --dry-run --json
		four-eyes on resend --json
		four-eyes off resend
		source list --json
		schedule checks --json
		status --since 1h --json`)
	s.exec(olderSQL, "run")
	s.steps(`
		status --since 2h --json
		schedule list --json
		replay show blocked --json
		report blocked --json`)
}

// shopStoredSQL lists what else no upgrade may change.
const shopStoredSQL = `
	select (nome, ajustes, marca, importados)::text from fonte
	union all select (fonte, lugar, documento)::text from fonte_mensagem
	union all select (fonte, decisao, sobre, nota)::text from fonte_decisao
	union all select (execucao_id, estado, achado, restante, nota)::text from verificacao
	union all select (execucao_id, chave, motivo, atras_chave)::text from efeito_espera
	union all select t::text from totals t
	union all` + storedSQL

// TestRelease_Shop migrates what [story.tellShop] left in a release's database, and sends all that was still owed.
func TestRelease_Shop(t *testing.T) {
	t.Parallel()
	eachReleaseWith(t, "shop", func(t *testing.T, folder string) {
		s := newShop(t)
		s.inherit(folder)
		s.moveSourceTable("outbox")
		s.migrateWhole(shopStoredSQL)
		s.moveProviderOf(folder, shopConfig, "billing")
		// A day that gains events is checked again while its verdict is recent. This one stays, whatever the date.
		s.exec(`update verificacao set julgada_em = julgada_em - interval '60 days'`)

		s.expect(exitPartial, "status", "effects are missing", "rejected")
		s.expect(exitDone, "effects --outcome waiting", "a2:charge", "l2:charge")
		s.expect(exitDone, "source dismiss shop 11 --note test")
		s.expect(exitDone, "review decide a1:charge confirm --note seen --force")
		s.expect(exitDone, "review decide l1:charge confirm --note seen --force")
		s.expect(exitDone, "review resend r1:charge --note fixed")
		s.expect(exitDone, "replay resume canary --limit-effects 0")
		s.sell("nightly", "l3")
		s.expect(exitDone, "source pull")
		s.while("live", syscall.SIGTERM, func(string) bool { return s.provider.Delivered("l3:charge") > 0 })
		s.expect(exitPartial, "run --once") // order s still has no state
		s.wantRequests(map[string]int{
			"a2:charge": 1, "r1:charge": 1, "c2:charge": 1, "c3:charge": 1, "l2:charge": 1, "l3:charge": 1,
		})

		s.expect(exitDone, "replay queue --id rest --positions 8:9 --apply")
		s.call("run --once") // its exit code depends on the age of the fixture's events
		verdicts := column(t, s.pool, `select estado from verificacao order by numero limit 2`)
		if diff := cmp.Diff([]string{"reconhecida", "reparada"}, verdicts); diff != "" || len(s.provider.Keys()) != 6 {
			t.Errorf("requests for %v, and these verdicts:\n%s", s.provider.Keys(), diff)
		}
		s.expect(exitDone, "verify --positions 2:9")
	})
}

// moveSourceTable tells the source that the restored table is the one that it has been reading.
func (s *story) moveSourceTable(table string) {
	s.exec(`update fonte set marca = jsonb_set(marca, '{identity}',
		to_jsonb((pg_control_system()).system_identifier || '/' || $1::text::regclass::oid), false)`, table)
}

// moveProviderOf gives the stored replays the address of this test's provider. Everything else in their
// configuration must still mean the same, or no process works them.
func (s *story) moveProviderOf(folder, configuration, handler string) {
	then := s.meanings(fmt.Sprintf(configuration, s.providerOf(folder)))[handler]
	now := s.meanings(fmt.Sprintf(configuration, s.provider.URL))[handler]
	s.moveMeaning(then, now)
}

// providerOf returns the address that the provider had when a release's fixtures were made.
func (s *story) providerOf(folder string) (address string) {
	_, err := fmt.Sscan(textOfFile(s.t, filepath.Join(folder, "provider.txt")), &address)
	s.must(err)
	return address
}

// moveMeaning replaces each setting in which two meanings differ, wherever its former value is stored.
func (s *story) moveMeaning(then, now record.Meaning) {
	for _, d := range then.Differences(now) {
		s.exec(fmt.Sprintf(`begin; set local session_replication_role = replica;
			update reprocessamento set significado = significado || '{%[1]q: %[3]q}' where significado @> '{%[1]q: %[2]q}';
			update reparo set significado = significado || '{%[1]q: %[3]q}' where significado @> '{%[1]q: %[2]q}';
			commit`, d.Key, then[d.Key], now[d.Key]))
	}
}
