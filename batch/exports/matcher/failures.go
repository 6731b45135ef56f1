package matcher

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// A provider may accept a message that fails later. A list that shows this puts the effect before a reviewer again.

// LateFailure is a message for which an effect goes back to review.
type LateFailure struct {
	Effect *Effect
	Line   *Line
	// Receipt is that of the failed message, if there is one.
	Receipt string
	// Until is the time of the newest message that the reviewer is asked about.
	Until Instant
	// IsSure says that the message has the effect's receipt, or that no other message or effect is near.
	IsSure bool
}

// kin has the effects with one likeness that have left, and the messages that resemble them.
type kin struct {
	// suspects are those without a message that has their receipt, by the time of their sending.
	suspects []*Effect
	// failures and others lack the messages that have some effect's receipt, and are in the order of their times.
	failures, others []*Message
	// reversals are the lines that book something back.
	reversals []*Line
}

// LateFailures returns the effects that go back to review. resembles says that some failed message is like an effect
// that has left, whether or not a reviewer knows of it.
func (j *Judgment) LateFailures() (found []LateFailure, resembles bool) {
	hasFailures := slices.ContainsFunc(j.list.Lines, func(line *Line) bool { return !line.Step.CountsAsSent() })
	suspects := keep(j.effects, func(e *Effect) bool {
		return e.OtherKind == "" && e.Values != nil && (e.Entry.AwaitsResend() || (hasFailures && e.Entry.IsDone()))
	})
	kins := j.findKins(suspects)
	began := j.list.Span().From
	for _, e := range suspects {
		k := kins[j.likenessOf(e.sentTo())]
		resembles = resembles || len(k.failures) > 0 || (e.own != nil && e.own.HasFailed()) || e.Entry.AwaitsResend()
		var failure *LateFailure
		switch {
		case e.Entry.AwaitsResend():
			failure = k.madeUpFor(e)
		case e.Entry.IsSeeded && e.Verdict == Sent:
			// The list still has the message that a seed has recorded, or another.
		default:
			failure = cmp.Or(j.failedByReceipt(e, k), j.substituteFailed(e, k), j.failedByTime(e, k, began))
		}
		failure = cmp.Or(failure, j.reversed(e, k))
		if failure != nil {
			found = append(found, *failure)
		}
	}
	return found, resembles
}

func (e *Effect) sentAt() Instant {
	if e.Entry.WasTried() {
		return e.Entry.LastAttempt
	}
	return e.Event
}

// provenMessage returns the message with the effect's receipt, unless its outcome is open.
func (e *Effect) provenMessage() *Message {
	if e.own != nil && e.own.isProven && e.own.outcome != open {
		return e.own
	}
	return nil
}

func (j *Judgment) findKins(suspects []*Effect) map[uint64]*kin {
	kins := map[uint64]*kin{}
	byClue := map[int64][]*kin{}
	for _, e := range suspects {
		likeness := j.likenessOf(e.sentTo())
		k := cmp.Or(kins[likeness], new(kin))
		kins[likeness] = k
		clues := slices.Concat(cell.EffectClues(e.sentTo(), nil))
		if e.Entry.AwaitsResend() { // A resend goes to the address of today, to which support may have written already.
			ofToday, _ := cell.EffectClues(e.Values, nil)
			clues = append(clues, ofToday...)
		} else if e.provenMessage() == nil {
			k.suspects = append(k.suspects, e)
		}
		for _, clue := range clues {
			if !slices.Contains(byClue[clue], k) && len(byClue[clue]) < mostRivals {
				byClue[clue] = append(byClue[clue], k)
			}
		}
	}
	for i := 0; len(kins) > 0 && i < len(j.Messages); i++ {
		j.fileWithKins(j.Messages[i], kins, byClue)
	}
	for _, k := range kins {
		slices.SortStableFunc(k.suspects, func(a, b *Effect) int { return cmp.Compare(a.sentAt(), b.sentAt()) })
		slices.SortFunc(k.failures, ByTime)
		slices.SortFunc(k.others, ByTime)
	}
	return kins
}

func (j *Judgment) fileWithKins(m *Message, kins map[uint64]*kin, byClue map[int64][]*kin) {
	// A reversal that ends a message of the list is that message's, and is judged with it.
	if k := kins[m.likeness]; k != nil && (!m.HasFailed() || m.sentLines() == 0) {
		k.reversals = append(k.reversals, keep(m.Lines, func(line *Line) bool { return line.IsReversal })...)
	}
	if m.At == 0 || (m.isProven && m.outcome != open) || (!m.stands() && !m.HasFailed()) {
		return
	}
	var similar []*kin
	for _, clue := range j.cluesOf(m) {
		for _, k := range byClue[clue] {
			if !slices.Contains(similar, k) {
				similar = append(similar, k)
			}
		}
	}
	for _, k := range similar {
		if m.HasFailed() {
			k.failures = append(k.failures, m)
		} else {
			k.others = append(k.others, m)
		}
	}
}

func (k *kin) newest() (at Instant) {
	for _, messages := range [][]*Message{k.failures, k.others} {
		if len(messages) > 0 {
			at = max(at, messages[len(messages)-1].At)
		}
	}
	return at
}

// madeUpFor takes an effect out of a bulk resend if its recipient has got a message since the failure.
func (k *kin) madeUpFor(e *Effect) *LateFailure {
	for _, m := range slices.Backward(within(k.others, Span{e.Entry.KnownUntil() + 1, Forever})) {
		if !m.isOwn {
			return &LateFailure{Effect: e, Line: m.Line(), Until: m.At}
		}
	}
	return nil
}

// owedSince is the earliest time at which somebody may have sent an effect's message by hand.
func (j *Judgment) owedSince(e *Effect) Instant { return cmp.Or(e.Event, e.sentAt()).Add(-j.lead()) }

// hasOtherSuccess finds a message that nothing explains, and that may give the recipient what the failed one owed.
// Support may have sent it shortly before the attempt, and after the list that the repair has read.
func (j *Judgment) hasOtherSuccess(e *Effect, k *kin) bool {
	return slices.ContainsFunc(within(k.others, Span{j.owedSince(e), Forever}), func(m *Message) bool {
		isAnothers := m.claimant != e && (m.isOwn || m.isMatched())
		isItsOwn := m.isProven || (j.ReceiptOf(m) == "" && (m.isOwn || (e.Entry.IsSeeded && m.At == e.sentAt())))
		return !isAnothers && !isItsOwn
	})
}

// hasLaterSuccess finds a message by which the application, or somebody by hand, may have made up for a failure.
func (j *Judgment) hasLaterSuccess(e *Effect, k *kin) bool {
	isSent := func(m *Message) bool { return m.outcome == sent }
	return slices.ContainsFunc(within(k.others, Span{e.sentAt().Add(-j.lead()), Forever}), isSent)
}

func (j *Judgment) wasAskedAbout(e *Effect, m *Message) bool {
	return slices.ContainsFunc(e.Entry.Failures, func(known KnownFailure) bool {
		if known.Receipt == nil {
			return known.WasAsked && m.At <= e.Entry.KnownUntil()
		}
		return known.WasAsked && *known.Receipt == j.ReceiptOf(m)
	})
}

// failedByReceipt also takes a resend that has got the same receipt again, because the provider has swallowed that.
func (j *Judgment) failedByReceipt(e *Effect, k *kin) *LateFailure {
	m := e.provenMessage()
	if m == nil || !m.HasFailed() || (e.Entry.Standing == Confirmed && j.wasAskedAbout(e, m)) {
		return nil
	}
	isSure := !j.hasLaterSuccess(e, k) && !j.hasOtherSuccess(e, k)
	return &LateFailure{e, m.Line(), j.ReceiptOf(m), max(m.At, k.newest()), isSure}
}

// substituteFailed takes an effect that a reviewer has confirmed after its failure, without naming the message that has
// made up for it. That message may have failed too, and no other one stands.
func (j *Judgment) substituteFailed(e *Effect, k *kin) *LateFailure {
	hasOwnSuccess := e.provenMessage() != nil && e.own.outcome == sent
	if e.Entry.Standing != Confirmed || !e.Entry.WasReopened() || hasOwnSuccess || j.hasOtherSuccess(e, k) {
		return nil
	}
	for _, m := range slices.Backward(within(k.failures, Span{j.owedSince(e), At(e.Entry.Version).Add(j.lead())})) {
		if j.ReceiptOf(m) != "" && !j.wasAskedAbout(e, m) && (!m.isOwn || m.claimant == e) {
			return &LateFailure{Effect: e, Line: m.Line(), Receipt: j.ReceiptOf(m), Until: k.newest()}
		}
	}
	return nil
}

// hasRival reports whether a message is in the span of another effect that has left.
func (j *Judgment) hasRival(e *Effect, k *kin, m *Message) bool {
	first, _ := slices.BinarySearchFunc(k.suspects, m.At.Add(-j.span()), func(other *Effect, at Instant) int {
		return cmp.Compare(other.sentAt(), at)
	})
	isRival := func(other *Effect) bool { return other != e && other.sentAt() <= m.At.Add(j.lead()) }
	return slices.ContainsFunc(k.suspects[first:min(len(k.suspects), first+2)], isRival)
}

func (j *Judgment) failedByTime(e *Effect, k *kin, began Instant) *LateFailure {
	sentAt := e.sentAt()
	inSpan := j.SpanOf(sentAt)
	failures := within(k.failures, Span{max(inSpan.From, e.Entry.KnownUntil()+1), sentAt.Add(j.bounce())})
	if e.provenMessage() != nil || len(failures) == 0 {
		return nil
	}
	failure := failures[0]
	own := e.claims[len(e.claims)-1]
	hasRival := j.hasRival(e, k, failure)
	for c := range own.group.claims.covering(failure.At) {
		if c.Effect != e && !c.isAttempt {
			hasRival = true
			break
		}
	}
	others := within(k.others, inSpan)
	success := slices.IndexFunc(others, func(m *Message) bool { return m.outcome == sent })
	var mayBeItsOwn bool
	switch {
	case e.Entry.Standing == Confirmed && e.Entry.IsSeeded && j.hasLaterSuccess(e, k):
		// A reviewer has confirmed it by one of these messages, or in view of this failure.
	case success < 0:
		mayBeItsOwn = inSpan.Has(failure.At) || !hasRival
	case inSpan.Has(failure.At): // An attempt leaves at once, so its message is the first one after it.
		isFirst := !e.Entry.IsSeeded && Span{sentAt.second(), others[success].At}.Has(failure.At)
		mayBeItsOwn = isFirst || j.hasRival(e, k, others[success])
	}
	if !mayBeItsOwn {
		return nil
	}
	isOfItsTime := Span{sentAt.second(), inSpan.Until}.Has(failure.At) && began <= sentAt.Add(j.lead())
	isLikeIt := j.hasValues(own, failure) && j.differenceOf(e, failure).cause == "" && !e.hasOtherReceipt(j.ReceiptOf(failure))
	isAlone := !hasRival && !j.hasLaterSuccess(e, k) && !j.hasOtherSuccess(e, k)
	return &LateFailure{e, failure.Line(), j.ReceiptOf(failure), k.newest(), isOfItsTime && isLikeIt && isAlone}
}

var receiptPrefix = lazy.Regexp(`^[A-Za-z]+_`)

// hasOtherReceipt holds for a receipt of the same sort as the effect's, by its prefix or else by its length. It is then
// that of another message. An id of another sort, such as a booking's, says nothing.
func (e *Effect) hasOtherReceipt(receipt string) bool {
	prefix := receiptPrefix().FindString(receipt)
	return slices.ContainsFunc(e.Entry.Receipts, func(own string) bool {
		return outcome.IsToken(own) && receiptPrefix().FindString(own) == prefix && (prefix != "" ||
			len(own) == len(receipt))
	})
}

// reversed takes a line that books an effect back under an id of its own, or in the very second of its success.
func (j *Judgment) reversed(e *Effect, k *kin) (latest *LateFailure) {
	for _, line := range k.reversals {
		isNews := e.Entry.IsDone() && line.At >= e.sentAt().second() && line.At > e.Entry.KnownUntil()
		if isNews && (latest == nil || line.At > latest.Until) {
			latest = &LateFailure{Effect: e, Line: line, Until: line.At}
		}
	}
	return latest
}

// FailedReceipt is that of a failed message which may be an open effect's.
type FailedReceipt struct {
	Effect  *Effect
	Line    *Line
	Receipt string
}

// FailedReceipts returns those that the ledger lacks. An effect whose answer was lost has no receipt there. If its
// message then fails, a provider that remembers the key still answers a resend with the success that it has stored. The
// sender can see through that answer only by these.
func (j *Judgment) FailedReceipts() (found []FailedReceipt) {
	for _, e := range j.effects {
		mayBeResent := e.Entry.IsOpen() || (e.Entry != nil && e.Entry.Standing == GivenBack)
		if !mayBeResent || e.OtherKind != "" || e.Values == nil || strings.HasPrefix(e.Entry.Reason, "retirado") {
			continue
		}
		since := within(e.claims[0].group.messages, Span{e.Entry.FirstAttempt.Add(-j.lead()), Forever})
		for _, m := range since[:min(len(since), mostRivals)] {
			isAnothers := m.isProven && m.claimant != e
			if receipt := j.ReceiptOf(m); m.HasFailed() && receipt != "" && !isAnothers && !e.Entry.knowsFailureOf(receipt) {
				found = append(found, FailedReceipt{e, m.Line(), receipt})
			}
		}
	}
	return found
}
