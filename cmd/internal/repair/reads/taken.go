package reads

import "slices"

// A real answer may lack the members that only another branch reads, as a parcel under way lacks "delivered_at". So an
// answer is judged by the part of the program that has run on it.

// takenMembers are the names of the members that one run has taken without a default. expected has the outermost ones.
type takenMembers struct{ all, expected []string }

func (t takenMembers) has(member bodyMember) bool { return slices.Contains(t.all, member.name) }

func (t takenMembers) insistsOn(member bodyMember) bool {
	return slices.Contains(t.expected, member.name)
}

// takenBy takes the program without the branches that a run has not entered.
func (m *answerMembers) takenBy(ran string) (taken takenMembers) {
	if known, isKnown := m.ofRuns.Load(ran); isKnown {
		return known.(takenMembers)
	}
	ofRun := membersOf(ran)
	for _, member := range ofRun.unseen {
		taken.all = append(taken.all, member.name)
	}
	for _, member := range ofRun.expected {
		taken.expected = append(taken.expected, member.name)
	}
	m.ofRuns.Store(ran, taken)
	return taken
}
