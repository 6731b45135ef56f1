package matcher

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/coverage"
)

// For an event, the caller asks a person whether the list is whole. An attempt that is absent gets resent, so the list
// itself has to show that it would have the line.

// ShortestGap has a whole second without a line. Lines of two successive seconds follow each other as closely as most
// lists can show.
const ShortestGap = 2 * time.Second

// measureCoverage learns from the matching lines how far the provider's times lie before or after the attempts, be it
// by its clock or by rounding.
func (j *Judgment) measureCoverage() {
	rounding := time.Minute
	j.coverage.Messages = j.Settled.times()
	for _, m := range j.Messages {
		// Openings and bounces come long after their messages, so they do not show that those of their time are there.
		hasLeftThen := m.stands() || (m.HasFailed() && (m.sentLines() > 0 || !j.hasSteps))
		if hasLeftThen && m.At != 0 {
			j.coverage.Messages = append(j.coverage.Messages, int64(m.At))
		}
		if m.At.Time().Second() != 0 {
			rounding = time.Second
		}
	}
	slices.Sort(j.coverage.Messages)
	if j.coverage.Messages == nil {
		j.coverage.Messages = []int64{int64(j.list.Span().From)}
	}
	var lead Instant
	shortestDelay := Instant(0).Add(Skew)
	for _, e := range j.effects {
		if e.Verdict == Sent && e.Entry.WasTried() && e.Entry.Attempts().Has(e.Message.At) {
			delay := e.Message.At - e.Entry.Attempts().From.Add(Skew)
			lead = max(lead, -delay)
			shortestDelay = min(shortestDelay, delay)
		}
	}
	j.lateness = max(0, shortestDelay)
	// Lines that all come late may as well hide a clock that is behind.
	j.coverage.Lead = int64(lead.Add(rounding) + j.lateness)
	j.coverage.Within = j.Within.Microseconds()

	end := max(Instant(j.coverage.Messages[len(j.coverage.Messages)-1]), j.Vouched.Until)
	j.DoneWithoutLine = keep(j.effects, func(e *Effect) bool {
		isOfItsTime := e.Entry.WasTried() && Span{Instant(j.coverage.Messages[0]) + 1, end}.Has(e.Entry.LastAttempt)
		return e.OtherKind == "" && e.Entry.IsDone() && e.own == nil && isOfItsTime
	})
}

// Coverage has the times at which the list's messages have left.
func (j *Judgment) Coverage() coverage.Export {
	return coverage.Export{Messages: j.coverage.Messages, Within: j.coverage.Within}
}

// NeededUntil returns the time after which no call for an effect can make a line.
func (j *Judgment) NeededUntil(e *Effect) Instant { return e.Entry.QuietFrom + j.lateness }

func (j *Judgment) judgeSilence(lacking []*Effect) {
	var attempts []*Effect
	for _, e := range lacking {
		if e.Verdict == "" {
			e.Verdict = Absent
		}
		if e.Verdict == Absent && e.asksForAttempt() {
			attempts = append(attempts, e)
		}
	}
	if attempts == nil {
		return
	}
	mentions := j.findMentions(attempts)
	strangers := j.findStrangers()
	holes := j.holesBetweenFiles()
	for _, e := range attempts {
		_, inReach := j.surroundings(e)
		mayBeItsOwn := func(m *Message) bool { return !m.isOwn && !m.isMatched() && m.latest >= inReach.From }
		traces := slices.Concat(e.claims[0].group.messages, mentions[e])
		if at := slices.IndexFunc(traces, mayBeItsOwn); at >= 0 {
			j.doubtBy(e, traces[at])
		} else if stranger := strangers.like(e); stranger != nil {
			e.Doubt(SimilarLine, stranger)
		} else if cause := j.whySilenceSaysNothing(e, holes); cause != "" {
			e.Doubt(cause, nil)
		}
	}
}

// findMentions returns the unexplained messages that have a value of an effect in any cell, as in a text, or in a
// column that has slipped.
func (j *Judgment) findMentions(effects []*Effect) map[*Effect][]*Message {
	asWord := func(text string) string { return strings.ToLower(strings.Trim(text, ".:+")) }
	byWord := map[string][]*Effect{}
	for _, e := range effects {
		for _, value := range append([]string{cell.Text(e.Values[0])}, e.Aliases...) {
			if value != "" && !cell.IsShortNumber(value) {
				byWord[asWord(value)] = append(byWord[asWord(value)], e)
			}
		}
	}
	mentions := map[*Effect][]*Message{}
	for _, m := range j.Messages {
		for i := 0; !m.isOwn && !m.isMatched() && i < len(m.Lines); i++ {
			for _, text := range m.Lines[i].Cells() {
				for word := range strings.FieldsFuncSeq(text, isBetweenWords) {
					for _, e := range byWord[asWord(word)] {
						mentions[e] = append(mentions[e], m)
					}
				}
			}
		}
	}
	return mentions
}

func isBetweenWords(letter rune) bool {
	switch letter {
	case ' ', '\t', '\n', ',', ';', '=', '"', '\'', '(', ')', '[', ']', '{', '}', '<', '>':
		return true
	}
	return false
}

// holesBetweenFiles returns the times that lie between the files of a list.
func (j *Judgment) holesBetweenFiles() (holes []Span) {
	if len(j.list.Lines) == 0 {
		return nil
	}
	files := int(j.list.Lines[len(j.list.Lines)-1].File) + 1
	spans := keep(j.list.SpansOfFiles(files), func(span Span) bool { return span.From != 0 })
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	var covered Instant
	for i, next := range spans {
		if i > 0 && next.From >= covered.Add(ShortestGap) {
			holes = append(holes, Span{covered, next.From})
		}
		covered = max(covered, next.Until)
	}
	return holes
}

// whySilenceSaysNothing returns "" if the list would have an attempt's line, had it arrived.
func (j *Judgment) whySilenceSaysNothing(e *Effect, holes []Span) Cause {
	needed := Span{e.Entry.FirstAttempt.Add(-Skew), j.NeededUntil(e)} // The provider's clock may be behind.
	hasIt := func(hole Span) bool { return needed.From < hole.Until && needed.Until > hole.From }
	switch {
	case e.Entry.Reason == "restaurado": // The ledger may have lost later attempts.
		return NoAttempt
	case e.Entry.Reason == "pendente": // The provider has said that it has the request.
		return OpenOutcome
	case j.Flaw != "":
		return j.Flaw
	case len(j.DoneWithoutLine) > 0:
		return LacksDone
	case !j.coverage.BeginsBefore(int64(needed.From)) && !j.Vouched.startsBy(needed.From):
		return BeginsLate
	case !j.coverage.LastsUntil(int64(needed.Until)) && j.Vouched.Until < needed.Until:
		return EndsEarly
	case slices.ContainsFunc(holes, hasIt):
		return BetweenFiles
	}
	return ""
}

func (s Span) startsBy(at Instant) bool { return s.From != 0 && s.From <= at }

// HasLineSinceAttempt reports whether a message that stands, and that is no other effect's, has an effect's values since
// its attempt.
func (j *Judgment) HasLineSinceAttempt(e *Effect) bool {
	c := e.claims[0]
	return slices.ContainsFunc(c.group.messages, func(m *Message) bool {
		isAnothers := m.isOwn || (m.isMatched() && m.claimant != e)
		return m.stands() && !isAnothers && m.latest >= e.Entry.FirstAttempt.Add(-Skew) && j.hasValues(c, m)
	})
}
