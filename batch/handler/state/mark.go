package state

import (
	"fmt"
	"math"
	"slices"

	"reprise.dev/reprise/batch/message"
)

// An application may mark a row as deleted and keep it. Only a row without the mark is a state. A key whose rows all
// have it counts as deleted at a version that no event reaches, so every statement leaves it alone as it leaves a newer
// row. Reprise neither sets nor clears the mark.

// MarkedVersion is the version of a key whose rows are all marked as deleted.
const MarkedVersion = math.MaxInt64

// deletionMark is the column that marks a deleted row.
type deletionMark struct {
	catalogueColumn
	// test is a condition that is true for a row without the mark. %s stands for the column.
	test string
}

// isUnmarked returns the condition under which a row does not have the mark.
func (m *deletionMark) isUnmarked(row string) string { return fmt.Sprintf(m.test, row+"."+m.Quoted) }

// MarksDeletions reports whether the table has a column that marks deleted rows.
func (t *Table) MarksDeletions() bool { return t.mark != nil }

// testsOfUndeleted returns the ways to say that a column does not mark its row, in the words in which PostgreSQL prints
// the condition of an index. The first serves where no index chooses.
func testsOfUndeleted(attribute catalogueColumn) []string {
	switch {
	case attribute.Base == "boolean":
		return []string{"(%s IS NOT TRUE)", "(NOT %s)", "(%s = false)", "(%s IS FALSE)", "(%s <> true)", "(%s IS NULL)"}
	case slices.Contains(wholeKinds, attribute.Base):
		return []string{"(COALESCE(%s, 0) = 0)", "(%s = 0)", "(%s IS NULL)"}
	case !attribute.NotNull:
		return []string{"(%s IS NULL)"}
	}
	return nil
}

// findMark gives a table the column that marks its deleted rows. The column stays among the team's.
func (f *columnMatcher) findMark(table *Table, name string) {
	i := slices.IndexFunc(f.attributes, func(a catalogueColumn) bool { return a.Name == name })
	switch {
	case i < 0:
		f.wrong = append(f.wrong, message.NoColumn(name, namesOf(f.attributes)))
	case slices.Contains(f.used, name):
		f.wrong = append(f.wrong, message.ColumnTwice(name))
	case len(testsOfUndeleted(f.attributes[i])) == 0:
		f.wrong = append(f.wrong, message.WrongMark(name, f.attributes[i].Type))
	default:
		table.mark = &deletionMark{f.attributes[i], testsOfUndeleted(f.attributes[i])[0]}
	}
}

// adoptCondition reports whether the condition of an index leaves out just the marked rows. The statements then use the
// same words, so that the planner takes that index.
func (m *deletionMark) adoptCondition(condition string) bool {
	for _, test := range testsOfUndeleted(m.catalogueColumn) {
		if fmt.Sprintf(test, m.Quoted) == condition {
			m.test = test
			return true
		}
	}
	return false
}

// CountMarked returns a statement that reads some rows, and returns how many it has read and how many are marked.
func (t *Table) CountMarked() string {
	return fmt.Sprintf("select count(*), count(*) filter (where %s is not true) from (select %s from %s limit 10000) m",
		t.mark.isUnmarked("m"), t.mark.Quoted, t.relation())
}

// IsMarked returns the condition under which an event's key has only rows that are marked as deleted.
func (t *Table) IsMarked(key string) string {
	if !t.MarksDeletions() {
		return "false"
	}
	return fmt.Sprintf("(not %s and %s)", t.hasState(key), t.hasAnyRow(key))
}

// hasState returns the condition under which an event's key has a row without the mark.
func (t *Table) hasState(key string) string {
	return fmt.Sprintf("exists (select from %s m where %s offset 0)", t.relation(), t.MatchEvent("m", key))
}

// hasAnyRow counts rows with and without the mark. A statement then creates no second row for a key that the
// application marks while it runs. Without an index on the marked rows their keys are read once for the statement.
func (t *Table) hasAnyRow(key string) string {
	values := t.KeyValues(t.Cast(key))
	if t.IsKeyIndexed() {
		return fmt.Sprintf("exists (select from %s m where (%s) = (%s) offset 0)", t.relation(), t.keyOfRow("m"), values)
	}
	return fmt.Sprintf("(%s or ((%s) in (select %s from %s m where %s is not true)) is true)",
		t.hasState(key), values, t.keyOfRow("m"), t.relation(), t.mark.isUnmarked("m"))
}
