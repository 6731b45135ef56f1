package past

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/change"
)

// This file compares new code with a version of which a person has accepted only some members.
//
// For example, one deploy rewords a text and breaks a total. A person accepts the text, and deploys a fix of the total.
// The fixed code contradicts each earlier version, and yet all of its results are vouched for: its text is that of the
// accepted version, and everything else is as in the last trusted version. It therefore agrees with the accepted
// version "as accepted", and is not in doubt.

// acceptedInPart goes back from the given version of the code to the last trusted one, and returns that. It also
// returns the versions in between of which a person has accepted members, newest first. The list is empty if nothing of
// the given version was accepted.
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

// Towards says how the result relates to an earlier version's digest of a day, and takes acceptances into account. If
// only "mail.text" of that version was accepted, the text must equal that version's, and all other members must equal
// the last trusted version's.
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

// memberDigests are the digests of the same events by an earlier version and by the compared code.
type memberDigests struct{ earlier, now map[MemberID]int64 }

func (d memberDigests) differing() []MemberID {
	ids := slices.AppendSeq(slices.Collect(maps.Keys(d.earlier)), maps.Keys(d.now))
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id MemberID) bool { return d.earlier[id] == d.now[id] })
}

// memberDigestsOfDay returns the digests that an earlier version and the compared code have of one day's members. They
// prove nothing if one is missing, or if the day's events have changed in between.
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
	// compared has the accepted members that were found equal. A member that was accepted several times is compared
	// only with its newest acceptance.
	compared map[MemberID]bool
	// enclosing has the objects that contain an accepted member, because their digests change with it.
	enclosing map[MemberID]bool
	// changesKinds says that a new or a dropped kind of effect was accepted, which covers all its members.
	changesKinds bool
}

// add notes the accepted members of a version, and reports whether the compared code gives the same for them.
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

// explains reports whether a member may differ from the last trusted version, because it was accepted, contains an
// accepted member, or belongs to an accepted kind.
func (d *decidedMembers) explains(id MemberID, settled memberDigests) bool {
	_, wasGiven := settled.earlier[id]
	_, isGiven := settled.now[id]
	return d.compared[id] || d.enclosing[id] || (d.changesKinds && wasGiven != isGiven)
}
