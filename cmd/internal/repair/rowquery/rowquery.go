// Package rowquery runs a team's query for the rows of a repair. The query means what it means in psql under the same
// role, and cannot write. Each row is named by its column "id".
package rowquery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/bilingual"
)

// Query is the text of a select. An error that is the query's own fault is a [record.ErrUsage].
type Query string

// Column describes a column of the query.
type Column struct {
	Name                        string
	IsNumber, IsBoolean, IsTime bool
	// IsKey says that it comes straight from a primary, unique or foreign key, so that its sum means nothing.
	IsKey bool
	// TypeOID is the column's type, or the one beneath its domain.
	TypeOID uint32
	// HasParts says that it is an array, or a record without a named type.
	HasParts bool
}

// Row is a row that the query has found.
type Row struct {
	ID     *string
	Values json.RawMessage // This is an object in the form that jsonb prints.
	// Time is the value of the column "time". It is zero if that is null, or is no date or timestamp.
	Time time.Time
}

// limitsSQL leaves the query all the time that it needs, as psql would, because a plan reads its rows as they come.
const limitsSQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', $1, true), set_config('lock_timeout', '30s', true)`

// from returns the query as a subquery, which can neither be nor contain a statement that writes.
func (q Query) from() string { return " from (" + teamsql.Trim(string(q)) + "\n) reprise_row" }

// columnFactsSQL looks beneath a domain, and takes the origin of each column from the server's description.
const columnFactsSQL = `
	select name, base = any('{int2,int4,int8,numeric,float4,float8}'::regtype[]), base = 'bool'::regtype,
		base = any('{date,timestamp,timestamptz}'::regtype[]),
		exists (select from pg_constraint where conrelid = relation and attribute = any(conkey) and contype in ('p', 'u', 'f')),
		base::oid, has_parts
	from unnest(@names::text[], @types::oid[], @relations::oid[], @attributes::int[])
			with ordinality described(name, type, relation, attribute, place),
		lateral (select coalesce(nullif(typbasetype, 0), oid)::regtype as base,
			oid = 'record'::regtype or typcategory = 'A' as has_parts from pg_type where oid = type) beneath
	order by place`

// Columns checks the query without running it, and describes its columns.
func (q Query) Columns(ctx context.Context, pool *pgxpool.Pool) ([]Column, error) {
	if !teamsql.IsSelect(string(q)) || teamsql.HasNumbered(string(q)) {
		return nil, bilingual.New(
			"write one select that only reads, without parameters; paste a list of ids into it, as in: where id in (7, 12, 31)",
			"escreva um único select que só lê, sem parâmetros; cole nele uma lista de ids, como em: where id in (7, 12, 31)").Because(record.ErrUsage)
	}
	fields, err := q.describe(ctx, pool)
	if err != nil {
		return nil, err
	}
	var names []string
	var types, relations, attributes []int64
	for _, field := range fields {
		names = append(names, field.Name)
		types = append(types, int64(field.DataTypeOID))
		relations = append(relations, int64(field.TableOID))
		attributes = append(attributes, int64(int16(field.TableAttributeNumber)))
	}
	return db.Collect(ctx, pool, pgx.RowToStructByPos[Column], columnFactsSQL,
		pgx.StrictNamedArgs{"names": names, "types": types, "relations": relations, "attributes": attributes})
}

func (q Query) describe(ctx context.Context, pool *pgxpool.Pool) (fields []pgconn.FieldDescription, err error) {
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		described, err := teamsql.Describe(ctx, tx, "select *"+q.from())
		if err == nil {
			fields = described.Fields
		}
		return err
	})
	return fields, explained(err)
}

// Each reads all rows in one snapshot, and hands them over in pages while the query still runs. columns are those of
// [Query.Columns].
func (q Query) Each(ctx context.Context, pool *pgxpool.Pool, columns []Column, visit func([]Row) error) error {
	const pageRows = 5000
	const pageBytes = 4 << 20
	instant := "null"
	if slices.ContainsFunc(columns, func(column Column) bool { return column.Name == "time" && column.IsTime }) {
		instant = `case when isfinite(reprise_row.time) then (extract(epoch from reprise_row.time::timestamptz) * 1e6)::bigint end`
	}
	sql := "select reprise_row.id::text, to_jsonb(reprise_row.*), " + instant + q.from()
	var visitErr error
	limits := teamsql.SQL{Text: limitsSQL, Args: []any{"0"}}
	err := teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) error {
		reading, giveUp := context.WithCancel(ctx)
		defer giveUp()
		reply := conn.PgConn().ExecParams(reading, sql, nil, nil, nil, nil)
		var page []Row
		bytes := 0
		hasVisited := false
		for visitErr == nil && reply.NextRow() {
			page = append(page, rowOf(reply.Values()))
			bytes += len(reply.Values()[1])
			if len(page) == pageRows || bytes >= pageBytes {
				visitErr = visit(page)
				page = nil
				bytes = 0
				hasVisited = true
			}
		}
		if visitErr != nil {
			giveUp()
		}
		_, err := reply.Close()
		if teamsql.IsConflict(err) && hasVisited {
			// The caller has some rows already, so the query must not be tried again here.
			return errors.New(teamsql.Reply(err).Message)
		}
		if err == nil && visitErr == nil && len(page) > 0 {
			visitErr = visit(page)
		}
		return err
	})
	if visitErr != nil {
		return visitErr
	}
	return cmp.Or(q.blameNUL(ctx, pool, columns, err), explained(err))
}

func rowOf(cells [][]byte) Row {
	row := Row{Values: slices.Clone(cells[1])}
	if cells[0] != nil {
		row.ID = new(string(cells[0]))
	}
	if micros, err := strconv.ParseInt(string(cells[2]), 10, 64); err == nil {
		row.Time = time.UnixMicro(micros)
	}
	return row
}

// Again returns the values that the rows with some ids have now. An id that is found twice has none.
func (q Query) Again(ctx context.Context, pool *pgxpool.Pool, ids []string) (map[string]json.RawMessage, error) {
	var found map[string]json.RawMessage
	limits := teamsql.SQL{Text: limitsSQL + ", " + teamsql.PreferIDsSQL, Args: []any{"10min"}}
	err := teamsql.Read(ctx, pool, limits, func(_ *teamsql.Session, conn *pgx.Conn) error {
		sql := teamsql.RowsWithIDsSQL(string(q))
		reply := conn.PgConn().ExecParams(ctx, sql, teamsql.ListOfIDs(ids), nil, nil, nil).Read()
		found = teamsql.RowsByID(reply)
		return reply.Err
	})
	return found, explained(err)
}

// Relations returns the tables and views that the query names.
func (q Query) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	named, err := teamsql.Relations(ctx, pool, "select"+q.from())
	return named, explained(err)
}

// Parameters returns the names of a statement's parameters, without their paths.
func Parameters(statement string) (names []string) {
	teamsql.Number(statement, func(use teamsql.Use) int {
		name, _, _ := strings.Cut(use.Name, ".")
		names = append(names, name)
		return len(names)
	})
	return names
}

// Tokens splits SQL into its words, constants, parameters and symbols, as they are written. Comments are left out.
func Tokens(sql string) (texts []string) {
	for _, token := range teamsql.Lex(sql) {
		texts = append(texts, token.Text)
	}
	return texts
}

func explained(err error) error {
	switch {
	case teamsql.HidesRows(err):
		return message.Refuse(teamsql.LacksRight(err), record.ErrUsage)
	case teamsql.AboutValues(err), teamsql.AboutSQL(err):
		return message.Refuse(message.Text(teamsql.Reply(err).Message), record.ErrUsage)
	}
	return err
}
