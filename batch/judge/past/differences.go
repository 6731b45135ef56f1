package past

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// Day is a time window for which a comparison keeps separate counts.
type Day struct {
	From, To time.Time
	// DigestedUpTo is the last position that all recent versions of the code have digested for this day. See
	// [Evidence].
	DigestedUpTo int64
}

// Counts sums up a comparison for one day, or for its whole scope. It keeps details only of results that differ.
type Counts struct {
	Events       int64
	LastPosition int64
	// Compared counts the events for which the handler gave a result.
	Compared int64
	Omitted  change.Omitted
	// Unsettled counts the differing effects that still wait for a call or for a reviewer.
	Unsettled int64

	digestedUpTo int64
	groups       map[groupKey]*differenceGroup
}

// resultDifference is one row or effect that is missing, unwanted, or has other values than expected.
type resultDifference struct {
	fault record.Fault
	event *projection.Event
	// kind is the effect's kind, by the name under which the ledger stores it. It is empty if the difference is in a
	// state row.
	kind    string
	members []change.Member
	// There is one example for each member, or a single one if the difference has no members.
	examples []change.Example
	// isNotOfCode says that a code change cannot have caused the difference. That is true of an unsent effect that is
	// already reserved in the ledger. It is also true of a state row whose version matches no archived event, and of
	// a fold's row that lacks only events after the compared ones.
	isNotOfCode bool
	// isOfAnyDay says that the difference is in a fold's row whose last event gives no state. The row's values come from
	// earlier events, so the digest of that event's day need not show a change of them.
	isOfAnyDay bool
	// isUnversioned says that a wrong row has version 0. Unless the deploy explains it, it counts as lacking its event.
	isUnversioned bool
}

// groupKey identifies a group of differences with the same fault in the same members.
//
// Grouping saves memory. A comparison can tell which differences the deploy caused only at the end, when the digests
// are complete. It decides once for each group, so it need not keep the individual differences.
type groupKey struct {
	fault                     record.Fault
	kind, members             string
	digested, isNotOfCode     bool
	isOfAnyDay, isUnversioned bool
}

type differenceGroup struct {
	tally change.Tally
	rows  RowList
	// examples has separate examples for each member, if the group has several members.
	examples map[string]*change.Tally
}

// mostGroups limits the number of groups of differences, to bound memory. There could otherwise be a group for each
// event, if effects use data such as ids as the names of their JSON members.
const mostGroups = 1000

func (c *Counts) groupFor(key groupKey) *differenceGroup {
	if c.groups == nil {
		c.groups = map[groupKey]*differenceGroup{}
	}
	if c.groups[key] == nil && len(c.groups) >= mostGroups {
		// The limit is reached, so further differences share one overflow group per type of fault. The overflow key
		// leaves the field digested false. [Counts.Causes] therefore treats the group as if the earlier code had stored
		// no digests for these events.
		key = groupKey{fault: key.fault, isNotOfCode: key.isNotOfCode}
	}
	if c.groups[key] == nil {
		c.groups[key] = &differenceGroup{examples: map[string]*change.Tally{}}
	}
	return c.groups[key]
}

func (g *differenceGroup) examplesOf(member string) *change.Tally {
	if g.examples[member] == nil {
		g.examples[member] = &change.Tally{}
	}
	return g.examples[member]
}

func (c *Counts) addDifference(d resultDifference) {
	names := make([]string, len(d.members))
	for i, m := range d.members {
		names[i] = m.Name
	}
	key := groupKey{
		fault: d.fault, kind: d.kind, members: strings.Join(names, "\x00"),
		digested: d.event.Position <= c.digestedUpTo, isNotOfCode: d.isNotOfCode, isOfAnyDay: d.isOfAnyDay,
		isUnversioned: d.isUnversioned,
	}
	group := c.groupFor(key)
	*group.tally.Of(d.fault)++
	group.tally.Note(d.examples[0])
	if d.fault == record.FaultWrong || d.fault == record.FaultAbsent {
		group.rows.add(d.event.Position)
	}
	for i, m := range d.members {
		group.tally.Sum(m)
		if len(d.members) > 1 && key.digested && c.groups[key] == group {
			group.examplesOf(m.Name).Note(d.examples[i])
		}
	}
}

func (c *Counts) add(more *Counts) {
	if more.Events > 0 && (c.Events == 0 || more.LastPosition > c.LastPosition) {
		c.LastPosition = more.LastPosition
	}
	c.Events += more.Events
	c.Compared += more.Compared
	c.Unsettled += more.Unsettled
	c.Omitted.Add(more.Omitted)
	for key, other := range more.groups {
		group := c.groupFor(key)
		group.tally.Add(other.tally)
		group.rows.add(other.rows...)
		for member, examples := range other.examples {
			group.examplesOf(member).Add(*examples)
		}
	}
}

func (c *Counts) sortedKeys() []groupKey {
	return slices.SortedFunc(maps.Keys(c.groups), func(a, b groupKey) int {
		return cmp.Or(cmp.Compare(a.fault, b.fault), cmp.Compare(a.kind, b.kind), cmp.Compare(a.members, b.members))
	})
}

// Differences sums up all differences, whoever caused them.
func (c *Counts) Differences() (all change.Tally) {
	for _, key := range c.sortedKeys() {
		all.Add(c.groups[key].tally)
	}
	all.Members = slices.DeleteFunc(all.Members, func(m change.Member) bool { return m.Name == change.New })
	return all
}

// Causes divides the differences of a day by whether the deploy caused them. The JSON names must not change, because a
// purge uses them to find stored personal data.
type Causes struct {
	// Deploy has the differences that are blamed on the deploy. The deploy is blamed if the digests show that it
	// changed the member. It is also blamed if there are no usable digests.
	Deploy change.Tally `json:"Values,omitzero"`
	// UndigestedMissing has missing rows and effects for which the earlier code left no digest. Their cause is inferred
	// from the digests of other events. The deploy is cleared if those digests show the same set of rows and effects as
	// before. Otherwise the deploy is blamed.
	UndigestedMissing change.Tally `json:"Presence,omitzero"`
	// Earlier has the differences that the deploy did not cause. No examples are kept for them.
	Earlier change.Tally `json:",omitzero"`

	// DeployRows has the state rows in Deploy and UndigestedMissing, and EarlierRows has those in Earlier.
	DeployRows, EarlierRows RowList `json:",omitempty"`
}

// Causes divides the differences into those that the deploy caused and the rest. One row can be in both groups. For
// example, the row may differ in two members, while the deploy changed only one.
//
// The deploy is not blamed for a result that differs only in accepted members. In earlier results, an accepted member
// is expected to keep its value from before the deploy. The new code cannot cause a mismatch with that value.
//
// The argument evidence is that of this day, and ofAllDays is that of all compared days together. A deploy that
// is cleared is blamed for nothing.
func (c *Counts) Causes(evidence, ofAllDays Evidence, recent Lineage, accepted []string, isCleared bool,
) (causes Causes) {
	for _, key := range c.sortedKeys() {
		group := c.groups[key]
		isMissing := key.fault == record.FaultMissing || key.fault == record.FaultAbsent
		isOfNewKind := key.fault == record.FaultMissing &&
			!slices.Contains(evidence.Given, IDOf(key.kind, change.Whole))
		canBeAccepted := !isMissing || isOfNewKind
		var ofDeploy, earlier change.Tally
		switch {
		case isCleared, key.isNotOfCode, canBeAccepted && group.differsOnlyIn(accepted):
			earlier = group.tally
		case !key.digested && (isMissing || key.isUnversioned):
			causes.UndigestedMissing.Add(key.unexplained(group.tally))
			causes.DeployRows.add(group.rows...)
		case !key.digested, evidence.Void, key.isOfAnyDay && ofAllDays.Void:
			ofDeploy = group.tally
		case key.isOfAnyDay:
			ofDeploy, earlier = group.splitByCause(key, ofAllDays)
		case key.fault == record.FaultWrong:
			ofDeploy, earlier = group.splitByCause(key, evidence.ForRows(recent))
		default:
			ofDeploy, earlier = group.splitByCause(key, evidence)
		}
		if ofDeploy.Count() > 0 {
			causes.Deploy.Add(ofDeploy)
			causes.DeployRows.add(group.rows...)
		}
		if earlier.Count() > 0 {
			causes.Earlier.Add(key.unexplained(earlier))
			causes.EarlierRows.add(group.rows...)
		}
	}
	causes.Earlier.Examples = nil
	causes.Earlier.Hours = nil
	return causes
}

// unexplained returns a group's tally as it counts where no deploy is shown to have caused it.
func (key groupKey) unexplained(tally change.Tally) change.Tally {
	if key.isUnversioned {
		tally.Absent = tally.Wrong
		tally.Wrong = 0
		tally.Members = nil
	}
	return tally
}

func (g *differenceGroup) differsOnlyIn(paths []string) bool {
	isOther := func(m change.Member) bool { return !slices.Contains(paths, m.Path()) }
	return len(g.tally.Members) > 0 && !slices.ContainsFunc(g.tally.Members, isOther)
}

// splitByCause splits the group's tally in two. The result ofDeploy has the members that the deploy changed, and
// earlier has the other members.
func (g *differenceGroup) splitByCause(key groupKey, evidence Evidence) (ofDeploy, earlier change.Tally) {
	if key.fault != record.FaultWrong && key.fault != record.FaultOtherValue {
		member := change.Whole
		if key.fault == record.FaultFailure {
			member = poisonMember
		}
		if evidence.Shows(IDOf(key.kind, member), true) {
			return g.tally, earlier
		}
		return ofDeploy, g.tally
	}
	var changed, others []change.Member
	for _, m := range g.tally.Members {
		if evidence.Shows(IDOf(m.Kind, m.Name), false) {
			changed = append(changed, m)
		} else {
			others = append(others, m)
		}
	}
	if len(others) > 0 || len(changed) == 0 {
		earlier = g.tally
		earlier.Members = others
	}
	if len(changed) > 0 {
		ofDeploy = g.tally
		ofDeploy.Members = changed
		if examples := g.examples[changed[0].Name]; examples != nil {
			ofDeploy.Examples = examples.Examples
		}
	}
	return ofDeploy, earlier
}
