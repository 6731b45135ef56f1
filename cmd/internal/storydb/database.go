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

// storiesPerCopy limits the dead rows that a kept database gathers. A vacuum would make its sessions plan anew.
const storiesPerCopy = 50

// rememberStartSQL stores the statements that put each table and sequence back as the template has it.
const rememberStartSQL = `
	create schema stories;
	create table stories.reset_statement (statement text);
	do $$
	declare
		relation regclass;
		stored_rows json;
	begin
		for relation in
			select oid from pg_class where relkind = 'r'
				and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema', 'stories')
		loop
			execute format('select json_agg(stored) from %s stored', relation) into stored_rows;
			insert into stories.reset_statement values (format('delete from %s;', relation) || case
				when stored_rows is null then ''
				else format('insert into %1$s overriding system value
					select * from json_populate_recordset(null::%1$s, %2$L);', relation, stored_rows) end);
		end loop;
		insert into stories.reset_statement
		select format('select setval(%L, %s, %L);', format('%I.%I', schemaname, sequencename),
			coalesce(last_value, start_value), last_value is not null)
		from pg_sequences;
	end $$`

// Database is the copy of the template on which one worker plays its stories.
type Database struct {
	program   *Program
	serverURL url.URL
	// keeper is nil unless sessions are kept. Each story then gets a new copy.
	keeper        *warmsession.Keeper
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
		execAt(t, d.serverURL, rememberStartSQL)
	} else {
		d.resetRows(t)
	}
	return d.keeper.URL()
}

func (d *Database) resetRows(t *testing.T) {
	connection, err := pgx.Connect(t.Context(), d.serverURL.String())
	must(t, err)
	defer connection.Close(context.Background())
	var statements string
	const statementsSQL = `select string_agg(statement, ' ') from stories.reset_statement`
	must(t, connection.QueryRow(t.Context(), statementsSQL).Scan(&statements))
	// The triggers of the ledger and of the archive would refuse the deletions.
	_, err = connection.Exec(t.Context(),
		"set session_replication_role = replica; drop table if exists outbox; "+statements)
	must(t, err)
}
