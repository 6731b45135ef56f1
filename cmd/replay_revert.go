package cmd

import (
	"errors"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/revert"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayRevert(a *app.App) *cobra.Command {
	var confirm string
	var throttle flags.Throttle
	c := &cobra.Command{
		Use: "revert ID", Short: "Restore the state from before an apply, where it is still current; effects cannot be undone", Args: cobra.ExactArgs(1),
		Long: "Without --confirm it lists what would be restored, and the effects that were sent, which cannot " +
			"be undone. If a correction is configured, a replay with a fixed handler corrects them. " +
			"A row stays if others changed it, if the apply created it and others have filled a column of it or " +
			"refer to it, or if the database refuses its former values.\n\n" +
			"The effects that the apply has not sent are withdrawn; those that may have left go to review.\n\n" +
			"A revert writes in short batches under the apply's throttle, and tries a locked row again until it is " +
			"free. If it is interrupted, run it again: it goes on with the rest.",
		Example: "  reprise replay revert fix-14\n  reprise replay revert fix-14 --confirm fix-14",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := throttle.Read(cmd); err != nil {
				return err
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			unsent, err := store.Unsent(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			warning, err := store.RevertWarning(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			if !warning.IsZero() {
				out := a.Sheet()
				out.Writer = cmd.ErrOrStderr()
				out.Fact(bilingual.Text{"warning", "aviso"}, sheet.AsIs, warning)
			}
			if confirm != args[0] {
				return previewRevert(a, cmd, store, args[0], unsent)
			}
			if _, err := throttle.ApplyTo(cmd.Context(), store, record.Replay{ID: args[0]}); err != nil {
				return err
			}
			reverted, left, err := revertApply(a, cmd, store, args[0])
			if err != nil {
				return err
			}
			defer service.RecountAfterRevert(cmd.Context(), a, args[0])
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{"reverted": reverted, "left": left, "unsent": unsent})
			}
			out := a.Sheet()
			said := out.Say(bilingual.Text{"%s {order is|orders are} as before %s", "%s {pedido está|pedidos estão} como antes de %s"},
				reverted, args[0])
			if out.Shows(left) {
				said += out.Say(bilingual.Text{
					"; %s {stays|stay}, because of a later change, a trigger or a constraint",
					"; %s {fica|ficam}, por uma mudança posterior, um gatilho ou uma restrição",
				}, left)
			}
			out.Line(sheet.AsIs, said)
			a.Sheet().Unsent(args[0], unsent)
			return nil
		},
	}
	c.Flags().StringVar(&confirm, "confirm", "", "the replay's `id` again, as confirmation")
	throttle.Define(c)
	return c
}

// revertApply runs a revert with its progress. If it is interrupted, it says how to go on.
func revertApply(a *app.App, cmd *cobra.Command, st *store.Store, id string) (reverted, left int64, err error) {
	line, out := a.StatusLine(), a.Sheet()
	began := false
	reverted, left, err = st.RevertWatched(cmd.Context(), id, func(p revert.Progress) {
		began = true
		said := out.Say(bilingual.Text{"%s: %s of %s {order|orders} restored", "%s: %s de %s {pedido restaurado|pedidos restaurados}"},
			id, p.Restored, p.Orders)
		if !p.Waiting.IsZero() {
			said += out.Say(bilingual.Text{"  waits: %s", "  espera: %s"}, p.Waiting)
		}
		line.Show(said)
	})
	line.Done()
	if err != nil && began && !errors.Is(err, record.ErrHeld) {
		a.Tell(bilingual.Errorf(
			"the revert has not ended; to go on: reprise replay revert %[1]s --confirm %[1]s",
			"a reversão não terminou; para continuar: reprise replay revert %[1]s --confirm %[1]s", id))
	}
	return reverted, left, err
}

// previewRevert describes the effects of a revert, and its limits.
func previewRevert(a *app.App, cmd *cobra.Command, st *store.Store, id string, unsent query.Unsent) error {
	p, err := st.Progress(cmd.Context(), id)
	if err != nil {
		return err
	}
	if p.Replay.Mode != record.Apply {
		_, _, err := st.Revert(cmd.Context(), id)
		return err // nothing to undo
	}
	t, err := st.DiffTotals(cmd.Context(), id)
	if err != nil {
		return err
	}
	sent := record.SentBy(p.Replay, p.Total)
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), map[string]any{
			"changed": t.Changed, "new": t.New, "sent": sent, "unsent": unsent,
		})
	}
	out := a.SheetOf(p.Replay.Handler)
	restored := out.Counted(
		sheet.CountOf(t.Changed, "%s {order gets its|orders get their} former values", "%s {pedido volta|pedidos voltam} aos valores de antes"),
		sheet.CountOf(t.Same, "%s {order gets|orders get} only the former version", "%s {pedido volta|pedidos voltam} só à versão de antes"),
		sheet.CountOf(t.New, "%s {order is|orders are} deleted", "%s {pedido é apagado|pedidos são apagados}"))
	if restored != "" {
		out.Fact(bilingual.Text{"state", "estado"}, bilingual.Text{
			"%s. What others have changed since, or refer to, stays",
			"%s. O que outros mudaram desde então, ou a que se referem, fica",
		}, restored)
	}
	if p.Replay.Reverting {
		out.Under(bilingual.Text{
			"%s of these {is|are} restored already, by a revert that has not ended",
			"%s destes já {foi restaurado|foram restaurados}, por uma reversão que não terminou",
		}, p.Replay.Reverted)
	}
	for _, s := range sent {
		out.Fact(bilingual.Text{"sent", "enviado"}, bilingual.Text{"%s: %s; that cannot be undone", "%s: %s; isso não se desfaz"}, s.Kind,
			out.Counted(sheet.CountOf(s.Sent, "%s {was|were} sent", "%s {saiu|saíram}"),
				sheet.CountOf(s.Unsure, "%s may have been sent", "%s {pode|podem} ter saído")))
		if s.Correction != "" {
			out.Under(text.RevertCorrects, s.Kind, s.Correction)
		} else {
			out.Under(text.RevertNothing, s.Kind)
		}
	}
	out.Unsent(id, unsent)
	out.Line(bilingual.Text{
		"nothing was changed; to do it: reprise replay revert %s --confirm %s",
		"nada foi mudado; para fazê-lo: reprise replay revert %s --confirm %s",
	}, id, id)
	return nil
}
