package schema

import (
	"context"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// removalSQL returns the statement only if it can drop nothing of the team's. So each object in the ledger's schema
// must be one that the migrations create, and this role must be able to see who else uses the job queue.
const removalSQL = `
	select coalesce(min(format('drop schema %I, %I cascade;', place.nspname, queue.nspname)), '')
	from pg_namespace place, pg_namespace queue
	where place.nspname = @schema and place.nspname <> 'public' and queue.nspname = @queue
		and has_schema_privilege(queue.oid, 'usage')
		and not exists (select from pg_class
			where relnamespace = queue.oid and relname in ('river_job', 'river_queue')
				and not has_table_privilege(oid, 'select'))
		and not exists (select from pg_depend content
			where refclassid = 'pg_namespace'::regclass and refobjid = place.oid and classid <> 'pg_default_acl'::regclass
				and not exists (select from pg_proc
					where content.classid = 'pg_proc'::regclass and oid = content.objid
						and proname = any(@functions::text[]))
				and not exists (select from pg_class own
					where content.classid = 'pg_class'::regclass and own.relnamespace = place.oid
						and own.relname = any(@tables::text[])
						and (own.oid in (content.objid, pg_partition_root(content.objid)) or exists (
							select from pg_depend column_of join pg_sequence on seqrelid = column_of.objid
							where column_of.objid = content.objid and column_of.refobjid = own.oid))))`

// Removal returns the statement that removes Reprise from a database. It returns "" unless Reprise is known to be alone
// in the schemas of its ledger and of its job queue.
func Removal(ctx context.Context, pool *pgxpool.Pool) (statement string, err error) {
	place, err := InUse(ctx, pool)
	if err != nil {
		return "", err
	}
	queue, err := findQueue(ctx, pool)
	if err != nil || !queue.isMarked {
		return "", err
	}
	if strangers, err := queue.strangers(ctx, pool); err != nil || strangers != "" {
		return "", err
	}
	err = pool.QueryRow(ctx, removalSQL, pgx.StrictNamedArgs{
		"schema": place, "queue": queue.schema,
		"tables":    append(namesAfter(0, regexp.MustCompile(tableCreation)), versionTable),
		"functions": namesAfter(0, functionCreation()),
	}).Scan(&statement)
	if err != nil {
		return "", fmt.Errorf("look for foreign objects in schema %s: %w", place, err)
	}
	return statement, nil
}
