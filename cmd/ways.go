package cmd

import (
	"os"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// confirmFinal has a person at a shell type the name of a change before a decision that cannot be taken back. A script
// is not asked, because it has spelled the decision out, and would wait for ever.
func confirmFinal(a *app.App, cmd *cobra.Command, c change.Change) error {
	isAtTerminal := !a.JSON && term.IsTerminal(os.Stdin.Fd()) && term.IsTerminal(os.Stderr.Fd())
	if !isAtTerminal || console.FindCommandOrigin() != console.TypedByPerson || console.LeadsSession() {
		return nil
	}
	out := a.Sheet()
	out.Writer = os.Stderr // The output may go into a pipe.
	out.Line(bilingual.Text{"%s: %s", "%s: %s"}, c.Name(), c.Headline())
	for _, member := range c.Differences.Members {
		out.Under(sheet.AsIs, member.Message())
	}
	if c.Doubted {
		out.Fact(bilingual.Text{"in doubt", "em dúvida"}, sheet.AsIs, c.Doubt())
	}
	question := out.Say(bilingual.Text{
		"This cannot be undone. Type %s to go on", "Isto não pode ser desfeito. Digite %s para seguir",
	}, c.Name())
	typed, err := out.Ask(cmd.Context(), bilingual.Text{question, question}, "")
	if err != nil || typed == c.Name() {
		return err
	}
	out.Line(bilingual.Text{"nothing was recorded", "nada foi registrado"})
	return exit.Silent(exit.Refused)
}
