package cmd

import (
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/help"
)

func newRootOf(a *app.App) *cobra.Command {
	a.Log = console.NewLogger(console.Stderr(), slog.LevelInfo)
	a.Tell = func(what error) { fmt.Fprintln(console.Stderr(), "reprise: "+a.Printer().Lines(what)) }
	root := &cobra.Command{
		Use:           "reprise",
		Short:         "Replay archived events without repeating their effects on the outside world",
		Long:          "Reprise repairs what a bug did, without repeating what has already left. Without a command it opens the dashboard.",
		Example:       "  reprise demo\n  reprise repair --new coupon\n  reprise status",
		Version:       a.Version,
		SilenceErrors: true, SilenceUsage: true,
		PersistentPreRun: func(c *cobra.Command, _ []string) {
			if c.Name() == cobra.ShellCompRequestCmd {
				translate(a, c.Root())
				help.Unquote(c.Root())
			}
			a.Stdout = c.OutOrStdout()
			level := slog.LevelInfo
			if a.Verbose {
				level = slog.LevelDebug
			}
			a.Log = console.NewLogger(console.Stderr(), level)
			isRunner := c.Name() == "run" && c.Parent() == c.Root()
			if isUnattended := isRunner || c.Name() == "live"; isUnattended {
				a.Tell = func(what error) { a.Log.Warn(what.Error()) }
			}
		},
		PersistentPostRun: func(*cobra.Command, []string) { a.Close() },
	}
	root.SetErr(console.Stderr())
	f := root.PersistentFlags()
	f.StringVar(&a.ConfigPath, "config", "",
		"configuration `file` (default: $REPRISE_CONFIG, ~/.config/reprise/config.toml, /etc/reprise/reprise.toml), or a repair file")
	f.StringVar(&a.DatabaseFlag, "database", "",
		"`URL` of the database, without a password, which every user of this machine could see (default: $REPRISE_DATABASE_URL, the configuration's, the development server)")
	f.StringVar(&a.Schema, "schema", "",
		"`schema` of the tables (default: the configuration's, else where the role's search_path leads)")
	f.BoolVar(&a.JSON, "json", false, "print data as JSON")
	f.BoolVarP(&a.Verbose, "verbose", "v", false, "log more; also print counts of zero, and how the work was done")
	root.AddCommand(newUp(a), newDown(a), newMigrate(a), newDoctor(a), newConfig(a), newImport(a), newReplay(a),
		newRun(a), newSweep(a),
		newReview(a), newLive(a), newVerify(a), newTUI(a), newProvider(a), newSchedule(a), newHistory(a), newStatus(a),
		newReport(a), newEffects(a), newRoles(a), newFourEyes(a), newChain(a), newHandler(a), newRecover(a),
		newPurge(a), newLedger(a), newExplain(a), newSource(a), newDemo(a), newInit(a), newStop(a), newLift(a),
		newChange(a), newOverride(a), newRepairCommand(a))
	root.RunE = func(cmd *cobra.Command, args []string) error { return openDashboard(a, cmd, "", false) }
	root.Args = cobra.NoArgs
	return root
}
