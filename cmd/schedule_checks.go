package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

func newScheduleChecks(a *app.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "checks", Short: "List the verdicts of scheduled simulations, night by night",
		Long: "Lists the newest verdicts of each schedule, and older ones that are still open, with what each check " +
			"found. A verdict stays when its simulation is removed.",
		Example: "  reprise schedule checks\n  reprise schedule checks --limit 365 --json", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if limit < 0 {
				return exit.AsUsage(bilingual.Errorf("--limit %d: not negative", "--limit %d: não pode ser negativo", limit))
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.Verdicts(cmd.Context(), limit)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			out := a.Sheet()
			if len(list) == 0 {
				out.Line(bilingual.Text{"no verdicts to list", "nenhum veredito a listar"})
				return nil
			}
			rows := make([][]any, len(list))
			for i, v := range list {
				found := v.Found.Counts()
				if v.Open() {
					found = v.Left.Counts() // A part may have been repaired.
				}
				if v.Left.Lag > 0 {
					found = append(found, message.NotReached(v.Left.Lag))
				}
				said := out.For(v.Handler).Message(message.Join(found))
				rows[i] = []any{v.Replay, v.Word(), v.Events, said}
			}
			return out.Table([]bilingual.Text{
				{"SIMULATION", "SIMULAÇÃO"}, {"VERDICT", "VEREDITO"}, {"EVENTS", "EVENTOS"}, {"FOUND", "ACHADOS"},
			}, rows)
		},
	}
	c.Flags().IntVar(&limit, "limit", query.Nights, "`number` of verdicts of each schedule")
	return c
}
