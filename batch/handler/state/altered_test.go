package state_test

import (
	"errors"
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP7_ResultsOutlastAMigration: results are stored in another form for a single bigint. A replay that has stored
// them in one form must not take them for deletions or zeros in the other.
func TestP7_ResultsOutlastAMigration(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create table stock (id text primary key, v bigint not null, n integer not null)`)
	exec(t, pool, `insert into stock values ('A', 0, 0)`)
	described := replay.Table{Name: "stock", Key: "id", Version: "v", Columns: named("n"), Measure: "n"}
	for _, wider := range []string{"bigint", "numeric(18,0)"} {
		before, err := state.Read(t.Context(), pool, "h", described)
		if err != nil || before.CheckUnaltered(t.Context(), pool) != nil {
			t.Fatal(err)
		}
		result := projection.Event{Order: "A", Version: 1}
		if result.Value, result.Values, err = before.Encode(map[string]any{"n": 7}); err != nil {
			t.Fatal(err)
		}
		form := map[bool]string{true: "depois", false: "valores"}[before.Integer()]
		_, given := projection.Given(before, []*projection.Event{&result})
		exec(t, pool, `insert into reprocessamento_projetado (execucao_id, particao, parte, pedidos, `+form+`, versoes)
			values ($4, 0, 0, $1, $2, $3)`, append(given, wider)...)

		exec(t, pool, `alter table stock alter n type `+wider)
		err = before.CheckUnaltered(t.Context(), pool)
		if !errors.Is(err, state.ErrAltered) || before.WasJustCompared() {
			t.Fatalf("the table counts as unaltered: %v", err)
		}
		after, err := state.Read(t.Context(), pool, "h", described)
		if err != nil {
			t.Fatal(err)
		}
		exec(t, pool, after.Diff, wider, 0)
		want(t, lines(t, pool, `select depois from reprocessamento_diff where execucao_id = $1`, wider), "7")
		_, given = projection.Given(after, []*projection.Event{&result})
		want(t, lines(t, pool, `select after from (`+after.Wrong+`) wrong`, given...), "7")
	}
}
