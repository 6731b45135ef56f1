package matcher

import (
	"cmp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// Message has the lines with one receipt and one recipient. Without a receipt it has only equal lines, as exports that
// overlap have them.
type Message struct {
	// Lines begin with the one that stands for them all.
	Lines []*Line
	// At is the time of the earliest line, and latest the last time at which it may have left.
	At, latest Instant
	likeness   uint64
	// claimant is an effect that may own it, and owners counts those up to two.
	claimant *Effect
	owners   uint8
	outcome  ending
	Fate     Fate
	// isOwn says that it stands for the attempt of its claimant, and isProven that it has that effect's receipt.
	isOwn, isProven bool
	// isCited says that it makes some effect unclear.
	isCited bool
	// isOnlyOpened says that it counts as sent because its status is an opening.
	isOnlyOpened bool
}

// ending says how the delivery of a message has ended.
type ending uint8

const (
	// sent has left, and no line says that it failed afterwards.
	sent ending = iota
	// open is still in a queue, or its lines contradict each other.
	open
	// opening has only what its recipient did with it, so nothing says when it left.
	opening
	failed
	// withheld has only lines that a person calls not sent.
	withheld
)

// Line returns the line that stands for the message.
func (m *Message) Line() *Line { return m.Lines[0] }

// HasFailed reports whether its last outcome is a failure.
func (m *Message) HasFailed() bool { return m.outcome == failed }

// stands reports whether the recipient has it, or may yet get it.
func (m *Message) stands() bool { return m.outcome == sent || m.outcome == open }

func (m *Message) isMatched() bool {
	return m.claimant != nil && m.claimant.Verdict == Sent && m.claimant.Message == m
}

func (m *Message) sentLines() (lines int64) {
	for _, line := range m.Lines {
		if line.Step.CountsAsSent() {
			lines++
		}
	}
	return lines
}

func (m *Message) hasStep(step outcome.Step) bool {
	return slices.ContainsFunc(m.Lines, func(line *Line) bool { return line.Step == step })
}

// ReceiptOf returns the provider's id of a message as the ledger notes it, or "".
func (l Layout) ReceiptOf(m *Message) string { return l.receiptIn(m.Line()) }

// receiptIn drops the angle brackets in which some lists have a mail's id.
func (l Layout) receiptIn(line *Line) string { return strings.Trim(line.Text(l.Receipt), `"<>`) }

// filedLine is a line with what tells its message from the others.
type filedLine struct {
	likeness, variant uint64
	*Line
}

// likenesses returns that of each line.
func (j *Judgment) likenesses() []uint64 {
	if j.Settled != nil {
		return j.Settled.likenesses
	}
	likenesses := make([]uint64, len(j.list.Lines))
	for i, line := range j.list.Lines {
		likenesses[i] = j.likenessOf(j.valuesOf(line))
	}
	return likenesses
}

// joinLines makes the messages. Those with one likeness follow each other, by their time.
func (j *Judgment) joinLines() {
	var filed []filedLine
	var accepted, delivered int
	for i, likeness := range j.likenesses() {
		line := j.list.Lines[i]
		if j.Settled.has(likeness) {
			j.settledLines++
		} else {
			filed = append(filed, filedLine{likeness, j.variantOf(line), line})
		}
		switch line.Step {
		case outcome.Accepted:
			accepted++
		case outcome.Delivered:
			delivered++
		}
	}
	j.hasSteps = delivered > 0 && 2*accepted > delivered
	j.completePartialLines(filed)
	slices.SortFunc(filed, func(a, b filedLine) int {
		if a.likeness != b.likeness {
			return cmp.Compare(a.likeness, b.likeness)
		}
		return cmp.Compare(a.variant, b.variant)
	})

	lines := make([]*Line, len(filed))
	for first := 0; first < len(filed); {
		end := first
		for end < len(filed) && filed[end].likeness == filed[first].likeness &&
			filed[end].variant == filed[first].variant {
			lines[end] = filed[end].Line
			end++
		}
		j.Messages = append(j.Messages, j.newMessage(lines[first:end:end], filed[first].likeness))
		first = end
	}
	for alike := range j.alikeMessages {
		slices.SortFunc(alike, ByTime)
	}
	j.takeOpeningsForStatuses()
	j.doubtReversed()
}

// ByTime orders messages by their times, and then as the files have them.
func ByTime(a, b *Message) int { return cmp.Or(cmp.Compare(a.At, b.At), ByPlace(a, b)) }

// ByPlace orders messages as the files have them.
func ByPlace(a, b *Message) int { return cmp.Compare(a.Line().place, b.Line().place) }

// alikeMessages yields the messages of each likeness.
func (j *Judgment) alikeMessages(yield func([]*Message) bool) {
	for rest := j.Messages; len(rest) > 0; {
		end := 1
		for end < len(rest) && rest[end].likeness == rest[0].likeness {
			end++
		}
		if !yield(rest[:end]) {
			return
		}
		rest = rest[end:]
	}
}

func (j *Judgment) variantOf(line *Line) uint64 {
	if receipt := j.receiptIn(line); receipt != "" {
		return xxhash.Sum64String(receipt)
	}
	var sum xxhash.Digest
	sum.ResetWithSeed(uint64(line.At))
	step := line.Step
	if step == outcome.Accepted {
		step = outcome.Delivered
	}
	_, _ = sum.WriteString(string(step)) // A digest takes every text.
	for column, text := range line.Cells() {
		if slices.Contains(j.Values, column) || slices.Contains(j.Told, column) {
			_, _ = sum.WriteString(text + "\x00")
		}
	}
	return sum.Sum64()
}

func (j *Judgment) isWhole(line *Line) bool {
	return !slices.ContainsFunc(j.Values, func(column int) bool { return line.Text(column) == "" })
}

// completePartialLines gives a line with an empty value, such as a bounce without a subject, to the only message that
// has its receipt and its other values.
func (j *Judgment) completePartialLines(filed []filedLine) {
	partial := map[uint64][]*filedLine{}
	for i, line := range filed {
		if !j.isWhole(line.Line) && j.receiptIn(line.Line) != "" {
			partial[line.variant] = append(partial[line.variant], &filed[i])
		}
	}
	whole := map[uint64][]filedLine{}
	for _, line := range filed {
		isNew := len(whole[line.variant]) == 0 || whole[line.variant][0].likeness != line.likeness
		if partial[line.variant] != nil && j.isWhole(line.Line) && isNew {
			whole[line.variant] = append(whole[line.variant], line)
		}
	}
	for variant, recipients := range whole {
		for _, line := range partial[variant] {
			differs := func(column int) bool {
				return line.Text(column) != "" && line.Text(column) != recipients[0].Text(column)
			}
			if len(recipients) == 1 && !slices.ContainsFunc(j.Values, differs) {
				line.likeness = recipients[0].likeness
			}
		}
	}
}

func (j *Judgment) newMessage(lines []*Line, likeness uint64) *Message {
	// The first line should show the most, and be that of the sending.
	lacks := func(line *Line) (weight int) {
		for _, isLacking := range []bool{!j.isWhole(line), j.wordingOf(line) == "", line.Step == outcome.Reaction, line.At == 0} {
			weight *= 2
			if isLacking {
				weight++
			}
		}
		return weight
	}
	slices.SortFunc(lines, func(a, b *Line) int {
		return cmp.Or(lacks(a)-lacks(b), cmp.Compare(a.At, b.At), cmp.Compare(a.place, b.place))
	})
	m := &Message{Lines: lines, likeness: likeness}
	var times Span
	for _, line := range lines {
		times = times.With(line.At)
		m.latest = max(m.latest, line.Latest)
	}
	m.At = times.From
	m.latest = max(m.latest, m.At)
	m.outcome = j.endingOf(m)
	return m
}

func (j *Judgment) wordingOf(line *Line) string { return cell.Wording(j.ToldIn(line)) }

// lastOf returns the latest time of the lines with some steps. untimed stands for that of a line without one.
func (m *Message) lastOf(untimed Instant, steps ...outcome.Step) (last Instant) {
	for _, line := range m.Lines {
		if slices.Contains(steps, line.Step) {
			last = max(last, cmp.Or(line.At, untimed))
		}
	}
	return last
}

func (j *Judgment) endingOf(m *Message) ending {
	succeeded := m.lastOf(0, outcome.Accepted, outcome.Delivered)
	failure := m.lastOf(Forever, outcome.Failed, outcome.Withheld)
	if failure == 0 || succeeded > failure {
		return j.endingWithoutFailure(m, succeeded != 0)
	}
	isKnownFailure := func(line *Line) bool { return line.Step == outcome.Failed && line.IsFinal }
	isTie := succeeded == failure && (m.lastOf(0, outcome.Delivered) == failure ||
		!slices.ContainsFunc(m.Lines, isKnownFailure))
	switch {
	case m.hasStep(outcome.Reaction), isTie, succeeded != 0 && failure == Forever:
		return open
	case m.hasStep(outcome.Failed), succeeded != 0:
		return failed
	}
	return withheld
}

func (j *Judgment) endingWithoutFailure(m *Message, hasSucceeded bool) ending {
	saysOtherwise := func(line *Line) bool {
		wording := j.wordingOf(line)
		return line.Step.CountsAsSent() && wording != "" && wording != j.wordingOf(m.Line())
	}
	switch {
	case slices.ContainsFunc(m.Lines[1:], saysOtherwise):
		return open
	case hasSucceeded, m.wasOpenedLater():
		return sent
	case m.hasStep(outcome.Reaction):
		return opening
	case m.sentLines() == 0:
		return withheld
	case j.TakesUnfinished && m.At != 0:
		return sent
	}
	return open
}

func (m *Message) wasOpenedLater() bool {
	isDelivery := func(line *Line) bool { return line.Step != outcome.Reaction }
	return m.hasStep(outcome.Reaction) && slices.ContainsFunc(m.Lines, isDelivery)
}

// takeOpeningsForStatuses is for a list with one line for each message, which may give "opened" as that message's
// status beside the time of sending. No opening follows a line of its own message there.
func (j *Judgment) takeOpeningsForStatuses() {
	for alike := range j.alikeMessages {
		for _, m := range alike {
			if m.wasOpenedLater() || (m.outcome == opening && m.At > alike[0].At && j.ReceiptOf(m) == "") {
				return
			}
		}
	}
	for _, m := range j.Messages {
		if m.outcome == opening {
			m.outcome = sent
			m.isOnlyOpened = true
		}
	}
}

// doubtReversed is for a report of money, which books a reversal as a line of its own, often under another id.
func (j *Judgment) doubtReversed() {
	for alike := range j.alikeMessages {
		var until Instant
		for _, m := range alike {
			for _, line := range m.Lines {
				until = max(until, j.reversesUntil(line))
			}
		}
		for _, m := range alike {
			if m.outcome == sent && until != 0 && m.At <= until {
				m.outcome = open
			}
		}
	}
}

// reversesUntil returns the time of the latest message that a line may take back, or 0. A recipient also gets messages
// of other kinds, and a fee has the time of its refund, so in those cases the line has to say that it is a reversal.
func (j *Judgment) reversesUntil(line *Line) Instant {
	switch {
	case line.IsReversal:
		return cmp.Or(line.At, Forever)
	case line.Step == outcome.Withheld && line.At != 0 && cell.HasReference(j.valuesOf(line)):
		return line.At - 1
	}
	return 0
}

// doubtBeforeFailures takes a failure without a receipt for the possible end of any earlier message to its recipient.
// It is not, if it fits an effect that came after that message, unless a list of steps lacks the end of the earlier
// one.
func (j *Judgment) doubtBeforeFailures() {
	for _, g := range j.groups {
		failures := keep(g.messages, func(m *Message) bool { return m.outcome == failed && j.ReceiptOf(m) == "" })
		for _, earlier := range g.messages {
			if earlier.outcome != sent || len(failures) == 0 {
				continue
			}
			lacksEnd := j.hasSteps && !earlier.hasStep(outcome.Delivered)
			mayEndIt := func(failure *Message) bool {
				for later := range g.claims.covering(failure.At) {
					return lacksEnd || later.From <= earlier.At
				}
				return true
			}
			following := within(failures, Span{earlier.At, earlier.At.Add(j.bounce())})
			if slices.ContainsFunc(following[:min(len(following), mostRivals)], mayEndIt) {
				earlier.outcome = open
			}
		}
	}
}

// keep returns the items for which something holds, in a slice of their own.
func keep[T any](items []T, holds func(T) bool) (kept []T) {
	for _, item := range items {
		if holds(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// within takes messages that are in the order of their times.
func within(messages []*Message, span Span) []*Message {
	firstFrom := func(at Instant) int {
		place, _ := slices.BinarySearchFunc(messages, at, func(m *Message, at Instant) int {
			return cmp.Compare(m.At, at)
		})
		return place
	}
	first := firstFrom(max(span.From, 1))
	return messages[first:max(first, firstFrom(span.Until+1))]
}
