// Package storydb gives a migrated database to each test that plays a story of many commands.
//
// A test that draws its stories builds a [Program], and has a [Database] for each of its workers. A story that is
// written out borrows its database from a [Shelf].
package storydb

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

// Program is the binary under test, with a database that it has migrated. Each story works on a copy of that database.
type Program struct {
	Path        string
	templateURL url.URL
	emptyConfig string
}

// NewProgram builds this checkout with some flags, unless path names another binary. createTables adds the team's
// tables to the template.
func NewProgram(t *testing.T, path, createTables string, buildFlags ...string) *Program {
	folder := t.TempDir()
	p := &Program{Path: path, emptyConfig: filepath.Join(folder, "empty.toml")}
	if p.Path == "" {
		p.Path = filepath.Join(folder, "reprise")
		args := append([]string{"build", "-ldflags=-w", "-o", p.Path}, buildFlags...)
		output, err := pgtest.Command(t, "go", append(args, "reprise.dev/reprise/cmd/reprise")...).CombinedOutput()
		if err != nil {
			t.Fatalf("build the program: %v\n%s", err, output)
		}
	}
	templateURL, err := url.Parse(pgtest.NewEmptyURL(t))
	must(t, err)
	p.templateURL = *templateURL
	must(t, os.WriteFile(p.emptyConfig, nil, 0o600))
	p.OutputOf(t, "migrate")
	// As in the template of package pgtest: copies are meant to send, and start faster with a compact catalogue.
	execAt(t, p.templateURL, `update efeito_continuidade set banco = null`)
	execAt(t, p.templateURL, createTables)
	execAt(t, p.templateURL, `vacuum (full, freeze) pg_class, pg_attribute, pg_proc, pg_type, pg_depend`)
	return p
}

// OutputOf runs a command on the template, and requires it to succeed.
func (p *Program) OutputOf(t *testing.T, args ...string) string {
	command := pgtest.Command(t, p.Path, append([]string{"--config", p.emptyConfig}, args...)...)
	command.Env = []string{"REPRISE_DATABASE_URL=" + p.templateURL.String()}
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("reprise %v: %v\n%s", args, err, output)
	}
	return string(output)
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
