package cmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/text"
)

func newHistory(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "history ORDER", Short: "Print every archived event of an order, oldest version first, with its payload",
		Example: "  reprise history P-1042", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			if a.json {
				return printHistoryJSON(cmd.Context(), cmd.OutOrStdout(), store.Reader, args[0])
			}
			return a.sheet().orderHistory(cmd.Context(), store.Reader, args[0])
		},
	}
}

// printHistoryJSON joins the pages into one array. An error leaves it open, so that no reader takes a part for all.
func printHistoryJSON(ctx context.Context, w io.Writer, archive *query.Reader, order string) error {
	const opening, closing = "[", "\n]\n"
	before, end := opening, "[]\n"
	err := archive.OrderHistoryPages(ctx, order, func(page []replay.Event) error {
		var array bytes.Buffer
		if err := printJSON(&array, page); err != nil {
			return err
		}
		elements := array.Bytes()[len(opening) : array.Len()-len(closing)]
		_, err := fmt.Fprintf(w, "%s%s", before, elements)
		before, end = ",", closing
		return err
	})
	if err == nil {
		_, err = io.WriteString(w, end)
	}
	return err
}

// orderHistory prints the pages as one table.
func (s sheet) orderHistory(ctx context.Context, archive *query.Reader, order string) error {
	titles := []any{
		text.ColVersion, text.ColEvent, text.ColType, text.ColOccurred, text.ColPosition,
		text.Text{"PAYLOAD", "CONTEÚDO"},
	}
	widths, isEmpty := make([]int, len(titles)-1), true
	err := archive.OrderHistoryPages(ctx, order, func(page []replay.Event) error {
		var rows [][]any
		if isEmpty {
			rows, isEmpty = append(rows, titles), false
		}
		for _, ev := range page {
			rows = append(rows, []any{
				digits(ev.Version), ev.ID, ev.Type, ev.OccurredAt, digits(ev.Position), string(ev.Payload),
			})
		}
		return s.tablePage(widths, rows)
	})
	if err == nil && isEmpty {
		s.line(text.Text{"the archive holds no event of order %s", "o arquivo não tem evento do pedido %s"}, order)
	}
	return err
}

// tablePage continues a table whose columns, all but the last, have these widths. It widens those that are too narrow.
func (s sheet) tablePage(widths []int, rows [][]any) error {
	for _, row := range rows {
		for i := range widths {
			widths[i] = max(widths[i], utf8.RuneCountInString(s.value(row[i])))
		}
	}
	var page bytes.Buffer
	for _, row := range rows {
		for i, width := range widths {
			fmt.Fprintf(&page, "%-*s  ", width, s.value(row[i]))
		}
		fmt.Fprintln(&page, s.value(row[len(widths)]))
	}
	_, err := page.WriteTo(s.w)
	return err
}
