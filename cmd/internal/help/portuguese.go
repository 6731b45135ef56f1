// Package help prints the help of the commands. The English text is in the commands' definitions, the Portuguese one in
// the files of folder pt, by the command's path.
package help

import (
	"cmp"
	"embed"
	"io/fs"
	"maps"
	"strings"

	"github.com/BurntSushi/toml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Page is the help text of a command.
type Page struct {
	Args    string // the part of Use after the command's name
	Short   string
	Long    string
	Example string // "": same as in English
	Flags   map[string]string
}

//go:embed pt
var files embed.FS

// Portuguese returns the Portuguese pages, by command path.
func Portuguese() (map[string]Page, error) {
	pages := map[string]Page{}
	names, err := fs.Glob(files, "pt/*.toml")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		var some map[string]Page
		if _, err := toml.DecodeFS(files, name, &some); err != nil {
			return nil, err
		}
		maps.Copy(pages, some)
	}
	return pages, nil
}

// Translate replaces the texts of a command, and of those below it, with the Portuguese ones.
func Translate(c *cobra.Command) error {
	pages, err := Portuguese()
	if err == nil {
		translate(c, pages)
	}
	return err
}

func translate(c *cobra.Command, pages map[string]Page) {
	p := pages[c.CommandPath()]
	c.Use = strings.TrimSpace(c.Name() + " " + p.Args)
	c.Short, c.Long, c.Example = p.Short, p.Long, cmp.Or(p.Example, c.Example)
	say := func(f *pflag.Flag) { f.Usage = cmp.Or(p.Flags[f.Name], f.Usage) }
	c.Flags().VisitAll(say)
	c.PersistentFlags().VisitAll(say)
	for _, sub := range c.Commands() {
		translate(sub, pages)
	}
}

// Unquote removes the quotes around value names in the texts of flags, which completions would show.
func Unquote(c *cobra.Command) {
	plain := func(f *pflag.Flag) { _, f.Usage = pflag.UnquoteUsage(f) }
	c.Flags().VisitAll(plain)
	c.PersistentFlags().VisitAll(plain)
	for _, sub := range c.Commands() {
		Unquote(sub)
	}
}
