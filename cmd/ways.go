package cmd

import (
	"fmt"
	"os"
	"strings"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/tui/text"
)

// ways prints the answers to a finding, each with the command that gives it.
func (s sheet) ways(ways remedy.Ways) {
	const answerWidth = 15
	var last remedy.Answer
	for _, way := range ways {
		answer := ""
		if way.Answer != last {
			answer = s.Message(way.Answer.Message()) + ":"
		}
		last = way.Answer
		what := s.Message(way.What)
		if way.IsFinal {
			what += s.S(text.Text{" (cannot be undone)", " (não pode ser desfeito)"})
		}
		fmt.Fprintln(s.w, text.Pad(answer, answerWidth)+what)
		command, needsNote := strings.CutSuffix(text.CleanLine(way.Command), " TEXT")
		if needsNote {
			command += s.S(text.Text{" TEXT", " TEXTO"})
		}
		if command != "" {
			fmt.Fprintln(s.w, text.Pad("", answerWidth)+"$ "+command)
		}
	}
}

// confirmFinal has a person at a shell type the name of a change before a decision that cannot be taken back. A script
// is not asked, because it has spelled the decision out, and would wait for ever.
func (a *app) confirmFinal(cmd *cobra.Command, c change.Change) error {
	isAtTerminal := !a.json && term.IsTerminal(os.Stdin.Fd()) && term.IsTerminal(os.Stderr.Fd())
	if !isAtTerminal || findCommandOrigin() != typedByPerson || leadsSession() {
		return nil
	}
	out := a.sheet()
	out.w = os.Stderr // The output may go into a pipe.
	out.line(text.Text{"%s: %s", "%s: %s"}, c.Name(), c.Headline())
	for _, member := range c.Differences.Members {
		out.under(asIs, member.Message())
	}
	if c.Doubted {
		out.fact(text.Text{"in doubt", "em dúvida"}, asIs, c.Doubt())
	}
	question := out.say(text.Text{
		"This cannot be undone. Type %s to go on", "Isto não pode ser desfeito. Digite %s para seguir",
	}, c.Name())
	typed, err := out.ask(cmd.Context(), text.Text{question, question}, "")
	if err != nil || typed == c.Name() {
		return err
	}
	out.line(text.Text{"nothing was recorded", "nada foi registrado"})
	return silent(exitRefused)
}
