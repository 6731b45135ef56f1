package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
)

// What a statement returns is older than its triggers, and says nothing of other tables. So a canary reads the rows
// again, as they are about to be committed.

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

// keyedTableSQL lets a canary search a table of up to 64 MB, because it holds the team's rows meanwhile.
const keyedTableSQL = `
	select coalesce((select json_build_object('Name', format('%s.%I', relnamespace::regnamespace, relname),
		'RootOID', coalesce(pg_catalog.pg_partition_root(oid)::oid, oid)::bigint,
		'IsSmall', pg_catalog.pg_relation_size(oid) <= 64 << 20,
		'Key', array(select attname from pg_catalog.pg_index join pg_catalog.pg_attribute
			on attrelid = indrelid and attnum = any(indkey) where indrelid = pg_class.oid and indisprimary order by attnum))
		from pg_catalog.pg_class where oid = pg_catalog.to_regclass($1)), '{}')`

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
func (s *Statement) askIfAllowed(ctx context.Context, conn *pgconn.PgConn, sql string, args ...[]byte) ([]byte, error) {
	if err := conn.Exec(ctx, "savepoint reprise_look").Close(); err != nil {
		return nil, err
	}
	value, err := s.askAsRole(ctx, conn, sql, args...)
	if err != nil && !teamsql.AboutSQL(err) && !teamsql.AboutValues(err) {
		return nil, err
	}
	return value, conn.Exec(ctx, "rollback to reprise_look; release reprise_look").Close()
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
		if image.Key = table.keyOf(known); image.Key != nil {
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

// writtenImagesSQL finds the rows that this transaction has written. A younger one may have committed others, so each
// writer has to be still in progress.
const writtenImagesSQL = `
	select coalesce(json_agg(image), '[]') from (
		select to_json(reprise_now.*) as image from only %s reprise_now
		where case when age(xmin) between -1000000 and 0 then
			pg_xact_status((pg_current_xact_id()::text::bigint - age(xmin))::text::xid8) = 'in progress' end
		limit %d) written`

// readOtherRows returns the rows that were inserted or updated in the tables of a transaction, beside those of own.
func (s *Statement) readOtherRows(ctx context.Context, pool *pgxpool.Pool, conn *pgconn.PgConn, result Result) (
	others []tableImages, err error,
) {
	for _, writes := range result.writes {
		rows := writes.Inserted + writes.Changed
		isShown := writes.RootOID == result.shown.rootOID && rows <= result.Rows
		if rows == 0 || isShown || !writes.IsSearchable {
			continue
		}
		table, err := s.describeTable(ctx, conn, writes.Name)
		if err != nil {
			return nil, err
		}
		if !table.IsSmall {
			continue
		}
		written, err := s.askIfAllowed(ctx, conn, fmt.Sprintf(writtenImagesSQL, table.Name, manyRows))
		if err != nil {
			return nil, err
		}
		found := tableImages{Table: strings.TrimPrefix(writes.Root, "public."), rootOID: writes.RootOID}
		for _, row := range gjson.ParseBytes(written).Array() {
			image := rowImage{Key: table.keyOf([]byte(row.Raw)), After: json.RawMessage(row.Raw)}
			isOwn := func(own rowImage) bool { return string(own.After) == row.Raw }
			if writes.RootOID != result.shown.rootOID || !slices.ContainsFunc(result.shown.Rows, isOwn) {
				found.Rows = append(found.Rows, image)
			}
		}
		found.MoreRows = int64(max(len(found.Rows)-mostImages, 0))
		found.Rows = found.Rows[:min(len(found.Rows), mostImages)]
		if len(found.Rows) > 0 {
			s.readEarlierRows(ctx, pool, table, found.Rows)
			others = append(others, found)
		}
	}
	return others, nil
}

// readEarlierRows gives some written rows the values that everybody else still sees.
func (s *Statement) readEarlierRows(ctx context.Context, pool *pgxpool.Pool, table keyedTable, rows []rowImage) {
	if len(table.Key) == 0 {
		return
	}
	s.readOutside(ctx, pool, func(ctx context.Context, conn *pgconn.PgConn) error {
		for i := range rows {
			reply := conn.ExecParams(ctx, table.rowWithKeySQL(), [][]byte{rows[i].After}, nil, nil, nil).Read()
			if reply.Err != nil {
				return reply.Err
			}
			rows[i].Before = reply.Rows[0][0]
		}
		return nil
	})
}
