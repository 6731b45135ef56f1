package past

import (
	"slices"

	"reprise.dev/reprise/batch/change"
)

// Waiver describes the differences of one day that people have acknowledged in the findings of earlier deploys. Later
// deploys do not report those differences again.
type Waiver struct {
	// Waived is the number of acknowledged differences.
	Waived int64 `json:",omitempty"`
	// WaivedMembers has the count and the sum of each member in those differences.
	WaivedMembers []change.Member `json:",omitempty"`
}

// Within returns the part of the waiver that still applies to the differences found now.
//
// The total number alone cannot tell that. Suppose that two reworded mails were acknowledged, one of them is corrected,
// and somebody then spoils a total. The day again has two differences, but nobody has acknowledged the total.
func (w Waiver) Within(found change.Tally) (standing Waiver) {
	var acknowledged change.Tally
	for _, member := range w.WaivedMembers {
		acknowledged.Sum(member)
	}
	newByKind := map[string]int64{}
	for _, member := range found.Members {
		switch {
		case member.Name == change.New:
			// Missing effects have no values, so only their number is compared.
		case isAcknowledged(member, acknowledged.Members):
			standing.WaivedMembers = append(standing.WaivedMembers, member)
		default:
			// One row or effect can differ in several members, and still counts once.
			newByKind[member.Kind] = max(newByKind[member.Kind], member.Count)
		}
	}
	known := found.Count()
	for _, count := range newByKind {
		known -= count
	}
	standing.Waived = max(0, min(w.Waived, known))
	return standing
}

// isAcknowledged reports whether a member's differences are as they were acknowledged, or have become fewer.
func isAcknowledged(found change.Member, acknowledged []change.Member) bool {
	return slices.ContainsFunc(acknowledged, func(before change.Member) bool {
		isSameMember := found.Kind == before.Kind && found.Name == before.Name
		isUnchanged := found.Count == before.Count && found.Recorded == before.Recorded
		return isSameMember && (isUnchanged || found.Count < before.Count)
	})
}
