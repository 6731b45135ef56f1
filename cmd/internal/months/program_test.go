package months_test

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

// program is the binary under test, with a database that it has migrated. Each month works on a copy of that database.
type program struct {
	path        string
	templateURL url.URL

	// An earlier release lacks these, and the steps that need them are not drawn for it.
	hasOverrides bool // and "change acknowledge --trust"
	hasMembers   bool
}

func newProgram(t *testing.T) *program {
	folder := t.TempDir()
	p := &program{path: *otherBinary}
	if p.path == "" {
		p.path = filepath.Join(folder, "reprise")
		build := pgtest.Command(t, "go", "build", "-ldflags=-w", "-o", p.path, "reprise.dev/reprise/cmd/reprise")
		output, err := build.CombinedOutput()
		if err != nil {
			t.Fatalf("build the program: %v\n%s", err, output)
		}
	}
	templateURL, err := url.Parse(pgtest.NewEmptyURL(t))
	must(t, err)
	p.templateURL = *templateURL
	emptyConfig := filepath.Join(folder, "empty.toml")
	must(t, os.WriteFile(emptyConfig, nil, 0o600))
	outputOf := func(args ...string) string {
		command := pgtest.Command(t, p.path, append([]string{"--config", emptyConfig}, args...)...)
		command.Env = []string{"REPRISE_DATABASE_URL=" + templateURL.String()}
		output, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("reprise %v: %v\n%s", args, err, output)
		}
		return string(output)
	}
	outputOf("migrate")
	// As in the template of package pgtest: copies are meant to send, and start faster with a compact catalogue.
	execAt(t, p.templateURL, `update efeito_continuidade set banco = null`)
	execAt(t, p.templateURL, createAccountsSQL)
	execAt(t, p.templateURL, `vacuum (full, freeze) pg_class, pg_attribute, pg_proc, pg_type, pg_depend`)
	p.hasOverrides = strings.Contains(outputOf("replay", "acknowledge", "--help"), "--keep-rows")
	p.hasMembers = strings.Contains(outputOf("change", "accept", "--help"), "--member")
	return p
}

func execAt(t *testing.T, database url.URL, statement string) {
	connection, err := pgx.Connect(context.Background(), database.String())
	must(t, err)
	defer connection.Close(context.Background())
	_, err = connection.Exec(context.Background(), statement)
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
