package deploy

import (
	"slices"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/trust"
)

// This file collects the facts from which package trust decides whether code is in doubt. Digests show agreement only
// for the events that both versions have seen, and that are still there. So an agreement does not count if the results
// in question are not among those.

func (v codeVersion) rulingOn(finding deployFinding) trust.Ruling {
	facts := v.earlier.TrustFacts(v.Change, finding.Comparison, v.AcceptedAt != nil)
	facts.HasLostEvidence = finding.hasLostEvidence
	facts.IsChosen = facts.IsChosen || v.WasApplied
	return trust.Decide(facts)
}

// weighEvidence keeps missing evidence from passing for agreement in a finding.
func (v codeVersion) weighEvidence(finding *deployFinding) {
	var lost lostEvidence
	if v.Doubted && !v.Trusted {
		lost = v.findLostEvidence(finding.Versions)
	}
	finding.hasLostEvidence = lost.results > 0
	switch {
	case finding.hasLostEvidence:
		finding.Versions = past.WithoutAgreement(finding.Versions, nil)
	case v.hasUnexplained(finding.Differences):
		finding.Versions = past.WithoutAgreement(finding.Versions, v.earlier.WithSameCode())
	}
	neverDiffered := v.Found.Count() == v.Found.Unproven
	if (neverDiffered || v.isUnvouched()) && v.AcceptedAt == nil {
		finding.Prove()
	}
	if lost.needsPerson && finding.Differences.Count() == 0 {
		finding.Differences.Unproven = lost.results
	}
}

// isUnvouched reports whether nobody has repaired the past with this code, or trusted it. Differences also go away when
// somebody edits a row, or its key has another event, and that does not clear the code.
func (v codeVersion) isUnvouched() bool {
	return !v.WasApplied && !v.Trusted && v.State != change.Repaired
}

// hasUnexplained reports whether some results differ although no digest shows that a deploy has changed them. They are
// those of events that the earlier code has not digested, such as the first refund, which arrived this morning.
func (v codeVersion) hasUnexplained(differences change.Tally) bool {
	isUnproven := func(m change.Member) bool { return m.Unproven }
	return differences.Count() > 0 &&
		(!v.evidence.ShowsChanges() || slices.ContainsFunc(differences.Members, isUnproven))
}

// lostEvidence stands for results that have spoken against some code, and that this version cannot be compared with.
// Their events were erased, or have become older than the compared days.
type lostEvidence struct {
	results int64
	// needsPerson is false if a person has acknowledged the finding that had those results.
	needsPerson bool
}

func (l *lostEvidence) add(results int64, needsPerson bool) {
	l.results = max(l.results, results)
	l.needsPerson = l.needsPerson || (needsPerson && results > 0)
}

// findLostEvidence looks at this version's own finding, and at those of the versions whose bug it may still have.
func (v codeVersion) findLostEvidence(stances []change.Version) (lost lostEvidence) {
	// An agreement "as accepted" shows a difference too, in the members that were not accepted.
	differsFrom := func(earlier past.EarlierVersion) bool {
		return slices.ContainsFunc(stances, func(other change.Version) bool {
			differs := other.Stance == change.Contradicts || other.Stance == change.AgreesAsAccepted
			return other.Number == earlier.Number && differs
		})
	}
	if v.isUnvouched() && (v.AcceptedAt == nil || slices.ContainsFunc(v.Found.Members, v.isUndecided)) {
		var erased int64
		for _, day := range v.comparedDays() {
			erased += day.Result.Erased
		}
		lost.add(erased, true)
	}
	for _, suspect := range v.earlier.Suspects() {
		isUndecidedCopy := !differsFrom(suspect) && v.isUnvouched() && v.AcceptedAt == nil && len(suspect.Accepted) == 0
		if isUndecidedCopy || v.mayKeepMemberOf(suspect) {
			lost.add(v.countOutOfView(suspect), !suspect.Closed)
		}
	}
	// A person has decided against this very code, so at least one result has shown that the two versions differ.
	if overruler, exists := v.earlier.Overruler(); exists && !differsFrom(overruler) && v.isUnvouched() {
		lost.add(1, true)
	}
	return lost
}

// isUndecided reports whether a deploy is shown to have changed a member, which nobody has accepted for this version.
func (v codeVersion) isUndecided(m change.Member) bool {
	return !m.Unproven && !slices.Contains(v.AcceptedMembers, m.Path())
}

// mayKeepMemberOf reports whether this code may still give a suspect's values in a member that has put it in doubt.
//
// For example, Monday's deploy breaks the fee of the only refund, and that customer is erased. Tuesday's deploy rewords
// a mail. Nothing shows that Tuesday's code gives another fee than Monday's. Whoever accepts the wording, or repairs
// the past with it, has decided nothing about the fee.
func (v codeVersion) mayKeepMemberOf(suspect past.EarlierVersion) bool {
	return slices.ContainsFunc(suspect.DoubtedFor.Members, func(m change.Member) bool {
		wasRepaired := v.WasApplied && slices.ContainsFunc(v.Found.Members, func(own change.Member) bool {
			return own.Path() == m.Path()
		})
		hasChanged := v.evidence.AnyValue || slices.Contains(v.changedSince(suspect), digestOf(m))
		return v.isUndecided(m) && !wasRepaired && !v.earlier.IsAcceptedSince(suspect.Number, m) && !hasChanged
	})
}

// countOutOfView estimates how many of an earlier finding's results this version cannot be compared with. The finding
// does not list their events, so each purged event of its days counts, unless all were gone before the finding opened.
func (v codeVersion) countOutOfView(suspect past.EarlierVersion) int64 {
	found := suspect.DoubtedFor
	if found.First == nil || found.Last == nil {
		return 0
	}
	if found.Last.Before(v.From) {
		return found.Count()
	}
	purged := v.countPurged(found)
	if purged == suspect.PurgedAtOpening && !found.First.Before(v.From) {
		return 0
	}
	return purged
}

// countPurged counts the purged events of the compared days over which some differences extend.
func (v codeVersion) countPurged(found change.Tally) (events int64) {
	if found.First == nil || found.Last == nil {
		return 0
	}
	for _, day := range v.comparedDays() {
		if day.To.After(*found.First) && !day.From.After(*found.Last) {
			events += day.Result.Omitted.Purged
		}
	}
	return events
}
