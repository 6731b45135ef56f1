package cmd

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/breaks"
)

func textOfFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// jsonShape is a value of JSON with all members that were seen.
type jsonShape struct {
	kind    string
	members map[string]*jsonShape // "[]" is the item of an array
}

func (s *jsonShape) member(name string) *jsonShape {
	if s.members[name] == nil {
		s.members[name] = &jsonShape{members: map[string]*jsonShape{}}
	}
	return s.members[name]
}

// usersOwn matches the paths of values whose shape is up to the handler or the configuration.
var usersOwn = regexp.MustCompile(`(?i)\.(payload|content|values|meanings?)$`)

// rows describes the objects in a value. known has the places of those that were described before.
func (s *jsonShape) rows(command, path string, known map[string]string) string {
	if item := s.members["[]"]; item != nil {
		return item.rows(command, path+"[]", known)
	}
	if len(s.members) == 0 || usersOwn.MatchString(path) {
		return ""
	}
	names := slices.Sorted(maps.Keys(s.members))
	marks := map[string]string{"string": `""`, "number": "0", "bool": "false", "array": "[]", "object": "{}", "": "null"}
	var fields []string
	for _, name := range names {
		fields = append(fields, name+": "+marks[s.members[name].kind])
	}
	all := strings.Join(fields, ", ")
	if place, ok := known[all]; ok && len(names) > 4 {
		return fmt.Sprintf("| `%s` | like %s |\n", path, place)
	}
	known[all] = fmt.Sprintf("`%s` of `%s`", path, command)
	rows := fmt.Sprintf("| `%s` | `%s` |\n", path, all)
	for _, name := range names {
		rows += s.members[name].rows(command, strings.TrimSuffix(path, ".")+"."+name, known)
	}
	return rows
}

// TestGenerated_JSON: the page has each command, with the fields that TestRelease_Surface finds in today's output.
func TestGenerated_JSON(t *testing.T) {
	t.Parallel()
	released := slices.DeleteFunc(strings.Split(textOfFile(t, releasedSurface), "\n"), breaks.IsIntended)
	lists := []string{strings.Join(released, "\n"), textOfFile(t, unreleased)}
	root, all := newRoot(), &jsonShape{members: map[string]*jsonShape{}}
	var (
		field   = regexp.MustCompile(`(?m)^json (.*): \$(\S*) ?(\w*)$`)
		step    = regexp.MustCompile(`\[\]|[^.\[]+`)
		variant = regexp.MustCompile(` --(dry-run|export json|mismatched|chain|confirm|once|provider|counts|night)`)
		rename  = strings.NewReplacer("notificar-vendedor", "KIND", ".charge", ".KIND", "pedido.pago", "TYPE")
	)
	for _, list := range lists {
		for _, m := range field.FindAllStringSubmatch(rename.Replace(list), -1) {
			c, _, err := root.Find(strings.Fields(m[1]))
			if err != nil {
				t.Fatal(err)
			}
			if c.Name() == "repair" { // Its parts are those of other commands, and the page explains them by hand.
				continue
			}
			s := all.member(strings.TrimPrefix(c.CommandPath(), "reprise ") + variant.FindString(m[1]))
			for _, name := range step.FindAllString(m[2], -1) {
				s = s.member(name)
			}
			s.kind = max(s.kind, m[3])
		}
	}
	var page strings.Builder
	known := map[string]string{}
	for _, command := range slices.Sorted(maps.Keys(all.members)) {
		if rows := all.members[command].rows(command, ".", known); rows != "" {
			fmt.Fprintf(&page, "\n### %s\n\n| at | fields |\n|---|---|\n%s", command, rows)
		}
	}
	byHand, _, _ := strings.Cut(textOfFile(t, "manual/scripting.md"), "<!--")
	_, byHand, _ = strings.Cut(byHand, "\nThese commands have no table")
	for _, path := range runnable(root) {
		command := strings.TrimPrefix(path, "reprise ")
		if !strings.Contains(page.String(), "### "+command+"\n") && !strings.Contains(byHand, "`"+command+"`") {
			t.Errorf("manual/scripting.md lacks %s: add a step with --json to a story", command)
		}
	}
	checkGenerated(t, "manual/scripting.md", page.String())
}
