package roundtrip_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/schema/pgtest"
)

func TestPrefetch_SameResults(t *testing.T) {
	t.Parallel()
	const seriesSQL = `select n, repeat(n::text, 50) as long, '' as empty, null::text as absent, array[n] as list
		from generate_series(1, $1::int) n`
	read := func(q db.Querier, rows int) []map[string]any {
		found, err := db.Collect(t.Context(), q, pgx.RowToMap, seriesSQL, rows)
		if err != nil {
			t.Error(err)
		}
		return found
	}
	pool := pgtest.New(t)
	err := db.Snapshot(t.Context(), pool, func(tx pgx.Tx) error {
		fetched, err := roundtrip.Prefetch(t.Context(), tx, func(q db.Querier) {
			read(q, 500)
			read(q, 0)
			q.QueryRow(t.Context(), `select 7 as other`)
		})
		if err != nil {
			return err
		}
		for name, rows := range map[string]int{"rehearsed": 500, "again": 500, "no rows": 0, "other arguments": 3} {
			if !reflect.DeepEqual(read(fetched, rows), read(tx, rows)) {
				t.Errorf("%s: the rows differ from the database's", name)
			}
		}
		if err := fetched.QueryRow(t.Context(), seriesSQL, 0).Scan(); !db.IsNoRows(err) {
			t.Errorf("got %v, want no rows", err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A statement that failed must never read as one that found nothing.
func TestPrefetch_Failure(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for _, sql := range []string{`select from nowhere`, `select 1 / n from generate_series(1, 0, -1) n`} {
		_ = db.Snapshot(t.Context(), pool, func(tx pgx.Tx) error {
			_, err := roundtrip.Prefetch(t.Context(), tx, func(q db.Querier) { q.QueryRow(t.Context(), sql) })
			if err == nil || !strings.HasPrefix(err.Error(), "ERROR") {
				t.Errorf("%s: got %v, want the server's error", sql, err)
			}
			return err
		})
	}
}
