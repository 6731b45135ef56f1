package teamsql_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// otherThanOverridden gives the role another value for each setting that it can change without breaking this test.
var otherThanOverridden = []string{
	`datestyle = 'SQL, DMY'`, `intervalstyle = 'iso_8601'`, `timezone = 'America/Sao_Paulo'`, `bytea_output = 'escape'`,
	`extra_float_digits = -3`, `quote_all_identifiers = on`, `array_nulls = off`, `transform_null_equals = on`,
	`xmloption = 'document'`, `default_transaction_isolation = 'serializable'`, `standard_conforming_strings = off`,
	`search_path = "$user", public, extensions`, `default_transaction_deferrable = on`, `exit_on_error = on`,
}

// TestP26_Session_IsThatOfTheRole compares all settings of the server, so that it finds an override of any origin.
func TestP26_Session_IsThatOfTheRole(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	if schema.BehindPooler(owner) {
		t.Skip("behind a pooler Reprise refuses such a role")
	}
	statements := []string{`create schema extensions`, `grant usage on schema extensions to %s`}
	for _, assignment := range otherThanOverridden {
		statements = append(statements, `alter role %s set `+assignment)
	}
	pool, _ := pgtest.As(t, owner, statements...)
	plain, err := pgx.Connect(t.Context(), pool.Config().ConnString())
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close(t.Context())
	const settingsSQL = `select name, setting from pg_settings`
	want, err := db.Pairs[string, string](t.Context(), plain, settingsSQL)
	if err != nil {
		t.Fatal(err)
	}
	var got map[string]string
	err = teamsql.Read(t.Context(), pool, teamsql.SQL{Text: "select"}, func(_ *teamsql.Session, conn *pgx.Conn) (err error) {
		got, err = db.Pairs[string, string](t.Context(), conn, settingsSQL)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	limitsAndNetwork := []string{"_timeout", "tcp_", "jit", "plan_cache_mode", "application_name", "synchronous_commit"}
	maps.DeleteFunc(got, func(name, value string) bool {
		return value == want[name] || slices.ContainsFunc(limitsAndNetwork, func(part string) bool {
			return strings.Contains(name, part)
		})
	})
	const onPurpose = "default_transaction_deferrable exit_on_error row_security transaction_deferrable"
	if differing := strings.Join(slices.Sorted(maps.Keys(got)), " "); differing != onPurpose {
		t.Errorf("these settings differ from psql's: %v\nwant only %s", got, onPurpose)
	}
	var style string
	if err := pool.QueryRow(t.Context(), `show datestyle`).Scan(&style); err != nil || style != "ISO, MDY" {
		t.Errorf("afterwards the connection has the datestyle %q: %v", style, err)
	}
}

// TestP26_Writer_Names: a trigger's plain names lead to the team's tables, and a statement's own to Reprise's.
func TestP26_Writer_Names(t *testing.T) {
	t.Parallel()
	url := pgtest.NewEmptyURL(t)
	if strings.Contains(url, "default_query_exec_mode") {
		t.Skip("behind a pooler the role chooses the schema")
	}
	pool, err := schema.Open(t.Context(), url, schema.Options{OwnSchema: schema.UsualOwnSchema})
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if _, err := pool.Exec(t.Context(), `create schema reprise;
		create table reprise.executor as select 'own' as whose; create table public.executor as select 'team' as whose;
		create function public.whose() returns text language plpgsql as 'begin return (table executor); end'`); err != nil {
		t.Fatal(err)
	}
	session, err := teamsql.SessionOf(t.Context(), pool)
	if err != nil {
		t.Fatal(err)
	}
	for sql, want := range map[string]string{`select public.whose()`: "team", `select whose from executor`: "own"} {
		var got, afterwards string
		err := db.InTx(t.Context(), pool, func(tx pgx.Tx) error {
			if err := teamsql.Writer(session.ForWriting(tx)).QueryRow(t.Context(), sql).Scan(&got); err != nil {
				return err
			}
			return tx.QueryRow(t.Context(), `table executor`).Scan(&afterwards)
		})
		if err != nil || got != want || afterwards != "own" {
			t.Errorf("%s: got %q and then %q (%v), want %q and then own", sql, got, afterwards, err, want)
		}
	}
}

// TestP26_Session_WithANamedSchema: Reprise's table hides none of the team's, and a team's table beside it comes first.
func TestP26_Session_WithANamedSchema(t *testing.T) {
	t.Parallel()
	url := pgtest.NewEmptyURL(t)
	if strings.Contains(url, "default_query_exec_mode") {
		t.Skip("behind a pooler the role chooses the schema")
	}
	plain, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close(t.Context())
	for _, c := range []struct{ setUp, table, want string }{
		{`create schema named; create table public.comissao as select 'public'::text`, "comissao", "public"},
		{`create table public.fees as select 'public'::text; create table named.fees as select 'named'::text`, "fees", "named"},
	} {
		if _, err := plain.Exec(t.Context(), c.setUp); err != nil {
			t.Fatal(err)
		}
		pool, err := schema.Open(t.Context(), url, schema.Options{Schema: "named"})
		if err != nil {
			t.Fatal(err)
		}
		defer pool.Close()
		if _, err := schema.Migrate(t.Context(), pool); err != nil {
			t.Fatal(err)
		}
		var got string
		err = teamsql.Read(t.Context(), pool, teamsql.SQL{Text: "select"}, func(_ *teamsql.Session, conn *pgx.Conn) error {
			return conn.QueryRow(t.Context(), "table "+c.table).Scan(&got)
		})
		if err != nil || got != c.want {
			t.Errorf("%s is that of %q (%v), want %s", c.table, got, err, c.want)
		}
	}
}
