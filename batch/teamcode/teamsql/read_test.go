package teamsql_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

func TestRead_ApplicationsNames(t *testing.T) {
	t.Parallel()
	url := pgtest.NewEmptyURL(t)
	if strings.Contains(url, "default_query_exec_mode") {
		t.Skip("behind a pooler the role chooses the schema")
	}
	pool, err := schema.Open(t.Context(), url, schema.Options{OwnSchema: schema.UsualOwnSchema, MaxConns: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if _, err := pool.Exec(t.Context(), `create table public.sellers as select 'ana' as name`); err != nil {
		t.Fatal(err)
	}
	read := func(sql string) (found string, err error) {
		err = teamsql.Read(t.Context(), pool, teamsql.SQL{Text: "select"}, func(_ *teamsql.Session, conn *pgx.Conn) error {
			return conn.QueryRow(t.Context(), sql).Scan(&found)
		})
		return found, err
	}
	if _, err := read(`select name from absent`); !teamsql.AboutSQL(err) {
		t.Errorf("of a table that is absent: %v", err)
	}
	if name, err := read(`select name from sellers`); name != "ana" || err != nil {
		t.Errorf("%q, %v", name, err)
	}
	if _, err := pool.Exec(t.Context(), `table sellers`); err == nil || pool.Stat().NewConnsCount() != 1 {
		t.Errorf("afterwards: %v, on connection %d", err, pool.Stat().NewConnsCount())
	}
}
