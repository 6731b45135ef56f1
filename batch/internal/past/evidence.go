package past

import (
	"maps"
	"math"
	"slices"
)

// Evidence says in which members a new version of the code gives other results for a day than the recent versions. It
// answers who caused a difference, and is stored, because the digests of those versions are removed in time.
type Evidence struct {
	// UpTo is the last position of which all recent versions have left a digest.
	UpTo int64
	// Void: the events have changed since one of these digests, which then proves nothing.
	Void bool `json:",omitempty"`

	Changed []MemberID `json:",omitempty"`
	Given   []MemberID `json:",omitempty"` // the members that the recent versions gave at all
	// ChangedSince has the changed members for each recent version, if there are several.
	ChangedSince map[int64][]MemberID `json:",omitempty"`
	// A digest without members shows only that some value changed, or also which results there are.
	AnyValue    bool `json:",omitempty"`
	AnyPresence bool `json:",omitempty"`
	// Unchanged: the recent versions gave results, and just the same ones.
	Unchanged bool `json:",omitempty"`
}

// DigestedUpTo returns the last position of a day of which all the versions have a digest. known are that day's.
func DigestedUpTo(recent Lineage, known []Known) int64 {
	upTo := int64(math.MaxInt64)
	for _, version := range recent {
		at := slices.IndexFunc(known, func(k Known) bool { return k.Version == version.Number })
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

// Evidence compares the result with the digests that the recent versions have of one day.
func (r *Result) Evidence(recent Lineage, known []Known) Evidence {
	e := Evidence{UpTo: DigestedUpTo(recent, known), ChangedSince: map[int64][]MemberID{}}
	changed, given := map[MemberID]bool{}, map[MemberID]bool{}
	allEqual := e.UpTo != math.MinInt64
	for _, k := range known {
		if !slices.ContainsFunc(recent, func(v EarlierVersion) bool { return v.Number == k.Version }) {
			continue
		}
		likeness, now := r.Likeness(k), r.Digest(k.Probe)
		allEqual = allEqual && likeness == Equal
		e.Void = e.Void || likeness == OtherEvents
		for id := range k.Members {
			given[id] = true
		}
		switch {
		case !likeness.Contradicts():
		case k.Members == nil || now.Members == nil:
			e.AnyValue = true
			e.AnyPresence = e.AnyPresence || likeness == OtherShape
		default:
			differing := memberDigests{earlier: k.Members, now: now.Members}.differing()
			for _, id := range differing {
				changed[id] = true
			}
			if len(recent) > 1 {
				e.ChangedSince[k.Version] = differing
			}
		}
	}
	e.Changed = slices.Sorted(maps.Keys(changed))
	e.Given = slices.Sorted(maps.Keys(given))
	e.Unchanged = allEqual
	return e
}

// Shows reports whether the digests show that the new version changed a member. ofPresence: the member stands for
// whether a result is there at all.
func (e Evidence) Shows(id MemberID, ofPresence bool) bool {
	if e.AnyPresence || (e.AnyValue && !ofPresence) {
		return true
	}
	return slices.Contains(e.Changed, id)
}

// Clears reports whether the digests show that the recent versions gave a member, and the new one gives the same.
func (e Evidence) Clears(id MemberID, ofPresence bool) bool {
	wasGiven := slices.Contains(e.Given, id) || (e.Unchanged && len(e.Given) == 0)
	return wasGiven && !e.Void && !e.Shows(id, ofPresence)
}
