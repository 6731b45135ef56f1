package deploy

import (
	"slices"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/internal/past"
)

// This file decides whether code is in doubt. Digests show agreement only for the events that both versions have seen,
// and that are still there. So an agreement does not count if the results in question are not among those.

// isDoubted reports whether this code is in doubt, which means that a repair with it might spread a bug. The doubt ends
// if a trusted version gives the same results, or if a person accepts the code, trusts it or repairs the past with it.
// Acknowledging the finding is not enough.
func (v codeVersion) isDoubted(finding deployFinding) bool {
	switch {
	case v.Trusted || finding.Backed():
		return false
	case finding.hasLostEvidence, v.earlier.PassesOnDoubt(finding.Comparison):
		return true
	case v.AcceptedAt != nil:
		return finding.Differences.Acceptable() > 0
	case finding.Differences.Count() > 0:
		return true
	}
	return !v.WasApplied && finding.Overruled()
}

// weighEvidence keeps missing evidence from passing for agreement in a finding.
func (v codeVersion) weighEvidence(finding *deployFinding) {
	// Differences also go away when somebody edits a row, or its key has another event. That does not clear the code.
	isUnvouched := !v.WasApplied && !v.Trusted && v.State != change.Repaired
	var lost lostEvidence
	if isUnvouched && v.Doubted {
		lost = v.findLostEvidence(finding.Versions)
	}
	finding.hasLostEvidence = lost.events > 0
	if finding.hasLostEvidence || v.hasUnexplained(finding.Differences) {
		finding.Versions = v.earlier.WithoutAgreement(finding.Versions)
	}
	neverDiffered := v.Found.Count() == v.Found.Unproven
	if (neverDiffered || isUnvouched) && v.AcceptedAt == nil {
		finding.Prove()
	}
	if lost.isOfOpenFinding && finding.Differences.Count() == 0 {
		finding.Differences.Unproven = lost.events
	}
}

// hasUnexplained reports whether some results differ although no digest shows that a deploy has changed them. They are
// those of events that the earlier code has not digested, such as the first refund, which arrived this morning.
func (v codeVersion) hasUnexplained(differences change.Tally) bool {
	showsChanges := v.anyEvidence(func(e past.Evidence) bool { return e.AnyValue || len(e.Changed) > 0 })
	isUnproven := func(m change.Member) bool { return m.Unproven }
	return differences.Count() > 0 && (!showsChanges || slices.ContainsFunc(differences.Members, isUnproven))
}

// lostEvidence stands for results that have put some code in doubt, and that this version cannot be compared with.
// Their events were erased, or have become older than the compared days.
type lostEvidence struct {
	events int64
	// isOfOpenFinding says that nobody has acknowledged the finding that had those results.
	isOfOpenFinding bool
}

// findLostEvidence looks at this version's own finding, and at those of the versions whose bug it may still have.
//
// For example, Monday's deploy breaks the fee of the only refund, and that customer is erased. Tuesday's deploy rewords
// a mail. Nothing differs in the fee any more, but nothing shows that Tuesday's code gives another fee than Monday's.
func (v codeVersion) findLostEvidence(stances []change.Version) (lost lostEvidence) {
	isUndecided := func(m change.Member) bool { return !m.Unproven && !slices.Contains(v.AcceptedMembers, m.Path()) }
	if v.OpenedAt != nil && (v.AcceptedAt == nil || slices.ContainsFunc(v.Found.Members, isUndecided)) {
		lost.events = v.countPurged(func(day storedDay) bool { return day.Result.Differed })
		lost.isOfOpenFinding = lost.events > 0
	}
	for _, suspect := range v.earlier.Suspects() {
		found := suspect.DoubtedFor
		mayBeKept := func(m change.Member) bool {
			return isUndecided(m) && !v.earlier.IsAcceptedSince(suspect.Number, m) && !v.hasChangedSince(suspect, m)
		}
		isShownOther := slices.ContainsFunc(stances, func(other change.Version) bool {
			return other.Number == suspect.Number && other.Stance == change.Contradicts
		})
		mayBeTheSame := !isShownOther && v.AcceptedAt == nil && len(suspect.Accepted) == 0
		if found.First == nil || !(mayBeTheSame || slices.ContainsFunc(found.Members, mayBeKept)) {
			continue
		}
		events := v.countPurged(func(day storedDay) bool {
			return day.To.After(*found.First) && !day.From.After(*found.Last)
		})
		if found.Last.Before(v.From) {
			events = found.Count()
		}
		lost.events = max(lost.events, events)
		lost.isOfOpenFinding = lost.isOfOpenFinding || (events > 0 && !suspect.Closed)
	}
	return lost
}

// countPurged counts the events that have lost their payloads on some of the compared days.
func (v codeVersion) countPurged(isCounted func(storedDay) bool) (events int64) {
	for _, day := range v.comparedDays() {
		if isCounted(day) {
			events += day.Result.Omitted.Purged
		}
	}
	return events
}

// hasChangedSince reports whether the digests show that this code gives other values for a member than an earlier
// version. The oldest recent version stands for those before it.
func (v codeVersion) hasChangedSince(earlier past.EarlierVersion, m change.Member) bool {
	recent := v.earlier.Recent()
	return v.anyEvidence(func(e past.Evidence) bool {
		changed := e.Changed
		if len(recent) > 1 {
			changed = e.ChangedSince[max(earlier.Number, recent[0].Number)]
		}
		return e.AnyValue || slices.Contains(changed, digestOf(m))
	})
}
