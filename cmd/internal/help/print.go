package help

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Print writes the help of a command, for a width that every terminal has.
func Print(w io.Writer, p *text.Printer, c *cobra.Command) {
	// A description may fill the screen, so it follows the examples. That of the program itself is its summary.
	describesLater := c.Long != "" && c.Example != "" && c.HasParent()
	if describesLater {
		paragraphs(w, c.Short)
	} else {
		paragraphs(w, fill(cmp.Or(c.Long, c.Short), c.Annotations))
	}
	fmt.Fprintf(w, "\n%s\n", p.S(bilingual.Text{"Usage:", "Uso:"}))
	if c.Runnable() {
		fmt.Fprintf(w, "  %s%s\n", Usage(c), p.S(bilingual.Text{" [flags]", " [opções]"}))
	}
	if c.HasAvailableSubCommands() {
		fmt.Fprintf(w, "  %s%s\n", c.CommandPath(), p.S(bilingual.Text{" COMMAND", " COMANDO"}))
	}
	if c.Example != "" {
		fmt.Fprintf(w, "\n%s\n%s\n", p.S(bilingual.Text{"Examples:", "Exemplos:"}), c.Example)
	}
	if describesLater {
		fmt.Fprintln(w)
		paragraphs(w, fill(c.Long, c.Annotations))
	}
	titles, rows := commands(c)
	for _, title := range titles {
		table(w, p.S(title), rows[title])
	}
	for _, own := range ownFlagTables(p, c) {
		table(w, p.S(own.title), own.rows)
	}
	table(w, p.S(bilingual.Text{"Flags of every command:", "Opções de todos os comandos:"}), flags(p, c.InheritedFlags()))
	if !c.HasParent() {
		fmt.Fprintln(w)
		paragraph(w, p.S(exitCodes))
	}
	if len(titles) > 0 {
		fmt.Fprintf(w, "\n%s\n", p.S(bilingual.Text{
			`"%s COMMAND --help" says more about a command.`, `"%s COMANDO --help" diz mais sobre um comando.`,
		}, c.CommandPath()))
	}
}

// exitCodes stand at the end of the program's help, so that its first screen has room for the everyday commands.
var exitCodes = bilingual.Text{
	"Exit codes: 0 done, 1 error, 2 usage or configuration, 3 partial (something needs a person), 4 refused (in use " +
		"by another, stale, not allowed), 130 interrupted.",
	"Códigos de saída: 0 feito, 1 erro, 2 uso ou configuração, 3 parcial (algo exige ação), 4 recusado (está com " +
		"outro, mudou desde então, não é permitido), 130 interrompido.",
}

// Usage returns a command with its arguments.
func Usage(c *cobra.Command) string { return strings.TrimSuffix(c.UseLine(), " [flags]") }

// fill replaces placeholders such as {name} with the program's values.
func fill(s string, known map[string]string) string {
	for name, value := range known {
		s = strings.ReplaceAll(s, "{"+name+"}", value)
	}
	return s
}

// width is that of the smallest common terminal.
const width = 80

// item matches the beginning of a list item: a name and its description.
var item = lazy.Regexp(`^  \S+ {2,}`)

func paragraphs(w io.Writer, description string) {
	for line := range strings.Lines(description) {
		paragraph(w, strings.TrimRight(line, "\n"))
	}
}

// paragraph wraps a line of text. It keeps lines that begin with spaces: list items, and text to copy.
func paragraph(w io.Writer, line string) {
	begin := item().FindString(line)
	if begin == "" && strings.HasPrefix(line, " ") || line == "" {
		fmt.Fprintln(w, line)
		return
	}
	row(w, begin, len(begin), line[len(begin):])
}

// row writes a text beside its name.
func row(w io.Writer, name string, indent int, said string) {
	for _, line := range text.WrapWords(said, width-indent) {
		fmt.Fprintf(w, "%s%s\n", text.Pad(name, indent), line)
		name = ""
	}
}

// table writes names with descriptions. Below long names, descriptions begin on a new line.
func table(w io.Writer, title string, rows [][2]string) {
	if len(rows) == 0 {
		return
	}
	const most = 28
	indent := 0
	for _, r := range rows {
		if n := text.Width(r[0]) + 2; n <= most {
			indent = max(indent, n)
		}
	}
	indent = cmp.Or(indent, most) // every name is long
	fmt.Fprintf(w, "\n%s\n", title)
	for _, r := range rows {
		name := r[0]
		if text.Width(name)+2 > indent {
			fmt.Fprintln(w, name)
			name = ""
		}
		row(w, name, indent, r[1])
	}
}

func flags(p *text.Printer, set *pflag.FlagSet) (rows [][2]string) {
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, said := describeFlag(p, f)
		name := "      --" + f.Name
		if f.Shorthand != "" {
			name = "  -" + f.Shorthand + ", --" + f.Name
		}
		switch {
		case value != "" && f.NoOptDefVal != "":
			name += "[=" + value + "]"
		case value != "":
			name += " " + value
		}
		rows = append(rows, [2]string{name, said})
	})
	return rows
}

// describeFlag returns the name of a flag's value, and the flag's text with its default.
func describeFlag(p *text.Printer, f *pflag.Flag) (value, said string) {
	value, said = pflag.UnquoteUsage(f)
	preset := f.DefValue
	if d, err := time.ParseDuration(preset); err == nil && d != 0 {
		preset = message.Duration(d)
	}
	switch preset {
	case "", "0", "0s", "false", "[]":
	default:
		said += p.S(bilingual.Text{" (default: %s)", " (padrão: %s)"}, preset)
	}
	return value, said
}
