package past

import (
	"maps"
	"math"
	"slices"
)

// Evidence records which members a deploy has changed in one day's results. It comes from comparing the new code's
// digests with those of the versions in [Lineage.Recent], and is used to decide whether the deploy caused a difference.
// It is stored, because the digests of those versions are eventually deleted.
type Evidence struct {
	// UpTo is the last position that all recent versions have digested.
	UpTo int64
	// Void says that the digests prove nothing, because the day's events changed after the earlier code's digest was
	// computed.
	Void bool `json:",omitempty"`

	Changed []MemberID `json:",omitempty"`
	// Given has the members that occur in the earlier code's results for the day.
	Given []MemberID `json:",omitempty"`
	// ChangedSince maps each earlier version of the code to the members that have changed since that version. The map
	// is filled only if the new code is compared with several versions.
	ChangedSince map[int64][]MemberID `json:",omitempty"`
	// AnyValue and AnyPresence are used when two digests differ, and one of them has no per-member hashes to show
	// where. AnyValue says that at least one result has changed. AnyPresence says that a state or an effect has
	// appeared or disappeared.
	AnyValue    bool `json:",omitempty"`
	AnyPresence bool `json:",omitempty"`
	// Unchanged says that the day has results, and that the new code gives exactly the same results as every recent
	// version.
	Unchanged bool `json:",omitempty"`
}

// DigestedUpTo returns the last position of a day that all the given versions have digested. The argument known has the
// stored digests of that day.
func DigestedUpTo(recent Lineage, known []StoredDigest) int64 {
	upTo := int64(math.MaxInt64)
	for _, version := range recent {
		at := slices.IndexFunc(known, func(stored StoredDigest) bool { return stored.Version == version.Number })
		if at < 0 {
			return math.MinInt64
		}
		upTo = min(upTo, known[at].UpTo)
	}
	if len(recent) == 0 {
		return math.MinInt64
	}
	return upTo
}

// Evidence finds out which members the deploy has changed in one day's results. It compares the new code's digests in r
// with those that the recent versions of the code have stored. The argument known has the stored digests of that day.
func (r *Result) Evidence(recent Lineage, known []StoredDigest) Evidence {
	evidence := Evidence{UpTo: DigestedUpTo(recent, known)}
	evidence.Unchanged = evidence.UpTo != math.MinInt64
	for _, stored := range known {
		if !slices.ContainsFunc(recent, func(v EarlierVersion) bool { return v.Number == stored.Version }) {
			continue
		}
		likeness := r.Likeness(stored)
		now := r.Digest(stored.Probe)
		evidence.Unchanged = evidence.Unchanged && likeness == Equal
		ofVersion := Evidence{Void: likeness == OtherEvents, Given: slices.Collect(maps.Keys(stored.Members))}
		switch {
		case !likeness.Contradicts():
		case stored.Members == nil || now.Members == nil:
			ofVersion.AnyValue = true
			ofVersion.AnyPresence = likeness == OtherShape
		default:
			ofVersion.Changed = memberDigests{earlier: stored.Members, now: now.Members}.differing()
			if len(recent) > 1 {
				ofVersion.ChangedSince = map[int64][]MemberID{stored.Version: ofVersion.Changed}
			}
		}
		evidence = evidence.With(ofVersion)
	}
	return evidence
}

// ForRows returns the evidence by which wrong rows of digested events are judged.
//
// Those events were there before the first undecided deploy, so their rows are the work of the version before it,
// unless an apply has rewritten them. If a fix gives that version's values again, such a row was edited by hand.
func (e Evidence) ForRows(recent Lineage) Evidence {
	if len(recent) > 1 && !slices.ContainsFunc(recent, func(v EarlierVersion) bool { return v.mayHaveRewritten }) {
		e.Changed = e.ChangedSince[recent[0].Number]
	}
	return e
}

// With returns all that this evidence or another shows, such as that of another day.
func (e Evidence) With(other Evidence) Evidence {
	changedSince := map[int64][]MemberID{}
	maps.Copy(changedSince, e.ChangedSince)
	for version, members := range other.ChangedSince {
		changedSince[version] = unionOf(changedSince[version], members)
	}
	return Evidence{
		UpTo: e.UpTo, Void: e.Void || other.Void, Unchanged: e.Unchanged || other.Unchanged,
		Changed: unionOf(e.Changed, other.Changed), Given: unionOf(e.Given, other.Given), ChangedSince: changedSince,
		AnyValue: e.AnyValue || other.AnyValue, AnyPresence: e.AnyPresence || other.AnyPresence,
	}
}

func unionOf(some, others []MemberID) []MemberID {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(some, others))))
}

// ShowsChanges reports whether the digests show that any result has changed.
func (e Evidence) ShowsChanges() bool { return e.AnyValue || len(e.Changed) > 0 }

// Shows reports whether the new code changed the given member, according to the digests. Set ofPresence to ask whether
// a state or an effect has appeared or disappeared.
//
// Some digests have no per-member hashes. They show that something changed, but not which member. If a state or an
// effect has appeared or disappeared, Shows then returns true for every member. If only values have changed, it does so
// only when ofPresence is false.
func (e Evidence) Shows(id MemberID, ofPresence bool) bool {
	if e.AnyPresence || (e.AnyValue && !ofPresence) {
		return true
	}
	return slices.Contains(e.Changed, id)
}

// Clears reports whether the digests prove that the deploy left a member unchanged. The earlier code must have produced
// the member, and the new code must give the same values for it. If ofPresence is true, Clears compares only whether
// the row or effect exists.
func (e Evidence) Clears(id MemberID, ofPresence bool) bool {
	wasGiven := slices.Contains(e.Given, id) || (e.Unchanged && len(e.Given) == 0)
	return wasGiven && !e.Void && !e.Shows(id, ofPresence)
}
