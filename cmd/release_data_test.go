package cmd

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/record"
)

// firstRelease has schema 6.
const firstRelease = "80a15a5"

// releaseStory is a story on the database that a release left.
func releaseStory(t *testing.T, folder string) *story {
	t.Helper()
	s := newStory(t)
	s.inherit(folder)
	return s
}

// inherit fills the story's database with what a release left.
func (s *story) inherit(folder string) {
	s.restore(filepath.Join(folder, "database.sql.gz"))
	s.continueInPlace()
}

// continueInPlace makes an upgrade happen in place, and later: the dump must not count as a restore, and the killed
// process is gone.
func (s *story) continueInPlace() {
	s.exec(`do $$ begin
		if to_regclass('efeito_continuidade') is not null then
			update efeito_continuidade set (sistema, linha) = (select sistema, linha from efeito_servidor());
		end if;
		delete from executor;
		update reprocessamento set condutor_ate = now() - interval '1 day' where condutor is not null;
	end $$`)
}

// migrateWhole migrates, and requires the same rows from a query as before.
func (s *story) migrateWhole(storedSQL string) {
	s.t.Helper()
	before := column(s.t, s.pool, storedSQL)
	s.expect(exitDone, "migrate")
	if diff := cmp.Diff(before, column(s.t, s.pool, storedSQL)); diff != "" {
		s.t.Fatalf("the migration changed what was stored:\n%s", diff)
	}
	s.keepSessionsWarm()
}

func (s *story) wantRequests(want map[string]int) {
	s.t.Helper()
	got := map[string]int{}
	for _, key := range s.provider.Keys() {
		got[key] = s.provider.Requests(key)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		s.t.Errorf("requests after the upgrade:\n%s", diff)
	}
}

func (s *story) meanings(configuration string) map[string]record.Meaning {
	c, err := config.Parse(configuration)
	s.must(err)
	s.must(c.Validate())
	return c.Meanings()
}

// storedSQL lists what no upgrade may change.
const storedSQL = `
	select (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)::text from evento_arquivado
	union all select (chave, evento_id, estado, desfecho, conteudo, conteudo_hash)::text from efeito_aplicado
	union all select (id, chave, decisao, nota, hash)::text from efeito_revisao
	union all select (id, modo, estado, politica, limites, to_jsonb(r) ->> 'significado')::text from reprocessamento r
	union all select (execucao_id, pedido_id, antes, depois)::text from reprocessamento_diff
	union all select c::text from comissao c
	order by 1`

// TestRelease_Data migrates what [story.tell] left in a release's database, and goes on working with it.
func TestRelease_Data(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, folder string) {
		s := releaseStory(t, folder)
		counted, err := os.ReadFile(filepath.Join(folder, "provider.txt"))
		s.must(err)
		address, delivered, _ := strings.Cut(string(counted), "\n")

		s.migrateWhole(storedSQL)
		if ids := column(t, s.pool, `select r.id from reprocessamento r join efeito_revisao a on a.chave = r.id
			where a.decisao = 'aprovar' and a.nota <> encode(reprocessamento_resumo(r), 'hex')`); len(ids) > 0 {
			t.Errorf("the digest of %v is no longer the approved one", ids)
		}
		s.moveProvider(address)
		inFlight := column(t, s.pool, `select chave from efeito_aplicado where estado = 'reservado'`)
		s.goOn()

		want := map[string]int{effectKey(4): 1, effectKey(storyLive + 1): 1}
		for i := 10; i <= 20; i++ {
			if key := effectKey(i); !slices.Contains(strings.Fields(delivered), key) &&
				!slices.Contains(inFlight, key) {
				want[key] = 1
			}
		}
		s.wantRequests(want)
		s.importAgain()
	})
}

// moveProvider checks that the release's configuration still means what its replays have stored. Then it gives them
// the address of this test's provider, whose port is another.
func (s *story) moveProvider(from string) {
	meanings := func(address, file string) map[string]record.Meaning {
		return s.meanings(fmt.Sprintf(storyConfig, address) + storyConfigs[file])
	}
	for handler, file := range map[string]string{record.Original: "reprise.toml", "totals": "own.toml"} {
		for _, stored := range column(s.t, s.pool, `select significado::text from reprocessamento
			where significado is not null and id in ('sim', 'own') and manipulador = '`+handler+`'`) {
			if moved := decode[record.Meaning](s.t, stored).Differences(meanings(from, file)[handler]); len(moved) > 0 {
				s.t.Fatalf("the same configuration means something else: %+v", moved)
			}
		}
	}
	s.exec(fmt.Sprintf(`begin; set local session_replication_role = replica;
		update reprocessamento set significado = jsonb_set(significado, '{providers.p.url}', '%q', false); commit`,
		meanings(s.provider.URL, "reprise.toml")[record.Original]["providers.p.url"]))
}

// abandonCallsInFlight ends the reservations and leases of the process that a story has killed.
func (s *story) abandonCallsInFlight() {
	s.exec(`update efeito_aplicado set reservada_ate = now() - interval '1 hour', atualizado_em = now() - interval '2 hours'
		where estado = 'reservado'`)
	s.exec(`update reprocessamento_particao set ocupada_ate = now() - interval '1 hour' where ocupada_ate is not null`)
}

func (s *story) goOn() {
	// This machine's clock may be behind the one that made the fixtures.
	s.exec(`update reprise_migracao set tstamp = greatest(tstamp, (select max(criado_em) from reprocessamento))`)
	s.abandonCallsInFlight()
	s.expect(exitDone, "review undo "+effectKey(2)+" --note mistaken")
	s.expect(exitDone, "review decide "+effectKey(2)+" confirm --note seen --force")
	s.expect(exitDone, "review decide "+effectKey(3)+" discard --note unwanted --force")
	s.expect(exitDone, "review decide "+effectKey(4)+" resend --note lost --force")
	s.expect(exitDone, "replay revert first --confirm first")
	if n := s.int(`select count(*) from comissao where pedido_id ~ '^P-[1-8]$'`); n != 0 {
		s.t.Errorf("the revert left %d orders", n)
	}
	// The revert has withdrawn the resend. Its effect is refused if its content was known to be outdated.
	s.wantText(`select string_agg(chave, ' ') from efeito_aplicado
		where evento_id = 'ev-4' and (estado = 'incerto' or desfecho = 'recusado')`, effectKey(4))
	s.expect(exitDone, "review decide "+effectKey(4)+" resend --note again --force")
	s.expect(exitDone, "replay approve sim --id fix")
	s.expect(exitDone, "replay resume paused")
	s.expect(exitPartial, "replay run killed")
	s.expect(exitPartial, "run --once")
	want := "parcial concluido" // for the poison event
	if s.int(`select count(*) from reprocessamento_efeito where execucao_id = 'next'`) == 0 {
		// The first release stored no list of effects, so its simulations have shown none, and their applies hold all.
		want = "parcial parcial"
		s.wantText(`select count(*)::text from efeito_aplicado where execucao_id in ('fix', 'paused')`, "0")
		s.expect(exitDone, "replay queue --id anew --positions 1:16")
		s.expect(exitPartial, "replay run anew")
		s.expect(exitDone, "replay approve anew")
		s.expect(exitPartial, "run --once")
	}
	if got := s.state("fix") + " " + s.state("paused"); got != want {
		s.t.Errorf("the applies are %s", got)
	}
	s.expect(exitDone, "review list", effectKey(19))
	s.consume("live", storyLive+1)
	s.expect(exitDone, "verify --positions 1:20")
	if s.int(`select count(*) from reprocessamento where id = 'own'`) > 0 {
		s.expect(exitDone, "replay approve own --config own.toml")
	}
}

// importAgain imports each file that the release took, and then the next event of its order.
func (s *story) importAgain() {
	files := column(s.t, s.pool, `select arquivo from importacao where importados > 0`)
	formats := slices.DeleteFunc(slices.Sorted(maps.Keys(storyExports)),
		func(format string) bool { return !slices.Contains(files, format+"-1") })
	before := column(s.t, s.pool, storedSQL)
	same, next := "import day.ndjson", "import"
	for _, format := range formats {
		same, next = same+" "+s.export(format, 1), next+" "+s.export(format, 2)
	}
	s.expect(exitDone, same)
	if diff := cmp.Diff(before, column(s.t, s.pool, storedSQL)); diff != "" {
		s.t.Errorf("the same files changed the archive:\n%s", diff)
	}
	s.expect(exitDone, next)
	orders := column(s.t, s.pool, `select pedido_id from evento_arquivado group by 1
		having array_agg(versao order by versao) = '{1,2}' order by 1`)
	if len(orders) != len(files)-1 {
		s.t.Errorf("of %v only these orders were continued: %v", formats, orders)
	}
}
