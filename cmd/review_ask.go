package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReviewAsk(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "ask EFFECT…", Short: "Look up uncertain effects at their provider now",
		Long: "A runner makes the look-up at once instead of at its scheduled time: a running \"reprise run\", " +
			"or the next \"reprise run --once\". The answer settles the effect, or is added to its evidence " +
			"(review show).",
		Example: "  reprise review ask ev-17:notificar-vendedor", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := a.Ledger(cmd.Context())
			if err != nil {
				return err
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			asked, err := store.AskProviders(cmd.Context(), l, args)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]int64{"requested": asked})
			}
			a.Sheet().Line(bilingual.Text{
				"%s of %s requested; the others are not uncertain, or their provider has no look-up",
				"%s de %s pedidas; os outros não estão incertos, ou o provedor não tem consulta",
			}, sheet.Digits(asked), sheet.Digits(int64(len(args))))
			if asked == 0 {
				return exit.Silent(exit.Refused)
			}
			return nil
		},
	}
}
