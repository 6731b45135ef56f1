package schema

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// A team may run River too, and may keep it in any schema. Reprise's queue is therefore known by a mark, and not by its
// name: the mark is the trigger that every migration puts on its table of jobs.
const (
	// spareQueueSchema takes the queue where [QueueSchema] is somebody else's. A number is added if it is taken too.
	spareQueueSchema = "reprise_river"

	// firstWithMark is the first migration after which the queue has its mark.
	firstWithMark = 71

	// queueComment shows that Reprise has created a schema, also if the migration that would have marked it has failed.
	queueComment = "The job queue of Reprise."

	// ownJobKinds and ownQueueNames together tell Reprise's jobs from a team's, which may share either of them.
	ownJobKinds   = `('planejar', 'fatiar', 'gravar', 'concluir', 'varrer', 'reenviar', 'consultar', 'relatar')`
	ownQueueNames = `'^(control|reports|replay-[0-9a-f]{16})$'`
	isOwnJob      = `(kind in ` + ownJobKinds + ` and queue ~ ` + ownQueueNames + `)`
)

// markedQueueSQL prefers the last place that the queue has moved to. The table that it has left keeps its trigger,
// which holds back the runners of older releases.
const markedQueueSQL = `
	select coalesce((
		select nspname::text from pg_class jobs join pg_namespace place on place.oid = relnamespace
		where relname = 'river_job'
			and exists (select from pg_trigger where tgrelid = jobs.oid and tgname = 'reprise_tarefa_tomada')
		order by starts_with(nspname, '` + spareQueueSchema + `') desc, length(nspname) desc, nspname desc limit 1), '')`

// rowQuerier is a pool, a connection or a transaction.
type rowQuerier = interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// FindQueue returns the schema of the job queue's tables. That is [QueueSchema], unless the database has other uses for
// that name.
func FindQueue(ctx context.Context, q rowQuerier) (string, error) {
	queue, err := findQueue(ctx, q)
	return queue.schema, err
}

// queuePlace is where the job queue is, or would be.
type queuePlace struct {
	schema   string
	isMarked bool
}

func findQueue(ctx context.Context, q rowQuerier) (queuePlace, error) {
	var marked string
	if err := q.QueryRow(ctx, markedQueueSQL).Scan(&marked); err != nil {
		return queuePlace{}, fmt.Errorf("find the job queue: %w", err)
	}
	if marked == "" {
		return queuePlace{schema: QueueSchema}, nil
	}
	return queuePlace{schema: marked, isMarked: true}, nil
}

// isInstalled reports whether Reprise has its queue here, in a database of the given version.
func (p queuePlace) isInstalled(version int64) bool {
	return p.isMarked || (version > 0 && version < firstWithMark)
}

// table returns the SQL name of one of the queue's tables.
func (p queuePlace) table(name string) string { return pgx.Identifier{p.schema, name}.Sanitize() }

// strangersSQL names what others keep in the queue's schema. A River client that runs has a row for each of its queues,
// also while it has no jobs. The arguments of the format are the tables of jobs and of queues.
const strangersSQL = `
	select coalesce(string_agg(name, ', '), '') from (
		(select distinct kind from %s where not ` + isOwnJob + ` order by 1 limit 3)
		union all
		(select name from %s where name !~ ` + ownQueueNames + ` order by 1 limit 3)
		union all
		(select relname::text from pg_class
		where relnamespace = to_regnamespace(quote_ident(@schema)) and relkind in ('r', 'p', 'v', 'm', 'f')
			and not starts_with(relname, 'river_')
		order by 1 limit 3)) stranger(name)`

// strangers returns some foreign jobs, queues and tables in the queue's schema, or "" if Reprise is alone there.
func (p queuePlace) strangers(ctx context.Context, q rowQuerier) (string, error) {
	var isReadable bool
	err := q.QueryRow(ctx, `select count(*) = 2 from pg_class where relnamespace = to_regnamespace(quote_ident($1))
		and relname in ('river_job', 'river_queue') and has_table_privilege(oid, 'select')
		and has_schema_privilege(relnamespace, 'usage')`, p.schema).Scan(&isReadable)
	var names string
	if err == nil && isReadable {
		sql := fmt.Sprintf(strangersSQL, p.table("river_job"), p.table("river_queue"))
		err = q.QueryRow(ctx, sql, pgx.StrictNamedArgs{"schema": p.schema}).Scan(&names)
	}
	if err != nil {
		return "", fmt.Errorf("look for foreign jobs in schema %s: %w", p.schema, err)
	}
	return names, nil
}

// CheckQueue returns a warning with the remedy if another program uses the job queue's schema too.
func CheckQueue(ctx context.Context, pool *pgxpool.Pool) (warning, err error) {
	queue, err := findQueue(ctx, pool)
	if err != nil {
		return nil, err
	}
	version, err := versionOf(ctx, pool, ownVersion)
	if err != nil || !queue.isInstalled(version) {
		return nil, err
	}
	strangers, err := queue.strangers(ctx, pool)
	if err != nil || strangers == "" {
		return nil, err
	}
	return bilingual.Errorf(
		"schema %s is also used by another program (%s). Reprise leaves its jobs alone, but its River may take or "+
			`discard those of Reprise. Run "reprise migrate" as a role that may create a schema: it moves Reprise's `+
			"jobs into one of their own. Then start the runners again",
		"o schema %s também é usado por outro programa (%s). O Reprise não toca nas tarefas dele, mas o River dele "+
			`pode pegar ou descartar as do Reprise. Execute "reprise migrate" com um usuário que possa criar um `+
			"schema: isso move as tarefas do Reprise para um só delas. Depois inicie de novo os executores",
		queue.schema, strangers), nil
}

// freeSchemaSQL tells whether a schema can take the queue, and whether this role could create it. An administrator may
// have created an empty one for a role that may not.
const freeSchemaSQL = `
	select place.oid is null or obj_description(place.oid, 'pg_namespace') is not distinct from @comment
			or not exists (select from pg_depend where refclassid = 'pg_namespace'::regclass and refobjid = place.oid
				and classid <> 'pg_default_acl'::regclass),
		place.oid is not null or has_database_privilege(current_database(), 'create')
	from (select to_regnamespace(quote_ident(@schema))::oid) place(oid)`

// queuePlan says where a migration puts the queue.
type queuePlan struct {
	queuePlace
	// former is the shared place that the queue leaves. It is nil if the queue stays, or is new.
	former *queuePlace
}

// planQueue keeps the queue where it is if Reprise is alone there, and otherwise chooses the first free schema.
func planQueue(ctx context.Context, pool *pgxpool.Pool, version int64) (queuePlan, error) {
	present, err := findQueue(ctx, pool)
	if err != nil {
		return queuePlan{}, err
	}
	if !present.isInstalled(version) {
		free, _, err := findFreeSchema(ctx, pool, 0)
		return queuePlan{queuePlace: free}, err
	}
	strangers, err := present.strangers(ctx, pool)
	if err != nil || strangers == "" {
		return queuePlan{queuePlace: present}, err
	}
	free, mayCreate, err := findFreeSchema(ctx, pool, present.nextNumber())
	if err != nil || !mayCreate { // An upgrade must not fail for want of that right.
		return queuePlan{queuePlace: present}, err
	}
	return queuePlan{queuePlace: free, former: &present}, nil
}

// findFreeSchema tries the names in their sequence, from the given one on.
func findFreeSchema(ctx context.Context, pool *pgxpool.Pool, first int) (free queuePlace, mayCreate bool, err error) {
	for number := first; ; number++ {
		free.schema = queueSchemaName(number)
		var isFree bool
		args := pgx.StrictNamedArgs{"schema": free.schema, "comment": queueComment}
		if err := pool.QueryRow(ctx, freeSchemaSQL, args).Scan(&isFree, &mayCreate); err != nil {
			return free, false, fmt.Errorf("look for a schema for the job queue: %w", err)
		}
		if !isFree {
			continue
		}
		// A team may have moved into the queue of an installation that was removed since.
		if strangers, err := free.strangers(ctx, pool); err != nil || strangers == "" {
			return free, mayCreate, err
		}
	}
}

func queueSchemaName(number int) string {
	switch number {
	case 0:
		return QueueSchema
	case 1:
		return spareQueueSchema
	}
	return fmt.Sprintf("%s_%d", spareQueueSchema, number)
}

// nextNumber returns the number of the first name that [markedQueueSQL] prefers to this one.
func (p queuePlace) nextNumber() int {
	suffix, isSpare := strings.CutPrefix(p.schema, spareQueueSchema)
	if !isSpare {
		return 1
	}
	number, _ := strconv.Atoi(strings.TrimPrefix(suffix, "_")) // The first spare name has none.
	return max(number, 1) + 1
}
