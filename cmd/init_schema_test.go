package cmd

import (
	"os"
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
	wantPhrases(t, s.want(exitDone, "init", "--schema", "reprise", "--state", "orders").out,
		"reprise will hold Reprise's tables", "the option schema: reprise", "set search_path = public, reprise;")
	wantPhrases(t, s.configText(), `schema = "reprise"`, `table = "public.outbox"`, `table = "public.orders"`)
	s.want(exitDone, "migrate")
	s.want(exitDone, "run", "--once")
	s.wantText(tablesOfPublicSQL, "orders outbox")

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

func TestInit_WithoutTheFlagNamesNoSchema(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL)
	if printed := s.want(exitDone, "init").out; strings.Contains(printed+s.configText(), "schema") {
		t.Errorf("a schema is named:\n%s%s", printed, s.configText())
	}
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
