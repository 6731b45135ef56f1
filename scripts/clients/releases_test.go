package clients

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

const releases = "../../cmd/testdata/releases"

// beforeClients are the releases whose schemas are older than the oldest one that the clients support.
var beforeClients = []string{"80a15a5", "a9b1d1b"}

// TestP1_Conformance_Releases: a consumer may be deployed before a migration, or after it.
func TestP1_Conformance_Releases(t *testing.T) {
	t.Parallel()
	withClients := must(filepath.Glob(releases + "/*/node"))
	if len(withClients) == 0 {
		t.Fatal("no release has clients")
	}
	for _, dump := range must(filepath.Glob(releases + "/*/database.sql.gz")) {
		folder := filepath.Dir(dump)
		if slices.Contains(beforeClients, filepath.Base(folder)) {
			continue
		}
		t.Run("today's clients on the schema of "+filepath.Base(folder), func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Pool = releasedDatabase(t, folder)
			if err := b.Books().Check(t.Context()); err != nil {
				t.Fatal(err)
			}
			target := b.Pool.Config().ConnString()
			conform(t, b, func(t *testing.T, way string) consumer { return start(t, way, target) })
		})
	}
	for _, node := range withClients {
		folder := filepath.Dir(node)
		t.Run("the clients of "+filepath.Base(folder)+" on today's schema", func(t *testing.T) {
			t.Parallel()
			b, home := batchtest.New(t), installed(t, folder)
			target := asConsumer(t, b.Pool)
			conform(t, b, func(t *testing.T, way string) consumer {
				if drivers[way] == "" {
					return start(t, way, target)
				}
				once, _ := startDriver(t, way, target, filepath.Join(home, way, drivers[way]))
				return once
			})
		})
	}
}

func TestCheck_Versions(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	pool := must(schema.Open(t.Context(), asConsumer(t, b.Pool), schema.Options{}))
	defer pool.Close()
	l := ledger.New(pool, ledger.Options{})
	defer l.Close()
	for _, step := range []struct {
		sql  string
		want error
	}{
		{`insert into reprise_migracao (version_id, is_applied) values (9999, true)`, nil},
		{`create or replace function reprise_cliente_minimo() returns bigint return 9999`, schema.ErrNewer},
		{`delete from reprise_migracao where version_id >= 70`, schema.ErrNotMigrated},
	} {
		b.Exec(step.sql)
		if err := l.Check(t.Context()); !errors.Is(err, step.want) {
			t.Errorf("after %s: %v, want %v", step.sql, err, step.want)
		}
	}
}

// releasedDatabase returns the database that a release left, not migrated.
func releasedDatabase(t *testing.T, folder string) *pgxpool.Pool {
	url, file := pgtest.NewEmptyURL(t), must(os.Open(filepath.Join(folder, "database.sql.gz")))
	defer file.Close()
	conn := must(pgx.Connect(t.Context(), url)) // the dump changes settings of its session
	defer conn.Close(t.Context())
	must(conn.Exec(t.Context(), string(must(io.ReadAll(must(gzip.NewReader(file)))))))
	pool := must(schema.Open(t.Context(), url, schema.Options{}))
	t.Cleanup(pool.Close)
	must(pool.Exec(t.Context(), `update efeito_continuidade set banco = null;
		update efeito_continuidade set (sistema, linha) = (select * from efeito_servidor())`))
	return pool
}

// installed returns a copy of a release's clients that finds Node's packages.
func installed(t *testing.T, folder string) string {
	home := t.TempDir()
	err := errors.Join(os.CopyFS(home, os.DirFS(folder)),
		os.WriteFile(filepath.Join(home, "package.json"), []byte(`{"type": "module"}`), 0o600),
		os.Symlink(must(filepath.Abs("node/node_modules")), filepath.Join(home, "node_modules")))
	if err != nil {
		t.Fatal(err)
	}
	return home
}
