package setup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/schema/bilingual"
)

// ofDeletion matches the names of columns and types that speak of a deletion.
var ofDeletion = lazy.Regexp(`(?i)delet|discard|remov|exclu[ií]d|apagad`)

// markIn returns the column whose marked rows the condition of an index leaves out; "" for any other condition.
func (s *State) markIn(condition string) string {
	for _, c := range s.found.Columns {
		if slices.Contains(c.Undeleted(), condition) {
			return c.Name
		}
	}
	return ""
}

// findDeleted finds the column that marks deleted rows. The key's index shows it. Otherwise only a name can, since a
// time of deletion looks like a time of payment. If events tell of deletions, that column is left to the handler.
func (s *State) findDeleted(ctx context.Context, q db.Querier, t *Table) error {
	why := bilingual.New("the key's unique index leaves them out", "o índice único da chave as deixa de fora")
	if s.Deleted = s.way.mark; s.Deleted == "" {
		named, err := s.namedMarks(ctx, q)
		if err != nil {
			return err
		}
		told := slices.ContainsFunc(t.Handled, func(kind Type) bool { return s.deletesThing(kind.Name) })
		if len(named) == 0 || told {
			return nil
		}
		s.Deleted, why = named[0].Name, bilingual.New("only its name says so", "só o nome dela diz isso")
	}
	var marked, rows int
	err := q.QueryRow(ctx, fmt.Sprintf(
		`select count(*) filter (where (%s) is not true), count(*) from (select %s from %s limit %d) s`,
		strings.Join(s.column(s.Deleted).Undeleted(), " or "), s.quoted(s.Deleted), s.Table, sampleRows),
	).Scan(&marked, &rows)
	s.Evidence = append(s.Evidence, bilingual.Errorf(
		"%s marks deleted rows, which get no repair and no effect: %w; it is set in %d of %d sampled rows",
		"%s marca linhas apagadas, que não recebem reparo nem efeito: %w; está marcada em %d de %d linhas da amostra",
		s.Deleted, why, marked, rows))
	return err
}

// numberedMark matches the names that speak only of the deletion: items_removed counts, and deleted_by is a user.
var numberedMark = lazy.Regexp(
	`(?i)^(is|fl|flag|soft)?_?(deleted?|discarded|removed|exclu[ií]d[oa]|apagad[oa])_?(at|on|em|flag)?$`)

// marksOnlySQL tests that a column has no other numbers than 0, 1, and times since 1970.
const marksOnlySQL = `
	select not exists (select from (select %s from %s limit %d) s(n) where n < 0 or n between 2 and 1e9)`

// namedMarks returns the columns that are called like a mark of deleted rows and can be one, numbers last.
func (s *State) namedMarks(ctx context.Context, q db.Querier) ([]state.FoundColumn, error) {
	marks := s.columns(func(c state.FoundColumn) bool {
		isMark := c.Kind == "boolean" || strings.HasPrefix(c.Kind, "timestamp") || c.Kind == "date"
		return isMark && c.Undeleted() != nil && ofDeletion().MatchString(c.Name)
	})
	for _, c := range s.found.Columns {
		if !slices.Contains(wholeKinds, c.Kind) || !numberedMark().MatchString(c.Name) {
			continue
		}
		var marksOnly bool
		statement := fmt.Sprintf(marksOnlySQL, c.Quoted, s.Table, sampleRows)
		if err := q.QueryRow(ctx, statement).Scan(&marksOnly); err != nil {
			return nil, err
		}
		if marksOnly {
			marks = append(marks, c)
		}
	}
	return marks, nil
}

// deletesThing reports whether a type tells that a whole thing was deleted, as OrderDeleted does and LineRemoved not.
func (s *State) deletesThing(kind string) bool {
	at := ofDeletion().FindStringIndex(kind)
	if at == nil {
		return false
	}
	before := folded(kind[:at[0]])
	return before == "" || strings.HasSuffix(before, s.thing())
}
