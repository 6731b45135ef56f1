package cmd

import (
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/runevents"
	"reprise.dev/reprise/cmd/internal/repair/runfile"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

func newRepairCommand(a *app.App) *cobra.Command {
	var r session.Options
	var ofFile runfile.Options
	var lists bool
	c := &cobra.Command{
		Use:   "repair [FILE.toml | FINDING]",
		Short: "Repair a file's rows, a window or a finding, from plan to proof",
		Long: "For a first repair, let --new write a file, put your query and your steps into it, and run it. " +
			"--nothing-sent states that nobody has made its requests in another way; if somebody has, give the " +
			"provider's export with --sent. Reprise shows the plan, and sends nothing before your yes. It then repairs " +
			"three rows, as a canary, and asks about the rest. After Ctrl-C, a crash or a decision, the same command does " +
			"what is left.\n\n" +
			"A file needs only the database's URL, and a secret only to send or to read. Each row is read again before " +
			"its first step, and left alone if it has changed. Any other command works with the repair if --config " +
			"names its file. The manual has the file's keys, in cmd/manual/repair.md.\n\n" +
			"The plan and the first statements are examined for slips. A fault, such as statements for different rows " +
			"that write the same rows, stops the repair. So does a doubt, such as a null for an amount. A terminal " +
			"asks about a doubt, and --yes goes on only if --accept names it.\n\n" +
			"The run ends with a proof. A terminal asks once about each group of refused or uncertain steps, and of " +
			"rows that the proof names. The same run then sends what was decided. Elsewhere each group comes with its " +
			"command.\n\n" +
			"With a table [step.look_up], the run asks the provider about an uncertain step. With tenant = \"COLUMN\", " +
			"a customer who is down or slow holds up no other, and url = \"recipient:COLUMN\" sends each row to its own URL: " +
			"see cmd/manual/tenants.md.\n\n" +
			"Without a file, the command replays archived events: those of a window, of some orders, or of a finding, " +
			"which is a change or the simulation of a check. It pulls the sources, simulates, and shows the plan. After " +
			"a yes it writes the state and sends a canary. After a second yes it sends the rest, and ends with the proof " +
			"of \"reprise verify\".\n\n" +
			"Without a terminal the command stops at the plan, unless --yes is given. --yes goes by the plan that was " +
			"shown last, if there is one. It sends nothing if events fail in the simulation, or if the configuration has " +
			"changed since that plan. If new events make another plan, it shows that and stops, so use a window that " +
			"has ended. A canary that is refused, fails or is uncertain stops the rest.\n\n" +
			"The files of --sent are recorded also if you stop at the plan. If a provider's export may have a gap, a " +
			"terminal asks first. Elsewhere, and with --yes, a repair stops until --sent-is-complete is given. " +
			"An effect that is done goes back to review if a newer export shows that it " +
			"has failed.\n\n" +
			"A repair's replays are ordinary ones, so a running \"reprise run\" works them too, and roles and four-eyes " +
			"apply.",
		Example: "  export REPRISE_DATABASE_URL=postgres://support@db.internal/shop\n" +
			"  reprise repair --new coupon\n" +
			"  reprise repair coupon.toml --nothing-sent\n" +
			"  reprise repair coupon.toml --export csv\n" +
			"  reprise repair coupon.toml --undo --where \"cents > 10000\"\n" +
			"  reprise repair --list\n" +
			"  reprise repair --from 2026-10-14 --to 2026-10-15 --sent messages.csv --yes\n" +
			"  reprise repair --order P-1042\n" +
			"  reprise repair change-12",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if lists {
				return listRepairs(cmd, a, args)
			}
			if len(args) > 0 {
				r.Finding = args[0]
			}
			if err := r.Throttle.Read(cmd); err != nil {
				return err
			}
			if cmd.Flags().Changed("where") && strings.TrimSpace(ofFile.Condition) == "" {
				// An empty variable in a script must not choose every row.
				return exit.AsUsage(bilingual.New("--where needs a condition", "--where precisa de uma condição"))
			}
			if ofFile.AreMeant(r.Finding) {
				return runfile.Run(cmd.Context(), a, r, ofFile)
			}
			return runevents.Run(cmd.Context(), a, r)
		},
	}
	r.Scope.Define(c, &r.Request)
	f := c.Flags()
	f.Lookup("order").Usage = "with --undo or --redo, only the file's row with this `id`; " +
		"without a file, only the events of this order; may be repeated"
	f.StringArrayVar(&r.Sent, "sent", nil,
		"`file` with what has left already: a provider's export, or a log (repeat the flag for more)")
	f.StringVar(&r.SentZone, "sent-zone", "", "time `zone` of the times that have none")
	f.StringArrayVar(&r.Meanings.Sent, "sent-if", nil,
		"a `COLUMN=VALUE` in those files that means sent; COLUMN=* for a harmless column; may be repeated")
	f.StringArrayVar(&r.Meanings.NotSent, "not-sent", nil,
		"a `COLUMN=VALUE` in those files whose lines were not sent; may be repeated")
	f.BoolVar(&r.IsSentComplete, "sent-is-complete", false,
		"the effects without a message in those files never left, also where the files do not show that")
	r.Reading.Define(c)
	f.BoolVar(&r.NothingSent, "nothing-sent", false,
		"state that nothing was sent but what the ledger and the files of --sent have")
	f.BoolVar(&r.Yes, "yes", false,
		"approve the plan, and the rest after a good canary, without asking; accepts no doubt, and settles no refused or uncertain step")
	f.StringArrayVar(&r.Accepted, "accept", nil,
		"go on in spite of the doubt with this `name`, such as doubt:equal-requests, or let go what a warning "+
			"holds back, such as overtaken, repeat, edit, history or repair; may be repeated")
	f.Int64Var(&r.Canary, "canary", 3, "`number` of effects to send first, or of a file's rows; 0 sends all, also after a bad canary")
	f.BoolVar(&lists, "list", false, "list the repair files that the database knows; with a file or a name, show its steps")
	r.Throttle.Define(c)
	defineFileOptions(&ofFile, c)
	return c
}

func defineFileOptions(o *runfile.Options, c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.NewName, "new", "", "write a commented repair file of this `name`")
	f.BoolVar(&o.Undo, "undo", false, "run the undo of a file's steps, once; with --order ID or --where, only for those rows")
	f.BoolVar(&o.Redo, "redo", false,
		"take a file's hidden, erased and returned rows through its steps, once; with --order ID or --where, those named rows")
	f.StringVar(&o.Condition, "where", "", "with --undo or --redo, only the rows whose planned columns meet this `SQL` condition")
	f.StringVar(&o.Export, "export", "",
		"list each row of a file with the outcome, receipt and time of each step, in this `format`: csv or excel-br")
	f.BoolVar(&o.ForgetsExports, "forget-sent", false,
		"take back what a file's runs have recorded from --sent since its last approval")
	f.StringArrayVar(&o.RightRows, "is-right", nil,
		"the row with this `id` is right, although the proof names it; all for every one; may be repeated")
}
