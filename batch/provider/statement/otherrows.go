package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"
)

// A statement also writes through triggers, functions, cascades and "with". It returns none of those rows, so a canary
// finds them by the marks that its transaction has left in their tables.

// readOtherRows returns the rows that a transaction has written, beside those that its statement has returned.
func (s *Statement) readOtherRows(ctx context.Context, pool *pgxpool.Pool, conn *pgconn.PgConn, result Result) (
	others []tableImages, err error,
) {
	for _, writes := range result.writes {
		rows := writes.Inserted + writes.Changed
		isOwnTable := writes.RootOID == result.shown.rootOID
		if isShown := isOwnTable && rows <= result.Rows; rows == 0 || isShown || !writes.IsSearchable {
			continue
		}
		images, err := s.readRowsOfTable(ctx, pool, conn, writes)
		if err != nil {
			return nil, err
		}
		images = slices.DeleteFunc(images, func(image rowImage) bool {
			return isOwnTable && slices.ContainsFunc(result.shown.Rows, image.isSameRow)
		})
		if shown := min(len(images), mostImages); shown > 0 {
			others = append(others, tableImages{
				Table: strings.TrimPrefix(writes.Root, "public."), rootOID: writes.RootOID,
				Rows: images[:shown], MoreRows: int64(len(images) - shown),
			})
		}
	}
	return others, nil
}

func (i rowImage) isSameRow(other rowImage) bool {
	if isRow(i.After) {
		return string(i.After) == string(other.After)
	}
	return !isRow(other.After) && string(i.Before) == string(other.Before)
}

// writtenImagesSQL finds the rows that this transaction has written. A younger one may have committed others, so each
// writer has to be still in progress.
const writtenImagesSQL = `
	select coalesce(json_agg(image), '[]') from (
		select to_json(reprise_now.*) as image from only %s reprise_now
		where case when age(xmin) between -1000000 and 0 then
			pg_xact_status((pg_current_xact_id()::text::bigint - age(xmin))::text::xid8) = 'in progress' end
		limit %d) written`

func (s *Statement) readRowsOfTable(ctx context.Context, pool *pgxpool.Pool, conn *pgconn.PgConn, writes tableWrites) (
	images []rowImage, err error,
) {
	table, err := s.describeTable(ctx, conn, writes.Name)
	if err != nil || !table.IsSmall {
		return nil, err
	}
	written, err := s.askIfAllowed(ctx, conn, fmt.Sprintf(writtenImagesSQL, table.Name, manyRows))
	if err != nil {
		return nil, err
	}
	for _, row := range gjson.ParseBytes(written).Array() {
		images = append(images, rowImage{Key: table.keyOf([]byte(row.Raw)), After: json.RawMessage(row.Raw)})
	}
	s.readEarlierRows(ctx, pool, table, images)
	deleted, err := s.readDeletedRows(ctx, pool, conn, table, writes)
	return append(images, deleted...), err
}

// readEarlierRows gives some written rows the values that everybody else still sees.
func (s *Statement) readEarlierRows(ctx context.Context, pool *pgxpool.Pool, table keyedTable, rows []rowImage) {
	if len(table.Key) == 0 || len(rows) == 0 {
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

// These three narrow the search for deleted rows down. The first and the last are asked outside the transaction, where
// its deletions are still to be seen, and those that somebody else has committed meanwhile are not.
const (
	markedAddressesSQL = `select array(` + markedRowsSQL + `)::text`
	absentAddressesSQL = `select array(select unnest($1::tid[])::text except ` + presentRowsSQL + `)::text`
	rowsAtAddressesSQL = `
		select coalesce(json_agg(image), '[]') from (
			select to_json(reprise_now.*) as image from only %s reprise_now where ctid = any($1::tid[]) limit %d) found`
)

func (s *Statement) readDeletedRows(ctx context.Context, pool *pgxpool.Pool, conn *pgconn.PgConn, table keyedTable,
	writes tableWrites,
) (deleted []rowImage, err error) {
	// An updated row has left its address too, and only a key tells it from a deleted one.
	hasUpdates := writes.Changed > writes.Deleted
	if writes.Deleted == 0 || (hasUpdates && len(table.Key) == 0) {
		return nil, nil
	}
	marked := s.askOutside(ctx, pool, fmt.Sprintf(markedAddressesSQL, table.Name))
	absent, err := s.askIfAllowed(ctx, conn, fmt.Sprintf(absentAddressesSQL, table.Name), marked)
	if err != nil {
		return nil, err
	}
	earlier := s.askOutside(ctx, pool, fmt.Sprintf(rowsAtAddressesSQL, table.Name, manyRows), absent)
	for _, row := range gjson.ParseBytes(earlier).Array() {
		var now []byte
		if hasUpdates {
			now, err = s.askIfAllowed(ctx, conn, table.rowWithKeySQL(), []byte(row.Raw))
		}
		if err != nil {
			return nil, err
		}
		if !isRow(now) {
			deleted = append(deleted, rowImage{Key: table.keyOf([]byte(row.Raw)), Before: json.RawMessage(row.Raw)})
		}
	}
	return deleted, nil
}

// askOutside returns the one value of a query as [Statement.readOutside] gets it, or nil.
func (s *Statement) askOutside(ctx context.Context, pool *pgxpool.Pool, sql string, args ...[]byte) (value []byte) {
	s.readOutside(ctx, pool, func(ctx context.Context, conn *pgconn.PgConn) error {
		reply := conn.ExecParams(ctx, sql, args, nil, nil, nil).Read()
		if reply.Err == nil {
			value = reply.Rows[0][0]
		}
		return reply.Err
	})
	return value
}
