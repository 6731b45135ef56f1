package schema_test

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

const publicRightsSQL = `
	select array_agg(name order by name) from (
		select 'execute ' || proname from pg_proc
		where pronamespace = 'public'::regnamespace and has_function_privilege('public', oid, 'execute')
		union all
		select 'select ' || relname from pg_class
		where relnamespace = 'public'::regnamespace and has_table_privilege('public', oid, 'select')) r(name)`

// restoredWithoutRights returns a copy of a database, from a dump with --no-acl.
func restoredWithoutRights(t *testing.T, original *pgxpool.Pool) *pgxpool.Pool {
	t.Helper()
	programs := cmp.Or(os.Getenv("REPRISE_PG_BIN"), query[string](t, original, `select setting from pg_config where name = 'BINDIR'`))
	target, dump := pgtest.NewEmptyURL(t), filepath.Join(t.TempDir(), "dump")
	from, _, _ := strings.Cut(original.Config().ConnString(), "?") // libpq does not know the options of pgx
	to, _, _ := strings.Cut(target, "?")
	for _, args := range [][]string{{"pg_dump", "-Fc", "-f", dump, from}, {"pg_restore", "--no-acl", "-d", to, dump}} {
		if out, err := pgtest.Command(t, filepath.Join(programs, args[0]), args[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args[0], err, out)
		}
	}
	return open(t, target)
}

// Migrate restores lost rights at its end, which would hide a function whose migration lacks its revoke.
func TestRights_MigrationsNeedNoRestoring(t *testing.T) {
	t.Parallel()
	report, err := schema.Migrate(t.Context(), open(t, pgtest.NewEmptyURL(t)))
	if err != nil || report.RestoredRights != 0 {
		t.Errorf("got %d restored rights in a new database, want none: %v", report.RestoredRights, err)
	}
}

func TestRights_RestoredAfterADumpWithoutThem(t *testing.T) {
	t.Parallel()
	if os.Getenv("REPRISE_PGTEST_MODE") == "pooler" {
		t.Skip("pg_restore would leave its search_path on the pooler's connections")
	}
	original := pgtest.New(t)
	// The team's own function keeps its rights, also with a name like Reprise's.
	exec(t, original, `create function efeito_alheio() returns int security definer return 1`)
	want := query[[]string](t, original, publicRightsSQL)
	for name, restore := range map[string]func(*pgxpool.Pool) error{
		"migrate": func(pool *pgxpool.Pool) error {
			report, err := schema.Migrate(t.Context(), pool)
			if report.RestoredRights == 0 {
				t.Error("the report does not count the restored rights")
			}
			return err
		},
		"roles": func(pool *pgxpool.Pool) error {
			return roles.Apply(t.Context(), pool, roles.SQL(roles.Place{Schema: "public"}, roles.DefaultPrefix, nil))
		},
	} {
		restored := restoredWithoutRights(t, original)
		if err := restore(restored); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := query[[]string](t, restored, publicRightsSQL)
		for _, right := range slices.Concat(got, want) {
			if has := slices.Contains(got, right); has != slices.Contains(want, right) {
				t.Errorf("after %s everybody may %s: %v; is it listed in schema/internal/rights?", name, right, has)
			}
		}
		if report, err := schema.Migrate(t.Context(), restored); err != nil || report.RestoredRights != 0 {
			t.Errorf("after %s a migration restores %d rights, want none: %v", name, report.RestoredRights, err)
		}
	}
}

func TestRights_OnlyTheOwnerRestoresThem(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	exec(t, owner, `revoke select on expurgo_alvo from public`) // on purpose, so it stays
	exec(t, owner, `grant execute on function efeito_interrompe to public`)
	reader, _ := pgtest.As(t, owner, `grant pg_read_all_data to %s`)
	for want, pool := range []*pgxpool.Pool{reader, owner} {
		if report, err := schema.Migrate(t.Context(), pool); err != nil || report.RestoredRights != want {
			t.Errorf("got %d restored rights, want %d: %v", report.RestoredRights, want, err)
		}
	}
}
