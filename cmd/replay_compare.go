package cmd

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayCompare(a *app.App) *cobra.Command {
	var most int
	var format string
	c := &cobra.Command{
		Use: "compare A B", Short: "Compare two replays: orders, sums, effects, and failed events",
		Long: "Compares two simulations, such as before and after a fix of the handler or of the configuration; " +
			"two applies; or an apply with its simulation. It lists the orders and effects that only one of them " +
			"has, the values that differ and by how much, the effects with different content, and the failures " +
			"that appeared or disappeared. The exit code is 3 if the replays differ, else 0.",
		Example: "  reprise replay compare before after\n  reprise replay compare sim-14 fix-14 --export csv > differences.csv",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			if format != "" {
				return exportComparison(a, cmd, store, args[0], args[1], format)
			}
			r, err := compare.Read(cmd.Context(), a.Pool, store.Reader, args[0], args[1], most)
			if err != nil {
				return err
			}
			if a.JSON {
				err = console.PrintJSON(cmd.OutOrStdout(), r)
			} else {
				printLines(cmd.OutOrStdout(), a.Printer().Comparison(r))
			}
			if err == nil && !r.Same() {
				return exit.Silent(exit.Partial)
			}
			return err
		},
	}
	c.Flags().IntVar(&most, "limit", 20, "maximum `number` of orders, of effects, and of failed events, to list")
	c.Flags().StringVar(&format, "export", "",
		"write every order and effect that differs, in this `format`: csv, excel-br (CSV for Excel in Brazil), or json (an object a line)")
	return c
}

// exportComparison writes the differing orders by id, and then the differing effects.
func exportComparison(a *app.App, cmd *cobra.Command, store *store.Store, first, second, format string) error {
	order, effect, flush, err := comparisonWriter(cmd.OutOrStdout(), first, second, format)
	if err != nil {
		return err
	}
	rows := 0
	unkept, err := compare.Each(cmd.Context(), a.Pool, store.Reader, first, second,
		func(r compare.Row) error { rows++; return order(r) },
		func(e compare.Effect) error { rows++; return effect(e) })
	if len(unkept) > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), a.Printer().S(text.CompareUnkept, text.CleanLine(strings.Join(unkept, ", "))))
	}
	if flushed := flush(); err == nil {
		err = flushed
	}
	if err == nil && rows > 0 {
		return exit.Silent(exit.Partial)
	}
	return err
}

func comparisonWriter(w io.Writer, a, b, format string) (order func(compare.Row) error,
	effect func(compare.Effect) error, flush func() error, err error,
) {
	switch format {
	case "json":
		out := export.NewJSON(w)
		return func(r compare.Row) error { return out.Encode(r) },
			func(e compare.Effect) error { return out.Encode(e) },
			func() error { return nil }, nil
	case "csv", export.ExcelBR:
		out := export.NewCSVAs(w, format)
		out.Text("pedido_id", a, b, a+" estado", b+" estado", "chave", "tipo_efeito", "evento_id", a+" conteudo", b+" conteudo")
		number := func(n *int64) string {
			if n == nil {
				return ""
			}
			return strconv.FormatInt(*n, 10)
		}
		return func(r compare.Row) error {
				out.Text(r.Order)
				out.Number(number(r.A), number(r.B))
				out.Text(string(r.StateA), string(r.StateB), "", "", "", "", "")
				return out.End()
			}, func(e compare.Effect) error {
				out.Text(e.Order)
				out.Number("", "")
				out.Text("", "", e.Key, e.Kind, e.Event, string(e.A), string(e.B))
				return out.End()
			}, out.Flush, out.End()
	}
	return nil, nil, nil, bilingual.Errorf(
		"export as %q: use csv, excel-br or json: %w",
		"exportar como %q: use csv, excel-br ou json: %w",
		format, record.ErrUsage,
	)
}
