package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func replayCommand(a *app.App, verb, short string,
	do func(*store.Store, context.Context, string) (record.Replay, error),
) *cobra.Command {
	return &cobra.Command{
		Use: verb + " ID", Short: short, Example: "  reprise replay " + verb + " fix-14", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.BrakeStore(cmd.Context())
			if err != nil {
				return err
			}
			r, err := do(store, cmd.Context(), args[0])
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), r)
			}
			a.Sheet().Line(bilingual.Text{"%s is %s", "%s está %s"}, r.ID, r.State)
			return nil
		},
	}
}

func newReplayResume(a *app.App) *cobra.Command {
	var limit int64
	c := &cobra.Command{
		Use: "resume ID", Short: "Resume a replay that was paused, or that ended partial or failed",
		Long: "Resumes a replay that was paused, or that ended partial or failed; it repeats no effect. " +
			"--limit-effects replaces the limit of an apply: after a limit of 10, a limit of 50 sends 40 more. " +
			"With four-eyes on, the person who requested the simulation cannot raise it.\n\n" +
			"An apply that was reverted writes its state again, and sends its effects.",
		Args:    cobra.ExactArgs(1),
		Example: "  reprise replay resume fix-14\n  reprise replay resume fix-14 --limit-effects 0",
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			var limits *record.Limits
			if cmd.Flags().Changed("limit-effects") {
				limits = &record.Limits{Effects: limit}
			}
			warnOfRevert(cmd.Context(), a, args[0])
			var r record.Replay
			err = a.Noted(cmd.Context(), func() (err error) {
				r, err = store.Resume(cmd.Context(), args[0], limits)
				return err
			})
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), r)
			}
			a.Sheet().Queued(r)
			return nil
		},
	}
	c.Flags().Int64Var(&limit, "limit-effects", 0, "new `limit` of effects (0: no limit)")
	return c
}

// warnOfRevert warns before a reverted apply goes on. If it cannot be read, the command itself reports that.
func warnOfRevert(ctx context.Context, a *app.App, id string) {
	r, err := a.Opened.Replay(ctx, id)
	if err == nil && r.StaysReverted() && (r.State == record.Partial || r.State == record.Failed) {
		a.Tell(bilingual.Errorf(
			"warning: %s was reverted; going on with it writes its state again, and sends its effects",
			"atenção: %s foi revertido; continuá-lo grava o estado de novo, e envia os seus efeitos", id))
	}
}

func newReplayCancel(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "cancel ID", Short: "End a replay for good, also a partial or failed one; what it did stays done",
		Long: "Ends a replay after the calls in flight. Written state and sent effects stay. The effects that an " +
			"apply has not sent are withdrawn, and a later replay may send them; those that may have left go to review.",
		Example: "  reprise replay cancel fix-14", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.BrakeStore(cmd.Context())
			if err != nil {
				return err
			}
			unsent, err := st.Unsent(cmd.Context(), args[0]) // afterwards they are gone
			if err != nil {
				return err
			}
			r, err := st.Cancel(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct {
					record.Replay
					Unsent query.Unsent
				}{r, unsent})
			}
			out := a.Sheet()
			out.Line(bilingual.Text{"%s is %s", "%s está %s"}, r.ID, r.State)
			if r.Mode == record.Apply {
				out.Unsent(r.ID, unsent)
			}
			passed, err := st.PassedConsumer(cmd.Context(), r)
			if !passed.IsZero() {
				out.Fact(bilingual.Text{"warning", "aviso"}, sheet.AsIs, passed)
			}
			return err
		},
	}
}
