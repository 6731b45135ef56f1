package proof

import (
	"context"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A repaired row that the query finds may never have left it, or may have gone wrong again. To tell which, the account
// notes each text of the query that has lacked the row since its repair. The row is back once such a text finds it.

// noteLeftQueries notes in the lines of repaired rows which queries no longer find them. Beside today's query it asks
// those under which their steps ran, because an edited query may lack or find a row whether or not the repair has
// worked.
func (s *Survey) noteLeftQueries(ctx context.Context, lines []*accountLine) error {
	present := s.history.Present.Query
	rowsByQuery := map[string][]*rowstore.Event{}
	lineAt := map[int64]*accountLine{}
	for _, line := range lines {
		if !line.isRepaired {
			continue
		}
		if !s.isFound(line.row) {
			line.leftQueries = append(line.leftQueries, present)
		}
		for _, query := range line.ranUnder {
			if query != present && !slices.Contains(line.row.Marks.LeftQueries, query) {
				rowsByQuery[query] = append(rowsByQuery[query], line.row)
				lineAt[line.row.Position] = line
			}
		}
	}
	for query, rows := range rowsByQuery {
		found, hasAnswer, err := s.history.AskEarlierQuery(ctx, query, rows)
		if err != nil {
			return err
		}
		for _, row := range rows {
			_, isFound := found[row.Label()]
			if !hasAnswer {
				// If the earlier query is unknown or fails now, use today's, as [Survey.findReturned] does.
				isFound = s.isFound(row)
			}
			if line := lineAt[row.Position]; !isFound {
				line.leftQueries = append(line.leftQueries, query)
			}
		}
	}
	return nil
}

// findReturned returns those of some found rows that are back in a query which they had left. If they had left an
// earlier query, it asks that one, because today's may find them merely by being wider.
func (s *Survey) findReturned(ctx context.Context, planned []*rowstore.Event) (map[int64]bool, error) {
	byQuery := map[string][]*rowstore.Event{}
	for _, row := range planned {
		if row == nil {
			continue
		}
		for _, query := range row.Marks.LeftQueries {
			byQuery[query] = append(byQuery[query], row)
		}
	}
	isBack := map[int64]bool{}
	for query, rows := range byQuery {
		hasAnswer := false
		var found rowstore.Answers
		if query != s.history.Present.Query {
			var err error
			found, hasAnswer, err = s.history.AskEarlierQuery(ctx, query, rows)
			if err != nil {
				return nil, err
			}
		}
		for _, row := range rows {
			_, isFound := found[row.Label()]
			isBack[row.Position] = isBack[row.Position] || isFound || !hasAnswer
		}
	}
	return isBack, nil
}
