package matcher

import "slices"

// The steps of a row have the same values, and follow each other within seconds. So an effect of another kind may own a
// line too, unless the list is known not to tell of that kind.

// dropForeignKinds tells a list of one kind from one that mixes kinds, such as that of all mails. A kind is foreign if
// more than a tenth of its done effects have no message left. That says nothing if the list may be that kind's own,
// because it has other ids than the ledger.
func (j *Judgment) dropForeignKinds() {
	if j.HasForeignIDs {
		return
	}
	times := j.list.Span()
	times.From = times.From.Add(Skew)
	covered := map[string]int{}
	lacking := map[string]int{}
	for _, e := range j.effects {
		isCovered := e.Entry.WasTried() && times.Has(e.Entry.FirstAttempt) && times.Has(e.Entry.LastAttempt)
		if e.OtherKind == "" || !e.Entry.IsDone() || !isCovered {
			continue
		}
		covered[e.OtherKind]++
		c := e.claims[0]
		if !slices.ContainsFunc(within(c.group.messages, c.Span),
			func(m *Message) bool { return !m.isOwn && j.hasValues(c, m) }) {
			lacking[e.OtherKind]++
		}
	}
	isForeign := func(c *claim) bool {
		return !j.provenKinds[c.OtherKind] && 10*lacking[c.OtherKind] > covered[c.OtherKind]
	}
	for _, g := range j.groups {
		g.foreign = keep(g.claims, isForeign)
		g.claims = slices.DeleteFunc(g.claims, isForeign)
		g.claims.sort()
	}
}

// RivalKind returns another kind whose list this may be as well, or "". Only a receipt or a person can tell them apart.
func (j *Judgment) RivalKind(m *Message) string {
	g := j.groups[m.likeness]
	if j.IsProven || g == nil {
		return ""
	}
	for _, c := range slices.Concat(g.claims, g.foreign) {
		if c.OtherKind != "" && c.Has(m.At) && j.mayOwn(c, m) {
			return c.OtherKind
		}
	}
	return ""
}
