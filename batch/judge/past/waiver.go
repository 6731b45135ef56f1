package past

import (
	"slices"

	"reprise.dev/reprise/batch/record/change"
)

// RowList names state rows that differ. Each row is named by the position of the event that should have written it,
// because its key may be personal data.
//
// Effects need no such list. What was sent stays as it is, but anybody can edit a row after a finding has reported it.
type RowList []int64

// mostListedRows limits a [RowList], because every pass reads the stored lists. Beyond it a deploy tells acknowledged
// rows from newly spoiled ones only by their number and sums. A new check of the day shows every difference.
const mostListedRows = 200

// add keeps the list sorted. Beyond the limit it drops the highest positions, so that the result does not depend on the
// sequence in which the rows were found.
func (l *RowList) add(rows ...int64) {
	for _, row := range rows {
		at, isListed := slices.BinarySearch(*l, row)
		if !isListed && at < mostListedRows {
			*l = slices.Insert(*l, at, row)
			*l = (*l)[:min(len(*l), mostListedRows)]
		}
	}
}

// Waiver describes differences of one day that need not be reported again. A stored waiver has those that people have
// acknowledged in the findings of earlier deploys.
type Waiver struct {
	// Waived is the number of those differences.
	Waived int64 `json:",omitempty"`
	// WaivedMembers has the count and the sum of each member in those differences.
	WaivedMembers []change.Member `json:",omitempty"`
	// WaivedRows has the state rows among those differences.
	WaivedRows RowList `json:",omitempty"`
}

// Within returns the part of the waiver that still applies to the differences found now.
func (w Waiver) Within(found Causes) Waiver {
	isOtherMember := func(m change.Member) bool { return !w.hasMember(m) }
	isMended := func(row int64) bool { return w.listsAllRows() && !slices.Contains(found.EarlierRows, row) }
	standing := min(w.Waived, found.Earlier.Count()-w.CountOthers(found))
	if standing <= 0 {
		return Waiver{}
	}
	return Waiver{
		Waived:        standing,
		WaivedMembers: slices.DeleteFunc(slices.Clone(found.Earlier.Members), isOtherMember),
		WaivedRows:    slices.DeleteFunc(slices.Clone(w.WaivedRows), isMended),
	}
}

// CountOthers counts the differences in [Causes.Earlier] whose rows, members or sums show that the waiver lacks them.
//
// The total number alone cannot show that. Suppose that two wrong totals were acknowledged, both are mended, and
// somebody then spoils a third. The day has fewer differences than before, but nobody has acknowledged this one.
func (w Waiver) CountOthers(found Causes) (others int64) {
	othersByKind := map[string]int64{stateKind: int64(len(w.OtherRows(found)))}
	for _, member := range found.Earlier.Members {
		// Missing effects have no values, so only their number is compared.
		if member.Name != change.New && !w.hasMember(member) {
			// One row or effect can differ in several members, and still counts once.
			othersByKind[member.Kind] = max(othersByKind[member.Kind], member.Count)
		}
	}
	for _, count := range othersByKind {
		others += count
	}
	return others
}

// OtherRows returns the rows in [Causes.EarlierRows] that the waiver lacks. It returns none if the waiver does not
// list all of its rows.
func (w Waiver) OtherRows(found Causes) RowList {
	if !w.listsAllRows() {
		return nil
	}
	isWaived := func(row int64) bool { return slices.Contains(w.WaivedRows, row) }
	return slices.DeleteFunc(slices.Clone(found.EarlierRows), isWaived)
}

// stateKind stands for the state where the kind of an effect is expected.
const stateKind = ""

// listsAllRows reports false if the waiver has too many rows to list, or was stored by a release that listed none.
func (w Waiver) listsAllRows() bool {
	hasColumns := slices.ContainsFunc(w.WaivedMembers, func(m change.Member) bool { return m.Kind == stateKind })
	lacksList := hasColumns && len(w.WaivedRows) == 0
	return !lacksList && len(w.WaivedRows) < mostListedRows
}

// hasMember reports whether a member's differences are as they were waived, or have become fewer.
func (w Waiver) hasMember(found change.Member) bool {
	// A member occurs several times if several deploys in a row were acknowledged.
	var waived change.Tally
	for _, member := range w.WaivedMembers {
		waived.Sum(member)
	}
	return slices.ContainsFunc(waived.Members, func(before change.Member) bool {
		isSameMember := found.Kind == before.Kind && found.Name == before.Name
		isUnchanged := found.Count == before.Count && found.Recorded == before.Recorded
		return isSameMember && (isUnchanged || found.Count < before.Count)
	})
}
