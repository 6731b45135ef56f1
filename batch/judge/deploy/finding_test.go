package deploy

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
)

var (
	noon    = time.Date(2026, 10, 14, 12, 0, 0, 0, time.UTC)
	fee     = past.IDOf("", "fee")
	wording = past.IDOf("mail", "text")
)

// versionWith returns a version with one compared day. It follows a trusted version and some undecided ones.
func versionWith(evidence past.Evidence, undecided int64) codeVersion {
	v := codeVersion{evidence: evidence, days: []storedDay{{Result: dayResult{Evidence: &evidence}}}}
	for number := range undecided + 1 {
		v.earlier = append(v.earlier,
			past.EarlierVersion{Version: change.Version{Number: number + 1}, Closed: number == 0})
	}
	return v
}

func TestP22_MembersThatNeedNaming(t *testing.T) {
	type members = []past.MemberID
	for name, c := range map[string]struct {
		evidence                                past.Evidence
		undecided                               int64
		isUnproven, isInherited, isListedUnseen bool
	}{
		"the deploy changed it":       {evidence: past.Evidence{Changed: members{fee}}, isListedUnseen: true},
		"the deploy changed another":  {evidence: past.Evidence{Changed: members{wording}}, isUnproven: true},
		"it is shown unchanged":       {evidence: past.Evidence{Given: members{fee}}, isUnproven: true},
		"its digests are void":        {evidence: past.Evidence{Given: members{fee}, Void: true}},
		"the digests have no members": {evidence: past.Evidence{Given: members{fee}, AnyValue: true}},
		"the deploy before changed it": {
			evidence: past.Evidence{
				Changed: members{fee, wording}, ChangedSince: map[int64]members{1: {fee, wording}, 2: {wording}},
			},
			undecided: 1, isInherited: true,
		},
		"a harmless deploy followed its change": {
			evidence: past.Evidence{Changed: members{fee}, ChangedSince: map[int64]members{1: {fee}}}, undecided: 1,
		},
		"its change was rolled back": {
			evidence: past.Evidence{Changed: members{fee}, ChangedSince: map[int64]members{2: {fee}}}, undecided: 1,
		},
	} {
		v := versionWith(c.evidence, c.undecided)
		v.columns = []string{"fee"}
		got := v.acceptableMembers([]change.Member{{Name: "fee"}})[0]
		var unseen change.Tally
		v.addChangedColumns(&unseen)
		isListed := len(unseen.Members) > 0
		if got.Unproven != c.isUnproven || got.Inherited != c.isInherited || isListed != c.isListedUnseen {
			t.Errorf("%s: %+v, and without a differing row %+v", name, got, unseen.Members)
		}
	}
}

func TestP21_NextState(t *testing.T) {
	for _, c := range []struct {
		state                change.State
		openedAt, acceptedAt *time.Time
		before, now          int64
		want                 change.State
	}{
		{change.Comparing, nil, nil, 0, 0, change.Harmless},
		{change.Comparing, nil, nil, 0, 1, change.Open},
		{change.Open, &noon, nil, 2, 0, change.Repaired},
		{change.Open, &noon, &noon, 2, 0, change.Accepted},
		{change.Accepted, &noon, &noon, 0, 1, change.Open},
		{change.Acknowledged, &noon, nil, 2, 2, change.Acknowledged},
		{change.Acknowledged, &noon, nil, 2, 3, change.Open},
	} {
		var v codeVersion
		v.State = c.state
		v.OpenedAt = c.openedAt
		v.AcceptedAt = c.acceptedAt
		v.Differences.Wrong = c.before
		if got := v.nextState(change.Tally{Wrong: c.now}); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestP21_NeedOfDay(t *testing.T) {
	compared := noon.Add(-2 * time.Hour)
	later := noon.Add(-time.Hour)
	for name, c := range map[string]struct {
		happens func(*codeVersion, *storedDay)
		want    dayNeed
	}{
		"nothing":               {func(*codeVersion, *storedDay) {}, needsNothing},
		"it was never read":     {func(_ *codeVersion, d *storedDay) { d.ReadAt = time.Time{} }, needsComparison},
		"an event is erased":    {func(_ *codeVersion, d *storedDay) { d.Read = -1 }, needsDigest},
		"a check finds a fault": {func(_ *codeVersion, d *storedDay) { d.HasNewFinding = true }, needsDigest},
		"a repair is reverted":  {func(v *codeVersion, _ *storedDay) { v.Reverted = &later }, needsComparison},
		"a revert is dated in the future": {
			func(v *codeVersion, _ *storedDay) { v.Reverted = new(noon.Add(time.Hour)) }, needsNothing,
		},
		"an apply ends while the finding is closed": {
			func(v *codeVersion, _ *storedDay) { v.MaybeMendedAt = &later }, needsNothing,
		},
		"an apply ends while it is open": {
			func(v *codeVersion, _ *storedDay) {
				v.State = change.Open
				v.MaybeMendedAt = &later
			}, needsComparison,
		},
		"an override follows an acknowledgement": {
			func(v *codeVersion, _ *storedDay) {
				v.State = change.Acknowledged
				v.ValuesDecidedAt = &later
			}, needsNothing,
		},
	} {
		v := codeVersion{
			Change: change.Change{State: change.Repaired, Since: &compared}, versionFacts: versionFacts{Now: noon},
		}
		v.To = noon
		day := storedDay{
			ReadAt: compared, CountedAt: compared, ComparedAt: &compared, HasMembers: true,
			Result: dayResult{Differed: true, Evidence: &past.Evidence{}},
		}
		c.happens(&v, &day)
		if got := v.needOfDay(day, time.Time{}); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
