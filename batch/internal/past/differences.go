package past

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// Day is a window of events whose results are counted apart.
type Day struct {
	From, To time.Time
	// DigestedUpTo is the last position that the earlier versions of the code have digested. See [Evidence].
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
	fault replay.Fault
	event *projection.Event
	// kind is the stored kind of the effect. It is empty for a row of the state.
	kind    string
	members []change.Member
	// There is one example for each member, or a single one if the difference has no members.
	examples []change.Example
	// isNotOfCode says that no deploy can be the cause, because the missing effect is reserved in the ledger, or the
	// row has a version that the archive lacks.
	isNotOfCode bool
}

// groupKey identifies differences of the same sort in the same members. Whether the deploy caused a difference is known
// only when the digests are complete. Grouping lets that be decided at the end, without keeping each difference in
// memory.
type groupKey struct {
	fault                 replay.Fault
	kind, members         string
	digested, isNotOfCode bool
}

type differenceGroup struct {
	tally change.Tally
	// examples has separate examples for each member, if the group has several members.
	examples map[string]*change.Tally
}

// mostGroups bounds the memory for contents that use data as the names of their members.
const mostGroups = 1000

func (c *Counts) groupFor(key groupKey) *differenceGroup {
	if c.groups == nil {
		c.groups = map[groupKey]*differenceGroup{}
	}
	if c.groups[key] == nil && len(c.groups) >= mostGroups {
		// Beyond the limit, differences share one group without members. Nothing can then show that they are older than
		// the deploy.
		key = groupKey{fault: key.fault}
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
	key := groupKey{d.fault, d.kind, strings.Join(names, "\x00"), d.event.Position <= c.digestedUpTo, d.isNotOfCode}
	group := c.groupFor(key)
	*group.tally.Of(d.fault)++
	group.tally.Note(d.examples[0])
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
	// Deploy has the differences in members that the deploy changed, and those about which the digests say nothing.
	Deploy change.Tally `json:"Values,omitzero"`
	// UndigestedMissing has the missing rows and effects of events that the earlier code never digested. They count
	// against the deploy unless other days show that it gives the same rows and effects as before.
	UndigestedMissing change.Tally `json:"Presence,omitzero"`
	// Earlier has the differences that the earlier code had too, without examples.
	Earlier change.Tally `json:",omitzero"`
}

// Causes divides the differences into those in members that the deploy changed, and the others. A row that differs in
// both sorts of member counts twice.
//
// Once a member is accepted, its old values are the expected ones. A difference that remains in such a member is
// therefore not the deploy's.
func (c *Counts) Causes(evidence Evidence, accepted []string) (causes Causes) {
	for _, key := range c.sortedKeys() {
		group := c.groups[key]
		isMissing := key.fault == replay.FaultMissing || key.fault == replay.FaultAbsent
		isOfNewKind := key.fault == replay.FaultMissing &&
			!slices.Contains(evidence.Given, IDOf(key.kind, change.Whole))
		canBeAccepted := !isMissing || isOfNewKind
		switch {
		case key.isNotOfCode, canBeAccepted && group.differsOnlyIn(accepted):
			causes.Earlier.Add(group.tally)
		case !key.digested && isMissing:
			causes.UndigestedMissing.Add(group.tally)
		case !key.digested || evidence.Void:
			causes.Deploy.Add(group.tally)
		default:
			ofDeploy, earlier := group.splitByCause(key, evidence)
			causes.Deploy.Add(ofDeploy)
			causes.Earlier.Add(earlier)
		}
	}
	causes.Earlier.Examples = nil
	causes.Earlier.Hours = nil
	return causes
}

func (g *differenceGroup) differsOnlyIn(paths []string) bool {
	isOther := func(m change.Member) bool { return !slices.Contains(paths, m.Path()) }
	return len(g.tally.Members) > 0 && !slices.ContainsFunc(g.tally.Members, isOther)
}

// splitByCause returns the group's tally twice: restricted to the members that the deploy changed, and to the others.
func (g *differenceGroup) splitByCause(key groupKey, evidence Evidence) (ofDeploy, earlier change.Tally) {
	if key.fault != replay.FaultWrong && key.fault != replay.FaultOtherValue {
		member := change.Whole
		if key.fault == replay.FaultFailure {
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
