package past

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/change"
)

// One deploy rewords a text and breaks a total. A person accepts the text, and deploys a fix of the total. That code
// contradicts each earlier version, and yet people stand behind all of its results: the text is that of the accepted
// version, and everything else is that of the last settled one. It agrees with the version as it was accepted.

// acceptedInPart returns the last settled version before one that was accepted in part, and the accepted versions from
// there up to that one, newest first. For any other version the list is empty.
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

// NeedsMembers reports whether [Result.Towards] needs digests by member for these versions.
func (l Lineage) NeedsMembers() bool {
	return slices.ContainsFunc(l, func(v EarlierVersion) bool { return !v.Settled && len(v.Accepted) > 0 })
}

// Towards is [Result.Likeness], but takes a version that was accepted in part as it was accepted. known has the digests
// of the other versions.
func (r *Result) Towards(k Known, versions Lineage, known []Known) Likeness {
	likeness := r.Likeness(k)
	settled, accepted := versions.acceptedInPart(k.Version)
	if !likeness.Contradicts() || len(accepted) == 0 {
		return likeness
	}
	decided := decidedMembers{compared: map[MemberID]bool{}, enclosing: map[MemberID]bool{}}
	for _, version := range accepted {
		digests, provable := r.membersBeside(version, k, known)
		if !provable {
			return otherInPart
		}
		if !decided.add(version, digests) {
			return likeness
		}
	}
	digests, provable := r.membersBeside(settled, k, known)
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

// membersBeside returns the digests that a version has of the day of another digest, if they prove anything.
func (r *Result) membersBeside(version EarlierVersion, day Known, known []Known) (_ memberDigests, provable bool) {
	at := slices.IndexFunc(known, func(k Known) bool {
		return k.Version == version.Number && k.From.Equal(day.From) && k.To.Equal(day.To)
	})
	if at < 0 || r.Likeness(known[at]) == OtherEvents {
		return memberDigests{}, false
	}
	digests := memberDigests{earlier: known[at].Members, now: r.Digest(known[at].Probe).Members}
	return digests, digests.earlier != nil && digests.now != nil
}

// decidedMembers are the members in which the compared code may differ from the last settled version.
type decidedMembers struct {
	compared     map[MemberID]bool // accepted, and found equal to the version that was accepted last
	enclosing    map[MemberID]bool // their digests change with that of an accepted member
	changesKinds bool              // a kind of effect is new or gone, and all of its members with it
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

// explains reports whether the acceptances account for a member that differs from the last settled version.
func (d *decidedMembers) explains(id MemberID, settled memberDigests) bool {
	_, wasGiven := settled.earlier[id]
	_, isGiven := settled.now[id]
	return d.compared[id] || d.enclosing[id] || (d.changesKinds && wasGiven != isGiven)
}
