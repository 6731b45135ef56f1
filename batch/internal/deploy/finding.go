package deploy

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/schedule"
)

// finding is what the days of a version add up to.
type finding struct {
	change.Comparison
	unsettled    int64
	begins, ends []time.Time // of the days whose results the deploy may have changed
}

// comparedDays leaves out the days from before a change of the time zone.
func (v codeVersion) comparedDays() []storedDay {
	return slices.DeleteFunc(slices.Clone(v.days), func(d storedDay) bool {
		from, _ := schedule.DayOf(d.From, v.zone).Window()
		return d.ComparedAt == nil || !from.Equal(d.From)
	})
}

func (v codeVersion) finding() (f finding) {
	var against []map[int64]past.Likeness
	gapsCount := v.mayHaveChangedPresence()
	for _, d := range v.comparedDays() {
		f.Events += d.Result.Events
		f.Omitted.Add(d.Result.Omitted)
		against = append(against, d.Result.Against)
		if d.Result.Evidence == nil { // an earlier release has judged the day, and the finding has been closed since
			continue
		}
		ofDeploy, earlier := d.Result.divide(gapsCount)
		f.Differences.Add(ofDeploy)
		f.Omitted.Earlier += earlier.Count()
		if d.Result.Differed {
			f.unsettled += d.Result.Unsettled
		}
		if v.mayHaveChanged(d) || d.Result.Differed {
			f.begins, f.ends = append(f.begins, d.From), append(f.ends, d.To)
		}
	}
	f.Differences.Members = v.judgedMembers(f.Differences.Members)
	f.Versions = v.earlier.Stances(against)
	if neverDiffered := v.Found.Count() == v.Found.Unproven; neverDiffered && v.AcceptedAt == nil {
		f.Prove()
	}
	if isHarmless := f.Differences.Count() == 0 && v.OpenedAt == nil; isHarmless || f.Differences.Acceptable() > 0 {
		v.addChangedColumns(&f.Differences)
	}
	return f
}

// divide returns the differences of a day that belong to the deploy's finding, and those that are left to its check.
// gapsCount: missing results after the last digest may be the deploy's doing.
func (r dayResult) divide(gapsCount bool) (ofDeploy, earlier change.Tally) {
	ofDeploy.Add(r.Deploy)
	earlier.Add(r.Earlier)
	if gapsCount {
		ofDeploy.Add(r.Gaps)
	} else {
		earlier.Add(r.Gaps)
	}
	return ofDeploy, earlier
}

// anyEvidence reports whether the evidence of some day meets a condition.
func (v codeVersion) anyEvidence(holds func(past.Evidence) bool) bool {
	return slices.ContainsFunc(v.days, func(d storedDay) bool {
		return d.Result.Evidence != nil && holds(*d.Result.Evidence)
	})
}

// mayHaveChangedPresence reports whether results that are missing after the last digest may be the deploy's doing. They
// are not if the digested events show that it gives the same states and effects as before. The checks find them then.
func (v codeVersion) mayHaveChangedPresence() bool {
	var gaps change.Tally
	for _, d := range v.days {
		gaps.Add(d.Result.Gaps)
	}
	if gaps.Absent > 0 {
		gaps.Members = append(gaps.Members, change.Member{})
	}
	return slices.ContainsFunc(gaps.Members, func(m change.Member) bool {
		return !v.isCleared(past.IDOf(m.Kind, change.Whole), true)
	})
}

func (v codeVersion) isShown(id past.MemberID, ofPresence bool) bool {
	return v.anyEvidence(func(e past.Evidence) bool { return e.Shows(id, ofPresence) })
}

// isCleared reports whether the digests show that the deploy left a member alone, wherever they have it.
func (v codeVersion) isCleared(id past.MemberID, ofPresence bool) bool {
	return !v.isShown(id, ofPresence) && v.anyEvidence(func(e past.Evidence) bool { return e.Clears(id, ofPresence) })
}

// lastChanged returns the members in which the version differs from the newest recent one that gives other results. It
// is empty unless several versions are recent.
func (v codeVersion) lastChanged() (members []past.MemberID) {
	for _, version := range slices.Backward(v.earlier.Recent()) {
		for _, d := range v.days {
			if d.Result.Evidence != nil {
				members = append(members, d.Result.Evidence.ChangedSince[version.Number]...)
			}
		}
		if len(members) > 0 {
			return members
		}
	}
	return nil
}

// judgedMembers keeps a kind of missing effects only if it is a new one, and marks the members that the last deploy is
// not shown to have changed.
func (v codeVersion) judgedMembers(members []change.Member) (judged []change.Member) {
	lastChanged := v.lastChanged()
	for _, m := range members {
		id := past.IDOf(m.Kind, m.Name)
		if m.Name == change.New {
			id = past.IDOf(m.Kind, change.Whole)
		}
		isChanged := v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Changed, id) })
		m.Inherited = isChanged && len(lastChanged) > 0 && !slices.Contains(lastChanged, id)
		if m.Name != change.New {
			m.Unproven = v.isCleared(id, m.Name == change.Whole)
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

// addChangedColumns lists the columns that the deploy has changed although no compared row differs in them, for example
// because the consumer has rewritten those rows since. Rows from before the compared days still have the earlier
// values, and only an acceptance of the column keeps these.
func (v codeVersion) addChangedColumns(differences *change.Tally) {
	for _, column := range v.columns {
		if v.differsFromAllRecent(past.IDOf("", column)) && !slices.Contains(v.AcceptedMembers, column) {
			differences.Sum(change.Member{Name: column})
		}
	}
}

// differsFromAllRecent reports whether the digests show that each recent version gave other values for a member. They
// do not if the deploy only takes back what one of these versions changed.
func (v codeVersion) differsFromAllRecent(id past.MemberID) bool {
	recent := v.earlier.Recent()
	if len(recent) <= 1 {
		return v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.Changed, id) })
	}
	return !slices.ContainsFunc(recent, func(earlier past.EarlierVersion) bool {
		return !v.anyEvidence(func(e past.Evidence) bool { return slices.Contains(e.ChangedSince[earlier.Number], id) })
	})
}

// nextState is the state machine of a change, but for the decisions of people.
func (v codeVersion) nextState(left change.Tally) change.State {
	switch {
	case v.State == change.Acknowledged && left.Count() <= v.Differences.Count():
		return change.Acknowledged
	case left.Count() > 0:
		return change.Open
	case v.AcceptedAt != nil:
		return change.Accepted
	case v.OpenedAt != nil:
		return change.Repaired
	}
	return change.Harmless
}

// isDoubted reports whether a repair with this code may spread a bug. Closing a finding does not end the doubt: only a
// settled version that agrees does, or a person who repairs, accepts or trusts.
func (v codeVersion) isDoubted(f finding) bool {
	switch {
	case v.Trusted || f.Backed():
		return false
	case v.earlier.PassesOnDoubt(f.Comparison):
		return true
	case v.AcceptedAt != nil:
		return f.Differences.Acceptable() > 0
	case f.Differences.Count() > 0:
		return true
	}
	return v.OpenedAt == nil && f.Overruled()
}
