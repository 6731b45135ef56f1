package deploy

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/schedule"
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

// anyEvidence reports whether, on any day, the comparison of the old and the new digests meets a condition.
func (v codeVersion) anyEvidence(holds func(past.Evidence) bool) bool {
	return slices.ContainsFunc(v.days, func(day storedDay) bool {
		return day.Result.Evidence != nil && holds(*day.Result.Evidence)
	})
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

func (v codeVersion) isShownChanged(id past.MemberID, ofPresence bool) bool {
	return v.anyEvidence(func(e past.Evidence) bool { return e.Shows(id, ofPresence) })
}

// isShownUnchanged reports whether the digests prove that the deploy left a member unchanged. At least one day must
// show the member as unchanged, and no day may show it as changed.
func (v codeVersion) isShownUnchanged(id past.MemberID, ofPresence bool) bool {
	return !v.isShownChanged(id, ofPresence) &&
		v.anyEvidence(func(e past.Evidence) bool { return e.Clears(id, ofPresence) })
}

// changedByLastDeploy returns the members that the latest deploy changed. It skips deploys that changed no result.
//
// Code may be deployed while an earlier deploy still has an open finding. The new finding then has the differences of
// both deploys, and the caller uses this list to tell them apart. The list is empty if no earlier finding is open.
func (v codeVersion) changedByLastDeploy() (members []past.MemberID) {
	for _, version := range slices.Backward(v.earlier.Recent()) {
		for _, day := range v.days {
			if day.Result.Evidence != nil {
				members = append(members, day.Result.Evidence.ChangedSince[version.Number]...)
			}
		}
		if len(members) > 0 {
			return members
		}
	}
	return nil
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
	lastChanged := v.changedByLastDeploy()
	showsChanges := v.anyEvidence(func(e past.Evidence) bool { return len(e.Changed) > 0 })
	for _, m := range members {
		id := digestOf(m)
		isChanged := v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Changed, id) })
		m.Inherited = isChanged && len(lastChanged) > 0 && !slices.Contains(lastChanged, id)
		if m.Name != change.New {
			ofPresence := m.Name == change.Whole
			m.Unproven = v.isShownUnchanged(id, ofPresence) || (showsChanges && !v.isShownChanged(id, ofPresence))
			judged = append(judged, m)
			continue
		}
		wasGiven := v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Given, id) })
		if isChanged && !wasGiven {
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
		if v.differsFromAllRecent(past.IDOf("", column)) && !slices.Contains(v.AcceptedMembers, column) {
			differences.Sum(change.Member{Name: column})
		}
	}
}

// differsFromAllRecent compares a member's values under the new code with its values under each recent version. It
// reports whether every comparison shows a difference. After a rollback it returns false, because the new code matches
// the restored version.
func (v codeVersion) differsFromAllRecent(id past.MemberID) bool {
	recent := v.earlier.Recent()
	if len(recent) <= 1 {
		return v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Changed, id) })
	}
	return !slices.ContainsFunc(recent, func(earlier past.EarlierVersion) bool {
		return !v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.ChangedSince[earlier.Number], id) })
	})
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
