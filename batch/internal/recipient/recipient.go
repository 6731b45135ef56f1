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

	"reprise.dev/reprise/batch/internal/teamsql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

var errNoSelect = bilingual.New("write one select that only reads, with parameters such as @seller",
	"escreva um único select que só lê, com parâmetros como @vendedor")

// Query is a team's query, ready to run.
type Query struct {
	sql   string
	names []string // of $1, $2, …
}

// Parse refuses what is plainly no query; [Query.Check] asks the database.
func Parse(text string) (Query, error) {
	if !teamsql.IsSelect(text) || teamsql.HasNumbered(text) {
		return Query{}, errNoSelect
	}
	text = teamsql.Trim(text)
	uses, err := teamsql.Uses(text)
	var q Query
	sql := teamsql.Number(text, uses, func(use teamsql.Use) int {
		if !slices.Contains(q.names, use.Name) {
			q.names = append(q.names, use.Name)
		}
		return slices.Index(q.names, use.Name) + 1
	})
	// A subquery can neither be nor contain a statement that writes.
	q.sql = "select to_jsonb(r.*)::text from (" + sql + "\n) r limit 2"
	return q, err
}

// Check runs the query with null parameters. It refuses one that is invalid, writes, or reads what the role may not.
func (q Query) Check(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := q.run(ctx, pool, make([]any, len(q.names)))
	switch {
	case err == nil, teamsql.AboutValues(err):
		return nil
	case teamsql.Reply(err).Code == pgerrcode.UndefinedTable, teamsql.Reply(err).Code == pgerrcode.UndefinedColumn,
		teamsql.Reply(err).Code == pgerrcode.InsufficientPrivilege:
		return bilingual.Errorf("%s; correct the query, or grant select to this role",
			"%s; corrija a consulta, ou conceda select a este usuário", teamsql.Reply(err).Message)
	case teamsql.AboutSQL(err):
		return fmt.Errorf("%w: %s", errNoSelect, teamsql.Reply(err).Message)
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
	args, shown := make([]any, len(q.names)), make([]string, len(q.names))
	for i, name := range q.names {
		value, found := event, true
		switch name {
		case teamsql.EventID:
		case teamsql.EventKey:
			err = pool.QueryRow(ctx, eventKeySQL, event).Scan(&value)
			if found = err == nil; !found && !errors.Is(err, pgx.ErrNoRows) {
				return nil, why, err
			}
		default:
			value, found = member(name, contents)
		}
		if !found {
			return nil, message.BadRecipient(message.Absent("@" + name)), nil
		}
		args[i], shown[i] = value, fmt.Sprintf("@%s = %.80q", name, value)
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

const eventKeySQL = `select pedido_id from evento_arquivado where id = $1`

// member returns a value as text, which the database reads as the type that the query needs.
func member(name string, contents []json.RawMessage) (value string, found bool) {
	for _, content := range contents {
		if v := gjson.GetBytes(content, name); v.Type != gjson.Null {
			return teamsql.Text(v), true
		}
	}
	return "", false
}

// readOnlySQL stops functions that write, until the end of the transaction. Behind a pooler that has the role's
// settings, so it sets the limits too.
const readOnlySQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', coalesce(nullif(current_setting('statement_timeout'), '0'), '30s'), true)`

func (q Query) run(ctx context.Context, pool *pgxpool.Pool, args []any) (found []string, err error) {
	limits, query := teamsql.SQL{Text: readOnlySQL}, teamsql.SQL{Text: q.sql, Args: args}
	err = teamsql.Read(ctx, pool, limits, query, func(rows pgx.Rows) (err error) {
		found, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	return found, err
}
