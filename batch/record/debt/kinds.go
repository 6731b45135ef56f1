package debt

import "reprise.dev/reprise/batch/record"

// sortedKinds has the kinds of effect that an apply sends.
type sortedKinds struct {
	sent []string
	// ifWritten are those that a newer version of the state supersedes.
	ifWritten []string
	// afterIfWritten are the others that come after such a kind in a chain, and are superseded with it.
	afterIfWritten []string
}

func kindsOf(rules map[string]record.Rule) sortedKinds {
	kinds := sortedKinds{sent: []string{}, ifWritten: []string{}, afterIfWritten: []string{}}
	for kind, rule := range rules {
		if rule.Mode != record.ModeApply {
			continue
		}
		kinds.sent = append(kinds.sent, kind)
		if rule.When == record.WhenWritten {
			kinds.ifWritten = append(kinds.ifWritten, kind)
		} else if MayBeSuperseded(rules, kind) {
			kinds.afterIfWritten = append(kinds.afterIfWritten, kind)
		}
	}
	return kinds
}

// MayBeSuperseded reports whether a kind, or one before it in its chain, is sent only for a state that was written.
// The rest of another chain that has begun is owed even if its row is marked as deleted.
func MayBeSuperseded(rules map[string]record.Rule, kind string) bool {
	for range len(rules) {
		if rules[kind].When == record.WhenWritten {
			return true
		}
		kind = rules[kind].After
	}
	return false
}
