package storydb

import (
	"context"
	"errors"
	"fmt"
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
	// catalogueQuerySQL returns a query for a fingerprint of each table of the catalogue. One of them changes with
	// every definition, right, setting or statistic of the database, because each change gives a row a new transaction
	// id. Only a table's size is updated in place. The schemas of temporary tables stay when their tables have gone,
	// and do not count.
	catalogueQuerySQL = `
		select $$select 'sizes ' || sum(reltuples) from pg_class $$ || string_agg(
			format($$union all select concat_ws(' ', %1$L, count(*), sum(xmin::text::bigint)) from %1$I where %2$s$$,
				relname, case relname
				when 'pg_namespace' then $$nspname !~ '^pg_(toast_)?temp_'$$
				when 'pg_database' then 'datname = current_database()'
				when 'pg_db_role_setting' then 'setdatabase = (select oid from pg_database where datname = current_database())'
				else 'true' end), ' ')
		from pg_class
		where relkind = 'r' and relnamespace = 'pg_catalog'::regnamespace
			and (not relisshared or relname in ('pg_database', 'pg_db_role_setting'))`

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
	lastObject     uint32
	catalogueQuery string
	catalogue      []string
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

	must(t, d.admin.QueryRow(ctx, lastObjectSQL).Scan(&d.lastObject))
	must(t, d.admin.QueryRow(ctx, catalogueQuerySQL).Scan(&d.catalogueQuery))
	d.catalogue, err = columnOf[string](ctx, d.admin, d.catalogueQuery)
	must(t, err)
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
	if err := d.dropAddedObjects(ctx); err != nil {
		return err
	}
	catalogue, err := columnOf[string](ctx, d.admin, d.catalogueQuery)
	if err != nil {
		return err
	}
	changed := slices.DeleteFunc(catalogue, func(line string) bool { return slices.Contains(d.catalogue, line) })
	if len(changed) > 0 {
		return fmt.Errorf("its catalogue has changed: %s", strings.Join(changed, ", "))
	}
	var largestTable int64
	if err := d.admin.QueryRow(ctx, largestTableSQL).Scan(&largestTable); err != nil {
		return err
	}
	if largestTable > largestKeptTable {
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
