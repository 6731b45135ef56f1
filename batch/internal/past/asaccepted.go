package past

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/change"
)

// This file compares new code with an earlier version whose changes a person has accepted only in part.
//
// For example, version 1 is trusted. Version 2 rewords a text and breaks a total, and a person accepts only the text.
// Version 3 fixes the total, so its results differ from those of both earlier versions. But its text is the accepted
// one, and everything else is as in version 1. Version 3 therefore agrees with version 2 "as accepted", and is not in
// doubt.

// acceptedInPart walks back from the given version of the code to the last trusted version. The first result is that
// trusted version. The second lists each untrusted version on the way for which a person has accepted some members,
// starting with the given version. Both results are empty if the given version has no accepted members, or if no
// trusted version is found.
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

// NeedsMembers reports whether a comparison with these versions needs a digest of each member. It does if a person has
// accepted some members of a version that is not trusted as a whole.
func (l Lineage) NeedsMembers() bool {
	return slices.ContainsFunc(l, func(v EarlierVersion) bool { return !v.Settled && len(v.Accepted) > 0 })
}

// Towards compares the new code's results for a day with the stored digest of an earlier version.
//
// If the two differ, they may still agree "as accepted". For example, suppose that a person has accepted only
// "mail.text" of the earlier version. The new code must then match that version in "mail.text", and the last trusted
// version in all other members.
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
	for _, id := range digests.differing() {
		if !decided.explains(id, digests) {
			return likeness
		}
	}
	return asAccepted
}

// memberDigests holds two sets of per-member digests for the same events: one from an earlier version of the code, and
// one from the new code.
type memberDigests struct{ earlier, now map[MemberID]int64 }

func (d memberDigests) differing() []MemberID {
	ids := slices.AppendSeq(slices.Collect(maps.Keys(d.earlier)), maps.Keys(d.now))
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id MemberID) bool { return d.earlier[id] == d.now[id] })
}

// memberDigestsOfDay returns one day's per-member digests, both from an earlier version and from the new code. The
// result provable is false if they cannot be compared: one side has no such digests, or the day's events have changed
// since the earlier digests were stored.
func (r *Result) memberDigestsOfDay(version EarlierVersion, day StoredDigest,
	known []StoredDigest,
) (_ memberDigests, provable bool) {
	at := slices.IndexFunc(known, func(stored StoredDigest) bool {
		return stored.Version == version.Number && stored.From.Equal(day.From) && stored.To.Equal(day.To)
	})
	if at < 0 || r.Likeness(known[at]) == OtherEvents {
		return memberDigests{}, false
	}
	digests := memberDigests{earlier: known[at].Members, now: r.Digest(known[at].Probe).Members}
	return digests, digests.earlier != nil && digests.now != nil
}

// decidedMembers are the members in which the compared code may differ from the last trusted version.
type decidedMembers struct {
	// compared has the accepted members for which the new code gives the accepted values. If a member was accepted in
	// several versions of the code, only the newest of those versions counts.
	compared map[MemberID]bool
	// enclosing has the JSON objects that contain an accepted member. They may differ too, because changing a member
	// also changes the digest of the object around it.
	enclosing map[MemberID]bool
	// changesKinds says that a person has accepted the addition or removal of a whole kind of effect. Members may then
	// appear or disappear without having been accepted one by one.
	changesKinds bool
}

// add records the accepted members of an earlier version. It reports whether the new code has the same digests for
// those members as that version.
func (d *decidedMembers) add(version EarlierVersion, digests memberDigests) (agrees bool) {
	for kind, names := range version.Accepted {
		d.enclosing[IDOf(kind, change.Any)] = true
		for _, name := range names {
			ids := []MemberID{IDOf(kind, name)}
			if name == change.New || name == change.Whole {
				ids = []MemberID{IDOf(kind, change.Whole), IDOf(kind, change.Any)}
				d.changesKinds = true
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

// explains reports whether a member may differ from the last trusted version. It may if it was accepted, or contains an
// accepted member. Once a whole kind was accepted, any member may also appear or disappear, because a member's id does
// not tell which kind it belongs to.
func (d *decidedMembers) explains(id MemberID, settled memberDigests) bool {
	_, wasGiven := settled.earlier[id]
	_, isGiven := settled.now[id]
	return d.compared[id] || d.enclosing[id] || (d.changesKinds && wasGiven != isGiven)
}
