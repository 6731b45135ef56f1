package cmd

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/tui/text"
)

func newSourceReset(a *app) *cobra.Command {
	var how source.Resetting
	c := &cobra.Command{
		Use: "reset SOURCE", Short: "Remove a source's events, so that a better mapping can pull them again",
		Long: "Removes the events that a source has archived, its cursor, its pinned settings and its rejects, and the " +
			"simulations and verdicts that cover those events. Correct the mapping first: the next pull starts anew.\n\n" +
			"It is refused once an effect, an apply, a live consumer, a purge or an accepted change refers to one of " +
			"them. It needs the owner of the tables.",
		Example: "  reprise source reset shop --note \"the key was the customer's\"", Args: cobra.ExactArgs(1),
		RunE: a.onSource(func(cmd *cobra.Command, s *source.Source, _ []string) error {
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			out, line := a.sheet(), newStatusLine()
			var simulations []string
			how.Watch = func(read, left int64) { out.showReading(line, s.Name, read, left) }
			how.Results = func(ctx context.Context, tx pgx.Tx, positions string, types []string) (err error) {
				simulations, err = st.Void(ctx, tx, positions, types)
				return err
			}
			removed, err := s.Reset(cmd.Context(), how)
			if line.done(); err != nil {
				return err
			}
			for _, id := range simulations { // a check of the same day takes the id again
				if _, err := st.Delete(cmd.Context(), id, nil); err != nil && !errors.Is(err, replay.ErrNotFound) {
					a.tell(err)
				}
			}
			if a.json {
				return printJSON(out.w, struct{ Removed int64 }{removed})
			}
			out.line(text.Text{
				"events of source %s removed: %s; their simulations and verdicts too\nnext: reprise source pull",
				"eventos da fonte %s removidos: %s; as simulações e os vereditos deles também\ndepois: reprise source pull",
			}, s.Name, removed)
			for _, schedule := range a.config.Schedules {
				if schedule.Task == "queue" {
					out.line(text.Text{
						"to check last night again: reprise schedule run %s",
						"para verificar de novo a última noite: reprise schedule run %s",
					}, shellWord(schedule.Name))
				}
			}
			return nil
		}),
	}
	c.Flags().StringVar(&how.Note, "note", "", noteUsage)
	c.Flags().BoolVar(&how.Force, "force", false, "also if the source no longer has all of them; those are then lost")
	return c
}
