package record

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/batch/replay"
)

// StoredKind returns the name under which new effects of a kind are stored: its first one. So processes from before and
// after a rename meet on the same row of the ledger.
func StoredKind(rules map[string]Rule, kind string) string { return cmp.Or(rules[kind].StoredAs, kind) }

// KindNames returns all names of some kinds of effect, for each the stored one first. It ignores "".
func KindNames(rules map[string]Rule, kinds ...string) (names []string) {
	for _, kind := range kinds {
		if kind == "" {
			continue
		}
		stored := StoredKind(rules, kind)
		names = append(names, stored)
		later := len(names)
		for name, rule := range rules {
			if rule.StoredAs == stored {
				names = append(names, name)
			}
		}
		slices.Sort(names[later:])
	}
	return names
}

// LaterNames returns the names that a renamed handler got after its first one, which [Handler.Name] returns.
func LaterNames(h replay.Handler) []string {
	if renamed, ok := h.(interface{ LaterNames() []string }); ok {
		return renamed.LaterNames()
	}
	return nil
}
