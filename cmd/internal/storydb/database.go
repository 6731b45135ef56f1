package storydb

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/cmd/internal/warmsession"
)

// Database is the copy of the template on which one worker plays its stories.
type Database struct {
	program   *Program
	serverURL url.URL
	// keeper is nil unless sessions are kept. Each story then gets a new copy.
	keeper        *warmsession.Keeper
	resetScript   string
	playedStories int
}

// NewDatabase returns a worker's database. With keepsSessions, its sessions and their plans outlast each command.
func NewDatabase(t *testing.T, program *Program, worker int, keepsSessions bool) *Database {
	d := &Database{program: program, serverURL: program.templateURL}
	d.serverURL.Path += fmt.Sprint("_", worker)
	t.Cleanup(func() { d.administer(t, "drop database if exists %s with (force)") })
	if keepsSessions {
		keeper, err := warmsession.Start(t.Context(), d.serverURL)
		must(t, err)
		t.Cleanup(keeper.Close)
		d.keeper = keeper
	}
	return d
}

// administer runs a statement that has %s for the name of the database.
func (d *Database) administer(t *testing.T, statement string) {
	postgresURL := d.serverURL
	postgresURL.Path = "/postgres"
	execAt(t, postgresURL, fmt.Sprintf(statement, strings.TrimPrefix(d.serverURL.Path, "/")))
}

// StartStory gives the database the contents of the template, and returns its URL.
func (d *Database) StartStory(t *testing.T) string {
	needsNewCopy := d.keeper == nil || d.playedStories%storiesPerCopy == 0
	d.playedStories++
	if needsNewCopy {
		d.administer(t, "drop database if exists %s with (force)")
		d.administer(t, "create database %s template "+strings.TrimPrefix(d.program.templateURL.Path, "/"))
	}
	if d.keeper == nil {
		return d.serverURL.String()
	}
	if needsNewCopy {
		d.keeper.CloseIdle()
		connection, err := pgx.Connect(t.Context(), d.serverURL.String())
		must(t, err)
		defer connection.Close(context.Background())
		d.resetScript, err = resetScriptOf(t.Context(), connection)
		must(t, err)
	} else {
		execAt(t, d.serverURL, "drop table if exists outbox; "+d.resetScript)
	}
	return d.keeper.URL()
}
