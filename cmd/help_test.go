package cmd

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/help"
)

// TestHelp_Portuguese: the help of every command and flag exists in both languages, with the same flags, commands,
// numbers and literals, and without outdated entries.
func TestHelp_Portuguese(t *testing.T) {
	t.Parallel()
	pages, err := help.Portuguese()
	if err != nil {
		t.Fatal(err)
	}
	a := &app.App{Version: version()}
	root := newRootOf(a)
	explainUsage(a, root)
	comparePages(t, root, pages)
	for path := range pages {
		t.Errorf("there is no command %s", path)
	}
}

// comparePages takes the pages of a command and of those below it out of pages.
func comparePages(t *testing.T, c *cobra.Command, pages map[string]help.Page) {
	path := c.CommandPath()
	p := pages[path]
	delete(pages, path)
	_, args, _ := strings.Cut(c.Use, " ")
	texts := map[string][2]string{"args": {args, p.Args}, "short": {c.Short, p.Short}, "long": {c.Long, p.Long}}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		texts["--"+f.Name] = [2]string{f.Usage, p.Flags[f.Name]}
		for _, usage := range texts["--"+f.Name] {
			if f.Value.Type() != "bool" && !strings.Contains(usage, "`") {
				t.Errorf("%s --%s: no `word` names its value in %q", path, f.Name, usage)
			}
		}
	})
	for name := range p.Flags {
		if _, there := texts["--"+name]; !there {
			t.Errorf("%s has no flag --%s", path, name)
		}
	}
	for name, both := range texts {
		if (both[0] == "") != (both[1] == "") {
			t.Errorf("%s, %s: %q is %q in Portuguese", path, name, both[0], both[1])
		} else if english, portuguese := typed(both[0]), typed(both[1]); !slices.Equal(english, portuguese) &&
			!strings.HasPrefix(path, "reprise completion") { // Cobra's own text has other examples
			t.Errorf("%s, %s: to type are %q, and in Portuguese %q", path, name, english, portuguese)
		}
	}
	if p.Example == "" && strings.Contains(c.Example, "--note") {
		t.Errorf("%s: the example has a note, which is not in Portuguese", path)
	}
	said := regexp.MustCompile(`--note "[^"]*"`)
	if example := cmp.Or(p.Example, c.Example); said.ReplaceAllString(example, "") != said.ReplaceAllString(c.Example, "") {
		t.Errorf("%s: other examples in Portuguese:\n%s", path, example)
	}
	for _, sub := range c.Commands() {
		comparePages(t, sub, pages)
	}
}

// toType are words that are the same in every language: flags, commands, names with a dot or an underscore, variables,
// numbers.
var toType = regexp.MustCompile(`--[a-z][a-z-]+|"reprise [^"]*"|[a-z0-9]+(?:[._/][a-z0-9]+)+|\$[A-Z_]+|\b[0-9]+\b`)

func typed(s string) []string {
	words := map[string]bool{}
	for _, word := range toType.FindAllString(s, -1) {
		words[word] = true
	}
	return slices.Sorted(maps.Keys(words))
}
