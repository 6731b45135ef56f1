package past

import (
	"slices"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/trust"
)

// This file says what the doubt about earlier versions means for new code.

// TrustFacts returns the facts about new code that follow from its comparison with the past.
func (l Lineage) TrustFacts(code change.Change, c change.Comparison, isAccepted bool) trust.Facts {
	return trust.Facts{
		IsVouchedFor: code.Trusted, ReadsChangedData: code.DataChanged, IsChosen: isAccepted,
		IsBacked: c.Backed(), IsOverruled: c.Overruled(), KeepsDoubtedResults: l.passesOnDoubt(c),
		HasUndecidedResults: c.Differences.Acceptable() > 0 || (!isAccepted && c.Differences.Count() > 0),
	}
}

// passesOnDoubt reports whether new code is in doubt because an earlier version is in doubt.
//
// For example, Monday's deploy breaks the total, and a person acknowledges the finding. That closes the finding, but
// Monday's code stays in doubt. Tuesday's deploy only rewords a mail. Tuesday's code still has the broken total, so it
// is in doubt too.
//
// The baseline is the last version without an open finding. If the baseline is in doubt, the new code inherits the
// doubt in two cases: it changes none of the baseline's results, or c still shows differences from before the new code.
func (l Lineage) passesOnDoubt(c change.Comparison) bool {
	if len(l) == 0 {
		return false
	}
	baseline := l.Recent()[0]
	contradictsBaseline := slices.ContainsFunc(c.Versions, func(other change.Version) bool {
		return other.Number == baseline.Number && other.Stance == change.Contradicts
	})
	return baseline.Closed && !baseline.Settled && (!contradictsBaseline || c.Omitted.Earlier > 0)
}

// Suspects returns the versions in doubt whose bug the new code may still have. Those are the versions since the last
// one that was not in doubt, unless the new code is a rollback to trusted code. If the very same code has been in doubt
// before, its suspects of that time count again, unless a person has decided for some version since.
func (l Lineage) Suspects() (suspects Lineage) {
	isRollback := slices.ContainsFunc(l, EarlierVersion.isTrustedAsCompared)
	mayBeKept := !isRollback
	wasLeftBehind := false
	for _, earlier := range slices.Backward(l) {
		switch {
		case earlier.Settled && earlier.Chosen:
			return suspects
		case !earlier.isDoubted:
			// A fix has left the bug behind, even if its finding is still open for what the bug has done.
			wasLeftBehind = true
			mayBeKept = false
		case earlier.hasComparedCode && (!wasLeftBehind || !isRollback):
			// The same code was in doubt here. That no longer counts if a trusted version has followed, and this code
			// has also been trusted at some time.
			mayBeKept = true
		}
		if mayBeKept && earlier.DoubtedFor.Count() > 0 {
			suspects = append(suspects, earlier)
		}
	}
	return suspects
}

func (v EarlierVersion) isTrustedAsCompared() bool { return v.Settled && v.hasComparedCode }

// IsAcceptedSince reports whether a person has accepted a member for the version with the given number, or a later one.
func (l Lineage) IsAcceptedSince(number int64, m change.Member) bool {
	return slices.ContainsFunc(l, func(earlier EarlierVersion) bool {
		return earlier.Number >= number && slices.Contains(earlier.Accepted[m.Kind], m.Name)
	})
}

// WithSameCode returns the numbers of the versions that had the very code which is being compared.
func (l Lineage) WithSameCode() (numbers []int64) {
	for _, earlier := range l {
		if earlier.hasComparedCode {
			numbers = append(numbers, earlier.Number)
		}
	}
	return numbers
}

// Overruler returns the last version that a person has chosen against the very code which is being compared. There is
// none if that code has been trusted again since.
func (l Lineage) Overruler() (overruler EarlierVersion, exists bool) {
	sameCode := l.WithSameCode()
	hasSameCode := func(number int64) bool { return slices.Contains(sameCode, number) }
	for _, earlier := range slices.Backward(l) {
		if earlier.isTrustedAsCompared() {
			break
		}
		if earlier.Chosen && !earlier.hasComparedCode && slices.ContainsFunc(earlier.contradicted, hasSameCode) {
			return earlier, true
		}
	}
	return overruler, false
}

// WithLatestDoubt returns the versions that "reprise verify" reports. If the latest version is in doubt, and the
// verified code gives the same results, no earlier version counts as backing that code.
func (l Lineage) WithLatestDoubt(c change.Comparison) []change.Version {
	if !c.Backed() {
		return c.Versions
	}
	latest := l[len(l)-1]
	agreesWithLatest := c.Versions[len(c.Versions)-1].Stance == change.Agrees
	if agreesWithLatest && latest.isDoubted && latest.isCompared {
		return WithoutAgreement(c.Versions, nil)
	}
	return c.Versions
}

// WithoutAgreement changes the stance of each version that backs the new code to unknown, except for the versions with
// the given numbers. It is for code that may be wrong in results which those versions have no digests of. Their
// agreement in other results says nothing about that.
func WithoutAgreement(stances []change.Version, except []int64) []change.Version {
	stances = slices.Clone(stances)
	for i, stance := range stances {
		backs := change.Comparison{Versions: []change.Version{stance}}.Backed()
		if backs && !slices.Contains(except, stance.Number) {
			stances[i].Stance = change.Unknown
		}
	}
	return stances
}
