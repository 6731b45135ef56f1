package matcher

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// An effect without a message of its own may still have been sent: late, by hand, or to an address that the list spells
// in another way. Such a message shares a clue with it.

// footing says what is known of a message without regard to the effect in question.
type footing uint8

const (
	explained footing = iota
	// explainedIfUncut is explained, but has an id that a spreadsheet may have made of another.
	explainedIfUncut
	contested
	ownerless
	onlyOpened
)

type hint struct {
	clue int64
	footing
}

// hints has the messages that share a clue with some effects, by their latest times.
type hints map[hint][]*Message

func (j *Judgment) cluesOf(m *Message) []int64 {
	return cell.MessageClues(j.valuesOf(m.Line()), j.ToldIn(m.Line()))
}

// collectHints leaves out a message that stands for another effect's attempt, which is no evidence about any other.
func (j *Judgment) collectHints(isWanted map[int64]bool) hints {
	found := hints{}
	uncut := j.UncutFiles(j.Values...)
	for _, m := range j.Messages {
		if (m.isOwn && m.owners <= 1) || (!m.stands() && m.outcome != opening) {
			continue
		}
		footings := []footing{ownerless}
		switch {
		case m.outcome == opening:
			footings[0] = onlyOpened
		case m.isMatched() && !uncut[m.Line().File] && j.mayBeCut(m):
			footings = []footing{explained, explainedIfUncut}
		case m.isMatched():
			footings[0] = explained
		case m.owners > 0:
			footings[0] = contested
		}
		for _, clue := range j.cluesOf(m) {
			for i := 0; isWanted[clue] && i < len(footings); i++ {
				found[hint{clue, footings[i]}] = append(found[hint{clue, footings[i]}], m)
			}
		}
	}
	for _, messages := range found {
		slices.SortFunc(messages, func(a, b *Message) int {
			return cmp.Or(cmp.Compare(a.latest, b.latest), ByPlace(a, b))
		})
	}
	return found
}

// UncutFiles returns the files that show by some long id in one of some columns that no spreadsheet has cut it.
func (j *Judgment) UncutFiles(columns ...int) map[int32]bool {
	uncut := map[int32]bool{}
	for _, line := range j.list.Lines {
		for _, column := range columns {
			if cell.IsUncut(line.Text(column)) {
				uncut[line.File] = true
			}
		}
	}
	return uncut
}

func (j *Judgment) mayBeCut(m *Message) bool {
	return slices.ContainsFunc(j.Values, func(column int) bool { return cell.MayBeCut(m.Line().Text(column)) })
}

// way is one in which a message may be an effect's: by one of some clues, on some footing, in some time.
type way struct {
	clues []int64
	footing
	Span
}

// first returns the earliest message of a way that a test lets pass, or nil.
func (h hints) first(w way, counts func(*Message) bool) *Message {
	for _, clue := range w.clues {
		messages := h[hint{clue, w.footing}]
		from, _ := slices.BinarySearchFunc(messages, w.From, func(m *Message, at Instant) int {
			return cmp.Compare(m.latest, at)
		})
		for i, m := range messages[from:] {
			if m.latest > w.Until {
				break
			}
			if i == mostRivals || counts(m) {
				return m
			}
		}
	}
	return nil
}

// surroundings returns the time in which even another effect's message may be this one's, and that in which an
// unexplained one may. A line from shortly before an attempt may be its own, by a wrong clock or a wrong zone.
func (j *Judgment) surroundings(e *Effect) (closeBy, inReach Span) {
	if e.asksForAttempt() {
		first := e.Entry.FirstAttempt.Add(-Skew)
		return Span{first, e.Entry.QuietFrom.Add(Nearby)}, Span{first.Add(-Nearby), Forever}
	}
	return Span{e.Event.Add(-j.lead()), e.Event.Add(max(j.span(), 2*j.Within))},
		Span{e.Event.Add(-j.reach()), e.Event.Add(j.span() + j.reach())}
}

// judgeNearMisses takes the effects without a standing message in their time. It leaves those without a verdict of
// which the list is silent.
func (j *Judgment) judgeNearMisses(lacking []*Effect) {
	if len(lacking) == 0 {
		return
	}
	near := make([][]int64, len(lacking))
	lasting := make([][]int64, len(lacking))
	isWanted := map[int64]bool{}
	for i, e := range lacking {
		near[i], lasting[i] = cell.EffectClues(e.Values, e.Told)
		for _, clue := range slices.Concat(near[i], lasting[i]) {
			isWanted[clue] = true
		}
	}
	found := j.collectHints(isWanted)
	for i, e := range lacking {
		if !e.IsInScope {
			lasting[i] = nil
		}
		j.judgeNearMiss(e, found, near[i], lasting[i])
	}
}

func (j *Judgment) judgeNearMiss(e *Effect, found hints, near, lasting []int64) {
	closeBy, inReach := j.surroundings(e)
	since := Span{closeBy.From, inReach.Until}
	ever := Span{inReach.From, Forever}
	counts := func(m *Message) bool { return !m.isMatched() || j.differenceOf(e, m).cause == "" }
	for _, w := range []way{
		{near, explained, closeBy},
		{near, ownerless, since},
		{near, ownerless, inReach},
		{near, contested, inReach},
		{lasting, ownerless, ever},
		{lasting, contested, ever},
		{near, onlyOpened, since},
	} {
		if m := found.first(w, counts); m != nil {
			j.doubtBy(e, m)
			return
		}
	}
	if m := found.first(way{lasting, explainedIfUncut, ever},
		func(m *Message) bool { return j.hasCutID(e, m) }); m != nil {
		e.Doubt(CutID, m)
		return
	}
	// A failure accounts for an effect only if no stray message to its recipient follows.
	e.Message = found.first(way{near, ownerless, Span{closeBy.From, Forever}}, counts)
	if failure := j.ownFailure(e); failure != nil && e.Message == nil {
		e.Verdict = Failed
		e.Message = failure
	}
}

// ownFailure returns a failed message that can be of no other effect, or nil.
func (j *Judgment) ownFailure(e *Effect) *Message {
	for _, c := range e.claims {
		for _, m := range within(c.group.messages, c.Span) {
			if m.HasFailed() && m.owners == 1 && m.claimant == e {
				return m
			}
		}
	}
	return nil
}

// doubtBy makes an effect unclear by a message that may be its own, and says what keeps that from being so.
func (j *Judgment) doubtBy(e *Effect, m *Message) {
	alike := keep(e.claims, func(c *claim) bool { return j.hasValues(c, m) })
	switch differs := j.differenceOf(e, m); {
	case m.outcome == opening:
		e.Doubt(OnlyOpened, m)
	case j.hasCutID(e, m):
		e.Doubt(CutID, m)
	case alike == nil:
		e.Doubt(SimilarLine, m)
	case !slices.ContainsFunc(alike, func(c *claim) bool { return c.Has(m.At) }):
		e.Doubt(OtherTime, m)
	case differs.cause != "":
		e.Doubt(differs.cause, m)
		e.Difference = differs.String()
	default:
		e.Doubt(OpenOutcome, m)
	}
}

func (j *Judgment) hasCutID(e *Effect, m *Message) bool {
	for i, value := range e.Values {
		if cell.IsCutFrom(m.Line().Text(j.Values[i]), cell.Text(value)) {
			return true
		}
	}
	return false
}

// contest takes back a match whose message makes another effect unclear, or is close to a similar effect in doubt, for
// which it may have come late.
func (j *Judgment) contest() {
	inDoubt := map[*group]timeline{}
	for _, e := range j.effects {
		if e.Verdict == Unclear && e.Message != nil {
			closeBy, _ := j.surroundings(e)
			inDoubt[e.claims[0].group] = append(inDoubt[e.claims[0].group], &claim{Effect: e, Span: closeBy})
		}
	}
	for _, doubts := range inDoubt {
		doubts.sort()
	}
	for _, e := range j.effects {
		if e.Verdict != Sent || e.Message.isOwn {
			continue
		}
		isContested := e.Message.isCited
		var rivals int
		for rival := range inDoubt[e.claims[0].group].covering(e.Message.At) {
			rivals++
			isContested = isContested || rivals > mostRivals || j.differenceOf(rival.Effect, e.Message).cause == ""
			if isContested {
				break
			}
		}
		if isContested {
			e.Doubt(SharedLine, e.Message)
		}
	}
}

// doubtUnchecked takes the events on which the handler fails. Any unexplained message of their time may be theirs.
func (j *Judgment) doubtUnchecked() {
	unchecked := keep(j.effects, func(e *Effect) bool { return e.Values == nil && e.Event != 0 })
	if unchecked == nil {
		return
	}
	unexplained := keep(j.Messages, func(m *Message) bool { return m.stands() && !m.isOwn && !m.isMatched() })
	slices.SortFunc(unexplained, ByTime)
	for _, e := range unchecked {
		if inTime := within(unexplained, j.SpanOf(e.Event)); len(inTime) > 0 {
			e.Doubt(Unchecked, inTime[0])
		}
	}
}
