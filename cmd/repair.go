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
		Long: "Does a whole repair here, in the foreground. A file has a query for the rows to repair, and the steps that " +
			"happen for each; --new writes one. It needs only the database's URL. Each row is asked for again before " +
			"its first step, and left if it has changed. The canary takes whole rows. --undo takes steps back, and " +
			"--export lists who got what. The proof names the rows that ran under an earlier text of the file, that the " +
			"repair may have hidden from its own query, or that have gone wrong again. Answer with --undo, --redo or " +
			"--is-right. Any other command works with the repair if --config names its file.\n\n" +
			"At the end a terminal asks once about each group of refused or uncertain steps, and of named rows. The same " +
			"run then sends what was decided, and proves again. Elsewhere each group comes with its command.\n\n" +
			"The plan and the first statements are examined for slips. A fault, such as statements for different rows " +
			"that write the same rows, always stops the repair. A terminal asks about a doubt, such as a null for an " +
			"amount. With strict = \"all\" in the file a doubt also stops --yes, until --accept names it.\n\n" +
			"A [[read]] in the file asks a provider about each row, and adds columns to it or skips it. With like = " +
			"\"stripe\", or the name of another known provider, a step or a read knows how that provider answers. " +
			"A secret is needed only to send or to read.\n\n" +
			"Without a file it replays archived events. It offers to migrate, pulls the sources, records what " +
			"--sent has, simulates, and shows the plan. After a yes it writes the state, sends a canary, and shows the " +
			"provider's answers. After a second yes it sends the rest. It ends with the proof of \"reprise verify\", " +
			"and with what needs a person, such as an approved effect that the handler no longer returns. In place of a scope you can name a finding: a change, or the simulation " +
			"of a check.\n\n" +
			"Without a terminal it stops at the plan, unless --yes is given. --yes goes by the plan that was shown " +
			"last, if there is one. It sends nothing if events fail in the simulation, or if the configuration has " +
			"changed since that plan. If new events make another plan, it shows that and stops, so use a window that " +
			"has ended. What an approval has left out stays out. Looking at a plan cancels nothing. A canary that is refused, fails or is uncertain stops the rest.\n\n" +
			"If the ledger has never seen a kind of effect, nothing is sent until --sent has a file of that kind, or " +
			"--nothing-sent says that none has left. A kind with a log needs one of them each time. The files are " +
			"recorded also if you stop at the plan; \"reprise ledger seed\" only counts them. A repair file needs them again " +
			"only for new rows and for groups, and --forget-sent takes them back until something is approved. A column whose values look " +
			"like outcomes, such as true and false, stops the repair, also with --yes, until an answer on the " +
			"terminal, --not-sent or --sent-if says what they mean.\n\n" +
			"A provider's log is in doubt if it does not cover the time of an effect without a message, or also has " +
			"messages without an effect. A terminal then asks before anything is recorded. Elsewhere, and with --yes, a " +
			"repair file stops until --sent-is-complete is given, and a repair of events warns. An effect that is done " +
			"goes back to review if a newer export shows that it has failed.\n\n" +
			"Run it again after Ctrl-C, a crash or a decision: it does what is left. Its replays are ordinary ones, " +
			"so a running \"reprise run\" works them too, and roles and four-eyes apply.",
		Example: "  reprise repair --new coupon\n" +
			"  reprise repair coupon.toml --nothing-sent\n" +
			"  reprise repair --list\n" +
			"  reprise repair coupon.toml --export csv\n" +
			"  reprise repair coupon.toml --undo --where \"cents > 10000\"\n" +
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
	f.StringArrayVar(&r.Sent, "sent", nil,
		"`file` with what has left already: a provider's export, or a log (repeat the flag for more)")
	f.StringVar(&r.SentZone, "sent-zone", "", "time `zone` of the times in those files that have none")
	f.StringArrayVar(&r.Meanings.Sent, "sent-if", nil,
		"a `COLUMN=VALUE` in those files that means sent; COLUMN=* for a harmless column; may be repeated")
	f.StringArrayVar(&r.Meanings.NotSent, "not-sent", nil,
		"a `COLUMN=VALUE` in those files whose lines were not sent; may be repeated")
	f.BoolVar(&r.IsSentComplete, "sent-is-complete", false,
		"the effects without a message in those files never left, also where the files do not show that")
	r.Reading.Define(c)
	f.BoolVar(&r.NothingSent, "nothing-sent", false, "nothing has left but what the ledger and the files have")
	f.BoolVar(&r.Yes, "yes", false, "answer every question with yes")
	f.StringArrayVar(&r.Accepted, "accept", nil,
		"go on in spite of the doubt with this `name`, such as doubt:equal-requests; \"repair\" rewrites the rows that a repair file wrote, "+
			"and \"history\" those whose history is in doubt; may be repeated")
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
