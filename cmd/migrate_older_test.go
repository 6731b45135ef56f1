package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/riverqueue/river/riverdriver"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// olderSQL is the heartbeat of the releases up to 141b2c0.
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
		said := s.expect(exitDone, "migrate", append(named, "deploy the consumer")...).errout
		if strings.Contains(said, "which send effects: payout.") != fires {
			t.Errorf("from %s: %s", release, said)
		}
		s.expect(exitDone, "migrate", named...)
		s.expect(exitPartial, "status", named...)
		s.expect(exitError, "doctor", named...)
	}
}

// TestP13_OlderRunner_GetsNoWork asks for jobs and slots with the statements of an older runner.
func TestP13_OlderRunner_GetsNoWork(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(3)
	s.exec(olderSQL, "once")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:3", "--apply")
	s.exec(`insert into river.river_job (kind, queue, args, max_attempts) values ('invoice', 'team', '{}', 1)`)
	gets := func(client, queue string) int {
		_, err := riverpgxv5.New(s.pool).GetExecutor().JobGetAvailable(t.Context(), &riverdriver.JobGetAvailableParams{
			ClientID: client, Queue: queue, Schema: store.RiverSchema, MaxToLock: 10, MaxAttemptedBy: 10,
		})
		s.must(err)
		return s.int(`select count(*) from river.river_job where queue = $1 and attempt > 0`, queue)
	}
	for _, client := range []string{"forgotten:once-12345678", fmt.Sprint("other-12345678-v", schema.Version()-1)} {
		if gets(client, store.ReplayQueue("a")) != 0 {
			t.Errorf("%s got a job", client)
		}
	}
	if gets("team", "team") != 1 {
		t.Error("a team's own job was kept from its worker")
	}
	_, err := s.pool.Exec(t.Context(),
		`insert into agenda_disparo (tarefa, previsto_para, executor) values ('night', now(), 'forgotten:once')`)
	if err == nil || !strings.Contains(err.Error(), "RP011") {
		t.Errorf("an older runner claims a slot: %v", err)
	}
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
