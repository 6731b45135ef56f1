package cmd

import (
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

func newScheduleClose(a *app.App) *cobra.Command {
	var day, note string
	var all bool
	c := &cobra.Command{
		Use: "close NAME", Short: "Give up a day that a schedule should have applied",
		Long: "If the slot of a schedule with mode = \"apply\" is missed or fails, \"reprise status\" names its " +
			"day until an apply covers it. This command closes the day without one: its missing rows and effects " +
			"stay missing.",
		Example: "  reprise schedule close fill --day 2026-10-14 --note \"sent by hand\"", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if all == (day != "") {
				return exit.AsUsage(bilingual.New("name either --day or --all", "indique --day, ou então --all"))
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			closed, err := store.CloseDays(cmd.Context(), a.Config.StoredName("schedule", args[0]), day, note)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct{ Closed []string }{closed})
			}
			a.Sheet().Line(bilingual.Text{"%s: closed without an apply: %s", "%s: encerrado sem aplicação: %s"},
				args[0], strings.Join(closed, ", "))
			return nil
		},
	}
	c.Flags().StringVar(&day, "day", "", "close this `date`, such as 2026-10-14")
	c.Flags().BoolVar(&all, "all", false, "close all days that the schedule has left to apply")
	c.Flags().StringVar(&note, "note", "", noteUsage)
	return c
}
