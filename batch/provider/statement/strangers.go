package statement

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"
)

// A statement that lacks a part of its condition, such as the tenant, changes only a few rows too many. No count shows
// that, but those rows have nothing to do with the planned one.

// changedRow is a row of the id's table, with the id that the query would have given it.
type changedRow struct {
	rowImage
	table, id string
}

// findStranger describes the first changed row of the id's table that the content does not name, and that neither
// refers to a row of the content nor is its parent. It returns "" if there is none.
func (s *Statement) findStranger(ctx context.Context, work transactionWork, result Result) (string, error) {
	conn := work.tx.Conn().PgConn()
	planned := s.plannedRows(work.attempts[0].Content)
	given := work.values[0]
	changed, err := s.changedRowsOfID(ctx, conn, result)
	origin := s.environment.reach.Load().originOfID
	for at, row := range changed {
		isPlanned := slices.ContainsFunc(planned, row.isPlannedAs)
		// The query has each id once, so it has not found both of two rows with that id.
		twin := slices.IndexFunc(changed[:at], func(earlier changedRow) bool { return earlier.id == row.id })
		if isPlanned && twin >= 0 && !origin.mayGroupRows {
			return changed[twin].describe(origin) + "; " + row.describe(origin), err
		}
		isRelated := func(values gjson.Result) bool {
			return row.isNamedIn(values, given) || row.refersTo(values, origin)
		}
		if !isPlanned && !slices.ContainsFunc(planned, isRelated) && !s.isParent(ctx, work, row.Before) {
			return row.describe(origin), err
		}
	}
	return "", err
}

func (s *Statement) changedRowsOfID(ctx context.Context, conn *pgconn.PgConn, result Result) ([]changedRow, error) {
	origin := s.environment.reach.Load().originOfID
	var changed []changedRow
	mayHaveNewRows := slices.ContainsFunc(result.writes, func(table tableWrites) bool {
		return table.RootOID == origin.rootOID && table.Inserted > 0
	})
	isOfID := func(name string) bool { return name != "" && slices.Contains(origin.columns, name) }
	keepsIDs := !mayHaveNewRows && !slices.ContainsFunc(s.namesOfSetClauses(), isOfID)
	for _, table := range append([]tableImages{result.shown.tableImages}, result.shown.Others...) {
		for _, image := range table.Rows {
			// A row without an earlier image is new, has got another key, or lies in a table without one.
			if !isRow(image.Before) && image.Key == nil && keepsIDs {
				image.Before = image.After
			}
			if origin.table == "" || table.rootOID != origin.rootOID || !isRow(image.Before) {
				continue
			}
			id, err := s.idOfRow(ctx, conn, image.Before)
			if err != nil {
				return nil, err
			}
			if id != nil {
				changed = append(changed, changedRow{image, table.Table, gjson.ParseBytes(id).String()})
			}
		}
	}
	return changed, nil
}

// isPlannedAs reports whether this row has the id of a planned one, and those parts of its key that that has too.
func (r changedRow) isPlannedAs(planned gjson.Result) bool {
	cells := planned.Map()
	for column, part := range gjson.ParseBytes(r.Key).Map() {
		earlier := gjson.GetBytes(r.Before, gjson.Escape(column))
		cell, isSelected := cells[column]
		if isSelected && column != "id" && !hasLeaf(cell, part.String(), earlier.String()) {
			return false
		}
	}
	return cells["id"].String() == r.id
}

// describe names the row by its key and the columns of its id, or by all columns if it has no key.
func (r changedRow) describe(origin originOfID) string {
	said := []string{r.table}
	gjson.ParseBytes(r.Before).ForEach(func(column, value gjson.Result) bool {
		isOfKey := r.Key == nil || gjson.GetBytes(r.Key, gjson.Escape(column.Str)).Exists()
		if isOfKey || slices.Contains(origin.columns, column.Str) {
			said = append(said, column.Str+" = "+value.Raw)
		}
		return true
	})
	return strings.Join(said, ", ")
}

// isNamedIn reports whether a planned row has the id or the key of this one. It leaves out the columns in which both
// agree, because an order's number may happen to be another order's id.
func (r changedRow) isNamedIn(planned gjson.Result, given []gjson.Result) bool {
	names := []string{r.id}
	key := gjson.GetBytes(r.Key, "@values").Array()
	if len(key) == 1 {
		names = append(names, key[0].String())
	}
	own := gjson.ParseBytes(r.Before).Map()
	for column, value := range planned.Map() {
		isKeyColumn := len(key) == 1 && gjson.GetBytes(r.Key, gjson.Escape(column)).Exists()
		isShared := value.Raw == own[column].Raw && !isKeyColumn
		if column != "id" && !isShared && hasLeaf(value, names...) {
			return true
		}
	}
	// The parts of a key are often small numbers, so only those values count that the statement has got.
	isLacking := func(part gjson.Result) bool {
		return !slices.ContainsFunc(given, func(value gjson.Result) bool { return hasLeaf(value, part.String()) })
	}
	return len(key) > 1 && !slices.ContainsFunc(key, isLacking)
}

// refersTo reports whether this row has the id of a planned one, before or after the statement.
func (r changedRow) refersTo(planned gjson.Result, origin originOfID) bool {
	cells := planned.Map()
	for _, image := range []json.RawMessage{r.Before, r.After} {
		for column, value := range gjson.ParseBytes(image).Map() {
			isShared := value.Raw == cells[column].Raw
			if !isShared && !slices.Contains(origin.columns, column) && hasLeaf(value, cells["id"].String()) {
				return true
			}
		}
	}
	return false
}

func hasLeaf(value gjson.Result, wanted ...string) bool {
	return slices.ContainsFunc(leavesOf(value), func(leaf string) bool { return slices.Contains(wanted, leaf) })
}

// leavesOf returns the texts and numbers in a value.
func leavesOf(value gjson.Result) (leaves []string) {
	if value.Type == gjson.Null {
		return nil
	}
	if value.Type != gjson.JSON {
		return []string{value.String()}
	}
	value.ForEach(func(_, inner gjson.Result) bool {
		leaves = append(leaves, leavesOf(inner)...)
		return true
	})
	return leaves
}
