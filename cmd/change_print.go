package cmd

import (
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func printChange(a *app.App, cmd *cobra.Command, c change.Change) error {
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), struct {
			change.Change
			Ways remedy.Ways `json:",omitempty"`
		}{c, remedy.ForChange(c)})
	}
	out := a.SheetOf(c.Handler)
	out.Line(bilingual.Text{"%s: %s", "%s: %s"}, c.Name(), c.Headline())
	out.Indent = "  "
	isCompared := c.Since != nil && c.State != change.Comparing && c.Error == ""
	if c.Since != nil && (a.Verbose || !isCompared) {
		out.Fact(bilingual.Text{"deployed", "implantou"}, bilingual.Text{"between %s and %s", "entre %s e %s"}, c.Since, c.SeenAt)
	}
	if !c.NeedsPerson() && c.State != change.Comparing || c.ReplacedAt != nil {
		out.Fact(bilingual.Text{"state", "estado"}, sheet.AsIs, standing(c))
	}
	for line := range strings.Lines(c.Error) {
		out.Fact(bilingual.Text{"error", "erro"}, sheet.AsIs, strings.TrimRight(line, "\n"))
	}
	if isCompared {
		out.Fact(bilingual.Text{"compared", "comparou"}, bilingual.Text{
			"%s {event|events} since %s, by the code first seen at %s",
			"%s {evento|eventos} desde %s, pelo código visto pela primeira vez em %s",
		}, c.Events, c.From, c.SeenAt)
		shown := c
		if shown.Differences.Count() == 0 && !c.MayDifferEarlier() {
			shown.Differences = c.Found
		}
		out.Comparison(shown.Comparison, shown.MarkedTimeline())
	}
	if len(c.AcceptedMembers) > 0 {
		out.Fact(bilingual.Text{"accepted", "aceitou"}, sheet.AsIs, strings.Join(c.AcceptedMembers, ", "))
	}
	if c.DecidedAt != nil {
		out.Fact(bilingual.Text{"decided", "decidida"}, bilingual.Text{"by %s at %s: %s", "por %s em %s: %s"}, c.DecidedBy, c.DecidedAt,
			c.Note)
	}
	if c.Doubted && c.State != change.Comparing && c.State != change.Broken && c.ReplacedAt == nil {
		out.Fact(bilingual.Text{"in doubt", "em dúvida"}, sheet.AsIs, c.Doubt())
	}
	if c.MayDifferEarlier() && c.ReplacedAt == nil {
		out.Way(bilingual.Text{
			"Rows from before the compared days may differ. To find out:",
			"Linhas anteriores aos dias comparados podem diferir. Para saber:",
		}, "reprise verify --handler "+console.ShellWord(c.Handler))
	}
	out.Ways(remedy.ForChange(c))
	return nil
}
