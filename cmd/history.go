package cmd

import (
	"bytes"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
)

func newHistory(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "history ORDER", Short: "Print every archived event of an order, oldest version first, with its payload",
		Example: "  reprise history P-1042", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if a.JSON {
				return printHistoryJSON(cmd.Context(), cmd.OutOrStdout(), store.Reader, args[0])
			}
			return a.Sheet().OrderHistory(cmd.Context(), store.Reader, args[0])
		},
	}
}

// printHistoryJSON joins the pages into one array. An error leaves it open, so that no reader takes a part for all.
func printHistoryJSON(ctx context.Context, w io.Writer, archive *query.Reader, order string) error {
	const opening, closing = "[", "\n]\n"
	before, end := opening, "[]\n"
	err := archive.OrderHistoryPages(ctx, order, func(page []replay.Event) error {
		var array bytes.Buffer
		if err := console.PrintJSON(&array, page); err != nil {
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
