package matcher

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// mostRivals bounds the work for a recipient with very many effects at one time. Such a recipient settles nothing.
const mostRivals = 64

// claim is a time in which a message with some values may be an effect's. An effect has one for its event, and one for
// its attempt, which may have gone to another address.
type claim struct {
	*Effect
	Span
	group     *group
	values    []gjson.Result
	isAttempt bool
	// reach is the latest end of this claim and of those before it in a [timeline].
	reach Instant
}

// group has the messages and the claims with one likeness.
type group struct {
	messages []*Message
	claims   timeline
	// foreign has the claims of the kinds of which the list does not tell.
	foreign []*claim
	// heedsCase says that only the case of an address tells two of its effects apart.
	heedsCase bool
}

// timeline has claims by their beginnings.
type timeline []*claim

func (t timeline) sort() {
	slices.SortStableFunc(t, func(a, b *claim) int { return cmp.Compare(a.From, b.From) })
	reach := -Forever
	for _, c := range t {
		reach = max(reach, c.Until)
		c.reach = reach
	}
}

// covering yields the claims that have an instant, from the latest one on.
func (t timeline) covering(at Instant) iter.Seq[*claim] {
	return func(yield func(*claim) bool) {
		end, _ := slices.BinarySearchFunc(t, at+1, func(c *claim, at Instant) int { return cmp.Compare(c.From, at) })
		for _, c := range slices.Backward(t[:end]) {
			if c.reach < at || (c.Has(at) && !yield(c)) {
				return
			}
		}
	}
}

func (j *Judgment) fileClaims() {
	j.groups = map[uint64]*group{}
	for _, e := range j.effects {
		if e.Values == nil {
			continue
		}
		if e.Event != 0 {
			j.file(&claim{Effect: e, Span: j.SpanOf(e.Event), values: e.Values})
		}
		switch {
		case e.Entry.WasTried():
			j.file(&claim{Effect: e, Span: e.Entry.Attempts(), values: e.sentTo(), isAttempt: true})
		case e.Event == 0: // Nothing says when it has left, so any line may be its own.
			j.file(&claim{Effect: e, Span: Span{-Forever, Forever}, values: e.Values})
		}
	}
	for alike := range j.alikeMessages {
		if g := j.groups[alike[0].likeness]; g != nil {
			g.messages = alike
		}
	}
	for _, g := range j.groups {
		g.claims.sort()
		g.heedsCase = !j.IsRespelled && differOnlyInCase(g.claims)
	}
}

func (e *Effect) sentTo() []gjson.Result {
	if e.Entry != nil && e.Entry.SentTo != nil {
		return e.Entry.SentTo
	}
	return e.Values
}

func (j *Judgment) file(c *claim) {
	likeness := j.likenessOf(c.values)
	if j.groups[likeness] == nil {
		j.groups[likeness] = new(group)
	}
	c.group = j.groups[likeness]
	c.group.claims = append(c.group.claims, c)
	c.claims = append(c.claims, c)
}

func differOnlyInCase(claims []*claim) bool {
	return slices.ContainsFunc(claims[1:], func(other *claim) bool {
		return other.Effect != claims[0].Effect &&
			slices.EqualFunc(other.values, claims[0].values, cell.EqualInAnyCase) &&
			!slices.EqualFunc(other.values, claims[0].values, cell.Equal)
	})
}

// hasValues reports whether a message has the values of a claim.
func (j *Judgment) hasValues(c *claim, m *Message) bool {
	for i, value := range c.values {
		text := m.Line().Text(j.Values[i])
		isEqual := cell.Equal(value, cell.Of(text))
		switch {
		case isEqual, text == "":
		case j.IsRespelled:
			isEqual = cell.Loose(cell.Text(value)) == cell.Loose(text)
		case !c.group.heedsCase:
			isEqual = cell.EqualInAnyCase(value, cell.Of(text))
		}
		if !isEqual {
			return false
		}
	}
	return true
}

// mayOwn reports whether a message of a claim's time has its values, and contradicts nothing else of its request.
func (j *Judgment) mayOwn(c *claim, m *Message) bool {
	hasItsMessage := c.own != nil && c.own.isProven && (c.isAttempt || c.own.stands())
	return !m.isProven && !hasItsMessage && j.hasValues(c, m) && j.differenceOf(c.Effect, m).cause == ""
}

// proveByReceipts gives each message that has the receipt of a similar effect to that effect. One request may have had
// several recipients, and a provider that gives each request the same answer gives no receipts.
func (j *Judgment) proveByReceipts() {
	holders := map[string][]*Effect{}
	for _, e := range j.effects {
		for i := 0; e.hasLeft() && e.Values != nil && i < len(e.Entry.Receipts); i++ {
			receipt := strings.Trim(e.Entry.Receipts[i], "<>")
			if !slices.Contains(holders[receipt], e) && len(holders[receipt]) < mostRivals {
				holders[receipt] = append(holders[receipt], e)
			}
		}
	}
	delete(holders, "")
	for i := 0; len(holders) > 0 && i < len(j.Messages); i++ {
		m := j.Messages[i]
		similar := keep(holders[j.ReceiptOf(m)], func(e *Effect) bool { return j.resembles(e, m) })
		if len(similar) == 1 && similar[0].own == nil {
			similar[0].take(m)
			m.isProven = true
			j.provenKinds[similar[0].OtherKind] = true
		}
	}
	j.IsProven = j.provenKinds[""]
}

// hasLeft reports whether the provider has taken the effect's request, whatever became of it.
func (e *Effect) hasLeft() bool { return e.Entry.IsDone() || e.Entry.AwaitsResend() }

func (e *Effect) take(m *Message) {
	e.own = m
	m.claimant = e
	m.isOwn = true
}

func (j *Judgment) resembles(e *Effect, m *Message) bool {
	if j.likenessOf(e.sentTo()) == m.likeness {
		return true
	}
	ofMessage := j.cluesOf(m)
	isShared := func(clue int64) bool { return slices.Contains(ofMessage, clue) }
	return slices.ContainsFunc(slices.Concat(cell.EffectClues(e.sentTo(), nil)), isShared)
}

// placeAttempts gives each request that was taken, and that no receipt has placed, a message of its time.
func (j *Judgment) placeAttempts() {
	for _, g := range j.groups {
		free := g.messages
		for _, c := range g.claims {
			if !c.isAttempt || c.OtherKind != "" || !c.hasLeft() || c.own != nil {
				continue
			}
			// Where receipts are compared, a message with another one is not this effect's.
			if j.IsProven && len(c.Entry.Receipts) > 0 {
				continue
			}
			for len(free) > 0 && free[0].isOwn {
				free = free[1:]
			}
			inTime := within(free, c.Span)
			isFree := func(m *Message) bool { return !m.isOwn && (m.stands() || m.HasFailed()) && j.mayOwn(c, m) }
			if at := slices.IndexFunc(inTime[:min(len(inTime), mostRivals)], isFree); at >= 0 {
				c.take(inTime[at])
			}
		}
	}
}

// matchGroups judges the effects that have a message in their time.
func (j *Judgment) matchGroups() {
	for _, g := range j.groups {
		for _, m := range g.messages {
			j.countOwners(g, m)
		}
	}
	for _, e := range j.effects {
		switch {
		case e.own != nil && e.own.outcome == sent:
			e.Verdict = Sent
			e.Message = e.own
		case !e.isJudged() || e.Values == nil:
		case e.asksForAttempt() && cell.Text(e.Values[0]) == "":
			e.Doubt(NoValue, nil)
		default:
			j.judgeArrival(e)
		}
		if e.isJudged() && e.asksForAttempt() && (!e.Entry.WasTried() || e.Entry.HasFailedLater) {
			e.Doubt(NoAttempt, e.Message) // Its line of success proves nothing.
		}
	}
}

func (j *Judgment) countOwners(g *group, m *Message) {
	if m.isOwn {
		m.owners = 1
	}
	var rivals int
	for c := range g.claims.covering(m.At) {
		rivals++
		switch {
		case m.isProven || m.owners > 1:
			return
		case rivals > mostRivals && m.owners > 0:
			m.owners = 2
		case c.Effect != m.claimant && j.mayOwn(c, m):
			m.claimant = cmp.Or(m.claimant, c.Effect)
			m.owners++
		}
	}
}

// judgeArrival leaves an effect without a verdict if no standing message may be its own.
func (j *Judgment) judgeArrival(e *Effect) {
	var first *Message
	for _, c := range e.claims {
		for i, m := range within(c.group.messages, c.Span) {
			switch {
			case i == mostRivals:
				e.Doubt(SharedLine, cmp.Or(first, m))
				return
			case m == first || !m.stands() || !j.mayOwn(c, m):
			case m.owners > 1:
				e.Doubt(SharedLine, cmp.Or(first, m))
				return
			case first != nil:
				e.Doubt(SeveralLines, first)
				return
			default:
				first = m
			}
		}
	}
	switch {
	case first == nil:
	case j.mayNotStand(e, first):
		e.Doubt(OpenOutcome, first)
	default:
		e.Verdict = Sent
		e.Message = first
	}
}

// mayNotStand also holds for a message that an older list has as sent, if a newer one has shown its failure.
func (j *Judgment) mayNotStand(e *Effect, m *Message) bool {
	if m.outcome == open || (!e.Entry.IsDone() && e.Entry.knowsFailureOf(j.ReceiptOf(m))) {
		return true
	}
	// If only the attempt counts, its message may as well be another one that has failed since. And an opening comes
	// long after its message, which may be an earlier one.
	attempt := e.claims[0]
	mayBeItsOwn := func(other *Message) bool {
		isInDoubt := !other.stands() || other.At == 0
		return isInDoubt && other.outcome != opening && other.latest >= attempt.From && !other.isOwn &&
			j.mayOwn(attempt, other)
	}
	return e.asksForAttempt() && (m.isOnlyOpened || slices.ContainsFunc(attempt.group.messages, mayBeItsOwn))
}

// findRepeats names the done effects with a second standing message that nothing else explains. A recipient gets other
// messages later on, so after its event's span only a reference counts.
func (j *Judgment) findRepeats() {
	for _, e := range j.effects {
		if !e.Entry.IsDone() || e.OtherKind != "" || e.Message == nil || (e.Verdict != Sent && e.Cause != SeveralLines) {
			continue
		}
		if e.own == nil && e.Entry.WasTried() && !e.Entry.IsSeeded {
			continue // No line is of its attempt, as when a reviewer has resent it in view of these lines.
		}
		c := e.claims[0]
		span := c.Span
		if c.isAttempt {
			span.From = span.From.Add(-Nearby)
		}
		if cell.HasReference(c.values) {
			span.Until = Forever
		} else if c.isAttempt {
			continue
		}
		isRepeat := func(m *Message) bool {
			isUnexplained := m.owners == 0 || (m.owners == 1 && m.claimant == e)
			return m != e.Message && m.stands() && isUnexplained && j.hasValues(c, m) && j.differenceOf(e, m).cause == ""
		}
		later := within(c.group.messages, span)
		if at := slices.IndexFunc(later[:min(len(later), mostRivals)], isRepeat); at >= 0 {
			later[at].isCited = true
			j.Repeats = append(j.Repeats, Repeat{e, e.Message, later[at]})
		}
	}
}
