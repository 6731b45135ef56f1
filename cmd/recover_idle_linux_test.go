package cmd

import (
	"os"
	"path/filepath"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func TestP1_Recover_IdleRunnerNoticesASnapshot(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	server := pgtest.Server(t)
	s.moveTo(server.URL(pgtest.Database))
	s.archive(3)
	data := filepath.Join(server.Dir(), "data")
	s.must(inTime(server.Stop))
	s.program("cp", "-a", data, data+".snapshot")
	s.startAgain(server)
	s.pool.Reset()

	s.want(exitDone, "replay", "queue", "--id", "lost", "--positions", "1:3", "--apply")
	runner := s.daemon()
	s.waitUntil("the apply has ended", func() bool {
		return s.int(`select count(terminado_em) from reprocessamento`) == 1
	})
	s.must(inTime(server.Stop))
	s.must(os.RemoveAll(data))
	s.must(os.Rename(data+".snapshot", data))
	s.startAgain(server)
	s.pool.Reset()
	s.waitUntil("the runner has stopped the sending", func() bool {
		return s.int(`select count(*) from efeito_continuidade where sistema = 0`) == 1
	})
	s.must(runner.Process.Kill())

	s.want(exitDone, "replay", "queue", "--id", "again", "--positions", "1:3", "--apply")
	s.prints("reprise recover", exitPartial, "run", "--once")
	if requests := s.provider.Requests(effectKey(1)); requests != 1 {
		t.Errorf("the effect was sent %d times", requests)
	}
}
