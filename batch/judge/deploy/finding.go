package deploy

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
)

// deployFinding adds up the daily comparisons of one version of the code.
type deployFinding struct {
	change.Comparison
	unsettled int64
	// begins and ends hold the start and end times of the days that the deploy may have affected.
	begins, ends []time.Time
	// hasLostEvidence says that results which have put the code in doubt cannot be compared any more.
	hasLostEvidence bool
}

// comparedDays returns the days that have been compared. It skips days that were stored under another time zone,
// because they overlap the present ones.
func (v codeVersion) comparedDays() []storedDay {
	return slices.DeleteFunc(slices.Clone(v.days), func(day storedDay) bool {
		from, _ := schedule.DayOf(day.From, v.zone).Window()
		return day.ComparedAt == nil || !from.Equal(day.From)
	})
}

func (v codeVersion) sumUpDays() (finding deployFinding) {
	var against []map[int64]past.Likeness
	blamesMissing := v.mayHaveChangedPresence()
	for _, day := range v.comparedDays() {
		finding.Events += day.Result.Events
		finding.Omitted.Add(day.Result.Omitted)
		against = append(against, day.Result.Against)
		// A result without Evidence is in an obsolete format, so its differences are not counted. If the finding is
		// open, such a day is compared again.
		if day.Result.Evidence == nil {
			continue
		}
		ofDeploy, earlier := day.Result.splitByCause(blamesMissing)
		finding.Differences.Add(ofDeploy)
		finding.Omitted.Earlier += earlier.Count()
		if day.Result.Differed {
			finding.unsettled += day.Result.Unsettled
		}
		if v.mayHaveChanged(day) || day.Result.Differed {
			finding.begins = append(finding.begins, day.From)
			finding.ends = append(finding.ends, day.To)
		}
	}
	finding.Differences.Members = v.acceptableMembers(finding.Differences.Members)
	finding.Versions = v.earlier.Stances(against)
	v.weighEvidence(&finding)
	isHarmless := finding.Differences.Count() == 0 && v.OpenedAt == nil
	if isHarmless || finding.Differences.Acceptable() > 0 {
		v.addChangedColumns(&finding.Differences)
	}
	return finding
}

// splitByCause divides a day's differences into two groups: those that the deploy caused, and older ones. The day's
// check has to report the older ones.
//
// The earlier code may have digested only some of the events. If any other event lacks a row or an effect, it is
// unknown whether the earlier code wanted that result too. If blamesMissing is true, such a difference is blamed on the
// deploy. Otherwise it counts as an older one.
func (r dayResult) splitByCause(blamesMissing bool) (ofDeploy, earlier change.Tally) {
	ofDeploy.Add(r.Deploy)
	earlier.Add(r.Earlier)
	if blamesMissing {
		ofDeploy.Add(r.UndigestedMissing)
	} else {
		earlier.Add(r.UndigestedMissing)
	}
	return ofDeploy, earlier
}

// mayHaveChangedPresence reports whether missing rows and effects with an unknown cause belong in the deploy's finding.
//
// A mail may be missing because it was lost, or because only the new code wants it. If the old code has no digest for
// the mail's event, the cause is unknown. The digests of other events then decide. If they show that the old and the
// new code produce the same rows and kinds of effect, the missing results are left for the checks to report. Otherwise
// the deploy is blamed.
func (v codeVersion) mayHaveChangedPresence() bool {
	var missing change.Tally
	for _, day := range v.days {
		missing.Add(day.Result.UndigestedMissing)
	}
	if missing.Absent > 0 {
		missing.Members = append(missing.Members, change.Member{})
	}
	return slices.ContainsFunc(missing.Members, func(m change.Member) bool {
		return !v.isShownUnchanged(past.IDOf(m.Kind, change.Whole), true)
	})
}

// isShownUnchanged reports whether the digests prove that the deploy left a member unchanged. At least one day must
// show the member as unchanged, and no day may show it as changed.
func (v codeVersion) isShownUnchanged(id past.MemberID, ofPresence bool) bool {
	return !v.evidence.Shows(id, ofPresence) && slices.ContainsFunc(v.days, func(day storedDay) bool {
		return day.Result.Evidence != nil && day.Result.Evidence.Clears(id, ofPresence)
	})
}

// changedSince returns the members in which the digests show other values than an earlier version gave. The oldest
// recent version stands for those before it.
func (v codeVersion) changedSince(earlier past.EarlierVersion) []past.MemberID {
	if recent := v.earlier.Recent(); len(recent) > 1 {
		return v.evidence.ChangedSince[max(earlier.Number, recent[0].Number)]
	}
	return v.evidence.Changed
}

// isInherited reports whether a changed member is the doing of an earlier deploy whose finding was still open, because
// the last deploy that changed any result has left it alone.
func (v codeVersion) isInherited(id past.MemberID) bool {
	for _, earlier := range slices.Backward(v.earlier.Recent()) {
		if changed := v.changedSince(earlier); len(changed) > 0 {
			return !slices.Contains(changed, id)
		}
	}
	return false
}

// digestOf returns the id of the digest in which a change of a member shows.
func digestOf(m change.Member) past.MemberID {
	if m.Name == change.New {
		return past.IDOf(m.Kind, change.Whole)
	}
	return past.IDOf(m.Kind, m.Name)
}

// acceptableMembers returns the members that a person may accept. Missing effects can be accepted only if the deploy
// has introduced their kind.
//
// A member's recorded and computed values may differ although the latest deploy did not change the member. The digests
// reveal two such cases. If an earlier deploy changed the member, the member is marked as Inherited. If the old and the
// new code give the same values, or the digests show changes only in other members, the member is marked as Unproven.
// Accepting a marked member could hide a fault, so the person must name it explicitly in "change accept".
func (v codeVersion) acceptableMembers(members []change.Member) (judged []change.Member) {
	for _, m := range members {
		id := digestOf(m)
		isChanged := slices.Contains(v.evidence.Changed, id)
		m.Inherited = isChanged && v.isInherited(id)
		if m.Name != change.New {
			ofPresence := m.Name == change.Whole
			hasOnlyOthersChanged := len(v.evidence.Changed) > 0 && !v.evidence.Shows(id, ofPresence)
			m.Unproven = v.isShownUnchanged(id, ofPresence) || hasOnlyOthersChanged
			judged = append(judged, m)
		} else if isChanged && !slices.Contains(v.evidence.Given, id) {
			judged = append(judged, m)
		}
	}
	return judged
}

// addChangedColumns adds the columns that the deploy changed to differences, so that a person can accept them.
//
// The live consumer may have rewritten all recent rows with the new code. The compared rows then show no difference in
// such a column. But older rows still have the old values. Without an acceptance, a later replay would overwrite those
// values.
func (v codeVersion) addChangedColumns(differences *change.Tally) {
	for _, column := range v.columns {
		id := past.IDOf("", column)
		isRolledBack := slices.ContainsFunc(v.earlier.Recent(), func(earlier past.EarlierVersion) bool {
			return !slices.Contains(v.changedSince(earlier), id)
		})
		if slices.Contains(v.evidence.Changed, id) && !isRolledBack && !slices.Contains(v.AcceptedMembers, column) {
			differences.Sum(change.Member{Name: column})
		}
	}
}

// nextState returns the next state of a change, given the differences that remain. It decides every transition except
// the one to Acknowledged, which a person makes directly.
func (v codeVersion) nextState(remaining change.Tally) change.State {
	switch {
	case v.State == change.Acknowledged && remaining.Count() <= v.Differences.Count():
		return change.Acknowledged
	case remaining.Count() > 0:
		return change.Open
	case v.AcceptedAt != nil:
		return change.Accepted
	case v.OpenedAt != nil:
		return change.Repaired
	}
	return change.Harmless
}
