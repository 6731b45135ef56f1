package schema_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/riverqueue/river/riverdriver"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP13_OlderRunner_NoJob asks for each kind of job with River's own statement, under the names that runners have.
func TestP13_OlderRunner_NoJob(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	jobs, err := os.ReadFile("../batch/store/job/jobs.go")
	kinds := regexp.MustCompile(`Kind\(\) string { return "(\w+)"`).FindAllStringSubmatch(string(jobs), -1)
	if len(kinds) == 0 {
		t.Fatal("no kinds of job: ", err)
	}
	for _, kind := range append(kinds, []string{"", "of-the-team"}) {
		exec(t, pool, `insert into river.river_job (kind, queue, args, max_attempts) values ($1, 'control', '{}', 1)`,
			kind[1])
	}
	for _, c := range []struct {
		runner string
		taken  int
	}{
		{"host:7:a1-12345678", 1},
		{fmt.Sprint("host:7:a1-12345678-v", schema.Version()-1), 1},
		{fmt.Sprint("host:7:a1-12345678-v", schema.Version()), 1 + len(kinds)},
	} {
		_, err := riverpgxv5.New(pool).GetExecutor().JobGetAvailable(t.Context(), &riverdriver.JobGetAvailableParams{
			ClientID: c.runner, Queue: "control", Schema: schema.QueueSchema, MaxToLock: 100, MaxAttemptedBy: 10,
		})
		taken := query[[]string](t, pool, `select array(select kind from river.river_job where state = 'running')`)
		if err != nil || len(taken) != c.taken {
			t.Errorf("after %s asked, %v are taken, want %d (%v)", c.runner, taken, c.taken, err)
		}
	}
}

func TestP13_OlderRunner_NoSlotNoHold(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `insert into executor (id, maquina, pid, papel, versao, esquema)
		values ('released', 'm', 1, 'run', '', null), ('older', 'm', 2, 'run', '', $1::bigint - 1), ('new', 'm', 3, 'run', '', $1)`,
		schema.Version())
	for runner, refused := range map[string]bool{"released": true, "older": true, "new": false, "a person": false} {
		_, err := pool.Exec(t.Context(),
			`insert into agenda_disparo (tarefa, previsto_para, executor) values ($1, now(), $1)`, runner)
		if refused && !strings.Contains(fmt.Sprint(err), "RP011") || !refused && err != nil {
			t.Errorf("%s: %v", runner, err)
		}
		exec(t, pool, `insert into reprocessamento (id, manipulador, modo, particoes, politica, condutor, condutor_ate)
			values (md5($1), 'h', 'simular', 1, '{}', $1, now())`, runner)
		renewed, err := pool.Exec(t.Context(),
			`update reprocessamento set condutor_ate = now() + interval '15 seconds' where condutor = $1`, runner)
		if err != nil || (renewed.RowsAffected() == 0) != refused {
			t.Errorf("%s renews its hold: %v, %v", runner, renewed, err)
		}
	}
}
