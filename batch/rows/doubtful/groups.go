package doubtful

import (
	"context"
	"math"
	"slices"

	"reprise.dev/reprise/batch/base/db"
)

// eventGroup is a sort of event that a fold may not understand: a type that it does not list, or the events of a listed
// type that lack a member.
type eventGroup struct{ eventType, lackedMember string }

// String returns the group's name, under which a handler ignores it.
func (g eventGroup) String() string {
	if g.lackedMember == "" {
		return g.eventType
	}
	return g.eventType + " without " + g.lackedMember
}

// standing is what a sample says of a group.
type standing int

const (
	harmless standing = iota + 1
	// mayMatter is a group that all differing rows have, beyond chance, although most rows with it agree.
	mayMatter
	// matters is a group with which no more than half of the rows agree.
	matters
)

// judgeGroups samples each group of some histories that has no standing yet.
func (e *Examiner) judgeGroups(ctx context.Context, q db.Querier, histories map[string]*keyHistory) error {
	anchors := map[eventGroup]int64{}
	for _, history := range histories {
		for group, own := range history.groups {
			if anchor, isKnown := anchors[group]; e.standings[group] == 0 && (!isKnown || own.FirstPosition > anchor) {
				anchors[group] = own.FirstPosition
			}
		}
	}
	for group, anchor := range anchors {
		drawn, err := e.drawSample(ctx, q, group, anchor)
		if err != nil {
			return err
		}
		e.standings[group] = standingOf(group, drawn)
	}
	return nil
}

// suspectedGroups names the groups of a history that are not harmless, and reports whether one of them matters. Its key
// is then in doubt even if the row agrees: the events may have cancelled each other out, and the messages between them
// are right as they were sent.
func (e *Examiner) suspectedGroups(history *keyHistory) (names []string, someMatters bool) {
	for group := range history.groups {
		if e.standings[group] != harmless {
			names = append(names, group.String())
			someMatters = someMatters || e.standings[group] == matters
		}
	}
	slices.Sort(names)
	return names, someMatters
}

// sampledKey is a key whose row could be compared.
type sampledKey struct {
	groups    []eventGroup
	agrees    bool
	isDecided bool
}

// standingOf judges a group by a sample. Without any row that holds the group, there is none to protect.
func standingOf(group eventGroup, sample []sampledKey) standing {
	const chance = 0.001
	switch accused := keysWith(group, sample); {
	case len(accused) == 0:
		return harmless
	case !mostAgree(accused):
		return matters
	case haveAllDifferences(accused, witnessesAgainst(group, sample), chance):
		return mayMatter
	}
	return harmless
}

func keysWith(group eventGroup, sample []sampledKey) []sampledKey {
	lacksGroup := func(key sampledKey) bool { return !slices.Contains(key.groups, group) }
	return slices.DeleteFunc(slices.Clone(sample), lacksGroup)
}

// witnessesAgainst returns the keys without a group. It leaves out those with another group whose rows all differ,
// because two new types would otherwise excuse each other.
func witnessesAgainst(group eventGroup, sample []sampledKey) []sampledKey {
	isAccused := func(other eventGroup) bool { return other == group || countAgreeing(keysWith(other, sample)) == 0 }
	hasAccused := func(key sampledKey) bool { return slices.ContainsFunc(key.groups, isAccused) }
	return slices.DeleteFunc(slices.Clone(sample), hasAccused)
}

// haveAllDifferences reports whether only the accused keys differ, and too many of them for chance.
func haveAllDifferences(accused, witnesses []sampledKey, chance float64) bool {
	differing := len(accused) - countAgreeing(accused)
	share := float64(len(accused)) / float64(len(accused)+len(witnesses))
	return countAgreeing(witnesses) == len(witnesses) && math.Pow(share, float64(differing)) < chance
}

func mostAgree(keys []sampledKey) bool  { return 2*countAgreeing(keys) > len(keys) }
func mostDiffer(keys []sampledKey) bool { return 2*countAgreeing(keys) < len(keys) }

func countAgreeing(keys []sampledKey) (count int) {
	for _, key := range keys {
		if key.agrees {
			count++
		}
	}
	return count
}
