package schema_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema"
)

// TestMigrate_LocksAreForeseen: no migration writes or alters a table that was not locked before it began.
func TestMigrate_LocksAreForeseen(t *testing.T) {
	t.Parallel()
	pool, texts := empty(t), textsOf(t, "migrations/*.sql")
	exec(t, pool, `create table reprise_migracao (version_id bigint, is_applied boolean, tstamp timestamp)`)
	for _, file := range slices.Sorted(maps.Keys(texts)) {
		version, _ := strconv.ParseInt(filepath.Base(file)[:5], 10, 64)
		text := texts[file]
		if version > 70 {
			text = strings.ReplaceAll(text, "ESQUEMA", "public")
		}
		others := query[[]string](t, pool, `select array(select tablename::text from pg_tables where schemaname = 'public')`)
		foreseen := schema.AlteredTables(version - 1)
		others = slices.DeleteFunc(others, func(name string) bool { return slices.Contains(foreseen, name) })
		var locked []string
		err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(t.Context(), text); err != nil {
				return err
			}
			return tx.QueryRow(t.Context(), `select array(select relation::regclass::text from pg_locks
				where pid = pg_backend_pid() and mode <> 'AccessShareLock' and relation::regclass::text = any($1))`,
				others).Scan(&locked)
		})
		if err != nil || len(locked) > 0 {
			t.Fatalf("%s locks %v, which it does not name (%v)", file, locked, err)
		}
	}
}
