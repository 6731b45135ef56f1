package cmd

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema/bilingual"
)

func newSourceReset(a *app.App) *cobra.Command {
	var how source.Resetting
	c := &cobra.Command{
		Use: "reset SOURCE", Short: "Remove a source's events, so that a better mapping can pull them again",
		Long: "Removes the events that a source has archived, its cursor, its pinned settings and its rejects, and the " +
			"simulations and verdicts that cover those events. Correct the mapping first: the next pull starts anew.\n\n" +
			"It is refused once an effect, an apply, a live consumer, a purge or an accepted change refers to one of " +
			"them. It needs the owner of the tables.",
		Example: "  reprise source reset shop --note \"the key was the customer's\"", Args: cobra.ExactArgs(1),
		RunE: onSource(a, func(cmd *cobra.Command, s *source.Source, _ []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			out, line := a.Sheet(), a.StatusLine()
			var simulations []string
			how.Watch = func(read, left int64) { out.ShowReading(line, s.Name, read, left) }
			how.Results = func(ctx context.Context, tx pgx.Tx, positions string, types []string) (err error) {
				simulations, err = st.Void(ctx, tx, positions, types)
				return err
			}
			removed, err := s.Reset(cmd.Context(), how)
			if line.Done(); err != nil {
				return err
			}
			for _, id := range simulations { // a check of the same day takes the id again
				if _, err := st.Delete(cmd.Context(), id, nil); err != nil && !errors.Is(err, record.ErrNotFound) {
					a.Tell(err)
				}
			}
			if a.JSON {
				return console.PrintJSON(out.Writer, struct{ Removed int64 }{removed})
			}
			out.Line(bilingual.Text{
				"events of source %s removed: %s; their simulations and verdicts too\nnext: reprise source pull",
				"eventos da fonte %s removidos: %s; as simulações e os vereditos deles também\ndepois: reprise source pull",
			}, s.Name, removed)
			for _, schedule := range a.Config.Schedules {
				if schedule.Task == "queue" {
					out.Line(bilingual.Text{
						"to check last night again: reprise schedule run %s",
						"para verificar de novo a última noite: reprise schedule run %s",
					}, console.ShellWord(schedule.Name))
				}
			}
			return nil
		}),
	}
	c.Flags().StringVar(&how.Note, "note", "", noteUsage)
	c.Flags().BoolVar(&how.Force, "force", false, "also if the source no longer has all of them; those are then lost")
	return c
}
