package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// group is a heading with the names of its commands or flags, everyday ones first.
type group struct {
	title bilingual.Text
	names string
}

var ungrouped = bilingual.Text{"Commands:", "Comandos:"}

// groups are by the path of the command above.
var groups = map[string][]group{
	"reprise": {
		{
			bilingual.Text{"Commands for a repair or a nightly check:", "Comandos para um reparo ou uma verificação noturna:"},
			"demo repair review init run status change verify",
		},
		{bilingual.Text{"Commands to set up:", "Comandos para preparar:"}, "doctor config up down help"},
		{bilingual.Text{"Commands to replay:", "Comandos para reprocessar:"}, "replay override tui explain history handler import"},
		{bilingual.Text{"Commands to report:", "Comandos para relatar:"}, "effects report"},
		{bilingual.Text{"Commands to operate:", "Comandos para operar:"}, "stop lift schedule source live sweep"},
		{
			bilingual.Text{"Commands to administer:", "Comandos para administrar:"},
			"migrate roles four-eyes ledger purge recover chain provider completion",
		},
	},
	"reprise replay":   {{ungrouped, "list show queue run diff approve pause resume cancel"}},
	"reprise change":   {{ungrouped, "show list accept"}},
	"reprise override": {{ungrouped, "add list show approve lift"}},
	"reprise review":   {{ungrouped, "list show decide resend discard"}},
	"reprise source":   {{ungrouped, "list pull verify rejects retry"}},
}

// commands returns the subcommands under their headings. Those that no group names come last, by alphabet.
func commands(c *cobra.Command) (titles []bilingual.Text, rows map[bilingual.Text][][2]string) {
	rows = map[bilingual.Text][][2]string{}
	add := func(title bilingual.Text, sub *cobra.Command) {
		if rows[title] == nil {
			titles = append(titles, title)
		}
		rows[title] = append(rows[title], [2]string{"  " + text.Pad(sub.Name(), sub.NamePadding()), sub.Short})
	}
	left := slices.DeleteFunc(slices.Clone(c.Commands()), func(sub *cobra.Command) bool {
		return !sub.IsAvailableCommand() && sub.Name() != "help"
	})
	for _, g := range groups[c.CommandPath()] {
		for name := range strings.FieldsSeq(g.names) {
			if i := slices.IndexFunc(left, func(sub *cobra.Command) bool { return sub.Name() == name }); i >= 0 {
				add(g.title, left[i])
				left = slices.Delete(left, i, i+1)
			}
		}
	}
	for _, sub := range left {
		add(ungrouped, sub)
	}
	return titles, rows
}
