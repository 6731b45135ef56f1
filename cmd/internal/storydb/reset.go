package storydb

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// storiesPerCopy limits the dead rows that a kept database gathers. A vacuum would make its sessions plan anew.
const storiesPerCopy = 50

const (
	tablesSQL = `
		select oid::regclass::text from pg_class
		where relkind = 'r' and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema')`

	// refillSQL returns the statement that inserts the present rows of a table, whose name it takes for %s.
	refillSQL = `
		select coalesce('insert into ' || $1::text || ' overriding system value select * from json_populate_recordset(null::'
			|| $1 || ', ' || quote_literal(json_agg(stored)) || ');', '') from %s stored`

	rewindSequencesSQL = `
		select string_agg(format('select setval(%L, %s, %L);', format('%I.%I', schemaname, sequencename),
			coalesce(last_value, start_value), last_value is not null), ' ')
		from pg_sequences`
)

// resetScriptOf returns the statements that put each table and sequence of a database back as it is now.
func resetScriptOf(ctx context.Context, connection *pgx.Conn) (string, error) {
	tables, err := columnOf[string](ctx, connection, tablesSQL)
	if err != nil {
		return "", err
	}
	// The triggers of the ledger and of the archive would refuse the deletions.
	statements := []string{"set local session_replication_role = replica;"}
	for _, table := range tables {
		var refill string
		if err := connection.QueryRow(ctx, fmt.Sprintf(refillSQL, table), table).Scan(&refill); err != nil {
			return "", err
		}
		statements = append(statements, "delete from "+table+";", refill)
	}
	var rewind string
	err = connection.QueryRow(ctx, rewindSequencesSQL).Scan(&rewind)
	return strings.Join(append(statements, rewind), "\n"), err
}

func columnOf[T any](ctx context.Context, connection *pgx.Conn, query string, args ...any) ([]T, error) {
	rows, err := connection.Query(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[T])
}
