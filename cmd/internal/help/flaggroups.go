package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

var ungroupedFlags = bilingual.Text{"Flags:", "Opções:"}

// flagGroups are by the path of the command. A command needs them only if its flags fill more than a screen.
var flagGroups = map[string][]group{
	"reprise repair": {
		{bilingual.Text{"Flags of most repairs:", "Opções da maioria dos reparos:"}, "new nothing-sent yes canary accept order"},
		{
			bilingual.Text{"Flags for a repair file that has run:", "Opções para um arquivo de reparo já executado:"},
			"list export undo redo where is-right",
		},
		{
			bilingual.Text{"Flags that say what was sent before:", "Opções que dizem o que foi enviado antes:"},
			"sent sent-is-complete sent-if not-sent unknown-from unknown-to forget-sent",
		},
		{
			bilingual.Text{"Flags to read the files of --sent:", "Opções para ler os arquivos de --sent:"},
			"sent-zone dates encoding columns mapping kind skip-rejected unarchived unmatched",
		},
		{
			bilingual.Text{"Flags for a repair of events:", "Opções para um reparo de eventos:"},
			"from to zone positions type handler rewrite-accepted",
		},
		{
			bilingual.Text{"Flags to spare a busy database:", "Opções para poupar um banco ocupado:"},
			"rows-per-second max-replica-lag",
		},
	},
}

// flagTable is a heading with the names and descriptions of its flags.
type flagTable struct {
	title bilingual.Text
	rows  [][2]string
}

// ownFlagTables returns a command's own flags under their headings. Those that no group names come last, by alphabet.
func ownFlagTables(p *text.Printer, c *cobra.Command) (tables []flagTable) {
	own := c.LocalFlags()
	var groupedNames []string
	for _, group := range flagGroups[c.CommandPath()] {
		members := pflag.NewFlagSet("", pflag.ContinueOnError)
		members.SortFlags = false
		for name := range strings.FieldsSeq(group.names) {
			if flag := own.Lookup(name); flag != nil {
				members.AddFlag(flag)
				groupedNames = append(groupedNames, name)
			}
		}
		tables = append(tables, flagTable{group.title, flags(p, members)})
	}
	others := pflag.NewFlagSet("", pflag.ContinueOnError)
	own.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(groupedNames, flag.Name) {
			others.AddFlag(flag)
		}
	})
	return append(tables, flagTable{ungroupedFlags, flags(p, others)})
}
