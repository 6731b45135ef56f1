package months_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/storydb"
	"reprise.dev/reprise/schema/pgtest"
)

const createAccountsSQL = `
	create table accounts (id text primary key, version bigint not null, total bigint not null, points bigint not null)`

// program is the binary under test.
type program struct {
	*storydb.Program

	// An earlier release lacks these, and the steps that need them are not drawn for it.
	hasOverrides bool // and "change acknowledge --trust"
	hasMembers   bool
}

func newProgram(t *testing.T) *program {
	p := &program{Program: storydb.NewProgram(t, *otherBinary, createAccountsSQL)}
	p.hasOverrides = strings.Contains(p.OutputOf(t, "replay", "acknowledge", "--help"), "--keep-rows")
	p.hasMembers = strings.Contains(p.OutputOf(t, "change", "accept", "--help"), "--member")
	return p
}

// database is the one on which a worker plays its months.
type database struct {
	*storydb.Database
	program *program
}

func newDatabase(t *testing.T, program *program, worker int) *database {
	return &database{storydb.NewDatabase(t, program.Program, worker, *keepsSessions || pgtest.IsSampled()), program}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
