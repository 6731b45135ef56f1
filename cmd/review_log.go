package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func newReviewLog(a *app.App) *cobra.Command {
	var limit int
	var stops bool
	c := &cobra.Command{
		Use: "log", Short: "List decisions with person and reason, newest first",
		Example: "  reprise review log --limit 20", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := decisionLog(cmd.Context(), a, stops, limit)
			if err != nil {
				return err
			}
			defer tellLimit(a, len(list), limit)
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			out := a.Sheet()
			if len(list) == 0 {
				out.Line(text.DecisionsEmpty)
				return nil
			}
			rows := make([][]any, len(list))
			for i, d := range list {
				verdict := out.Word(string(d.Verdict))
				switch {
				case d.Undoes != 0:
					verdict = out.Say(text.UndoOf, sheet.Digits(d.Undoes))
				case d.Undone:
					verdict = out.S(text.TakenBack, verdict)
				case d.Requested:
					verdict = out.S(text.SecondAsked, verdict)
				}
				rows[i] = []any{sheet.Digits(d.ID), d.At, verdict, d.Reviewer, d.Key, d.Note}
			}
			subject := text.ColEffect
			if stops {
				subject = bilingual.Text{"OF", "DE"}
			}
			return out.Table([]bilingual.Text{
				{"NUMBER", "NÚMERO"}, {"AT", "QUANDO"}, text.ColDecision, text.ColBy, subject, text.ColNote,
			}, rows)
		},
	}
	c.Flags().IntVar(&limit, "limit", 100, "maximum `number` of decisions")
	c.Flags().BoolVar(&stops, "stops", false, "list emergency stops, their ends and forgotten live consumers instead")
	return c
}

func decisionLog(ctx context.Context, a *app.App, stops bool, limit int) ([]ledger.DecisionRecord, error) {
	if stops {
		st, err := a.Store(ctx)
		if err != nil {
			return nil, err
		}
		return st.StopLog(ctx, limit)
	}
	l, err := a.Ledger(ctx)
	if err != nil {
		return nil, err
	}
	return l.DecisionLog(ctx, 0, limit)
}
