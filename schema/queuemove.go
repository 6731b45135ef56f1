package schema

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// moveJobsSQL takes Reprise's jobs out of a shared queue. A job that was running starts again, which is always safe.
// The arguments of the format are the former tables of jobs and of queues, and the new schema.
const moveJobsSQL = `
	with own as (
		delete from %[1]s where ` + isOwnJob + ` returning *
	), queues as (
		delete from %[2]s where name ~ ` + ownQueueNames + ` and starts_with(name, 'replay-'))
	insert into %[3]s.river_job (state, kind, queue, args, priority, metadata, attempt, max_attempts, errors,
		created_at, scheduled_at, attempted_at, finalized_at, unique_key, unique_states)
	select replace(state::text, 'running', 'available')::%[3]s.river_job_state, kind, queue, args, priority, metadata,
		attempt, max_attempts, errors, created_at, scheduled_at, attempted_at, finalized_at, unique_key, unique_states
	from own order by id
	on conflict do nothing`

// carryRightsSQL returns the statements that give the users of Reprise the rights that they had on the former queue.
// The team's other roles get none.
const carryRightsSQL = `
	select format('grant usage on schema %1$I to %2$s; grant %3$s on all tables in schema %1$I to %2$s',
			@schema::text, grantee::regrole, string_agg(distinct privilege_type, ', '))
		|| case when bool_or(privilege_type = 'INSERT')
			then format('; grant usage on all sequences in schema %I to %s', @schema::text, grantee::regrole)
			else '' end
	from pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
	where oid = @former::text::regclass
		and case when grantee <> 0 then has_table_privilege(grantee, '` + versionTable + `'::regclass, 'select') end
	group by grantee`

// moveQueue carries Reprise's jobs and rights from a shared queue to the planned one, which has its tables by now.
func moveQueue(ctx context.Context, tx pgx.Tx, plan queuePlan) error {
	formerJobs := plan.former.table("river_job")
	sql := fmt.Sprintf(moveJobsSQL, formerJobs, plan.former.table("river_queue"), pgx.Identifier{plan.schema}.Sanitize())
	if _, err := tx.Exec(ctx, sql); err != nil {
		return err
	}
	rows, err := tx.Query(ctx, carryRightsSQL, pgx.StrictNamedArgs{"schema": plan.schema, "former": formerJobs})
	if err != nil {
		return err
	}
	grants, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return err
	}
	return execUnlessEmpty(ctx, tx.Conn().PgConn(), strings.Join(grants, ";"))
}
