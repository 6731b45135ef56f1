package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/pgtest"
)

// TestPlans_CostWhatTheyReturn: no statement of a slice or an account scans a table whose size is history, whether it
// has statistics or not.
func TestPlans_CostWhatTheyReturn(t *testing.T) {
	pool := pgtest.New(t)
	first, last := int64(50_000), int64(50_100)
	scope := record.Scope{FirstPos: &first, LastPos: &last}
	lease := pgx.NamedArgs{
		"execution": "r-7", "partition": 3, "host": "host", "duration": time.Minute, "projects": true,
		"epoch": int64(1), "checkpoint": int64(5), "counters": "{}", "done": false,
	}
	borders := pgx.StrictNamedArgs{"borders": []int64{first, first + 50, last + 1}}
	statements := map[string]struct {
		sql  string
		args []any
	}{
		"claim":      {leasePartitionSQL, []any{lease}},
		"checkpoint": {effectsCheckpointSQL, []any{lease}},
		"partitions": {query.PartitionsSQL, []any{"r-7"}},
		"read":       {projection.ReadSQL, []any{scopesql.Args(scope, pgx.StrictNamedArgs{"limit": 100})}},
		"recount":    {recountSQL, []any{scopesql.Args(scope, borders)}},
		"gaps":       {gapsearch.MissingPositionsSQL, []any{first, last, 100}},
		"ignored":    {ignoredPositionsSQL, []any{first, last}},
		"part":       {write.OpenPartSQL, []any{"r-7"}},
		"project":    {lifecycle.OpenProjectionSQL, []any{"r-7"}},
		"newest": {projection.NewestSQL, []any{scopesql.Args(scope, pgx.StrictNamedArgs{
			"keys": []string{"P-50007"}, "types": []string{"pedido.pago"},
		})}},
		"forget":         {lifecycle.ForgetProjectionSQL, []any{"r-7"}},
		"forget effects": {lifecycle.ForgetEffectsSQL, []any{"r-7", 3}},
	}
	check := func(t *testing.T) {
		for name, s := range statements {
			if plan := explain(t, pool, s.sql, s.args); strings.Contains(plan, "Seq Scan on") {
				t.Errorf("%s:\n%s", name, plan)
			}
		}
	}
	fill := func(sql string) {
		t.Helper()
		if _, err := pool.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	fill(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 'pedido.pago', 'P-' || i, 1, '{}', 'epoch' from generate_series(1, 100000) i`)
	fill(`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, posicao_de, posicao_ate)
		select 'r-' || r, p, 0, 1, 2 from generate_series(1, 300) r, generate_series(0, 63) p`)
	fill(`insert into reprocessamento_diff (execucao_id, pedido_id, depois) select 'r-' || i % 20, 'P-' || i, 1 from generate_series(1, 100000) i`)
	fill(`insert into reprocessamento_parte (execucao_id, parte, pedido_de) select 'r-' || r, p, p::text from generate_series(1, 2000) r, generate_series(0, 7) p`)
	fill(`insert into reprocessamento_projetado select 'r-' || r, 0, p, '{a}', '{1}', '{1}' from generate_series(1, 2000) r, generate_series(0, 7) p`)
	fill(`insert into reprocessamento_dobrado select 'r-' || r, p, '[]' from generate_series(1, 2000) r, generate_series(0, 7) p`)
	fill(`insert into posicao_ignorada select p, p from generate_series(1, 100000, 5) p`)
	fill(`insert into reprocessamento_efeito select 'r-' || r, p, 'x', 'applied', '{1}', null, '{a}' from generate_series(1, 2000) r, generate_series(0, 7) p`)
	t.Run("without statistics", check)
	fill(`analyze`)
	t.Run("with statistics", check)
}

func explain(t *testing.T, pool *pgxpool.Pool, sql string, args []any) string {
	t.Helper()
	rows, err := pool.Query(t.Context(), "explain "+sql, args...)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatalf("%v\n%s", err, sql)
	}
	return strings.Join(lines, "\n")
}
