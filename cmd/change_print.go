package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/component/chart"
	"reprise.dev/reprise/tui/text"
	"reprise.dev/reprise/tui/theme"
)

func (a *app) printChange(cmd *cobra.Command, c change.Change) error {
	if a.json {
		return printJSON(cmd.OutOrStdout(), c)
	}
	out := a.sheet(cmd)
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
	if c.NeedsPerson() {
		out.waysOut(c, a.config.Rules())
	} else if c.Doubted && c.State != change.Comparing && c.ReplacedAt == nil {
		out.fact(text.Text{"in doubt", "em dúvida"}, asIs, c.Doubt())
		out.way(text.Text{
			"Scheduled applies wait until you deploy a fix, or trust the code:",
			"As aplicações agendadas esperam até você implantar uma correção, ou confiar no código:",
		}, out.decision("acknowledge", c, "--trust"))
	}
	if c.MayDifferEarlier() && c.ReplacedAt == nil {
		out.way(text.Text{
			"Rows from before the compared days may differ. To find out:",
			"Linhas anteriores aos dias comparados podem diferir. Para saber:",
		}, "reprise verify --handler "+shellWord(c.Handler))
		out.waysToAccept(c)
	}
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

// decision returns the command of a decision about a change.
func (s sheet) decision(verb string, c change.Change, flags ...string) string {
	words := append([]string{"reprise change", verb, status.ShellWord(c.Handler)}, flags...)
	return strings.Join(append(words, "--note", s.S(text.Text{"TEXT", "TEXTO"})), " ")
}

// waysOut prints how a finding ends. It does not say which side is right.
func (s sheet) waysOut(c change.Change, rules map[string]replay.Rule) {
	way := s.way
	if c.State == change.Broken {
		way(text.Text{"Deploy a fix. No check runs until then.", "Implante uma correção. Até lá nenhuma verificação roda."}, "")
		return
	}
	if c.Doubted {
		s.fact(text.Text{"in doubt", "em dúvida"}, asIs, c.Doubt())
	}
	if c.DataChanged {
		way(text.Text{
			"Put the data back, or have the handler take it from the event or by the event's time.",
			"Restaure os dados, ou faça o manipulador tirá-los do evento ou pela hora do evento.",
		}, "")
	} else {
		way(text.Text{"If the new code is wrong, deploy a fix.", "Se o código novo está errado, implante uma correção."}, "")
	}
	if c.Simulation != "" && c.Differences.Repairable(rules) {
		approve := "reprise replay approve " + c.Simulation
		if c.Doubted {
			approve += " --accept " + change.Key
		}
		way(text.Text{"If the past is wrong, repair all of it:", "Se o passado está errado, repare-o todo:"}, approve)
	} else if c.Differences.OtherValue+c.Differences.Unwanted > 0 {
		way(text.Text{
			"A repair would change nothing: these effects have no correction or retraction.",
			"Um reparo nada mudaria: estes efeitos não têm correção nem retratação.",
		}, "")
	}
	if c.Acceptable() {
		s.waysToAccept(c)
	}
	closing := text.Text{"To close the finding and do nothing else:", "Para só fechar o achado:"}
	if c.Doubted {
		closing = text.Text{
			"To close the finding while scheduled applies go on waiting (--trust lets them go):",
			"Para fechar o achado, com as aplicações agendadas ainda à espera (--trust as libera):",
		}
	}
	way(closing, s.decision("acknowledge", c))
}

// waysToAccept prints the acceptance of what the deploy changed, and those of the members that a person has to name.
func (s sheet) waysToAccept(c change.Change) {
	members := c.Differences.Members
	if slices.ContainsFunc(members, func(m change.Member) bool { return !m.NeedsNaming() }) {
		s.way(text.Text{"If the change is meant from now on:", "Se a mudança vale daqui em diante:"}, s.decision("accept", c))
	}
	s.wayToAcceptNamed(c, func(m change.Member) bool { return m.Unproven }, text.Text{
		"Nothing shows that the deploy changed %s, so that may be a fault or an edit. If the deploy did change it:",
		"Nada mostra que a implantação mudou %s, então pode ser uma falha ou edição. Se a implantação mudou isso:",
	})
	s.wayToAcceptNamed(c, func(m change.Member) bool { return m.Inherited }, text.Text{
		"An earlier deploy changed %s. If that was no fix, and is meant from now on too:",
		"Uma implantação anterior mudou %s. Se não foi uma correção, e também vale daqui em diante:",
	})
}

// wayToAcceptNamed prints the acceptance of some members, if the finding has any. when takes their paths.
func (s sheet) wayToAcceptNamed(c change.Change, selects func(change.Member) bool, when text.Text) {
	var paths, flags []string
	for _, m := range c.Differences.Members {
		if selects(m) {
			paths = append(paths, m.Path())
			flags = append(flags, "--member", status.ShellWord(m.Path()))
		}
	}
	if len(paths) > 0 {
		s.line(when, strings.Join(paths, ", "))
		fmt.Fprintln(s.w, "  $", text.CleanLine(s.decision("accept", c, flags...)))
	}
}
