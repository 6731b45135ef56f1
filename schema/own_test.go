package schema_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

func TestOwnSchema_BesideTheApplication(t *testing.T) {
	t.Parallel()
	url := pgtest.NewEmptyURL(t)
	team := open(t, url)
	exec(t, team, `create table comissao (whose text); insert into comissao values ('ours')`)
	own, err := schema.Open(t.Context(), url, schema.Options{OwnSchema: schema.UsualOwnSchema, MaxConns: 1})
	if strings.Contains(url, "default_query_exec_mode") {
		if !errors.Is(err, schema.ErrSession) || !strings.Contains(err.Error(), "a role of its own") {
			t.Errorf("behind a pooler: %v", err)
		}
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if err := schema.Check(t.Context(), own); !errors.Is(err, schema.ErrNotMigrated) {
		t.Errorf("before the schema exists: %v", err)
	}
	if report, err := schema.Migrate(t.Context(), own); err != nil || report.Schema != "reprise" || report.Adopted {
		t.Fatalf("%+v, %v", report, err)
	}
	if name, err := schema.Installed(t.Context(), team); name != "reprise" || err != nil {
		t.Errorf("installed in %q: %v", name, err)
	}

	// This is what "$user" makes of the search_path of a role that is called reprise.
	exec(t, team, `do $$ begin execute format('alter database %I set search_path = reprise, public', current_database()); end $$`)
	own.Reset()
	const whereSQL = `select string_agg(relnamespace::regnamespace::text, ' ' order by relname) from pg_class
		where oid in ('comissao'::regclass, 'efeito_aplicado'::regclass)`
	err = pgx.BeginFunc(t.Context(), own, func(tx pgx.Tx) error {
		for _, step := range [][2]string{
			{schema.ApplicationNamesSQL, "public reprise"},
			{schema.ApplicationNamesSQL, "public reprise"},
		} {
			var got string
			if _, err := tx.Exec(t.Context(), step[0]); err != nil {
				return err
			}
			if err := tx.QueryRow(t.Context(), whereSQL).Scan(&got); err != nil || got != step[1] {
				t.Errorf("after %s: %q, %v", step[0], got, err)
			}
		}
		return nil
	})
	if got := query[string](t, own, whereSQL); err != nil || got != "reprise reprise" {
		t.Errorf("after the transaction: %q, %v", got, err)
	}
}

func TestOwnSchema_NoSecondLedger(t *testing.T) {
	t.Parallel()
	url := pgtest.NewEmptyURL(t)
	if strings.Contains(url, "default_query_exec_mode") {
		t.Skip("behind a pooler the role chooses the schema")
	}
	team := open(t, url)
	exec(t, team, seedsql.Schema)
	own, err := schema.Open(t.Context(), url, schema.Options{OwnSchema: schema.UsualOwnSchema})
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if _, err := schema.Migrate(t.Context(), own); !errors.Is(err, schema.ErrOtherSchema) {
		t.Errorf("beside a consumer's ledger: %v", err)
	}
	if query[bool](t, team, `select to_regnamespace('reprise') is not null`) {
		t.Error("the schema was made all the same")
	}
}
