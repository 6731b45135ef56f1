package cmd

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestPool_TooSmallRefused, wherever it is set; with the smallest one that is accepted everything gets done.
func TestPool_TooSmallRefused(t *testing.T) {
	t.Parallel()
	const events = 60
	s := newSite(t, ledger.Keep, "")
	s.archive(events)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprintf("1:%d", events), "--apply",
		"--partitions", "4")
	url := s.url
	for _, workers := range []int{4, 1} {
		s.configure("[run]", fmt.Sprintf("[run]\nworkers = %d", workers))
		for _, size := range []int{1, workers, workers + 7} {
			s.url = fmt.Sprintf("%s&pool_max_conns=%d", url, size)
			r := s.want(exitUsage, "replay", "run", "a")
			for _, value := range []string{
				fmt.Sprintf("pool_max_conns = %d", size),
				fmt.Sprintf("run.workers = %d", workers), fmt.Sprintf("at least %d", workers+8),
			} {
				if !strings.Contains(r.errout, value) {
					t.Errorf("%q is not named: %s", value, r.errout)
				}
			}
		}
		s.configure(fmt.Sprintf("[run]\nworkers = %d", workers), "[run]")
	}
	s.configure("[run]", "[run]\nworkers = 1")
	s.url = url + "&pool_max_conns=9"
	var most atomic.Int64
	s.provider.OnRequest(func(string) {
		most.Store(max(most.Load(), int64(s.int(`select count(*) from pg_stat_activity where datname = current_database() and application_name = 'reprise'`))))
	})
	s.want(exitDone, "replay", "run", "a")
	s.want(exitDone, "run", "--once")
	if n := most.Load(); n > 9 {
		t.Errorf("%d connections", n)
	}
	s.wantPromises(ledger.Keep, events)
}

// TestPool_ManyReplaysEndAtOnce: each end holds a connection while it needs others, and all must get theirs.
func TestPool_ManyReplaysEndAtOnce(t *testing.T) {
	t.Parallel()
	const simulations = 24
	s := newSite(t, ledger.Keep, "")
	s.configure("[run]", "[run]\nworkers = 1")
	s.archive(20)
	for number := range simulations {
		s.want(exitDone, "replay", "queue", "--id", fmt.Sprint("s", number), "--positions", "1:20")
	}
	s.url += "&pool_max_conns=9"
	obstacle, err := s.pool.Begin(t.Context())
	s.must(err)
	_, err = obstacle.Exec(t.Context(), `lock table reprocessamento_diff in share mode`)
	s.must(err)
	var pass sync.WaitGroup
	defer pass.Wait()
	defer func() { _ = obstacle.Rollback(t.Context()) }()
	pass.Go(func() { s.run("run", "--once") })
	s.until(`(select count(*) from river.river_job where kind = 'concluir' and state = 'running') = $1`, simulations)
	s.must(obstacle.Rollback(t.Context()))
	pass.Wait()
	s.wantText(`select count(*)::text from reprocessamento where estado = 'concluido'`, fmt.Sprint(simulations))
}
