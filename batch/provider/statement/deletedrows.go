package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/slips"
)

// The undo of an insert deletes rows. If the step, tried once more, does not insert those same rows, somebody has
// changed one or added one, as when the invoice that the step created has been paid since.

// deletedRows is what an undo deletes from one table.
type deletedRows struct {
	table  keyedTable
	images []gjson.Result
}

// findReturnedDeletions tries a delete for the rows that it returns, which needs no search however large its table is.
func (s *Statement) findReturnedDeletions(ctx context.Context, work transactionWork) ([]deletedRows, error) {
	conn := work.tx.Conn().PgConn()
	own := targetOf(s.tokens)
	if own.verb != "delete" {
		return nil, nil
	}
	table, err := s.describeTable(ctx, conn, own.table)
	if err != nil || table.Name == "" {
		return nil, err
	}
	found := deletedRows{table: table}
	err = tryAndRollBack(ctx, conn, func() (err error) {
		found.images, err = s.executeForImages(ctx, conn, work.values, "Before")
		return err
	})
	return []deletedRows{found}, err
}

// touchedRowsSQL gives the rows that somebody has deleted, updated or locked, as they are before that commits.
const touchedRowsSQL = `
	select coalesce(json_object_agg(ctid::text, to_json(reprise_now.*)), '{}') from only %s reprise_now
	where xmax::text <> '0' and age(xmax) <= age($1::text::xid8::xid)`

// goneRowsSQL gives those of the rows $1 that this transaction no longer sees.
const goneRowsSQL = `
	select coalesce(json_agg(value), '[]') from json_each($1::json)
	where not exists (select from only %s where ctid = key::tid)`

// findMarkedDeletions searches the small tables from which the undo has only deleted, as it can in a "with".
func (s *Statement) findMarkedDeletions(ctx context.Context, work transactionWork, writes []tableWrites,
	known []deletedRows,
) (tables []deletedRows, err error) {
	conn := work.tx.Conn().PgConn()
	for _, written := range writes {
		isKnown := len(known) > 0 && known[0].table.RootOID == written.RootOID
		hasOnlyDeleted := written.Deleted > 0 && written.Deleted == written.Changed+written.Inserted
		if isKnown || !written.IsSearchable || !hasOnlyDeleted {
			continue
		}
		table, err := s.describeTable(ctx, conn, written.Name)
		if err != nil {
			return nil, err
		}
		if !table.IsSmall {
			continue
		}
		own, err := s.askAsRole(ctx, conn, `select pg_current_xact_id()`)
		if err != nil {
			return nil, err
		}
		touched := s.askOutside(ctx, work.pool, fmt.Sprintf(touchedRowsSQL, table.Name), own)
		if touched == nil {
			return nil, errNoEarlierRows
		}
		gone, err := s.askIfAllowed(ctx, conn, fmt.Sprintf(goneRowsSQL, table.Name), touched)
		if err != nil {
			return nil, err
		}
		tables = append(tables, deletedRows{table, gjson.ParseBytes(gone).Array()})
	}
	return tables, nil
}

// findUnrestored tries the steps after the undo. It does so twice, because that shows the columns which never get the
// same value again, such as a serial id.
func (s *Statement) findUnrestored(ctx context.Context, work transactionWork, steps []undoneStep, deleted deletedRows) (
	[]slips.Change, error,
) {
	step := steps[0].statement
	var values [][]gjson.Result
	for _, undone := range steps {
		if undone.statement != step {
			return nil, errTooManyEffects
		}
		values = append(values, undone.values)
	}
	conn := work.tx.Conn().PgConn()
	written := targetOf(step.tokens)
	target, err := s.describeTable(ctx, conn, written.table)
	returnsRows := written.verb == "insert" && target.Name == deleted.table.Name
	if err != nil || len(deleted.images) == 0 || (!returnsRows && !deleted.table.IsSmall) {
		return nil, err
	}
	insert := func() ([]gjson.Result, error) {
		if returnsRows {
			return step.executeForImages(ctx, conn, values, "After")
		}
		if _, err := step.execute(ctx, conn, values); err != nil {
			return nil, err
		}
		marked, err := s.askAsRole(ctx, conn, fmt.Sprintf(writtenImagesSQL, deleted.table.Name, mostMarkedRows))
		return gjson.ParseBytes(marked).Array(), err
	}
	clock, err := s.askAsRole(ctx, conn, clockSQL)
	var inserted [2][]gjson.Result
	for trial := 0; err == nil && trial < len(inserted); trial++ {
		err = tryAndRollBack(ctx, conn, func() (err error) {
			inserted[trial], err = insert()
			return err
		})
	}
	readsClock := slices.ContainsFunc(step.tokens, isClock)
	changing := changingColumns(inserted, gjson.ParseBytes(clock).Array(), readsClock)
	return deleted.without(inserted[0], changing), err
}

var beginsWithDate = lazy.Regexp(`^\d{4}-\d\d-\d\d`)

// changingColumns returns the columns that differ between two trials, or that the clock has set.
func changingColumns(inserted [2][]gjson.Result, clock []gjson.Result, readsClock bool) map[string]bool {
	changing := map[string]bool{}
	for at, row := range inserted[0][:min(len(inserted[0]), len(inserted[1]))] {
		again := inserted[1][at].Map()
		for column, value := range row.Map() {
			isNow := slices.ContainsFunc(clock, func(now gjson.Result) bool { return now.Raw == value.Raw })
			if isNow || value.Raw != again[column].Raw || (readsClock && beginsWithDate().MatchString(value.Str)) {
				changing[column] = true
			}
		}
	}
	return changing
}

// without returns how the deleted rows differ from the inserted ones. A row too many is named by its table alone.
func (d deletedRows) without(inserted []gjson.Result, changing map[string]bool) (changes []slips.Change) {
	lasting := func(row gjson.Result) string {
		var values []string
		row.ForEach(func(column, value gjson.Result) bool {
			if !changing[column.Str] {
				values = append(values, value.Raw)
			}
			return true
		})
		return strings.Join(values, ",")
	}
	lost := withoutRows(d.images, inserted, lasting)
	spare := withoutRows(inserted, d.images, lasting)
	table := strings.TrimPrefix(d.table.Name, "public.")
	for at, row := range lost {
		key := d.table.keyOf([]byte(row.Raw))
		if at >= len(spare) {
			changes = append(changes, slips.Change{Row: key, Column: table, Expected: []byte("null"), Found: []byte(row.Raw)})
			continue
		}
		row.ForEach(func(column, found gjson.Result) bool {
			restored := spare[at].Get(gjson.Escape(column.Str))
			if !changing[column.Str] && !isSameValue(found, restored) {
				changes = append(changes, slips.Change{
					Row: key, Column: table + "." + column.Str, Expected: json.RawMessage(restored.Raw), Found: []byte(found.Raw),
				})
			}
			return true
		})
	}
	return changes
}

// withoutRows takes one of some rows away for each of the others that has its identity.
func withoutRows(rows, others []gjson.Result, identityOf func(gjson.Result) string) []gjson.Result {
	counts := map[string]int{}
	for _, row := range others {
		counts[identityOf(row)]++
	}
	return slices.DeleteFunc(slices.Clone(rows), func(row gjson.Result) bool {
		identity := identityOf(row)
		counts[identity]--
		return counts[identity] >= 0
	})
}
