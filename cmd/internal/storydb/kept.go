package storydb

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/cmd/internal/warmsession"
	"reprise.dev/reprise/schema/pgtest"
)

const (
	// catalogueQuerySQL returns a query whose result changes with every definition, right, setting or statistic of the
	// database, because each change gives a row of the catalogue a new transaction id. Only a table's size is updated
	// in place. The schemas of temporary tables stay when their tables have gone, and do not count.
	catalogueQuerySQL = `
		select 'select concat((select sum(reltuples) from pg_class), ' || string_agg(
			format('(select array[count(*), sum(xmin::text::bigint)] from %I where %s)', relname, case relname
				when 'pg_namespace' then $$nspname !~ '^pg_(toast_)?temp_'$$
				when 'pg_database' then 'datname = current_database()'
				when 'pg_db_role_setting' then 'setdatabase = (select oid from pg_database where datname = current_database())'
				else 'true' end), ', ') || ')'
		from pg_class
		where relkind = 'r' and relnamespace = 'pg_catalog'::regnamespace
			and (not relisshared or relname in ('pg_database', 'pg_db_role_setting'))`

	// addedTablesSQL lists only names that a statement can spell in one way, apart from their case.
	addedTablesSQL = `
		select relname::text from pg_class
		where oid > $1 and relkind = 'r' and relnamespace = 'public'::regnamespace and relname ~ '^[a-z0-9_]+$'`

	otherSessionsSQL = `
		select pid::oid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid() order by pid`

	largestTableSQL = `
		select max(pg_relation_size(oid)) from pg_class where relkind = 'r' and relnamespace <> 'pg_catalog'::regnamespace`
)

// largestKeptTable is a size in bytes. The kept plans are made for small tables, and may read all their dead rows.
const largestKeptTable = 512 << 10

// leavingTime is how long the sessions of a test's last command may take to end.
const leavingTime = time.Second

// keptDatabase is a database of a [Shelf].
type keptDatabase struct {
	owner  *lastingOwner
	url    string
	keeper *warmsession.Keeper
	admin  *pgx.Conn

	// These fields describe the database as it was before its first story.
	lastRelation   uint32
	catalogueQuery string
	catalogue      string
	resetScript    string

	playedStories int
}

func newKeptDatabase(t *testing.T) *keptDatabase {
	t.Helper()
	ctx := t.Context()
	d := &keptDatabase{owner: &lastingOwner{TB: t}}
	d.url = pgtest.NewURL(d.owner)
	serverURL, err := url.Parse(d.url)
	must(t, err)
	d.keeper, err = warmsession.Start(ctx, *serverURL)
	must(t, err)
	d.owner.Cleanup(d.keeper.Close)
	d.admin, err = pgx.Connect(ctx, d.url)
	must(t, err)
	d.owner.Cleanup(func() { _ = d.admin.Close(context.Background()) })

	must(t, d.admin.QueryRow(ctx, `select max(oid) from pg_class`).Scan(&d.lastRelation))
	must(t, d.admin.QueryRow(ctx, catalogueQuerySQL).Scan(&d.catalogueQuery))
	must(t, d.admin.QueryRow(ctx, d.catalogueQuery).Scan(&d.catalogue))
	d.resetScript, err = resetScriptOf(ctx, d.admin)
	must(t, err)
	return d
}

// reset makes the database like a new one, or says why it cannot.
func (d *keptDatabase) reset(ctx context.Context) error {
	d.playedStories++
	if d.playedStories == storiesPerCopy {
		return errors.New("it has the dead rows of many stories")
	}
	if err := d.awaitIdleSessions(ctx); err != nil {
		return err
	}
	if err := d.dropAddedTables(ctx); err != nil {
		return err
	}
	var catalogue string
	var largestTable int64
	err := d.admin.QueryRow(ctx, d.catalogueQuery+", ("+largestTableSQL+")").Scan(&catalogue, &largestTable)
	switch {
	case err != nil:
		return err
	case catalogue != d.catalogue:
		return errors.New("its catalogue has changed")
	case largestTable > largestKeptTable:
		return errors.New("a table has grown large")
	}
	_, err = d.admin.Exec(ctx, d.resetScript)
	return err
}

// awaitIdleSessions makes sure that nothing of the ended test can still write, and that every kept session is alive.
func (d *keptDatabase) awaitIdleSessions(ctx context.Context) error {
	deadline := time.Now().Add(leavingTime)
	for time.Now().Before(deadline) {
		sessions, err := columnOf[uint32](ctx, d.admin, otherSessionsSQL)
		if err != nil || slices.Equal(sessions, d.keeper.IdleSessions()) {
			return err
		}
		time.Sleep(10 * time.Millisecond) // The server gives no signal when a session has ended.
	}
	return errors.New("a session is still in use, or a kept one was ended")
}

func (d *keptDatabase) dropAddedTables(ctx context.Context) error {
	tables, err := columnOf[string](ctx, d.admin, addedTablesSQL, d.lastRelation)
	if err != nil || len(tables) == 0 {
		return err
	}
	// The next story may have a table of the same name with other types.
	d.keeper.ForgetStatementsOn(tables)
	// Without "cascade" a view keeps its table, because the statements on that view would not be forgotten.
	_, err = d.admin.Exec(ctx, `drop table "`+strings.Join(tables, `", "`)+`"`)
	return err
}
