package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayEvents(a *app.App) *cobra.Command {
	q := query.Events{}
	c := &cobra.Command{
		Use: "events ID", Short: "List the events that a replay counted and left as they were",
		Long: "Lists the events of which a replay changed no state, by the counter in which they stand:\n\n" +
			"  unchanged   the state was already correct, or the event leads to none\n" +
			"  newer       a newer version was kept\n" +
			"  other-type  the handler does not take this type, or the approval has left its order out\n\n" +
			"Those that could not be processed are in \"reprise replay show\".",
		Example: "  reprise replay events fix-14 --outcome newer", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			q.Execution = args[0]
			list, err := st.Events(cmd.Context(), q)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			if len(list) == 0 {
				a.Sheet().Line(text.EventsEmpty)
				return nil
			}
			rows := make([][]any, len(list))
			for i, e := range list {
				rows[i] = []any{
					sheet.Digits(e.Position), e.ID, e.OrderID, sheet.Digits(e.Version), e.Type, e.OccurredAt,
				}
			}
			err = a.Sheet().Table([]bilingual.Text{
				text.ColPosition, text.ColEvent, text.ColOrder, text.ColVersion, text.ColType, {"AT", "QUANDO"},
			}, rows)
			if err != nil {
				return err
			}
			return printCount(a, cmd, len(list), q.Limit, func(ctx context.Context) (query.Count, error) {
				p, err := st.Progress(ctx, q.Execution)
				return query.Count{Rows: q.Outcome.Of(p.Counted())}, err
			})
		},
	}
	f := c.Flags()
	f.StringVar((*string)(&q.Outcome), "outcome", string(record.Unchanged), "`counter`: unchanged, newer or other-type")
	f.IntVar(&q.Limit, "limit", 100, "maximum `number` of events")
	return c
}
