package flags

import (
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// CheckAccepted refuses a value of --accept that is none of a command's names, so that a misspelt one does not pass
// unnoticed.
func CheckAccepted(accepted []string, names ...string) error {
	for _, name := range accepted {
		if !slices.Contains(names, name) {
			return exit.AsUsage(bilingual.Errorf("--accept %s: use %s", "--accept %s: use %s", name, strings.Join(names, ", ")))
		}
	}
	return nil
}
