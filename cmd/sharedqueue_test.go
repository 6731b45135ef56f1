package cmd

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// rebillArgs is a job of the team's.
type rebillArgs struct {
	Bill int64 `json:"bill"`
}

func (rebillArgs) Kind() string { return "rebill" }

// teamRiver is the team's own program, with River's tables in a schema.
type teamRiver struct {
	*river.Client[pgx.Tx]
	// started counts the starts of jobs. The job for bill 0 runs until the test ends.
	started atomic.Int64
	bills   chan int64
}

func (s *site) startTeamRiver(schema string) *teamRiver {
	ctx := s.t.Context()
	pool, err := pgxpool.New(ctx, s.url)
	s.must(err)
	s.t.Cleanup(pool.Close)
	s.exec(`create schema if not exists ` + schema)
	quiet := slog.New(slog.DiscardHandler)
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{Schema: schema, Logger: quiet})
	s.must(err)
	_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	s.must(err)
	team := &teamRiver{bills: make(chan int64, 100)}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[rebillArgs]) error {
		team.started.Add(1)
		team.bills <- job.Args.Bill
		if job.Args.Bill == 0 {
			<-ctx.Done()
		}
		return nil
	}))
	team.Client, err = river.NewClient(riverpgxv5.New(pool), &river.Config{
		Schema: schema, Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 4}},
		JobTimeout: -1, Logger: quiet, CompletedJobRetentionPeriod: -1,
	})
	s.must(err)
	s.must(team.Start(ctx))
	s.t.Cleanup(func() { _ = team.StopAndCancel(context.Background()) })
	return team
}

// foreignJobsSQL adds jobs that a runner would change if they were its own. Two share a queue or a kind with Reprise's.
const foreignJobsSQL = `
	insert into %[1]s.river_job (kind, queue, state, scheduled_at, finalized_at, args, max_attempts) values
		('rebill', 'default', 'scheduled', now() + interval '30 days', null, '{"bill": 30}', 25),
		('rebill', 'default', 'completed', now(), now() - interval '9 days', '{}', 25),
		('export', 'control', 'available', now(), null, '{}', 25),
		('gravar', 'audio', 'scheduled', now() + interval '30 days', null, '{}', 25);
	update %[1]s.river_job set attempted_at = now() - interval '20 minutes' where state = 'running'`

// plantJobs has the team run one job and keep others. It returns a function that fails the test if any has changed.
func (s *site) plantJobs(team *teamRiver, schema string) (wantUntouched func()) {
	_, err := team.Insert(s.t.Context(), rebillArgs{}, nil)
	s.must(err)
	<-team.bills
	s.exec(fmt.Sprintf(foreignJobsSQL, schema))
	jobsSQL := `select string_agg(job::text, e'\n' order by id) from ` + schema + `.river_job job
		where queue in ('default', 'audio') or kind = 'export'`
	planted := s.text(jobsSQL)
	return func() {
		s.t.Helper()
		s.wantText(jobsSQL, planted)
		if starts := team.started.Load(); starts != 1 {
			s.t.Errorf("the team's program has started %d jobs, want 1", starts)
		}
	}
}

// workBesideRiver has a pass and a replay in the foreground do some work each.
func (s *site) workBesideRiver(id string) {
	s.t.Helper()
	s.want(exitDone, "replay", "queue", "--id", id+"-pass", "--positions", "1:1", "--apply")
	s.want(exitDone, "run", "--once")
	s.want(exitDone, "replay", "queue", "--id", id, "--positions", "1:3", "--apply")
	s.want(exitDone, "replay", "run", id)
	s.want(exitDone, "status")
	for i := 1; i <= 3; i++ {
		if n := s.provider.Delivered(effectKey(i)); n != 1 {
			s.t.Errorf("%s was delivered %d times, want 1", effectKey(i), n)
		}
	}
}

func TestP26_Queue_NewInstallationSharesNothing(t *testing.T) {
	t.Parallel()
	for schema, own := range map[string]string{"river": "reprise_river", "public": "river", "reprise_river": "river"} {
		t.Run(schema, func(t *testing.T) {
			wholeMatrixCase(t, schema == "river")
			s := newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, "")
			wantUntouched := s.plantJobs(s.startTeamRiver(schema), schema)
			catalogueSQL := `select string_agg(concat(relname, relowner, relacl, relhastriggers), ' ' order by relname)
				from pg_class where relnamespace = '` + schema + `'::regnamespace and relname like 'river%'`
			before := s.text(catalogueSQL)
			s.want(exitDone, "migrate")
			s.archive(3)
			as := s.withRoles()
			as("runner").workBesideRiver("first")
			wantUntouched()
			s.wantText(catalogueSQL, before)
			s.wantText(`select count(distinct kind)::text from `+own+`.river_job where kind in ('planejar', 'fatiar')`, "2")
			if said := s.run("doctor").out; strings.Contains(said, "another program") {
				t.Error(said)
			}
		})
	}
}

// cleanUpOfTheManual returns the SQL with which the manual ends the sharing of a queue.
func cleanUpOfTheManual(t *testing.T) string {
	page, err := os.ReadFile("manual/database.md")
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`drop trigger reprise_tarefa_tomada[^;]*;[^;]*;`).FindString(string(page))
}

// TestP26_Queue_SharedAndMoved: the team has moved into Reprise's queue, and doctor's advice ends that.
func TestP26_Queue_SharedAndMoved(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(4)
	runner := s.withRoles()("runner")
	daemon := runner.background("run")
	s.until(`exists (select from river.river_queue where name = 'control')`)
	wantUntouched := s.plantJobs(s.startTeamRiver("river"), "river")
	runner.want(exitDone, "replay", "queue", "--id", "shared", "--positions", "1:3", "--apply")
	s.until(`exists (select from reprocessamento where estado = 'concluido')`)
	runner.want(exitDone, "run", "--once")
	// The second heartbeat of the daemon is the first that removes old jobs.
	s.exec(`update river.river_job set finalized_at = now() - interval '2 days' where kind = 'planejar' and state = 'completed'`)
	s.until(`not exists (select from river.river_job where kind = 'planejar' and state = 'completed')`)
	wantUntouched()
	s.wantText(`select count(*)::text from river.river_leader where leader_id ~ '-v[0-9]+$'`, "0")
	s.prints(`Run "reprise migrate"`, exitError, "doctor")

	s.exec(`insert into river.river_job (kind, queue, state, args, max_attempts, scheduled_at)
		values ('relatar', 'reports', 'retryable', '{"destino": "mail"}', 9, now() + interval '1 hour')`)
	s.prints("moved to schema reprise_river", exitDone, "migrate")
	if code := daemon.wait(time.Minute); code != exitError || !strings.Contains(daemon.errout.String(), "start this process again") {
		t.Errorf("the daemon ended with %d:\n%s", code, daemon.errout)
	}
	s.wantText(`select string_agg(distinct kind, ' ') from river.river_job`, "export gravar rebill")
	s.exec(`insert into river.river_job (kind, queue, args, max_attempts)
		values ('fatiar', 'replay-0123456789abcdef', '{}', 9)`)
	s.exec(cleanUpOfTheManual(t))
	s.wantText(`select string_agg(distinct kind, ' ') from river.river_job`, "export gravar rebill")
	s.wantText(`select string_agg(kind, ' ') from reprise_river.river_job where state = 'retryable'`, "relatar")
	runner.want(exitDone, "replay", "queue", "--id", "moved", "--positions", "4:4", "--apply")
	runner.want(exitDone, "replay", "run", "moved")
	wantUntouched()
	s.prints("nothing to do", exitDone, "migrate")
	if said := s.run("doctor").out; strings.Contains(said, "another program") || s.provider.Delivered(effectKey(4)) != 1 {
		t.Errorf("after the move:\n%s", said)
	}
}

// TestP26_Names_NothingIsAdopted: a team's function keeps its body, its owner and its rights.
func TestP26_Names_NothingIsAdopted(t *testing.T) {
	t.Parallel()
	s := newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, "")
	s.exec(`create function expurgo_marca() returns jsonb return '1'::jsonb;
		create table orders (id int); create index evento_arquivado_pedido_id_versao_idx on orders (id)`)
	s.prints("evento_arquivado_pedido_id_versao_idx, expurgo_marca()", exitError, "migrate")
	s.exec(`alter function expurgo_marca rename to importacao_total; drop table orders`)
	const functionSQL = `select concat(proowner, proacl, importacao_total()) from pg_proc where proname = 'importacao_total'`
	before := s.text(functionSQL)
	s.want(exitDone, "migrate")
	prefix := dropRolesAfter(t, s.pool)
	s.exec(`create role ` + prefix + `viewer login`)
	s.prints("are in use: "+prefix+"viewer", exitDone, "roles", "--apply", "--prefix", prefix)
	s.wantText(functionSQL, before)
	s.wantText(`select string_agg(proname, ' ') from pg_proc
		where pronamespace = 'public'::regnamespace and proowner <> '`+prefix+`owner'::regrole`, "importacao_total")
}
