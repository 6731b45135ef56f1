package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

func newMigrate(a *app.App) *cobra.Command {
	var environment string
	var accepted []string
	c := &cobra.Command{
		Use:   "migrate",
		Short: "Bring the database's schema up to this program's version",
		Long: "Creates or upgrades the tables, and those of the job engine in a schema of their own. A database that already has the live " +
			"consumer's tables is adopted as it is: nothing is renamed or dropped, and the consumer's statements keep working. Several hosts may migrate at once. " +
			"A migration that fails leaves the tables as they were.\n\n" +
			"The first migration refuses a publication for all tables that may have a subscriber. It also refuses a schema in " +
			"which default privileges would open the tables to other roles, unless you have named that schema.\n\n" +
			"Consumers may keep running: they wait until the migration ends. If the tables stay in use for ten seconds, it changes nothing " +
			"and names who uses them. Runners of the older version get no more work, and are named.\n\n" +
			"Before an upgrade, read the changelog. It says if you must rebuild your consumer first.\n\n" +
			"With --environment it names the database's environment, such as production. From then on only a configuration with the same " +
			"environment sends effects from it. Give a copy a new name before anything works on it.",
		Example: "  reprise migrate --database postgres://reprise@db.internal/orders?sslmode=verify-full",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := flags.CheckAccepted(accepted, "publication"); err != nil {
				return err
			}
			pool, err := a.Open(cmd.Context(), schema.Options{MaxConns: 4})
			if err != nil {
				return err
			}
			if err := service.CheckInstallation(cmd.Context(), a, pool, len(accepted) > 0); err != nil {
				return err
			}
			report, err := service.Migrate(cmd.Context(), a, pool)
			if err != nil {
				return err
			}
			was := ""
			if environment != "" {
				if was, err = schema.SetEnvironment(cmd.Context(), pool, environment); err != nil {
					return err
				}
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct {
					schema.Report
					Environment string `json:"environment,omitempty"`
				}{report, environment})
			}
			out := a.Sheet()
			out.Migrated(report)
			switch {
			case environment == "" || was == environment:
			case was == "":
				out.Line(bilingual.Text{"it is %s from now on", "ele é %s daqui em diante"}, environment)
			default:
				out.Line(bilingual.Text{
					"it is %s from now on, and was %s: cancel what that left unfinished (reprise replay list), or it is worked here",
					"ele é %s daqui em diante, e era %s: cancele o que aquele deixou inacabado (reprise replay list), ou será executado aqui",
				}, environment, was)
			}
			return nil
		},
	}
	c.Flags().StringVar(&environment, "environment", "", "`name` of the database's environment from now on")
	c.Flags().StringArrayVar(&accepted, "accept", nil, "install in spite of the danger with this `name`: publication")
	return c
}
