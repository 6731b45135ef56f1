package engine_test

import (
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestPlans_TablesOnceEmpty: the server thinks that a table which was empty when it was analyzed is so still. What
// writes or compares the state of thousands of orders does not rely on that: while it runs, others fill the table.
func TestPlans_TablesOnceEmpty(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Rules[batchtest.Notify] = record.Rule{Mode: record.ModeSuppress}
	b.Archive(1, 2, 3)
	b.Exec(`vacuum analyze`)
	plans := explainAll(b)
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		id := b.QueueWith(record.Request{Mode: mode, Scope: batchtest.Positions(1, 3)})
		b.WantState(byHosts(b, 1, id), record.Done)
	}
	scan := regexp.MustCompile(`(Insert on reprocessamento_diff[\s\S]*)Seq Scan on (comissao|reprocessamento_\w+)`)
	seen := 0
	for _, plan := range plans() {
		if strings.Contains(plan, "Insert on reprocessamento_diff") {
			seen++
		}
		if scan.MatchString(plan) {
			t.Error(plan)
		}
	}
	if seen < 2 {
		t.Errorf("%d plans that write a diff, want those of both modes", seen)
	}
}

// explainAll makes the server tell the plan of every statement from now on.
func explainAll(b *batchtest.Bench) (plans func() []string) {
	b.T.Helper()
	var mu sync.Mutex
	var heard []string
	config := b.Pool.Config()
	for name, value := range map[string]string{
		"session_preload_libraries": "auto_explain", "auto_explain.log_min_duration": "0",
		"auto_explain.log_level": "notice",
	} {
		config.ConnConfig.RuntimeParams[name] = value
	}
	config.ConnConfig.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		mu.Lock()
		defer mu.Unlock()
		heard = append(heard, n.Message)
	}
	pool, err := pgxpool.NewWithConfig(b.T.Context(), config)
	if err != nil {
		b.T.Fatal(err)
	}
	b.T.Cleanup(pool.Close)
	b.Pool = pool
	return func() []string { mu.Lock(); defer mu.Unlock(); return heard }
}
