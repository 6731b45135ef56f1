package ledger_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// Nearly every effect takes two plain transitions: a new key is reserved, and its success is recorded. A group commit
// has few rows, so what the server prepares for each of the two statements limits the rate of effects.
//
// If one of these figures must grow, compare the effects at 16 in flight with the last release before you change it.
var priceOfAnEffect = map[string]int{
	"insert: triggers":                         4,
	"insert: nodes of their conditions":        38,
	"update: triggers":                         7,
	"update: nodes of their conditions":        33,
	"both: indexes":                            12,
	"both: nodes of predicates and of columns": 48,
	"both: nodes of check constraints":         19,

	"calls of efeito_aplicado_portao": 1,
	"calls of efeito_continua":        1,
	"calls of efeito_servidor":        1,

	"rows written to efeito_aplicado":          2,
	"entries in efeito_aplicado_pkey":          1,
	"entries in efeito_aplicado_reservado_idx": 1,
	"entries in efeito_aplicado_concluido_idx": 1,

	"statements that were planned anew": 0,
}

// preparedExpressionsSQL counts what the server parses or copies for each statement. A stored expression has an opening
// brace for each node. A trigger on certain columns counts only if the statement sets one of them.
const preparedExpressionsSQL = `
	with row_trigger as (
		select event, regexp_count(tgqual::text, '[{]') as nodes
		from pg_trigger, (values ('insert', 4), ('update', 16)) events(event, flag)
		where tgrelid = 'efeito_aplicado'::regclass and tgtype & flag <> 0 and (tgattr = '' or exists (
			select from pg_attribute
			where attrelid = tgrelid and attnum = any(tgattr) and @success ~ ('\m' || attname || ' = (?!any)')))
	)
	select event || ': triggers', count(*) from row_trigger group by event
	union all select event || ': nodes of their conditions', sum(nodes) from row_trigger group by event
	union all select 'both: indexes', count(*) from pg_index where indrelid = 'efeito_aplicado'::regclass
	union all select 'both: nodes of predicates and of columns', sum(regexp_count(concat(indpred, indexprs), '[{]'))
		from pg_index where indrelid = 'efeito_aplicado'::regclass
	union all select 'both: nodes of check constraints', sum(regexp_count(conbin::text, '[{]'))
		from pg_constraint where conrelid = 'efeito_aplicado'::regclass`

// workDoneSQL counts what the session has run and written. An index without entries has only its first page.
const workDoneSQL = `
	select 'calls of ' || funcname, calls from pg_stat_user_functions
	union all select 'rows written to ' || relname, n_tup_ins + n_tup_upd + n_tup_del from pg_stat_user_tables
		where n_tup_ins + n_tup_upd + n_tup_del > 0
	union all select 'entries in ' || indexrelname, 1 from pg_stat_user_indexes
		where relname = 'efeito_aplicado' and pg_relation_size(indexrelid) > current_setting('block_size')::int
	union all select 'statements that were planned anew', count(*) from pg_prepared_statements
		where custom_plans > 0 and statement ~ 'efeito_(aplicado|continua)'`

// TestPrice_PlainTransitions fails when a trigger, an index or a constraint makes every effect dearer.
func TestPrice_PlainTransitions(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("only prepared statements keep their plans")
	}
	t.Parallel()
	config := pgtest.New(t).Config()
	config.MaxConns = 1
	config.ConnConfig.RuntimeParams["track_functions"] = "all"
	session, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(session.Close)
	books := with(t, session, ledger.Options{})

	reservation, _, err := books.ReserveRelayed(t.Context(), effect("ev-1", ledger.Keep))
	if err != nil {
		t.Fatal(err)
	}
	if err := books.Complete(t.Context(), reservation, json.RawMessage(`{"id":1}`)); err != nil {
		t.Fatal(err)
	}

	pgtest.FlushStatistics(t, session)
	price := map[string]int{}
	addCounts(t, session, price, workDoneSQL)
	addCounts(t, session, price, preparedExpressionsSQL, pgx.StrictNamedArgs{"success": ledger.SucceedSQL})
	if diff := cmp.Diff(priceOfAnEffect, price); diff != "" {
		t.Errorf("the price of an effect has changed (-before +now):\n%s", diff)
	}
}

// addCounts reads rows of a name and a count.
func addCounts(t *testing.T, session *pgxpool.Pool, counts map[string]int, sql string, args ...any) {
	t.Helper()
	rows, err := session.Query(t.Context(), sql, append([]any{pgx.QueryExecModeExec}, args...)...)
	if err != nil {
		t.Fatal(err)
	}
	var name string
	var count int
	_, err = pgx.ForEachRow(rows, []any{&name, &count}, func() error {
		counts[name] = count
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
