package number

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/pgtest"
)

// TestStage_Patience: the numbers of an import are read while all of it is written, which may take hours.
func TestStage_Patience(t *testing.T) {
	t.Parallel()
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeExec} {
		config := pgtest.New(t).Config()
		config.ConnConfig.DefaultQueryExecMode = mode
		pool, err := pgxpool.NewWithConfig(t.Context(), config)
		if err != nil {
			t.Fatal(err)
		}
		defer pool.Close()
		s, err := NewStage(t.Context(), pool, ByNothing)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		rows, err := s.db.Query(t.Context(), `show statement_timeout`)
		if err != nil {
			t.Fatal(err)
		}
		if limit, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[string]); err != nil || limit != "6h" {
			t.Errorf("mode %v: statements end after %s, %v", mode, limit, err)
		}
	}
}
