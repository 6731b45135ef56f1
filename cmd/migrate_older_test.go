package cmd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// olderSQL is the heartbeat of the first releases.
const olderSQL = `
	insert into executor (id, maquina, pid, papel, versao, visto_em)
	values ('forgotten:' || $1::text, 'forgotten', 77, $1, 'v0', now() + interval '1 hour')`

func TestMigrate_Notes(t *testing.T) {
	t.Parallel()
	for release, fires := range map[string]bool{"a9b1d1b": true, "141b2c0": false} {
		s := releaseStory(t, "testdata/releases/"+release)
		s.write("reprise.toml", fmt.Sprintf(storyConfig, s.provider.URL)+storySchedule+
			strings.Replace(storySchedule, "night", "payout", 1)+`mode = "apply"`)
		s.exec(olderSQL, "run")
		s.exec(olderSQL, "live")
		named := []string{"runner on forgotten (pid 77, version v0) is older", "live consumer on forgotten"}
		breaks := []string{"deploy the consumer", "scheduled applies wait", "schedules are concerned: payout\n"}
		said := s.expect(exitDone, "migrate", slices.Concat(named, breaks)...).errout
		if strings.Contains(said, "which send effects: payout.") != fires {
			t.Errorf("from %s: %s", release, said)
		}
		s.expect(exitDone, "migrate", named...)
		s.expect(exitPartial, "status", named...)
		s.expect(exitDone, "schedule list", named...)
		s.expect(exitError, "doctor", named...)
	}
}

func TestMigrate_NamesThePrefix(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, "testdata/releases/141b2c0")
	prefix := dropRolesAfter(t, s.pool)
	s.exec(fmt.Sprintf(`create role %[1]srunner; create role %[1]soperator;
		grant select on efeito_aplicado to %[1]srunner, %[1]soperator`, prefix))
	s.expect(exitDone, "migrate", "roles --apply --prefix '"+prefix+"'", "grant "+prefix+"runner")
	s.expect(exitDone, "roles", "makes a second set")
	if said := s.expect(exitDone, "roles --apply --prefix "+prefix).errout; strings.Contains(said, "second set") {
		t.Error(said)
	}
}

func TestMigrate_SchemaThatNeedsQuotes(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.exec(`create schema "My Ledger.v2"`)
	for _, line := range []string{
		"migrate", "roles --apply --prefix " + dropRolesAfter(t, s.pool), "import day.ndjson",
		"replay queue --positions 1:2 --apply", "run --once", "status", "verify --positions 1:2",
	} {
		s.want(exitDone, append(strings.Fields(strings.Replace(line, "day", s.dir+"/day", 1)), "--schema", "My Ledger.v2")...)
	}
	s.wantRequests(map[string]int{effectKey(1): 1, effectKey(2): 1})
}

// TestP13_OlderRunner_KeepsNoPassOut: an older pass gets no jobs, so it may wait for them for hours.
func TestP13_OlderRunner_KeepsNoPassOut(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(3)
	s.exec(olderSQL, "once")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:3", "--apply")
	if r := s.run("run", "--once"); s.state("a") != "concluido" || len(s.provider.Keys()) != 3 {
		t.Errorf("the older pass keeps the new one from its work: %+v", r)
	}
}

func TestP13_OlderRunner_Ends(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.expect(exitDone, "migrate")
	runner, _, log := s.begin("run")
	s.waitUntil("the runner is up", func() bool { return s.int(`select count(*) from executor`) == 1 })
	s.exec(`insert into reprise_migracao (version_id, is_applied) values (9999, true)`)
	if err := runner.Wait(); runner.ProcessState.ExitCode() != exitError || !strings.Contains(log.String(), "newer version") {
		t.Errorf("%v: %s", err, log)
	}
}
