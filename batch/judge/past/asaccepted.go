package past

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/change"
)

// This file compares new code with an earlier version whose changes a person has accepted only in part.
//
// For example, version 1 is trusted. Version 2 rewords a text and breaks a total, and a person accepts only the text.
// Version 3 fixes the total, so its results differ from those of both earlier versions. But its text is the accepted
// one, and everything else is as in version 1. Version 3 therefore agrees with version 2 "as accepted", and is not in
// doubt.

// acceptedInPart finds the partly accepted versions of the code. These versions are not trusted, but a person has
// accepted some of their members.
//
// The function walks back from the given version until it reaches a trusted one. It returns the trusted version, and
// the partly accepted versions on the way, newest first. Both results are empty if the given version has no accepted
// members, or if no trusted version is found.
func (l Lineage) acceptedInPart(number int64) (settled EarlierVersion, accepted []EarlierVersion) {
	at := slices.IndexFunc(l, func(v EarlierVersion) bool { return v.Number == number })
	if at < 0 || len(l[at].Accepted) == 0 {
		return settled, nil
	}
	for _, version := range slices.Backward(l[:at+1]) {
		if version.Settled {
			return version, accepted
		}
		if len(version.Accepted) > 0 {
			accepted = append(accepted, version)
		}
	}
	return settled, nil
}

// NeedsMembers reports whether a comparison with these versions needs a separate digest for each member. Those digests
// are needed if a version is not trusted, but a person has accepted some of its members.
func (l Lineage) NeedsMembers() bool {
	return slices.ContainsFunc(l, func(v EarlierVersion) bool { return !v.Settled && len(v.Accepted) > 0 })
}

// Towards compares the new code's results for a day with the stored digest of an earlier version.
//
// A person may have accepted only some of that version's changes. Results that differ from the digest can then still
// agree "as accepted". Suppose that only the change to "mail.text" was accepted. The new code must then give the same
// "mail.text" as the earlier version. All other members must match the last trusted version.
func (r *Result) Towards(stored StoredDigest, versions Lineage, known []StoredDigest) Likeness {
	likeness := r.Likeness(stored)
	settled, accepted := versions.acceptedInPart(stored.Version)
	if !likeness.Contradicts() || len(accepted) == 0 {
		return likeness
	}
	decided := decidedMembers{compared: map[MemberID]bool{}, enclosing: map[MemberID]bool{}}
	for _, version := range accepted {
		digests, provable := r.memberDigestsOfDay(version, stored, known)
		if !provable {
			return otherInPart
		}
		if !decided.add(version, digests) {
			return likeness
		}
	}
	digests, provable := r.memberDigestsOfDay(settled, stored, known)
	if !provable {
		return otherInPart
	}
	if !decided.explainsShape(digests) {
		return likeness
	}
	for _, id := range digests.differing() {
		if !decided.explains(id, digests) {
			return likeness
		}
	}
	return asAccepted
}

// memberDigests holds two sets of per-member digests for the same events: one from an earlier version of the code, and
// one from the new code.
type memberDigests struct {
	earlier, now map[MemberID]int64
	// shapeDifference is the new code's [Digest.Shape] minus that of the earlier version.
	shapeDifference int64
}

func (d memberDigests) differing() []MemberID {
	ids := unionOf(slices.Collect(maps.Keys(d.earlier)), slices.Collect(maps.Keys(d.now)))
	return slices.DeleteFunc(ids, func(id MemberID) bool { return d.earlier[id] == d.now[id] })
}

// memberDigestsOfDay returns two sets of per-member digests for one day: one from an earlier version, and one from the
// new code. It returns false if the sets cannot be compared. That happens if a set is missing, or if the day's events
// have changed since the earlier set was stored.
func (r *Result) memberDigestsOfDay(version EarlierVersion, day StoredDigest,
	known []StoredDigest,
) (_ memberDigests, provable bool) {
	at := slices.IndexFunc(known, func(stored StoredDigest) bool {
		return stored.Version == version.Number && stored.From.Equal(day.From) && stored.To.Equal(day.To)
	})
	if at < 0 || r.Likeness(known[at]) == OtherEvents {
		return memberDigests{}, false
	}
	now := r.Digest(known[at].Probe)
	digests := memberDigests{earlier: known[at].Members, now: now.Members, shapeDifference: now.Shape - known[at].Shape}
	return digests, digests.earlier != nil && digests.now != nil
}

// decidedMembers tracks which members a person has accepted. In these members, the new code may differ from the last
// trusted version.
type decidedMembers struct {
	// compared has the members in which the new code matches what a person has accepted. If a member was accepted in
	// several versions of the code, only the newest of those versions counts.
	compared map[MemberID]bool
	// enclosing has the JSON objects that contain an accepted member. They may differ too, because changing a member
	// also changes the digest of the object around it.
	enclosing map[MemberID]bool
	// wholeKinds has the kinds of effect whose addition or removal a person has accepted. Their members appear or
	// disappear without having been accepted one by one.
	wholeKinds []string
	// withWholeKinds has the digests of the newest version with such an acceptance.
	withWholeKinds map[MemberID]int64
	// disputed has the members in which the findings of the accepted versions have shown other values.
	disputed []MemberID
}

// add records which members a person has accepted in an earlier version. It reports whether that version and the new
// code have equal digests for those members.
func (d *decidedMembers) add(version EarlierVersion, digests memberDigests) (agrees bool) {
	for _, member := range version.DoubtedFor.Members {
		d.disputed = append(d.disputed, IDOf(member.Kind, member.Name))
	}
	for kind, names := range version.Accepted {
		d.enclosing[IDOf(kind, change.Any)] = true
		for _, name := range names {
			ids := []MemberID{IDOf(kind, name)}
			if name == change.New || name == change.Whole {
				ids = []MemberID{IDOf(kind, change.Whole), IDOf(kind, change.Any)}
				d.wholeKinds = append(d.wholeKinds, kind)
				if d.withWholeKinds == nil {
					d.withWholeKinds = digests.earlier
				}
			}
			for _, id := range ids {
				if !d.compared[id] && digests.earlier[id] != digests.now[id] {
					return false
				}
				d.compared[id] = true
			}
			for outer := name; strings.LastIndexByte(outer, '.') > 0; {
				outer = outer[:strings.LastIndexByte(outer, '.')]
				d.enclosing[IDOf(kind, outer)] = true
			}
		}
	}
	return true
}

// explainsShape reports whether all states and effects that have appeared or disappeared since the last trusted version
// are of accepted kinds. A [Digest.Shape] is the sum of the shapes of all kinds, so the accepted ones can be taken out.
func (d *decidedMembers) explainsShape(settled memberDigests) bool {
	unexplained := settled.shapeDifference
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(d.wholeKinds))) {
		shape := IDOf(kind, change.Whole)
		unexplained -= settled.now[shape] - settled.earlier[shape]
	}
	return unexplained == 0
}

// explains reports whether an acceptance allows a member to differ from the last trusted version. The member must be
// accepted itself, or contain an accepted member.
//
// A member's id does not reveal its kind. So a member counts as one of an added or removed kind only if it came or went
// in the same version, and no finding has named it as a difference of its own.
func (d *decidedMembers) explains(id MemberID, settled memberDigests) bool {
	_, wasGiven := settled.earlier[id]
	_, isGiven := settled.now[id]
	movedWithKind := wasGiven != isGiven && d.withWholeKinds != nil && d.withWholeKinds[id] == settled.now[id]
	return d.compared[id] || d.enclosing[id] || (movedWithKind && !slices.Contains(d.disputed, id))
}
