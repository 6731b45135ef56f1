// Package recipient runs a team's read-only query for the row that a request needs, such as the seller's address.
package recipient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

var errNoSelect = bilingual.New("write one select that only reads, with parameters such as @seller",
	"escreva um único select que só lê, com parâmetros como @vendedor")

// Query is a team's query, ready to run.
type Query struct {
	// IsOfStep lets a column of a repair's row outrank a name of Reprise's own.
	IsOfStep bool

	sql   string
	names []string // of $1, $2, …
}

// Parse refuses what is plainly no query; [Query.Check] asks the database.
func Parse(text string) (Query, error) {
	if !teamsql.IsSelect(text) || teamsql.HasNumbered(text) {
		return Query{}, errNoSelect
	}
	var q Query
	sql := teamsql.Number(teamsql.Trim(text), func(use teamsql.Use) int {
		if !slices.Contains(q.names, use.Name) {
			q.names = append(q.names, use.Name)
		}
		return slices.Index(q.names, use.Name) + 1
	})
	// A subquery can neither be nor contain a statement that writes.
	q.sql = "select to_jsonb(r.*)::text from (" + sql + "\n) r limit 2"
	return q, nil
}

// Check runs the query with null parameters. It refuses one that is invalid, writes, or reads what the role may not.
func (q Query) Check(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := q.run(ctx, pool, make([]gjson.Result, len(q.names)))
	switch {
	case err == nil, teamsql.AboutValues(err):
		return nil
	case teamsql.HidesRows(err):
		return message.NewError(teamsql.LacksRight(err))
	case teamsql.Reply(err).Code == pgerrcode.UndefinedTable, teamsql.Reply(err).Code == pgerrcode.UndefinedColumn,
		teamsql.Reply(err).Code == pgerrcode.InsufficientPrivilege:
		return bilingual.Errorf("%s; correct the query, or grant select to this role",
			"%s; corrija a consulta, ou conceda select a este usuário", teamsql.Reply(err).Message)
	case teamsql.AboutSQL(err):
		return fmt.Errorf("%w: %s", error(errNoSelect), teamsql.Reply(err).Message)
	}
	return err
}

// Relations returns the tables and views that the query names.
func (q Query) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	return teamsql.Relations(ctx, pool, q.sql)
}

// Row returns the one row for an effect as an object, or why there is none. A parameter comes from the first content
// that has it. An error is temporary.
func (q Query) Row(ctx context.Context, pool *pgxpool.Pool, event string, contents ...json.RawMessage) (
	row json.RawMessage, why message.Message, err error,
) {
	args, shown := make([]gjson.Result, len(q.names)), make([]string, len(q.names))
	for i, name := range q.names {
		var value gjson.Result
		switch {
		case q.IsOfStep && gjson.GetBytes(contents[0], name).Exists():
			value = member(name, contents)
		case name == teamsql.EventID:
			value = teamsql.StringValue(event)
		case name == teamsql.EventKey:
			var key string
			if err := pool.QueryRow(ctx, eventKeySQL, event).Scan(&key); err == nil {
				value = teamsql.StringValue(key)
			} else if !errors.Is(err, pgx.ErrNoRows) {
				return nil, why, err
			}
		default:
			value = member(name, contents)
		}
		if value.Type == gjson.Null {
			return nil, message.BadRecipient(message.Absent("@" + name)), nil
		}
		args[i], shown[i] = value, fmt.Sprintf("@%s = %.80q", name, teamsql.Text(value))
	}
	switch rows, err := q.run(ctx, pool, args); {
	case teamsql.AboutSQL(err), teamsql.AboutValues(err):
		return nil, message.BadRecipient(message.Text(teamsql.Reply(err).Message)), nil
	case err != nil:
		return nil, why, err
	case len(rows) == 0:
		return nil, message.NoRecipient(strings.Join(shown, ", ")), nil
	case len(rows) > 1:
		return nil, message.ManyRecipients(strings.Join(shown, ", ")), nil
	default:
		return json.RawMessage(rows[0]), why, nil
	}
}

// HasParameter reports whether the query reads a member of the content.
func (q Query) HasParameter(name string) bool { return slices.Contains(q.names, name) }

// GoesByEvent reports whether a parameter names the event, or the row of a repair.
func (q Query) GoesByEvent() bool {
	return slices.ContainsFunc(q.names, func(name string) bool {
		return name == teamsql.EventID || name == teamsql.EventKey || (q.IsOfStep && name == "id")
	})
}

// Arguments returns a text that is the same for two effects only if they find the same row.
func (q Query) Arguments(event string, content json.RawMessage) string {
	var values []string
	for _, name := range q.names {
		value := gjson.GetBytes(content, name).String()
		if name == teamsql.EventID || name == teamsql.EventKey {
			value = event
		}
		values = append(values, strings.ReplaceAll(value, ",", ",,"))
	}
	return strings.Join(values, ", ")
}

// ColumnOf returns the column that a setting such as "recipient:url" names, or "" for any other text.
func ColumnOf(setting string) string {
	if column, isLookedUp := strings.CutPrefix(setting, Member+":"); isLookedUp {
		return strings.TrimSpace(column)
	}
	return ""
}

const eventKeySQL = `select pedido_id from evento_arquivado where id = $1`

// member returns a value from the first content that has it; null if none does.
func member(name string, contents []json.RawMessage) gjson.Result {
	for _, content := range contents {
		if value := gjson.GetBytes(content, name); value.Type != gjson.Null {
			return value
		}
	}
	return gjson.Result{}
}

// readOnlySQL stops functions that write, until the end of the transaction. Behind a pooler that has the role's
// settings, so it sets the limits too.
const readOnlySQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', coalesce(nullif(current_setting('statement_timeout'), '0'), '30s'), true)`

func (q Query) run(ctx context.Context, pool *pgxpool.Pool, values []gjson.Result) (found []string, err error) {
	err = teamsql.Read(ctx, pool, teamsql.SQL{Text: readOnlySQL}, func(session *teamsql.Session, conn *pgx.Conn) error {
		types, err := session.ParameterTypes(ctx, conn.PgConn(), q.sql)
		if err != nil {
			return err
		}
		binder := teamsql.Binder{Session: session, Conn: conn.PgConn()}
		texts, err := binder.Texts(ctx, types, values)
		if err != nil {
			return err
		}
		var args []any
		if schema.BehindPooler(pool) { // The simple protocol would write the values into the SQL.
			args = append(args, pgx.QueryExecModeExec)
		}
		for _, text := range texts {
			if text == nil {
				args = append(args, nil)
			} else {
				args = append(args, string(text))
			}
		}
		found, err = db.Collect(ctx, conn, pgx.RowTo[string], q.sql, args...)
		return err
	})
	return found, err
}
