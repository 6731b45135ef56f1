package cmd

import (
	"context"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func newReviewUndo(a *app.App) *cobra.Command {
	var note string
	c := &cobra.Command{
		Use: "undo DECISION|EFFECT", Short: "Undo a decision while it had no consequences",
		Long: "Makes the effect uncertain (or refused) again, with all its evidence. " +
			"The record of the decision stays. " +
			"DECISION is its number in review log; with EFFECT it is the last decision about that effect.\n\n" +
			"A decision is final after an attempt that may have been sent, an answer, or another decision. confirm " +
			"and discard are also final once an apply has processed the effect's event.",
		Example: "  reprise review undo 41 --note \"wrong row\"", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := a.Ledger(cmd.Context())
			if err != nil {
				return err
			}
			id, err := decisionOf(cmd.Context(), l, args[0])
			if err != nil {
				return err
			}
			var rec ledger.DecisionRecord
			err = a.Noted(cmd.Context(), func() (err error) {
				rec, err = l.Undo(cmd.Context(), id, note, app.Origin(a.Version))
				return err
			})
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), rec)
			}
			said := bilingual.Text{
				"decision %s is undone: %s is uncertain again", "decisão %s desfeita: %s está incerto de novo",
			}
			_, refused, err := refusedEntry(cmd.Context(), l, rec.Key)
			if refused {
				said = bilingual.Text{
					"decision %s is undone: %s is refused again", "decisão %s desfeita: %s está recusado de novo",
				}
			}
			a.Sheet().Line(said, sheet.Digits(rec.Undoes), rec.Key)
			return err
		},
	}
	c.Flags().StringVar(&note, "note", "", "`text` that says why (required)")
	return c
}

// decisionOf finds a decision by its number, or the last one about an effect by that one's key.
func decisionOf(ctx context.Context, l *ledger.Ledger, name string) (int64, error) {
	if id, err := strconv.ParseInt(name, 10, 64); err == nil {
		return id, nil
	}
	decisions, err := l.Decisions(ctx, name)
	if err != nil {
		return 0, err
	}
	for _, d := range slices.Backward(decisions) {
		switch d.Verdict {
		case ledger.Confirm, ledger.Resend, ledger.Discard:
			return d.ID, nil
		}
	}
	return 0, exit.AsUsage(bilingual.Errorf(
		"nothing was decided about %q: name an effect, or the number that review log lists",
		"nada foi decidido sobre %q: indique um efeito, ou o número que review log mostra",
		name,
	))
}
