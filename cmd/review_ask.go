package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/tui/text"
)

func newReviewAsk(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "ask EFFECT…", Short: "Look up uncertain effects at their provider now",
		Long: "A runner makes the look-up at once instead of at its scheduled time: a running \"reprise run\", " +
			"or the next \"reprise run --once\". The answer settles the effect, or is added to its evidence " +
			"(review show).",
		Example: "  reprise review ask ev-17:notificar-vendedor", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := a.ledger(cmd.Context())
			if err != nil {
				return err
			}
			store, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			asked, err := store.AskProviders(cmd.Context(), l, args)
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), map[string]int64{"requested": asked})
			}
			a.sheet().line(text.Text{
				"%s of %s requested; the others are not uncertain, or their provider has no look-up",
				"%s de %s pedidas; os outros não estão incertos, ou o provedor não tem consulta",
			}, digits(asked), digits(int64(len(args))))
			if asked == 0 {
				return silent(exitRefused)
			}
			return nil
		},
	}
}
