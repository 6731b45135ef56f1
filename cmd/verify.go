package cmd

import (
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newVerify(a *app.App) *cobra.Command {
	var from, to, positions, zone, handler, head, asked string
	var onlyChain, strict bool
	var last time.Duration
	var most int
	c := &cobra.Command{
		Use:   "verify",
		Short: "Compare archive, state, ledger and counters; check the chain of decisions",
		Long: "Computes the correct state and effects from the archive, and compares them with the database. It " +
			"exits with 3 if it finds an order whose state contradicts its newest event, a replay whose counters " +
			"disagree with the ledger, a manipulated decision, or an effect that was settled without a decision. " +
			"It warns of events that were deleted from the archive, and exits with 3 if a key's versions have " +
			"provably restarted. " +
			"It only reads, so an auditor's role or a standby is enough, and it needs no provider's secret. " +
			"--chain checks only the chain of decisions.\n\n" +
			"Before a deploy, run it with the working copy's configuration, --last and --fail-on-difference: it sums " +
			"up which recorded results the new code would give otherwise, and with which deployed versions it agrees. " +
			"With a window it leaves out the applies that ended, and the effects that were settled, before the " +
			"window began. It always checks the whole chain.\n\n" +
			"--provider compares the ledger with the answers of a provider that has a look-up, and lists three " +
			"kinds of differences. It makes at most --limit requests, at the provider's rate, and needs the " +
			"provider's secret.",
		Example: "  reprise verify\n  reprise verify --config reprise.toml --last 7d --fail-on-difference\n  reprise verify --chain --since-head 5f2c…\n  reprise verify --from 2026-10-14 --to 2026-10-15 --zone America/Sao_Paulo\n" +
			"  reprise verify --provider mail --from 2026-10-14 --to 2026-10-15 --limit 500",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var scope record.Scope
			if err := flags.ParseScope(&scope, from, to, positions, zone, a.Times()); err != nil {
				return exit.AsUsage(err)
			}
			if cmd.Flags().Changed("last") {
				if last <= 0 || scope.From != nil || scope.To != nil {
					return exit.AsUsage(bilingual.New("--last takes a time above 0, and excludes --from and --to",
						"--last pede um tempo maior que 0, e exclui --from e --to"))
				}
				begin, err := service.Since(cmd.Context(), a, "--last", last.String())
				if err != nil {
					return err
				}
				scope.From, scope.To = &begin, new(begin.Add(last))
			}
			if onlyChain {
				return verifyChain(a, cmd, head)
			}
			if asked != "" {
				return verifyProvider(a, cmd, asked, past.Sample{Scope: scope, Most: most})
			}
			if _, err := a.Store(cmd.Context()); err != nil {
				return err
			}
			h, err := a.Handler(handler)
			if err != nil {
				return err
			}
			began := time.Now()
			report, err := service.Verify(cmd.Context(), a, h, scope, head)
			if err != nil {
				return err
			}
			if a.JSON {
				if err := console.PrintJSON(cmd.OutOrStdout(), report); err != nil {
					return err
				}
			} else if err := a.SheetOf(h.Name()).Verified(report, h, time.Since(began)); err != nil {
				return err
			}
			if !a.JSON && !strict && report.Comparison.Differences.Repairable(a.Config.Rules()) {
				a.Sheet().Way(bilingual.Text{
					"If the handler is right, plan a repair of those days; if a row is, \"reprise override add\" keeps it.",
					"Se o manipulador está certo, planeje o reparo desses dias; se uma linha está, \"reprise override add\" a mantém.",
				}, "reprise repair --handler "+console.ShellWord(h.Name())+" --from DAY --to DAY")
			}
			if !report.OK() || strict && report.Differs() {
				return exit.Silent(exit.Partial)
			}
			return nil
		},
	}
	f := c.Flags()
	f.BoolVar(&onlyChain, "chain", false, "check only the chain of decisions")
	f.StringVar(&head, "since-head", "", "a `head` that you noted before; it must still be in the chain")
	f.StringVar(&from, "from", "", "`start` of the window, inclusive (default: the whole archive; with --provider, the last 24 hours)")
	f.StringVar(&to, "to", "", "`end` of the window, exclusive")
	flags.DurationVar(f, &last, "last", 0, "only the events of this `time` up to now, such as 7d")
	f.BoolVar(&strict, "fail-on-difference", false,
		"also exit with 3 for an effect that is missing, unwanted or sent with another value, an event that fails, "+
			"a row of a skipped event, or a row that could not be compared")
	f.StringVar(&zone, "zone", "", "time `zone` of --from and --to")
	f.StringVar(&positions, "positions", "", "positions from A to B, both inclusive: `A:B`")
	f.StringVar(&asked, "provider", "", "compare the ledger with what this `provider` says that it did")
	f.IntVar(&most, "limit", 1000, "with --provider: maximum `number` of requests; of more effects, as many are picked evenly")
	f.StringVar(&handler, "handler", "", "`handler` to use (default: the only one)")
	return c
}

// verifyChain checks only the chain of decisions.
func verifyChain(a *app.App, cmd *cobra.Command, head string) error {
	l, err := a.Chain(cmd.Context())
	if err != nil {
		return err
	}
	report, err := l.VerifyChain(cmd.Context(), head)
	if err != nil {
		return err
	}
	if a.JSON {
		err = console.PrintJSON(cmd.OutOrStdout(), report)
	} else {
		out := a.Sheet()
		out.Fact(bilingual.Text{"decisions", "decisões"}, sheet.AsIs, out.Chain(report))
	}
	if err == nil && !report.OK() {
		return exit.Silent(exit.Partial)
	}
	return err
}
