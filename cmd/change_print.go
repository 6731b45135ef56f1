package cmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/tui/component/chart"
	"reprise.dev/reprise/tui/text"
	"reprise.dev/reprise/tui/theme"
)

func (a *app) printChange(cmd *cobra.Command, c change.Change) error {
	if a.json {
		return printJSON(cmd.OutOrStdout(), struct {
			change.Change
			Ways remedy.Ways `json:",omitempty"`
		}{c, remedy.ForChange(c)})
	}
	out := a.sheet()
	out.line(text.Text{"%s: %s", "%s: %s"}, c.Name(), c.Headline())
	out.indent = "  "
	if c.Since != nil {
		out.fact(text.Text{"deployed", "implantou"}, text.Text{"between %s and %s", "entre %s e %s"}, c.Since, c.SeenAt)
	}
	if !c.NeedsPerson() && c.State != change.Comparing || c.ReplacedAt != nil {
		out.fact(text.Text{"state", "estado"}, asIs, standing(c))
	}
	for line := range strings.Lines(c.Error) {
		out.fact(text.Text{"error", "erro"}, asIs, strings.TrimRight(line, "\n"))
	}
	if c.Since != nil && c.State != change.Comparing && c.Error == "" {
		out.fact(text.Text{"compared", "comparou"}, text.Text{"%s {event|events} since %s", "%s {evento|eventos} desde %s"}, c.Events, c.From)
		shown := c
		if shown.Differences.Count() == 0 && !c.MayDifferEarlier() {
			shown.Differences = c.Found
		}
		out.comparison(shown.Comparison, shown.MarkedTimeline())
	}
	if len(c.AcceptedMembers) > 0 {
		out.fact(text.Text{"accepted", "aceitou"}, asIs, strings.Join(c.AcceptedMembers, ", "))
	}
	if c.DecidedAt != nil {
		out.fact(text.Text{"decided", "decidida"}, text.Text{"by %s at %s: %s", "por %s em %s: %s"}, c.DecidedBy, c.DecidedAt,
			c.Note)
	}
	if c.Doubted && c.State != change.Comparing && c.State != change.Broken && c.ReplacedAt == nil {
		out.fact(text.Text{"in doubt", "em dúvida"}, asIs, c.Doubt())
	}
	if c.MayDifferEarlier() && c.ReplacedAt == nil {
		out.way(text.Text{
			"Rows from before the compared days may differ. To find out:",
			"Linhas anteriores aos dias comparados podem diferir. Para saber:",
		}, "reprise verify --handler "+shellWord(c.Handler))
	}
	out.ways(remedy.ForChange(c))
	return nil
}

// comparison prints what a version of the code does to the past.
func (s sheet) comparison(c change.Comparison, when change.Timeline) {
	const mostMembers = 8
	d := c.Differences
	s.facts(text.Text{"differ", "diferem"}, d.Counts())
	s.timeline(when)
	var members, examples []message.Message
	for _, m := range d.Members[:min(len(d.Members), mostMembers)] {
		members = append(members, m.Message())
	}
	s.facts(text.Text{"members", "membros"}, members)
	if more := len(d.Members) - mostMembers; more > 0 {
		s.under(text.StatusMore, more)
	}
	for _, e := range d.Examples {
		examples = append(examples, e.Message())
	}
	s.facts(text.Text{"examples", "exemplos"}, examples)
	s.facts(text.Text{"versions", "versões"}, c.Stances())
	s.facts(text.Text{"left out", "de fora"}, c.Omitted.Counts())
}

// facts prints messages under one label.
func (s sheet) facts(label text.Text, said []message.Message) {
	for _, m := range said {
		s.fact(label, asIs, m)
		label = text.Text{}
	}
}

// timeline prints when the affected events occurred.
func (s sheet) timeline(when change.Timeline) {
	if when.Counts == nil {
		return
	}
	s.fact(text.Text{"when", "quando"}, asIs, message.Affected(when.First, when.Last))
	margin := s.indent + strings.Repeat(" ", labelWidth+1)
	for _, line := range chart.When(theme.New(s.w, theme.Plain), s.Printer, when, statusWidth-len(margin)) {
		fmt.Fprintln(s.w, margin+line)
	}
}

// way prints one way out, with its command if it has one.
func (s sheet) way(when text.Text, command string) {
	s.line(text.Text{"%s", "%s"}, when)
	if command != "" {
		fmt.Fprintln(s.w, "  $", text.CleanLine(command))
	}
}
