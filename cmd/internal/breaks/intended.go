package breaks

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// examplePrefix begins the name of each result of an example. All other names belong to the surface.
const examplePrefix = "example "

//go:embed intended.txt
var intendedText string

// intention is a line of intended.txt.
type intention struct {
	// pattern is the line's left side, and names is its compiled form.
	pattern string
	names   *regexp.Regexp
	// upgradeStep has words that must stand in the changelog.
	upgradeStep string
}

// intentions is a table of the breaks that are meant.
type intentions []intention

var intended = parseIntentions(intendedText)

func parseIntentions(text string) (table intentions) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		pattern, upgradeStep, _ := strings.Cut(line, " => ")
		names := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$")
		table = append(table, intention{pattern: pattern, names: names, upgradeStep: upgradeStep})
	}
	return table
}

func (table intentions) excuses(name string) bool {
	return slices.ContainsFunc(table, func(one intention) bool { return one.names.MatchString(name) })
}

// judge takes all breaks that one half of the check has found. It complains of those that no line excuses, and of the
// lines of that half which excuse nothing.
func (table intentions) judge(found []string, isOfExamples bool) (complaints []string) {
	for _, name := range found {
		if !table.excuses(name) {
			complaints = append(complaints, "a break: "+name)
		}
	}
	if len(complaints) > 0 {
		complaints = append(complaints, "a break that is meant needs a line in cmd/internal/breaks/intended.txt")
	}
	for _, one := range table {
		isOfThisHalf := strings.HasPrefix(one.pattern, examplePrefix) == isOfExamples
		if isOfThisHalf && !slices.ContainsFunc(found, one.names.MatchString) {
			complaints = append(complaints, fmt.Sprintf("intended.txt has %q, which is not broken", one.pattern))
		}
	}
	return complaints
}

// IsIntended reports whether a line of the last release's surface is meant to be gone.
func IsIntended(line string) bool { return intended.excuses(line) }

// JudgeSurface takes all lines of the last release's surface that are gone, and returns what must fail the check.
func JudgeSurface(gone []string) (complaints []string) { return intended.judge(gone, false) }
