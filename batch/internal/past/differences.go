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
	From, To     time.Time
	DigestedUpTo int64 // see [Evidence]
}

// Counts are the answers of a comparison for a day, or for all of its scope. Results that agree leave no trace here.
type Counts struct {
	Events       int64
	LastPosition int64
	Compared     int64 // the events for which the handler gave a result
	Omitted      change.Omitted
	Unsettled    int64 // of the effects that differ, those that wait for a call or for a reviewer

	digestedUpTo int64
	groups       map[groupKey]*differenceGroup
}

// difference is one result that the record has otherwise than it is expected, or lacks.
type difference struct {
	fault    replay.Fault
	event    *projection.Event
	kind     string // the stored kind of the effect; "" for the state
	members  []change.Member
	examples []change.Example // one for each member, or one for the result if it has no members
	// No code can have caused it: the ledger has reserved the missing effect, or the row is ahead of the archive.
	isNotOfCode bool
}

// groupKey collects the differences that have the same cause, whichever that turns out to be. Only the end of a
// comparison shows which members a deploy has changed.
type groupKey struct {
	fault                 replay.Fault
	kind, members         string
	digested, isNotOfCode bool
}

type differenceGroup struct {
	tally    change.Tally
	examples map[string]*change.Tally // by member, for a group with several
}

// mostGroups bounds the memory for contents that use data as the names of their members.
const mostGroups = 1000

func (c *Counts) group(key groupKey) *differenceGroup {
	if c.groups == nil {
		c.groups = map[groupKey]*differenceGroup{}
	}
	if c.groups[key] == nil && len(c.groups) >= mostGroups {
		key = groupKey{fault: key.fault} // without evidence, so that these differences count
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

func (c *Counts) note(d difference) {
	names := make([]string, len(d.members))
	for i, m := range d.members {
		names[i] = m.Name
	}
	key := groupKey{d.fault, d.kind, strings.Join(names, "\x00"), d.event.Position <= c.digestedUpTo, d.isNotOfCode}
	g := c.group(key)
	*g.tally.Of(d.fault)++
	g.tally.Note(d.examples[0])
	for i, m := range d.members {
		g.tally.Sum(m)
		if len(d.members) > 1 && key.digested && c.groups[key] == g {
			g.examplesOf(m.Name).Note(d.examples[i])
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
		g := c.group(key)
		g.tally.Add(other.tally)
		for member, examples := range other.examples {
			g.examplesOf(member).Add(*examples)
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

// Causes are the differences of a day by who caused them. The names in JSON are those that a purge looks for.
type Causes struct {
	// Deploy has the differences in members that the deploy changed, and those for which no digest speaks.
	Deploy change.Tally `json:"Values,omitzero"`
	// Gaps are the missing results of events that came after the last digest. The other days may show whose they are.
	Gaps change.Tally `json:"Presence,omitzero"`
	// Earlier has the differences that the earlier code had too, without examples.
	Earlier change.Tally `json:",omitzero"`
}

// Causes divides the differences by the evidence. A result that differs in several members may be in two tallies.
// accepted has the paths of the members that were accepted with the deploy. What still differs in these is a later
// fault.
func (c *Counts) Causes(e Evidence, accepted []string) (causes Causes) {
	for _, key := range c.sortedKeys() {
		g := c.groups[key]
		isGap := key.fault == replay.FaultMissing || key.fault == replay.FaultAbsent
		isOfNewKind := key.fault == replay.FaultMissing && !slices.Contains(e.Given, IDOf(key.kind, change.Whole))
		canBeAccepted := !isGap || isOfNewKind
		switch {
		case key.isNotOfCode, canBeAccepted && g.differsOnlyIn(accepted):
			causes.Earlier.Add(g.tally)
		case !key.digested && isGap:
			causes.Gaps.Add(g.tally)
		case !key.digested || e.Void:
			causes.Deploy.Add(g.tally)
		default:
			ofDeploy, earlier := g.divide(key, e)
			causes.Deploy.Add(ofDeploy)
			causes.Earlier.Add(earlier)
		}
	}
	causes.Earlier.Examples, causes.Earlier.Hours = nil, nil
	return causes
}

func (g *differenceGroup) differsOnlyIn(paths []string) bool {
	isOther := func(m change.Member) bool { return !slices.Contains(paths, m.Path()) }
	return len(g.tally.Members) > 0 && !slices.ContainsFunc(g.tally.Members, isOther)
}

// divide returns the group with only the members that the deploy changed, and with only the others.
func (g *differenceGroup) divide(key groupKey, e Evidence) (ofDeploy, earlier change.Tally) {
	if key.fault != replay.FaultWrong && key.fault != replay.FaultOtherValue {
		member := change.Whole
		if key.fault == replay.FaultFailure {
			member = failedName
		}
		if e.Shows(IDOf(key.kind, member), true) {
			return g.tally, earlier
		}
		return ofDeploy, g.tally
	}
	var changed, others []change.Member
	for _, m := range g.tally.Members {
		if e.Shows(IDOf(m.Kind, m.Name), false) {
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
