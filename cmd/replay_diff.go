package cmd

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// diffSorts has the English names of the columns. The Portuguese ones are their stored values.
var diffSorts = map[string]record.DiffSort{
	"key": record.ByOrder, "change": record.ByChange, "percent": record.ByPercent, "before": record.ByBefore,
	"after": record.ByAfter, "version": record.ByVersion,
}

func newReplayDiff(a *app.App) *cobra.Command {
	var (
		q            record.DiffQuery
		sort, export string
		mismatched   bool
		totals       bool
	)
	c := &cobra.Command{
		Use: "diff ID", Short: "Show or export the changes of a replay or a simulation", Args: cobra.ExactArgs(1),
		Example: "  reprise replay diff simular-14 --sort delta --desc --limit 20\n" +
			"  reprise replay diff simular-14 --export csv > diff.csv\n  reprise replay diff simular-14 --mismatched",
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			ctx, w := cmd.Context(), cmd.OutOrStdout()
			r, err := store.Replay(ctx, args[0])
			if err != nil {
				return err
			}
			if r.FinishedAt == nil {
				a.Tell(bilingual.Errorf("%s has not ended, so its diff is not complete: reprise replay run %[1]s",
					"%s não terminou, e as diferenças não estão completas: reprise replay run %[1]s", r.ID))
			}
			q.Execution, q.Sort = args[0], cmp.Or(diffSorts[sort], record.DiffSort(sort))
			switch {
			case export != "" && mismatched:
				return store.ExportDivergences(ctx, args[0], export, w)
			case export != "":
				return store.ExportDiff(ctx, q, export, w)
			case mismatched:
				return printDivergences(a, cmd, store, args[0], q.Limit)
			}
			t, err := store.DiffTotals(ctx, args[0])
			if err != nil {
				return err
			}
			var page []record.DiffRow
			if !totals {
				if page, err = store.Diff(ctx, q); err != nil {
					return err
				}
			}
			if a.JSON {
				return console.PrintJSON(w, struct {
					Totals record.DiffTotals
					Rows   []record.DiffRow
				}{t, page})
			}
			if r.EffectsOnly() && r.Abilities().WritesState {
				a.Sheet().Line(bilingual.Text{
					"handler %s keeps no state; effects that were sent with another value: %s",
					"o manipulador %s não guarda estado; efeitos enviados com outro valor: %s",
				}, r.Handler, t.Told)
				return nil
			}
			if !r.Abilities().WritesState {
				a.Tell(bilingual.New(`these are the rows of the plan; "reprise repair FILE --export csv" says what became of each`,
					`estas são as linhas do plano; "reprise repair ARQUIVO --export csv" diz o que houve com cada uma`))
			}
			if !totals {
				if err := a.SheetOf(r.Handler).Diff(t.Shape, page); err != nil {
					return err
				}
			}
			out := a.Sheet()
			changed, fresh := out.ChangedRows(t), out.Value(t.New)
			if m := t.Shape.Measure; m.Column != "" {
				changed += ", " + out.MeasureShifts(m, t.ChangedSums())
				fresh += ", " + out.MeasureSums(m, t.NewSums())
			}
			told := out.Value(t.Told)
			if t.Corrected > 0 && r.Mode == record.Simulate {
				told += out.Say(bilingual.Text{", %s would be corrected", ", %s {seria corrigido|seriam corrigidos}"}, t.Corrected)
			} else if t.Corrected > 0 {
				told += out.Say(bilingual.Text{", %s with a correction", ", %s com correção"}, t.Corrected)
			}
			var said []string
			add := func(count int64, what bilingual.Text, value any) {
				if out.Shows(count) {
					said = append(said, out.Say(what, value))
				}
			}
			add(t.Changed, bilingual.Text{"changed %s", "com mudança %s"}, changed)
			add(t.New, bilingual.Text{"new %s", "sem valor anterior %s"}, fresh)
			add(t.Same, bilingual.Text{"unchanged %s", "iguais %s"}, t.Same)
			add(t.Told, bilingual.Text{"sent with another value %s", "enviados com outro valor %s"}, told)
			out.Line(sheet.AsIs, cmp.Or(strings.Join(said, "; "), out.S(bilingual.Text{"the diff is empty", "não há diferenças"})))
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&sort, "sort", "key", "`column` to sort by: key, change (its size), delta, percent, before, after or version")
	f.BoolVar(&q.Descending, "desc", false, "descending order")
	f.StringVar(&q.Prefix, "prefix", "", "only orders whose id begins with this `text`")
	f.BoolVar(&q.NewOnly, "new", false, "only orders without a value before")
	f.BoolVar(&q.ChangedOnly, "changed", false, "only orders that had another value before")
	f.IntVar(&q.Limit, "limit", 50, "maximum `number` of rows")
	f.StringVar(&export, "export", "", "write all that the other flags select, without a limit, in this `format`: "+
		"csv, excel-br (CSV for Excel in Brazil), json (an object a line), or csv-legacy (columns pedido_id, antes, depois)")
	f.BoolVar(&mismatched, "mismatched", false, "list the effects that were sent with another value")
	f.BoolVar(&totals, "totals", false, "only the totals")
	return c
}

func printDivergences(a *app.App, cmd *cobra.Command, store *store.Store, id string, limit int) error {
	list, err := store.Divergences(cmd.Context(), id, "", limit)
	if err != nil {
		return err
	}
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), list)
	}
	out, rows := a.Sheet(), make([][]any, len(list))
	for i, d := range list {
		by := cmp.Or(d.Correction, text.None)
		if d.Unsure {
			by = out.S(text.DiffersUnsure)
		}
		rows[i] = []any{d.Key, d.OrderID, d.Sent, cmp.Or(d.WouldSend, text.None), by}
	}
	if err := out.Table([]bilingual.Text{
		text.ColEffect, text.ColOrder,
		{"WENT OUT", "FOI ENVIADO"},
		{"WOULD GO OUT NOW", "SERIA ENVIADO AGORA"},
		text.ColCorrection,
	}, rows); err != nil {
		return err
	}
	sums, err := store.ToldSums(cmd.Context(), id)
	if err != nil {
		return err
	}
	shape, err := store.ShapeOf(cmd.Context(), id)
	out.ToldSums(shape.Measure, sums)
	return err
}
