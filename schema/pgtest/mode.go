package pgtest

import (
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// modeVariable selects how all tests connect: a default_query_exec_mode of pgx, or [pooled]. Empty is pgx's default,
// with prepared statements.
const modeVariable = "REPRISE_PGTEST_MODE"

// pooled connects through a pooler in transaction mode, without prepared statements.
const pooled = "pooler"

// inMode returns the URL of a database for the selected mode.
func inMode(t testing.TB, target, owner string) string {
	t.Helper()
	mode := os.Getenv(modeVariable)
	if mode == "" {
		return target
	}
	u, err := url.Parse(target)
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	if mode == pooled {
		u.Host = pooler(t, u, owner)
		mode = "exec"
	}
	query := u.Query()
	query.Set("default_query_exec_mode", mode)
	u.RawQuery = query.Encode()
	return u.String()
}

// Pooled returns the URL of a test's database through PgBouncer in transaction mode, which ends with the test. The URL
// is one from [NewURL] or [Role].
func Pooled(t testing.TB, target string) string {
	t.Helper()
	s, err := shared()
	if err != nil {
		t.Fatalf("pgtest: shared server: %v", err)
	}
	server, err := url.Parse(s.server.URL("postgres"))
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	u, err := url.Parse(target)
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	u.Host = pooler(t, server, filepath.Join(s.server.Dir(), "data"))
	query := u.Query()
	query.Set("default_query_exec_mode", "exec")
	u.RawQuery = query.Encode()
	return u.String()
}
