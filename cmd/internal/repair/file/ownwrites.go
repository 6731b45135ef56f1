package file

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/cmd/internal/repair/rowquery"
)

// A statement for one row may change what the query says of another: three orders of one customer each compute a new
// balance from the same old one. The query's result does not show whether the repair or support has made such a change,
// so this file finds out which columns the statements can change.

// OwnWrites says what the statements of a file may change in the result of its own query.
type OwnWrites struct {
	// ReachesOthers says that a statement for one row may change another row, or take it out of the query.
	ReachesOthers bool
	// Used and Unused are the columns that may change in that way, by whether any step or read uses them.
	Used, Unused []string
	// Written are the columns that may change in any row.
	Written []string
	// WrittenBy has those columns by the kind of each statement.
	WrittenBy map[string][]string
	// NeedsSequence says that a step after the first one changes a used column of other rows. Each row must then have
	// had all its steps before the next row is read.
	NeedsSequence bool
}

// ReadOwnWrites finds out what the file's statements may change. It asks the database at the first call, and keeps the
// result.
func (f *File) ReadOwnWrites(ctx context.Context, pool *pgxpool.Pool) (*OwnWrites, error) {
	if known := f.ownWrites.Load(); known != nil {
		return known, nil
	}
	found := &OwnWrites{WrittenBy: map[string][]string{}}
	for at, step := range f.Steps {
		if !step.IsStatement() {
			continue
		}
		writes, err := f.Rows.WritesOf(ctx, pool, step.Provider.Statement, step.Per != "" || step.Uses("id"))
		if err != nil {
			return nil, err
		}
		found.Written = append(found.Written, writes.Columns...)
		found.WrittenBy[step.Kind] = writes.Columns
		// A step for groups runs only when its rows have ended, so it cannot change a row that still waits. It counts
		// only if the file has no step for single rows.
		if step.Per == "" || f.Steps[0].Per != "" {
			found.add(f, writes, at > 0 && step.Per == "")
		}
	}
	f.ownWrites.Store(found)
	return found, nil
}

func (w *OwnWrites) add(f *File, writes rowquery.Writes, isLaterStep bool) {
	w.ReachesOthers = w.ReachesOthers || writes.ReachesOthers
	for _, column := range writes.ColumnsOfOthers {
		list := &w.Unused
		if f.uses(column) {
			list = &w.Used
			w.NeedsSequence = w.NeedsSequence || isLaterStep
		}
		if !slices.Contains(*list, column) {
			*list = append(*list, column)
		}
	}
}

// uses reports whether a column may decide what any step does.
func (f *File) uses(column string) bool {
	isUsedByStep := func(step *Step) bool {
		return step.Uses(column) || step.When == column || step.Per == column || (column == "time" && step.NeedsTime())
	}
	isUsedByRead := func(read *Read) bool { return read.Uses(column) || read.When == column }
	return slices.ContainsFunc(f.AllSteps(), isUsedByStep) || slices.ContainsFunc(f.Reads, isUsedByRead)
}

// OwnWrites returns what [File.ReadOwnWrites] has found. It is empty before that has been called.
func (f *File) OwnWrites() OwnWrites {
	if known := f.ownWrites.Load(); known != nil {
		return *known
	}
	return OwnWrites{}
}

// ReadsStepsHost reports whether a request of the file may change what one of its reads gets.
func (f *File) ReadsStepsHost() bool {
	return slices.ContainsFunc(f.Reads, func(read *Read) bool {
		return slices.ContainsFunc(f.Steps, func(step *Step) bool { return step.Destination() == read.Destination() })
	})
}
