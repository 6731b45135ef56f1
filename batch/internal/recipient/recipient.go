// Package recipient runs a team's read-only query for the row that a request needs, such as the seller's address.
package recipient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Parameters that come from the event; all others are members of the effect's content.
const eventID, eventKey = "event_id", "event_key"

var (
	parameter = regexp.MustCompile(`@(\w+)`)
	numbered  = regexp.MustCompile(`[\s=(,<>]\$\d`)
	selects   = regexp.MustCompile(`(?is)^(\s|\(|--[^\n]*\n|/\*.*?\*/)*(select|with)\b`)

	errNoSelect = bilingual.New("write one select that only reads, with parameters such as @seller",
		"escreva um único select que só lê, com parâmetros como @vendedor")
)

// Query is a team's query, ready to run.
type Query struct {
	sql   string
	names []string // of $1, $2, …
}

// Parse refuses what is plainly no query; [Query.Check] asks the database.
func Parse(text string) (Query, error) {
	if !selects.MatchString(text) || numbered.MatchString(text) {
		return Query{}, errNoSelect
	}
	candidates := pgx.NamedArgs{} // pgx knows which of them stand in quotes and comments
	for _, found := range parameter.FindAllStringSubmatch(text, -1) {
		candidates[found[1]] = found[1]
	}
	sql, names, err := candidates.RewriteQuery(context.Background(), nil, strings.TrimRight(text, "; \t\r\n"), nil)
	// A subquery can neither be nor contain a statement that writes.
	q := Query{sql: "select to_jsonb(r.*)::text from (" + sql + "\n) r limit 2"}
	for _, name := range names {
		q.names = append(q.names, fmt.Sprint(name))
	}
	return q, err
}

// Check runs the query with null parameters. It refuses one that is invalid, writes, or reads what the role may not.
func (q Query) Check(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := q.run(ctx, pool, make([]any, len(q.names)))
	switch {
	case err == nil, aboutValues(err):
		return nil
	case reply(err).Code == pgerrcode.UndefinedTable, reply(err).Code == pgerrcode.UndefinedColumn,
		reply(err).Code == pgerrcode.InsufficientPrivilege:
		return bilingual.Errorf("%s; correct the query, or grant select to this role",
			"%s; corrija a consulta, ou conceda select a este usuário", reply(err).Message)
	case aboutQuery(err):
		return fmt.Errorf("%w: %s", errNoSelect, reply(err).Message)
	}
	return err
}

var placeholder = regexp.MustCompile(`\$\d+`)

const relationsSQL = `
	select distinct d.refobjid from pg_rewrite w join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = w.oid
	where w.ev_class = 'pg_temp.reprise_destinatario'::regclass and d.refclassid = 'pg_class'::regclass
		and d.refobjid <> w.ev_class`

// Relations returns the tables and views that the query names. The database records those for a view.
func (q Query) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback(ctx) }()
	if _, err := tx.Exec(ctx, schema.ApplicationNamesSQL); err != nil {
		return nil, err
	}
	view := "create temporary view reprise_destinatario as " + placeholder.ReplaceAllLiteralString(q.sql, "null")
	// Unlike Exec, this protocol takes a single statement.
	if _, err := tx.Conn().PgConn().ExecParams(ctx, view, nil, nil, nil, nil).Close(); err != nil {
		return nil, err
	}
	return db.Collect(ctx, tx, pgx.RowTo[uint32], relationsSQL)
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
		case eventID:
		case eventKey:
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
	case aboutQuery(err), aboutValues(err):
		return nil, message.BadRecipient(message.Text(reply(err).Message)), nil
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
		if v := gjson.GetBytes(content, name); v.Type == gjson.String {
			return v.Str, true
		} else if v.Type != gjson.Null {
			return v.Raw, true
		}
	}
	return "", false
}

// readOnlySQL stops functions that write, until the end of the batch, which is one transaction. Behind a pooler a batch
// has the role's settings, so it sets the limits too.
const readOnlySQL = `
	select set_config('transaction_read_only', 'on', true), set_config('jit', 'off', true),
		set_config('statement_timeout', coalesce(nullif(current_setting('statement_timeout'), '0'), '30s'), true)`

func (q Query) run(ctx context.Context, pool *pgxpool.Pool, args []any) (found []string, err error) {
	var batch pgx.Batch
	batch.Queue(readOnlySQL)
	batch.Queue(schema.ApplicationNamesSQL)
	batch.Queue(q.sql, args...).Query(func(rows pgx.Rows) (err error) {
		found, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	err = pool.SendBatch(ctx, &batch).Close()
	return found, err
}

// reply returns the server's error, or an empty one.
func reply(err error) *pgconn.PgError {
	said := new(pgconn.PgError)
	errors.As(err, &said)
	return said
}

func aboutValues(err error) bool {
	return schema.RefusedRow(err) || pgerrcode.IsPLpgSQLError(reply(err).Code)
}

func aboutQuery(err error) bool {
	return schema.Refused(err) || reply(err).Code == pgerrcode.ReadOnlySQLTransaction
}
