package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayAcknowledge(a *app.App) *cobra.Command {
	var note string
	var keepsRows, keepsMessages bool
	c := &cobra.Command{
		Use: "acknowledge ID", Short: "Close the finding of a scheduled check without a repair, with a note",
		Long: "A simulation that a schedule queued is a check. Its finding needs a person until it is repaired " +
			"(reprise replay approve ID) or acknowledged. The note goes into the chain of decisions, with your " +
			"database role and the numbers. The finding opens again if events that were lag turn out to have faults. " +
			"A later repair still rewrites the rows of the finding, unless you add --keep-rows, and " +
			"corrects its messages, unless you add --keep-messages.\n\n" +
			"For an apply it says that the effects which ran under an earlier text of a statement are right, or were " +
			"mended by hand, and that the keys which a warning has held back need nothing.",
		Example: "  reprise replay acknowledge nightly-2026-10-14 --note \"test orders\"", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			st, err := a.Store(ctx)
			if err != nil {
				return err
			}
			c, err := st.Change(ctx, args[0])
			isOfChange := err == nil && c.Simulation == args[0]
			recounted, err := service.RecountedCheck(ctx, a, args[0])
			if err != nil {
				return err
			}
			if recounted != nil {
				a.Tell(bilingual.Errorf("%s was counted anew as %s", "%s foi contado de novo como %s", args[0], recounted.ID))
				args = []string{recounted.ID}
			}
			var kept change.Override
			keeps := keepsRows || keepsMessages
			switch {
			case isOfChange && keeps:
				return exit.AsUsage(bilingual.New(
					"--keep-rows is for a check; for a change use \"reprise change accept\" or \"reprise override add\"",
					"--keep-rows é para uma verificação; para uma mudança use \"reprise change accept\" ou \"reprise override add\""))
			case isOfChange:
				return decideChange(a, cmd, c, note, (*store.Store).AcknowledgeChange)
			case recounted != nil && !recounted.Verdict.Open():
				keeps = false // Nothing is left to acknowledge or to keep.
			case keeps:
				kept, err = service.NotedOverride(ctx, a, func() (change.Override, error) {
					return st.AcknowledgeKeeping(ctx, args[0], note, nil, keepsRows, keepsMessages)
				})
			default:
				err = a.Noted(ctx, func() error { return st.Acknowledge(ctx, args[0], note, nil) })
			}
			if err != nil {
				return err
			}
			if keeps {
				defer service.Recount(ctx, a)
			}
			r, err := st.Replay(ctx, args[0])
			if err != nil {
				return err
			}
			if a.JSON && r.Verdict == nil {
				return console.PrintJSON(cmd.OutOrStdout(), r)
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), r.Verdict)
			}
			out := a.SheetOf(r.Handler)
			if r.Verdict == nil {
				out.Line(bilingual.Text{
					"what %s has left open is acknowledged", "o que %s deixou em aberto está reconhecido",
				}, r.ID)
				return nil
			}
			out.Verdict(r.Verdict)
			if keepsRows && r.Verdict.Left.Absent > 0 && !r.Verdict.IsOfRotation() {
				out.Under(bilingual.Text{
					"orders without a row are not kept so; if one was deleted on purpose: reprise override add KEY --note TEXT",
					"pedidos sem linha não ficam assim; se um foi apagado de propósito: reprise override add CHAVE --note TEXTO",
				})
			}
			if keeps {
				out.Override(kept)
			}
			if !keepsRows && r.Verdict.Left.Wrong > 0 {
				out.Under(bilingual.Text{
					"a later repair still rewrites these rows; to keep one: reprise override add KEY --note TEXT",
					"um reparo posterior ainda regrava estas linhas; para manter uma: reprise override add CHAVE --note TEXTO",
				})
			}
			return nil
		},
	}
	c.Flags().StringVar(&note, "note", "", "`text` that says why it needs no repair; required")
	c.Flags().BoolVar(&keepsRows, "keep-rows", false, "the rows with a wrong state are right as they are: override them")
	c.Flags().BoolVar(&keepsMessages, "keep-messages", false,
		"the effects with other values are right as they were sent: no repair corrects them")
	return c
}
