package cmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newLedgerCover(a *app.App) *cobra.Command {
	var window flags.Scope
	var statement store.Cover
	c := &cobra.Command{
		Use: "cover [KIND]", Short: "Say that nobody sends a kind without the ledger",
		Long: "An apply holds an effect that may have left without a record, because its event lies outside the time " +
			"that the ledger covers. A consumer's records and seeds cover their own times. With this command you vouch " +
			"for the rest: for all events, or for those of a window. Then resume the apply, or approve again.\n\n" +
			"Without a kind it prints the times that are covered.",
		Example: "  reprise ledger cover notice --note \"only Reprise sends these\"\n" +
			"  reprise ledger cover notice --from 2026-10-14 --to 2026-10-15 --note \"the consumer was down\"",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var scope record.Scope
			if err := window.Parse(&scope, a.Times()); err != nil {
				return err
			}
			statement.From = scope.From
			statement.To = scope.To
			switch {
			case len(args) == 1 && !statement.IsTakenBack && strings.TrimSpace(statement.Note) == "":
				return exit.AsUsage(bilingual.New("--note: say why", "--note: diga por quê"))
			case len(args) == 0 && statement != (store.Cover{}):
				return exit.AsUsage(bilingual.New("name the kind of effect", "informe o tipo de efeito"))
			case statement.IsTakenBack && (scope.From != nil || scope.To != nil):
				return exit.AsUsage(bilingual.New("--take-back takes back all that was said of the kind, and has no window",
					"--take-back retira tudo o que foi dito do tipo, e não tem janela"))
			case len(args) == 1:
				statement.Kind = args[0]
			}
			return coverKind(cmd.Context(), a, statement)
		},
	}
	f := c.Flags()
	f.StringVar(&statement.Note, "note", "", "`text` that says how you know (required)")
	f.StringVar(&window.From, "from", "", "only events from this date or `time` on")
	f.StringVar(&window.To, "to", "", "only events before this date or `time`")
	f.StringVar(&window.Zone, "zone", "", "time `zone` of --from and --to")
	f.BoolVar(&statement.IsTakenBack, "take-back", false, "take back what this command and repairs have said of the kind")
	return c
}

func coverKind(ctx context.Context, a *app.App, statement store.Cover) error {
	st, err := a.Store(ctx)
	if err != nil {
		return err
	}
	if statement.Kind != "" {
		if err := st.Cover(ctx, statement); err != nil {
			return adviseRole(err, "reviewer")
		}
	}
	coverage, err := st.CoveredTimes(ctx)
	if err != nil {
		return err
	}
	if a.JSON {
		return console.PrintJSON(a.Stdout, coverage)
	}
	if len(coverage) == 0 {
		a.Sheet().Line(bilingual.Text{`no kind has mode = "apply"`, `nenhum tipo tem mode = "apply"`})
	}
	out := a.Sheet()
	for _, kind := range coverage {
		out.Fact(bilingual.Text{"covered", "coberto"}, sheet.AsIs, out.CoveredTimes(kind))
	}
	return nil
}
