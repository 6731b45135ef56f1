package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/schema/pgtest"
)

const firstFixtures = "testdata/releases/" + firstRelease

// TestRelease_FailedMigrationChangesNothing, although many migrations before the failing one succeed.
func TestRelease_FailedMigrationChangesNothing(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, firstFixtures)
	const allSQL = `select concat_ws(' ', table_name, column_name) from information_schema.columns
		where table_schema = 'public' union all select version_id::text from reprise_migracao union all` + storedSQL
	fails := func(texts ...string) {
		t.Helper()
		before := column(t, s.pool, allSQL)
		s.expect(exitError, "migrate", append(texts, "stays at version 6")...)
		if diff := cmp.Diff(before, column(t, s.pool, allSQL)); diff != "" {
			t.Fatalf("the database changed:\n%s", diff)
		}
	}
	s.exec(`create view mine as select particao from reprocessamento_checkpoint`)
	fails("00020", "view mine depends on", "drop what depends on it")
	s.exec(`drop view mine; create table reprocessamento_evento ()`)
	fails("00037", "reprocessamento_evento", "rename what is in the way")
	s.exec(`drop table reprocessamento_evento`)

	owner := s.url
	name, byHand := pgtest.Role(t, s.pool, `grant usage on schema river to %s`,
		`grant all on all tables in schema public, river to %s`)
	s.url = byHand
	fails("migrate as the owner")
	s.url = owner
	s.expect(exitDone, "migrate", name, "reprise roles --apply")
	s.url = byHand
	s.expect(exitError, "run --once", "permission denied", "reprise roles --apply", "grant reprise_runner")
	s.expect(exitError, "review decide "+effectKey(3)+" confirm --note seen --force", "reprise roles --apply")
}

// TestRelease_WhatTheFirstDidNotStore: the configuration of a replay, the end of a reservation, the version of a row.
func TestRelease_WhatTheFirstDidNotStore(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, firstFixtures)
	s.expect(exitDone, "migrate", "without a stored configuration: killed, paused.")
	if got := s.text(`select concat_ws(' ', reservada_ate - atualizado_em, quarentena_ate - tentativa_em)
		from efeito_aplicado where evento_id = 'ev-19'`); got != "00:20:00 00:20:00" {
		t.Errorf("reservation and quarantine last %q, want the sweep age", got)
	}
	s.expect(exitDone, "replay approve sim --dry-run", "sim has no stored configuration")
	s.expect(exitRefused, "replay run paused", "paused has no stored configuration")
	s.expect(exitDone, "replay cancel killed")
	s.expect(exitDone, "replay resume paused")
	if log := s.call("run --once").errout; strings.Count(log, "paused has no stored configuration") != 1 {
		t.Errorf("want one warning:\n%s", log)
	}

	s.exec(`insert into efeito_ocorrencia (chave, execucao_id, tipo) values ($1, 'first', 'resposta-tardia')`, effectKey(1))
	s.exec(`update efeito_aplicado set atualizado_em = clock_timestamp() where chave = $1`, effectKey(2))
	for i := 1; i <= 2; i++ {
		s.expect(exitRefused, "review undo "+effectKey(i)+" --note mistaken", "consequences")
	}
}

func TestRelease_CommandLinesOfTheFirst(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, firstFixtures)
	s.expect(exitDone, "migrate")
	s.exec(`update evento_arquivado set pedido_id = 'P-1,P-3' where posicao = 21`)
	for flags, want := range map[string]int64{
		"--order P-1 --order P-2": 2, "--order P-1,P-3": 1, "--type T --type pedido.pago": 21,
	} {
		r := s.expect(exitDone, "replay queue --positions 1:21 --dry-run --json "+flags)
		if got := decode[record.Preview](t, r.out).Events; got != want {
			t.Errorf("%s: %d events, want %d", flags, got, want)
		}
	}
	for _, list := range []string{"--order P-1,P-2", "--order P-4 --order P-1,P-2", "--type T,pedido.pago"} {
		s.expect(exitUsage, "replay queue --positions 1:21 --dry-run "+list, "repeat the flag")
	}
	s.exec(`update reprocessamento_diff set pedido_id = 'P;=1' where pedido_id = 'P-2'`)
	s.expect(exitDone, "replay diff sim --export csv-legacy",
		"pedido_id,antes,depois,delta,antes_versao,depois_versao\n", "\nP-1,50,500,450,1,1\n", "\n\"P;=1\",50,")

	s.write("once.toml", storySchedule+`id = "once"`)
	s.expect(exitDone, "schedule run night --config once.toml", "the same at every slot")
	s.expect(exitRefused, "schedule run night --config once.toml")
	s.expect(exitDone, "schedule run night --config once.toml --exists-ok")
}

func TestParseTypeMap(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"A=x,B=y": "map[A:x B:y]", "A=x, B=y": "map[A:x B:y]", `"A,1=x",B=y`: "map[A,1:x B:y]",
		"Loja.Pago, Loja=x": "map[Loja.Pago, Loja:x]",
		"A=x;B=y":           "map[]", "A=x,B=y,": "map[]", "A=x,B=": "map[]", "A": "map[]", "": "map[]",
	} {
		if got, err := flags.ParseTypeMap([]string{value}); fmt.Sprint(got) != want || (err != nil) != (want == "map[]") {
			t.Errorf("%s: %v, %v, want %s", value, got, err, want)
		}
	}
}
