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
	// These are the windows of the days whose results the deploy may have changed.
	begins, ends []time.Time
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
	if neverDiffered := v.Found.Count() == v.Found.Unproven; neverDiffered && v.AcceptedAt == nil {
		finding.Prove()
	}
	isHarmless := finding.Differences.Count() == 0 && v.OpenedAt == nil
	if isHarmless || finding.Differences.Acceptable() > 0 {
		v.addChangedColumns(&finding.Differences)
	}
	return finding
}

// splitByCause divides a day's differences into those that the deploy caused, and older ones that the day's check has
// to report.
//
// A row or an effect may be missing for an event that no digest of the earlier code covers. It is then unknown whether
// the earlier code wanted that result too. Such a difference counts as caused by the deploy if blamesMissing is true,
// and as an older one otherwise.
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

// mayHaveChangedPresence reports whether the deploy is blamed for missing rows and effects whose cause is unknown.
//
// The cause is unknown if no digest of the earlier code covers the event. For example, a mail may be missing because it
// was lost, or because only the new code wants it. The deploy is blamed unless the digests of other events show that
// the old and the new code produce the same rows and kinds of effect. In that case the checks report the missing
// results instead.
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

// isShownUnchanged reports whether the digests prove that the deploy left a member unchanged. The old and the new code
// must agree on the member on at least one day, and differ in it on none.
func (v codeVersion) isShownUnchanged(id past.MemberID, ofPresence bool) bool {
	return !v.isShownChanged(id, ofPresence) &&
		v.anyEvidence(func(e past.Evidence) bool { return e.Clears(id, ofPresence) })
}

// changedByLastDeploy returns the members that the latest deploy changed. If code is deployed while the finding of an
// earlier deploy is still open, the new finding has the differences of both deploys. The caller uses this list to tell
// which deploy changed a member.
//
// If the latest deploy changed no result, the list has the members that the deploy before it changed, and so on. The
// list is empty if no earlier finding is open.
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

// acceptableMembers returns the members that a person may accept. Missing effects can be accepted only if the deploy
// has introduced their kind.
//
// A member's recorded and computed values may differ although the latest deploy did not change that member. It is
// marked as Inherited if the digests show that an earlier deploy changed it, and as Unproven if they show that the old
// and the new code agree on it. Accepting such a member could hide a fault, so "change accept" accepts it only if the
// person names it.
func (v codeVersion) acceptableMembers(members []change.Member) (judged []change.Member) {
	lastChanged := v.changedByLastDeploy()
	for _, m := range members {
		id := past.IDOf(m.Kind, m.Name)
		if m.Name == change.New {
			id = past.IDOf(m.Kind, change.Whole)
		}
		isChanged := v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Changed, id) })
		m.Inherited = isChanged && len(lastChanged) > 0 && !slices.Contains(lastChanged, id)
		if m.Name != change.New {
			m.Unproven = v.isShownUnchanged(id, m.Name == change.Whole)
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

// addChangedColumns lets a person accept a column that the deploy changed, even if all compared rows already have the
// new values. That happens when the live consumer has rewritten all recent rows with the new code. Older rows still
// have the old values, and without an acceptance a later replay would overwrite them.
func (v codeVersion) addChangedColumns(differences *change.Tally) {
	for _, column := range v.columns {
		if v.differsFromAllRecent(past.IDOf("", column)) && !slices.Contains(v.AcceptedMembers, column) {
			differences.Sum(change.Member{Name: column})
		}
	}
}

// differsFromAllRecent reports whether the new code gives other values for a member than every version that it is
// compared with. That is false for a rollback, which gives the same values as the version that it returns to.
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

// isDoubted reports whether this code is in doubt, which means that a repair with it might spread a bug. The doubt ends
// if a trusted version gives the same results, or if a person accepts the code, trusts it or repairs the past with it.
// Acknowledging the finding is not enough.
func (v codeVersion) isDoubted(finding deployFinding) bool {
	switch {
	case v.Trusted || finding.Backed():
		return false
	case v.earlier.PassesOnDoubt(finding.Comparison):
		return true
	case v.AcceptedAt != nil:
		return finding.Differences.Acceptable() > 0
	case finding.Differences.Count() > 0:
		return true
	}
	return v.OpenedAt == nil && finding.Overruled()
}
