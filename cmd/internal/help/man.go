package help

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Man returns the help of a command as a page of section 1, with its name.
func Man(p *text.Printer, c *cobra.Command) (name, page string) {
	var b strings.Builder
	section := func(title bilingual.Text) { fmt.Fprintf(&b, ".SH \"%s\"\n", p.S(title)) }
	list := func(title bilingual.Text, rows [][2]string) {
		if len(rows) > 0 {
			section(title)
		}
		for _, r := range rows {
			b.WriteString(tagged(r[0], r[1]))
		}
	}
	name = manName(c)
	fmt.Fprintf(&b, ".\\\" -*- coding: UTF-8 -*-\n.TH %s 1 \"\" Reprise\n.nh\n.ad l\n", strings.ToUpper(name))
	section(bilingual.Text{"NAME", "NOME"})
	fmt.Fprintf(&b, "%s \\- %s\n", name, roff(c.Short))
	section(bilingual.Text{"SYNOPSIS", "SINOPSE"})
	usage := Usage(c)
	if !c.Runnable() {
		usage += p.S(bilingual.Text{" COMMAND", " COMANDO"})
	}
	fmt.Fprintf(&b, "\\fB%s\\fR%s\n", roff(usage), p.S(bilingual.Text{" [flags]", " [opções]"}))
	section(bilingual.Text{"DESCRIPTION", "DESCRIÇÃO"})
	for line := range strings.SplitSeq(fill(cmp.Or(c.Long, c.Short), c.Annotations), "\n") {
		if tag := item.FindString(line); tag != "" {
			b.WriteString(tagged(tag, line[len(tag):]))
		} else if line != "" {
			fmt.Fprintf(&b, ".PP\n%s\n", roff(line))
		}
	}
	var commands [][2]string
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			commands = append(commands, [2]string{manName(sub) + "(1)", sub.Short})
		}
	}
	list(bilingual.Text{"COMMANDS", "COMANDOS"}, commands)
	list(bilingual.Text{"OPTIONS", "OPÇÕES"}, append(flags(p, c.LocalFlags()), flags(p, c.InheritedFlags())...))
	if c.Example != "" {
		section(bilingual.Text{"EXAMPLES", "EXEMPLOS"})
		fmt.Fprintf(&b, ".nf\n%s\n.fi\n", roff(c.Example))
	}
	section(bilingual.Text{"SEE ALSO", "VEJA TAMBÉM"})
	if c.HasParent() {
		fmt.Fprintf(&b, ".BR %s (1),\n", manName(c.Parent()))
	}
	b.WriteString("/usr/share/doc/reprise/README.md\n")
	return name, b.String()
}

func manName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

func tagged(tag, said string) string {
	return fmt.Sprintf(".TP\n\\fB%s\\fR\n%s\n", roff(strings.TrimSpace(tag)), roff(said))
}

var escapes = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "~", `\(ti`, "\n.", "\n\\&.")

// roff escapes a text, so that no line is taken for a request, and commands can be copied from the page.
func roff(s string) string { return escapes.Replace("\n" + s)[1:] }
