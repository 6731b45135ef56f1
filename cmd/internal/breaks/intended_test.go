package breaks

import (
	"slices"
	"strings"
	"testing"
)

// lackingUpgradeSteps returns the patterns whose words do not stand among the steps of the section Unreleased.
func (table intentions) lackingUpgradeSteps(changelog string) (patterns []string) {
	_, unreleased, _ := strings.Cut(changelog, "\n## Unreleased\n")
	unreleased, _, _ = strings.Cut(unreleased, "\n## ")
	_, steps, _ := strings.Cut(unreleased, "\n### What you must do\n")
	steps, _, _ = strings.Cut(steps, "\n### ")
	steps = strings.Join(strings.Fields(steps), " ")
	for _, one := range table {
		if one.upgradeStep == "" || !strings.Contains(steps, one.upgradeStep) {
			patterns = append(patterns, one.pattern)
		}
	}
	return patterns
}

func TestIntended_HaveUpgradeSteps(t *testing.T) {
	t.Parallel()
	for _, pattern := range intended.lackingUpgradeSteps(readFile(t, "../../../CHANGELOG.md")) {
		t.Errorf(`"What you must do" in the changelog's section Unreleased lacks the words of %q`, pattern)
	}
}

func TestIntended_OnlyUnreleasedStepsCount(t *testing.T) {
	t.Parallel()
	const changelog = "# Changelog\n\n## Unreleased\n\n### What you must do\n\n- Rename\n  the flag.\n\n" +
		"### Added\n\n- A column.\n\n## 0.8.0\n\n### What you must do\n\n- Migrate.\n"
	table := parseIntentions("wrapped => Rename the flag\nadded => A column\nreleased => Migrate\nwordless\n")
	if got := table.lackingUpgradeSteps(changelog); !slices.Equal(got, []string{"added", "released", "wordless"}) {
		t.Errorf("these lack a step: %q", got)
	}
}

func TestIntended_Judge(t *testing.T) {
	t.Parallel()
	table := parseIntentions("# A comment.\n\njson * $.Old[] => a\nmetric kept => b\nexample readme-1: keys * => c\n")
	got := table.judge([]string{"json status --json: $.Old[]", "json status --json: $.Old[].Name"}, false)
	want := []string{
		"a break: json status --json: $.Old[].Name",
		"a break that is meant needs a line in cmd/internal/breaks/intended.txt",
		`intended.txt has "metric kept", which is not broken`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("the surface gets the complaints %q, want %q", got, want)
	}
	if got := table.judge([]string{"example readme-1: keys after run"}, true); len(got) > 0 {
		t.Errorf("the examples get the complaints %q", got)
	}
}
