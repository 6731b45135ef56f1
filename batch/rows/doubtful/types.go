package doubtful

import (
	"context"
	"math"
	"slices"

	"reprise.dev/reprise/batch/base/db"
)

// standing is what a sample says of a type that the handler does not list.
type standing int

const (
	harmless standing = iota + 1
	// mayMatter is a new type with which most rows differ, while no key without it can be compared. Or it is a type
	// that all differing rows have, beyond chance, although most rows with it agree.
	mayMatter
	matters
)

// fewestOfSameDay is how many differing rows without a type must share its day to show that the day had another fault.
const fewestOfSameDay = 3

// judgeTypes samples each unlisted type of some histories that has no standing yet.
func (e *Examiner) judgeTypes(ctx context.Context, q db.Querier, histories map[string]*keyHistory) error {
	anchors := map[string]int64{}
	for _, history := range histories {
		for name, own := range history.unlisted {
			if anchor, isKnown := anchors[name]; e.standings[name] == 0 && (!isKnown || own.FirstPosition > anchor) {
				anchors[name] = own.FirstPosition
			}
		}
	}
	for name, anchor := range anchors {
		drawn, err := e.drawSample(ctx, q, name, anchor)
		if err != nil {
			return err
		}
		e.standings[name] = drawn.standingOf(name)
	}
	return nil
}

// typeSample has keys that had events at about the time of an event of an unlisted type.
type typeSample struct {
	keys []sampledKey
	// isNewType says that the archive has at least a day of events before the type's first one in the sample.
	isNewType bool
}

// sampledKey is a key whose row could be compared.
type sampledKey struct {
	unlistedTypes []string
	agrees        bool
	isDecided     bool
	// isOfSameDay says that the key had an event on the day around which the sample was drawn.
	isOfSameDay bool
}

func (s typeSample) standingOf(name string) standing {
	accused := s.keysWith(name)
	witnesses := s.witnessesAgainst(name)
	if !mostDiffer(accused) {
		if haveAllDifferences(accused, witnesses) {
			return mayMatter
		}
		return harmless
	}
	ofSameDay := slices.DeleteFunc(slices.Clone(witnesses), func(key sampledKey) bool { return !key.isOfSameDay })
	dayHadOtherFault := len(ofSameDay) >= fewestOfSameDay && mostDiffer(ofSameDay)
	switch {
	case len(witnesses) == 0 && s.isNewType:
		return mayMatter
	case mostAgree(witnesses) && !dayHadOtherFault:
		return matters
	}
	return harmless
}

func (s typeSample) keysWith(name string) []sampledKey {
	lacksType := func(key sampledKey) bool { return !slices.Contains(key.unlistedTypes, name) }
	return slices.DeleteFunc(slices.Clone(s.keys), lacksType)
}

// witnessesAgainst returns the keys without a type. It leaves out those with another type whose rows all differ,
// because two new types would otherwise excuse each other.
func (s typeSample) witnessesAgainst(name string) []sampledKey {
	isAccused := func(other string) bool { return other == name || countAgreeing(s.keysWith(other)) == 0 }
	return slices.DeleteFunc(slices.Clone(s.keys), func(key sampledKey) bool {
		return slices.ContainsFunc(key.unlistedTypes, isAccused)
	})
}

// haveAllDifferences reports whether only the accused keys differ, and too many of them for chance.
func haveAllDifferences(accused, witnesses []sampledKey) bool {
	const chance = 0.001
	differing := len(accused) - countAgreeing(accused)
	share := float64(len(accused)) / float64(len(accused)+len(witnesses))
	return countAgreeing(witnesses) == len(witnesses) && math.Pow(share, float64(differing)) < chance
}

func mostAgree(keys []sampledKey) bool { return 2*countAgreeing(keys) > len(keys) }

func mostDiffer(keys []sampledKey) bool { return 2*countAgreeing(keys) < len(keys) }

func countAgreeing(keys []sampledKey) (count int) {
	for _, key := range keys {
		if key.agrees {
			count++
		}
	}
	return count
}
