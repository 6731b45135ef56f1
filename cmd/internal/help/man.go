package help

import (
	"cmp"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// PrepareMan rewrites the texts of a command, and of those below it, as the Markdown that [Man] needs. They are of no
// use for the help afterwards.
func PrepareMan(p *text.Printer, c *cobra.Command) {
	var description strings.Builder
	for line := range strings.Lines(fill(cmp.Or(c.Long, c.Short), c.Annotations)) {
		description.WriteString(escapeMarkdown(strings.TrimSpace(line)) + "\n\n")
	}
	c.Long = description.String()
	c.Short = escapeMarkdown(c.Short)
	c.DisableAutoGenTag = true
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		value, said := describeFlag(p, f)
		f.Usage = "\n> " + escapeMarkdown(said)            // A quotation is indented under its flag.
		f.DefValue = escapeMarkdown(cmp.Or(value, "true")) // Cobra prints this where the value's name belongs.
	})
	for _, sub := range c.Commands() {
		PrepareMan(p, sub)
	}
}

var markdownSign = lazy.Regexp("[\\\\`*_{}\\[\\]()#+.!:|&<>~-]")

func escapeMarkdown(plain string) string { return markdownSign().ReplaceAllString(plain, `\$0`) }

// cobraWords pairs what Cobra writes, always in English, with what the page says instead.
var cobraWords = map[string]bilingual.Text{
	".SH NAME\n":        {".SH NAME\n", ".SH NOME\n"},
	".SH SYNOPSIS\n":    {".SH SYNOPSIS\n", ".SH SINOPSE\n"},
	".SH DESCRIPTION\n": {".SH DESCRIPTION\n", ".SH DESCRIÇÃO\n"},
	".SH OPTIONS\n":     {".SH OPTIONS\n", ".SH OPÇÕES\n"},
	".SH EXAMPLE\n":     {".SH EXAMPLES\n", ".SH EXEMPLOS\n"},
	".SH SEE ALSO\n":    {".SH SEE ALSO\n", ".SH VEJA TAMBÉM\n"},
	" [flags]":          {" [flags]", " [opções]"},
	`"Jan 1970"`:        {`""`, `""`},

	".SH OPTIONS INHERITED FROM PARENT COMMANDS\n": {
		".SH OPTIONS OF EVERY COMMAND\n", ".SH OPÇÕES DE TODOS OS COMANDOS\n",
	},
}

// manPreamble keeps groff from printing typographic signs, so that commands can be copied from the page.
const manPreamble = ".\\\" -*- coding: UTF-8 -*-\n.char - \\-\n.char ' \\(aq\n.char ` \\(ga\n.char ~ \\(ti\n"

// Man returns the help of a command as a page of section 1, with its name. Call [PrepareMan] first.
func Man(p *text.Printer, c *cobra.Command) (name, page string, err error) {
	var written strings.Builder
	// A fixed date gives the same bytes in every build.
	err = doc.GenMan(c, &doc.GenManHeader{Source: "Reprise", Date: new(time.Unix(0, 0).UTC())}, &written)
	// The title resets these two requests. Without them groff would hyphenate paths and flags.
	page = strings.Replace(written.String(), "\n.SH ", "\n.nh\n.ad l\n.SH ", 1)
	for english, own := range cobraWords {
		page = strings.Replace(page, english, p.S(own), 1)
	}
	return strings.ReplaceAll(c.CommandPath(), " ", "-"), manPreamble + page, err
}
