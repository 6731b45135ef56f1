package statement

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/slips"
)

// The undo of an insert deletes rows. If the step, tried once more, does not insert those same rows, somebody has
// changed one or added one, as when the invoice that the step created has been paid since.

// deletedRows is what an undo would delete from the table into which its step has inserted.
type deletedRows struct {
	table  keyedTable
	images []gjson.Result
}

// findDeletedRows tries an undo. It finds nothing unless that is a delete, and its step an insert into the same table.
func (s *Statement) findDeletedRows(ctx context.Context, work transactionWork, steps []undoneStep) (
	found deletedRows, err error,
) {
	conn := work.tx.Conn().PgConn()
	own := targetOf(s.tokens)
	if own.verb != "delete" {
		return found, nil
	}
	found.table, err = s.describeTable(ctx, conn, own.table)
	if err != nil {
		return found, err
	}
	step := steps[0].statement
	if slices.ContainsFunc(steps, func(other undoneStep) bool { return other.statement != step }) {
		return found, errTooManyEffects
	}
	written := targetOf(step.tokens)
	table, err := s.describeTable(ctx, conn, written.table)
	if err != nil || written.verb != "insert" || table.Name != found.table.Name {
		return found, err
	}
	err = tryAndRollBack(ctx, conn, func() (err error) {
		found.images, err = s.executeForImages(ctx, conn, work.values, "Before")
		return err
	})
	return found, err
}

// findUnrestored tries the steps after the undo. It does so twice, because that shows the columns which never get the
// same value again, such as a serial id.
func (s *Statement) findUnrestored(ctx context.Context, work transactionWork, steps []undoneStep, deleted deletedRows) (
	[]slips.Change, error,
) {
	if len(deleted.images) == 0 {
		return nil, nil
	}
	conn := work.tx.Conn().PgConn()
	step := steps[0].statement
	var values [][]gjson.Result
	for _, undone := range steps {
		values = append(values, undone.values)
	}
	clock, err := s.askAsRole(ctx, conn, clockSQL)
	var inserted [2][]gjson.Result
	for trial := 0; err == nil && trial < len(inserted); trial++ {
		err = tryAndRollBack(ctx, conn, func() (err error) {
			inserted[trial], err = step.executeForImages(ctx, conn, values, "After")
			return err
		})
	}
	readsClock := slices.ContainsFunc(step.tokens, isClock)
	changing := changingColumns(inserted, gjson.ParseBytes(clock).Array(), readsClock)
	return deleted.without(inserted[0], changing), err
}

var beginsWithDate = regexp.MustCompile(`^\d{4}-\d\d-\d\d`)

// changingColumns returns the columns that differ between two trials, or that the clock has set.
func changingColumns(inserted [2][]gjson.Result, clock []gjson.Result, readsClock bool) map[string]bool {
	changing := map[string]bool{}
	for at, row := range inserted[0][:min(len(inserted[0]), len(inserted[1]))] {
		again := inserted[1][at].Map()
		for column, value := range row.Map() {
			isNow := slices.ContainsFunc(clock, func(now gjson.Result) bool { return now.Raw == value.Raw })
			if isNow || value.Raw != again[column].Raw || (readsClock && beginsWithDate.MatchString(value.Str)) {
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
			if restored := spare[at].Get(gjson.Escape(column.Str)); !changing[column.Str] && !isSameValue(found, restored) {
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
