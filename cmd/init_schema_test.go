package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

const tablesOfPublicSQL = `select string_agg(tablename, ' ' order by tablename) from pg_tables where schemaname = 'public'`

func TestInit_SchemaOfItsOwn(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("behind a pooler the role chooses the schema")
	}
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL + `; create table orders (id text primary key, total int, version bigint not null);
		insert into orders select aggregateid, 5, 1 from outbox`)
	wantPhrases(t, s.want(exitDone, "init", "--state", "orders").out,
		"reprise will hold Reprise's tables", "the option schema: reprise", "set search_path = public, reprise;")
	wantPhrases(t, s.configText(), `schema = "reprise"`, `table = "public.outbox"`, `table = "public.orders"`)
	s.want(exitDone, "migrate")
	s.want(exitDone, "run", "--once")
	s.wantText(tablesOfPublicSQL, "orders outbox")
	wantPhrases(t, s.run("doctor").out, "drop schema reprise, river cascade;")

	// A second ledger would not know what was sent.
	wantPhrases(t, s.unconfigured().want(exitDone, "init", "--schema", "other", "--table", "outbox").errout,
		"has its ledger in schema reprise")
	wantPhrases(t, s.configText(), `schema = "reprise"`)
}

func TestInit_KeepsALedgerInPublic(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.exec(shopSQL)
	if printed := s.want(exitDone, "init", "--schema", "reprise").out; strings.Contains(printed, "search_path") {
		t.Errorf("the consumer finds the ledger as it is:\n%s", printed)
	}
	s.want(exitDone, "run", "--once")
	s.wantText(`select count(*)::text from pg_namespace where nspname = 'reprise'`, "0")
}

func TestInit_NamesNoSchemaForALedgerOnThePath(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.exec(shopSQL)
	if printed := s.want(exitDone, "init").out; strings.Contains(printed+s.configText(), "schema") {
		t.Errorf("a schema is named:\n%s%s", printed, s.configText())
	}
	wantPhrases(t, s.run("doctor").out, "drop no schema")
}

func TestInit_BehindAPoolerLeavesTheSchemaToTheRole(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("this test sets the query mode itself")
	}
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL)
	s.url += "&default_query_exec_mode=exec"
	s.want(exitDone, "init")
	if strings.Contains(s.configText(), "schema") {
		t.Errorf("a schema is named:\n%s", s.configText())
	}
}

func TestMigrate_DefaultPrivileges(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("behind a pooler the role chooses the schema")
	}
	t.Parallel()
	server := pgtest.Server(t)
	initSite(t, server.URL(pgtest.Database)).exec(`create role api; create role other`)
	const (
		ofPublic   = `alter default privileges in schema public grant select on tables to api;`
		ofAnyTable = `alter default privileges grant select on tables to public;`
		ofSchemas  = `alter default privileges grant usage on schemas to api;`
		ownSchema  = `schema = "reprise"`
	)
	for i, c := range []struct{ grants, config, refusal, flags string }{
		{grants: ofPublic, refusal: "to other roles: api. ", flags: "--schema public"},
		{grants: ofPublic, config: `schema = "public"`},
		{grants: ofPublic + ofAnyTable, config: ownSchema},
		{grants: ofAnyTable + ofSchemas, config: ownSchema, refusal: "to other roles: api. ", flags: "--schema reprise"},
		{grants: `alter default privileges for role other grant select on tables to api;
			alter default privileges in schema public grant all on tables to current_user;` + ofSchemas},
	} {
		name := fmt.Sprint("shop", i)
		if err := server.CreateDatabase(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		s := initSite(t, server.URL(name))
		s.exec(c.grants)
		s.config = filepath.Join(t.TempDir(), "reprise.toml")
		s.must(os.WriteFile(s.config, []byte(c.config), 0o600))
		if c.refusal != "" {
			wantPhrases(t, s.want(exitRefused, "migrate").errout, c.refusal, "reprise migrate "+c.flags)
			s.wantText(`select count(*)::text from pg_class where relname = 'evento_arquivado'`, "0")
		}
		s.want(exitDone, strings.Fields("migrate "+c.flags)...)
		s.want(exitDone, "migrate")
	}
}

func TestDoctor_RemovalSparesTheApplication(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("behind a pooler the role chooses the schema")
	}
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL + `; create schema river; create table river.river_job (id int)`)
	s.want(exitDone, "init")
	s.want(exitDone, "migrate")
	for create, drop := range map[string]string{
		`create table reprise.mine ()`:                            `drop table reprise.mine`,
		`create function reprise.mine() returns int return 1`:     `drop function reprise.mine`,
		`create table reprise_river.mine (id serial primary key)`: `drop table reprise_river.mine`,
	} {
		s.exec(create)
		wantPhrases(t, s.run("doctor").out, "drop no schema")
		s.exec(drop)
	}
	wantPhrases(t, s.run("doctor").out, "drop schema reprise, reprise_river cascade;")
}

func TestInit_AdviceAgainstAFoldIsAccepted(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL + `; update outbox set aggregateid = seq % 10;
		create table orders (id text primary key, total int); insert into orders select distinct aggregateid, 5 from outbox`)
	wantPhrases(t, s.want(exitDone, "init", "--state", "orders", "--column", "version=seq").out, "remove fold and versions")
	s.configure("fold = true\n", "", "versions = \"sparse\"\n", "")
	s.want(exitDone, "config", "check")
}
