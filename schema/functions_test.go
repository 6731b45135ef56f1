package schema_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/schema/pgtest"
)

func textsOf(t *testing.T, pattern string) map[string]string {
	t.Helper()
	files, _ := filepath.Glob(pattern)
	texts := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts[file] = string(text)
	}
	return texts
}

// TestFunctions_Migrated: each function has one source file, and loading them all changes nothing.
func TestFunctions_Migrated(t *testing.T) {
	t.Parallel()
	url := pgtest.NewURL(t)
	pool := open(t, url)
	migrated, _ := dumpSchema(t, url)
	functions := query[[]string](t, pool,
		`select array_agg(proname::text order by proname) from pg_proc where pronamespace = 'public'::regnamespace`)
	exec(t, pool, `grant execute on all functions in schema public to public`) // so a file must have its revoke

	var names []string
	for file, text := range textsOf(t, "functions/*/*.sql") {
		name := strings.TrimSuffix(filepath.Base(file), ".sql")
		names = append(names, name)
		if !regexp.MustCompile(`\A(--.*\n)+create or replace function ESQUEMA\.`+name+`\(`).MatchString(text) ||
			strings.Count(text, "create or replace function") != 1 || strings.Contains(text, "public.") {
			t.Errorf("%s must have a comment and then the function %s, with ESQUEMA for the schema", file, name)
		}
		if _, err := pool.Exec(t.Context(), strings.ReplaceAll(text, "ESQUEMA", "public")); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	slices.Sort(names)
	if diff := cmp.Diff(functions, names); diff != "" {
		t.Errorf("-functions +files:\n%s", diff)
	}
	loaded, _ := dumpSchema(t, url)
	if diff := cmp.Diff(migrated, loaded); diff != "" {
		t.Errorf("a migration is missing: go run ./scripts/migration NAME\n-migrated +schema/functions:\n%s", diff)
	}
}

// TestFunctions_NeverPatched: a replacement in a function's text does nothing, in silence, where the text differs.
func TestFunctions_NeverPatched(t *testing.T) {
	t.Parallel()
	for file, text := range textsOf(t, "migrations/*.sql") {
		if filepath.Base(file) > "00071" && strings.Contains(text, "pg_get_functiondef") {
			t.Errorf("%s patches a function: change its file in schema/functions", file)
		}
	}
}
