package matcher

import (
	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// Most lines of a long list are those of done effects, and need no judgment: the message has the effect's receipt, it has
// succeeded, and no other message has its values. Such a pair bears on no other effect, so a caller need not hold it.

// Settled takes those messages out of a list.
type Settled struct {
	likenessOf func([]gjson.Result) uint64
	likenesses []uint64
	byLikeness map[uint64]lone
}

// lone has the lines with one likeness.
type lone struct {
	receipt uint64
	at      Instant
	// isPlain says that they are one message, which has succeeded.
	isPlain, isSettled bool
}

// NewSettled has settled nothing yet.
func NewSettled(list *List, layout Layout) *Settled {
	j := &Judgment{Layout: layout, list: list}
	s := &Settled{
		likenessOf: j.likenessOf, likenesses: j.likenesses(),
		byLikeness: make(map[uint64]lone, len(list.Lines)),
	}
	firstOfReceipt := make(map[uint64]uint64, len(list.Lines))
	for i, likeness := range s.likenesses {
		line := list.Lines[i]
		receipt := layout.receiptIn(line)
		own := lone{receipt: xxhash.Sum64String(receipt), at: line.At}
		own.isPlain = receipt != "" && line.At != 0 && !line.IsReversal &&
			(line.Step == outcome.Accepted || line.Step == outcome.Delivered)
		if earlier, isKnown := s.byLikeness[likeness]; isKnown {
			own.isPlain = own.isPlain && earlier.isPlain && earlier.receipt == own.receipt
			own.at = min(own.at, earlier.at)
		}
		s.byLikeness[likeness] = own
		// A bounce may lack the values of its message, and have only its receipt.
		if first, isKnown := firstOfReceipt[own.receipt]; !isKnown {
			firstOfReceipt[own.receipt] = likeness
		} else if first != likeness {
			s.byLikeness[first] = lone{}
			s.byLikeness[likeness] = lone{}
		}
	}
	return s
}

// Take reports whether a done effect has such a message, which is then settled.
func (s *Settled) Take(values []gjson.Result, receipt string) bool {
	likeness := s.likenessOf(values)
	found := s.byLikeness[likeness]
	if !found.isPlain || found.isSettled || found.receipt != xxhash.Sum64String(receipt) {
		return false
	}
	found.isSettled = true
	s.byLikeness[likeness] = found
	return true
}

// Leaves reports whether a line with some values is still to be judged.
func (s *Settled) Leaves(values []gjson.Result) bool {
	found, isListed := s.byLikeness[s.likenessOf(values)]
	return isListed && !found.isSettled
}

// has takes nil.
func (s *Settled) has(likeness uint64) bool { return s != nil && s.byLikeness[likeness].isSettled }

// times returns that of each settled message. It takes nil.
func (s *Settled) times() (times []int64) {
	if s == nil {
		return nil
	}
	for _, found := range s.byLikeness {
		if found.isSettled {
			times = append(times, int64(found.at))
		}
	}
	return times
}
