package cmd

import (
	"bufio"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// jobQueueSite has the recipe "Enqueue a job", with the provider of one queue.
func jobQueueSite(t *testing.T, queue string) *site {
	t.Helper()
	s := billingSite(t, "Enqueue a job")
	common, _, _ := strings.Cut(s.configText(), "[providers.jobs]")
	s.must(os.WriteFile(s.config, []byte(common+recipe(t, queue, "toml")), 0o600))
	return s
}

// enqueueAsRunner repairs the day twice, with no more rights than "reprise roles" gives.
func (s *site) enqueueAsRunner(runner *site) {
	runner.applyAll("first", exitDone)
	runner.applyAll("again", exitDone)
	s.wantText(`select count(*)::text from efeito_aplicado where resultado->'recibo' <> 'null'`, "3")
}

// startNodeWorker starts the real worker of a queue, and returns a function that waits for its next job.
func (s *site) startNodeWorker(queue string) (nextJob func() string) {
	modules := os.Getenv("REPRISE_JOB_QUEUES")
	if modules == "" {
		s.t.Skip("left out: REPRISE_JOB_QUEUES does not name a node_modules with pg-boss and graphile-worker; " +
			"scripts/test --full installs them")
	}
	worker := pgtest.Command(s.t, "node", "testdata/jobqueues/worker.cjs", queue)
	worker.Env = append(os.Environ(), "NODE_PATH="+modules, "DATABASE_URL="+s.url)
	complaints := new(output)
	worker.Stderr = complaints
	out, err := worker.StdoutPipe()
	s.must(err)
	s.must(worker.Start())
	s.t.Cleanup(func() {
		_ = worker.Process.Kill()
		_ = worker.Wait()
	})
	lines := bufio.NewScanner(out)
	nextJob = func() string {
		if !lines.Scan() {
			s.t.Fatalf("the worker has ended:\n%s", complaints)
		}
		return lines.Text()
	}
	nextJob() // It is ready.
	return nextJob
}

func (s *site) wantJobsRun(nextJob func() string) {
	s.t.Helper()
	jobs := []string{nextJob(), nextJob(), nextJob()}
	slices.Sort(jobs)
	if got := strings.Join(jobs, ""); got != `{"bill":2}{"bill":4}{"bill":6}` {
		s.t.Errorf("the worker has run %s", got)
	}
}

func TestRecipe_PgBoss(t *testing.T) {
	t.Parallel()
	for _, queue := range []string{"pg-boss", "pg-boss 10"} {
		t.Run(queue, func(t *testing.T) {
			t.Parallel()
			s := jobQueueSite(t, queue)
			nextJob := s.startNodeWorker(queue)
			s.enqueueAsRunner(s.withRoles()("runner"))
			s.wantJobsRun(nextJob)
			s.wantText(`select string_agg(retry_limit::text, ' ') from pgboss.job where name = 'rebill'`, "7 7 7")
		})
	}
}

func TestRecipe_GraphileWorker(t *testing.T) {
	t.Parallel()
	s := jobQueueSite(t, "graphile-worker")
	nextJob := s.startNodeWorker("graphile-worker")
	prefix := dropRolesAfter(t, s.pool)
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	s.exec(strings.ReplaceAll(recipe(t, "graphile-worker", "sql"), "reprise_runner", prefix+"runner"))
	runner := *s
	_, runner.url = pgtest.Role(t, s.pool, `grant `+prefix+`runner to %s`)
	s.enqueueAsRunner(&runner)
	s.wantJobsRun(nextJob)
}

func TestRecipe_River(t *testing.T) {
	t.Parallel()
	s := jobQueueSite(t, "River")
	team := s.startTeamRiver("public")
	s.enqueueAsRunner(s.withRoles()("runner"))
	s.wantJobsRun(func() string { return fmt.Sprintf(`{"bill":%d}`, <-team.bills) })
	s.wantText(`select count(*)::text from public.river_job`, "3")
}
