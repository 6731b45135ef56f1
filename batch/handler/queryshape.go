package handler

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// shape is what the database says about a query.
type shape struct {
	hasPart bool
	alone   bool // the rows of an event depend on no other event
}

// shapeOn describes the query once.
func (q *Query) shapeOn(ctx context.Context, pool *pgxpool.Pool) (*shape, error) {
	if known := q.shape.Load(); known != nil {
		return known, nil
	}
	found, err := q.describe(ctx, pool)
	if err != nil {
		return nil, err
	}
	found.alone, err = q.takesEventsAlone(ctx, pool)
	switch {
	case teamsql.Reply(err).Code == pgerrcode.UndefinedTable:
		found.alone = true // the database has no archive yet, so there are only the given events
		return found, nil
	case err != nil:
		return nil, blame(err)
	}
	q.shape.Store(found)
	return found, nil
}

// ReadsOtherEvents reports whether the rows of an event may depend on other events of the archive.
func (q *Query) ReadsOtherEvents(ctx context.Context) (bool, error) {
	pool, err := q.connect(ctx)
	if err != nil {
		return false, err
	}
	found, err := q.shapeOn(ctx, pool)
	return err == nil && !found.alone, err
}

// describe checks the query and its columns. It needs no archive.
func (q *Query) describe(ctx context.Context, pool *pgxpool.Pool) (*shape, error) {
	var columns []pgconn.FieldDescription
	all := q.over(noEvents, "select * from "+rowsOfQuery)
	err := teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, readOnlySQL, append([]any{pgx.QueryExecModeExec}, q.limits()...)...); err != nil {
			return err
		}
		described, err := teamsql.Describe(ctx, tx, all)
		if err != nil {
			return err
		}
		columns = described.Fields
		// It reads no row, but the database refuses a missing right and "for update" before the first.
		_, err = tx.Conn().PgConn().ExecParams(ctx, all+" limit 0", nil, nil, nil, nil).Close()
		return err
	})
	if err != nil {
		return nil, blame(err)
	}
	var names []string
	for _, column := range columns {
		isJSON := column.DataTypeOID == pgtype.JSONBOID || column.DataTypeOID == pgtype.JSONOID
		if column.Name == "content" && !isJSON {
			return nil, faulty(message.ContentNotJSON())
		}
		names = append(names, column.Name)
	}
	sorted := strings.Join(slices.Sorted(slices.Values(names)), " ")
	if sorted != "content event_id kind" && sorted != "content event_id kind part" {
		return nil, faulty(message.QueryColumns(names))
	}
	return &shape{hasPart: slices.Contains(names, "part")}, nil
}

// probedID stands for the id of an event. The planner must not know its value, or it would drop the scans of a query
// that returns another constant.
const probedID = "current_setting('server_encoding'::text)"

// pinned matches a condition that leaves a scan of the archive only the probed event.
var pinned = lazy.Regexp(`\(\(?` + archiveAlias + `\w*\.id(\)::text)? = ` + regexp.QuoteMeta(probedID) + `\)`)

// withoutMaterializing lets the planner merge each "with" query. It moves no condition into one that is used twice.
func withoutMaterializing(sql string) string {
	all := teamsql.Lex(sql)
	for i, token := range slices.Backward(all) {
		if !token.Is("as") {
			continue
		}
		opening := i + 1
		if all.At(opening).Is("materialized") {
			opening++
		}
		first := opening
		for all.At(first).Is("(") {
			first++
		}
		if first > opening && all.At(first).Is("select", "with") {
			sql = sql[:token.End()] + " not materialized " + sql[all[opening].Start:]
		}
	}
	return sql
}

// takesEventsAlone plans the query for the rows of one event. The planner moves that condition down to a scan of the
// archive only where that cannot change the result. If it reaches every scan, no other event matters. In doubt the
// answer is no, which is slower and always right.
func (q *Query) takesEventsAlone(ctx context.Context, pool *pgxpool.Pool) (alone bool, err error) {
	probe := func(sql string) error {
		return teamsql.Rehearse(ctx, pool, func(session *teamsql.Session, tx pgx.Tx) error {
			plan, err := teamsql.Explain(ctx, tx, wrap(sql, inArchive(session, archivedOfTypes)+"is not null",
				"select * from "+rowsOfQuery+" where event_id::text = "+probedID))
			alone = true
			for step := range plan.All() {
				if strings.HasPrefix(step.Alias, archiveAlias) && step.Relation != "" {
					alone = alone && pinned().MatchString(step.IndexCond+step.Recheck+step.Filter)
				}
			}
			return err
		})
	}
	if err = probe(withoutMaterializing(q.sql)); teamsql.AboutSQL(err) {
		err = probe(q.sql) // one of those was no "with" query
	}
	return alone, err
}
