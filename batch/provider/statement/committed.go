package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"
)

// What a statement returns is older than its triggers. So a canary reads those rows again, as they are about to be
// committed.

// rowImage is one written row. Before is null for an insert, and After for a delete. Key is null in a table without a
// primary key, and so is Before after an update of that table.
type rowImage struct{ Key, Before, After json.RawMessage }

func isRow(image json.RawMessage) bool { return gjson.ParseBytes(image).IsObject() }

// tableImages has the first rows that were written in a table.
type tableImages struct {
	Table    string
	Rows     []rowImage
	MoreRows int64

	rootOID uint32
}

// keyedTable is a table as a query can name it.
type keyedTable struct {
	Name    string
	RootOID uint32
	Key     []string
	IsSmall bool
}

const (
	// tableFactsSQL lets a canary search a table of up to 64 MB, because it holds the team's rows meanwhile.
	tableFactsSQL = `json_build_object('Name', format('%s.%I', relnamespace::regnamespace, relname),
		'RootOID', coalesce(pg_catalog.pg_partition_root(oid)::oid, oid)::bigint,
		'IsSmall', pg_catalog.pg_relation_size(oid) <= 64 << 20,
		'Key', array(select attname from pg_catalog.pg_index join pg_catalog.pg_attribute on attrelid = indrelid
			where indrelid = pg_class.oid and indisprimary and attnum = any(indkey) order by attnum))`
	keyedTableSQL = `select coalesce((select ` + tableFactsSQL + `
		from pg_catalog.pg_class where oid = pg_catalog.to_regclass($1)), '{}')`
)

func (s *Statement) describeTable(ctx context.Context, conn *pgconn.PgConn, name string) (table keyedTable, err error) {
	described, err := s.askIfAllowed(ctx, conn, keyedTableSQL, []byte(name))
	if err != nil || described == nil {
		return table, err
	}
	err = json.Unmarshal(described, &table)
	return table, err
}

// rowWithKeySQL reads the row that has the key of the JSON object $1, or gives null.
func (t keyedTable) rowWithKeySQL() string {
	var conditions []string
	for _, column := range t.Key {
		conditions = append(conditions, fmt.Sprintf("reprise_now.%s = reprise_key.%[1]s", pgx.Identifier{column}.Sanitize()))
	}
	return fmt.Sprintf("select coalesce((select to_json(reprise_now.*) from %s reprise_now, "+
		"json_populate_record(null::%[1]s, $1::json) reprise_key where %s limit 1), 'null')",
		t.Name, strings.Join(conditions, " and "))
}

func (t keyedTable) keyOf(row json.RawMessage) json.RawMessage {
	if len(t.Key) == 0 {
		return nil
	}
	key := map[string]json.RawMessage{}
	for _, column := range t.Key {
		key[column] = json.RawMessage(gjson.GetBytes(row, gjson.Escape(column)).Raw)
	}
	text, _ := json.Marshal(key) // A row that lacks a column has no key.
	return text
}

// askIfAllowed is [Statement.askAsRole] for a query that the server may refuse. The value is nil then.
func (s *Statement) askIfAllowed(ctx context.Context, conn *pgconn.PgConn, sql string, args ...[]byte) (
	value []byte, err error,
) {
	err = tryAndRollBack(ctx, conn, func() (err error) {
		value, err = s.askAsRole(ctx, conn, sql, args...)
		return err
	})
	return value, err
}

// readOwnRows gives the rows that the statement has returned their keys, and their values after the triggers.
func (s *Statement) readOwnRows(ctx context.Context, conn *pgconn.PgConn, name string, result Result) (
	own tableImages, err error,
) {
	own = tableImages{Table: name, MoreRows: result.Rows - int64(len(result.images))}
	if len(result.images) == 0 {
		return own, nil
	}
	table, err := s.describeTable(ctx, conn, name)
	if err != nil {
		return own, err
	}
	own.rootOID = table.RootOID
	for _, returned := range result.images {
		var image rowImage
		if err := json.Unmarshal(returned, &image); err != nil {
			return own, err
		}
		known := image.After
		if !isRow(known) {
			known = image.Before
		}
		image.Key = table.keyOf(known)
		if image.Key != nil {
			now, err := s.askIfAllowed(ctx, conn, table.rowWithKeySQL(), known)
			if err != nil {
				return own, err
			}
			if now != nil && (isRow(now) || isRow(image.Before)) {
				image.After = now
			}
		}
		own.Rows = append(own.Rows, image)
	}
	return own, nil
}
