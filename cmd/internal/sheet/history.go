package sheet

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"unicode/utf8"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// OrderHistory prints the pages as one table.
func (s Sheet) OrderHistory(ctx context.Context, archive *query.Reader, order string) error {
	titles := []any{
		text.ColVersion, text.ColEvent, text.ColType, text.ColOccurred, text.ColPosition,
		bilingual.Text{"PAYLOAD", "CONTEÚDO"},
	}
	shown := func(row []any) []any {
		const positionColumn = 4
		if s.IsVerbose {
			return row
		}
		return slices.Delete(row, positionColumn, positionColumn+1)
	}
	titles = shown(titles)
	widths, isEmpty := make([]int, len(titles)-1), true
	err := archive.OrderHistoryPages(ctx, order, func(page []replay.Event) error {
		var rows [][]any
		if isEmpty {
			rows, isEmpty = append(rows, titles), false
		}
		for _, ev := range page {
			rows = append(rows, shown([]any{
				Digits(ev.Version), ev.ID, ev.Type, ev.OccurredAt, Digits(ev.Position), ev.Payload,
			}))
		}
		return s.tablePage(widths, rows)
	})
	if err == nil && isEmpty {
		s.Line(bilingual.Text{"the archive holds no event of order %s", "o arquivo não tem evento do pedido %s"}, order)
	}
	return err
}

// tablePage continues a table whose columns, all but the last, have these widths. It widens those that are too narrow.
func (s Sheet) tablePage(widths []int, rows [][]any) error {
	for _, row := range rows {
		for i := range widths {
			widths[i] = max(widths[i], utf8.RuneCountInString(s.Value(row[i])))
		}
	}
	var page bytes.Buffer
	for _, row := range rows {
		for i, width := range widths {
			fmt.Fprintf(&page, "%-*s  ", width, s.Value(row[i]))
		}
		fmt.Fprintln(&page, s.Value(row[len(widths)]))
	}
	_, err := page.WriteTo(s.Writer)
	return err
}
