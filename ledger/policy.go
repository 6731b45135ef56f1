package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// DefaultMaxAttempts replaces a Policy.MaxAttempts of 0.
const DefaultMaxAttempts = 5

// DefaultDedupWindow replaces a Policy.DedupWindow of 0 under [Release]. Most providers forget a key within days, and a
// retry after that would act a second time.
const DefaultDedupWindow = 24 * time.Hour

// Validate reports all faults of the policy for a kind of effect, given the ledger's sweep age and margin. It names
// values that contradict each other. The error is an [ErrInvalid].
func (p Policy) Validate(kind string, sweepAge, margin time.Duration) error {
	var wrong []error
	say := func(format string, args ...any) {
		wrong = append(wrong, fmt.Errorf("%w: effects of kind %q: %s", ErrInvalid, kind, fmt.Sprintf(format, args...)))
	}
	switch p.OnFailure {
	case Release, Keep, LookUp:
	default:
		say("policy on failure %q: use %q, %q or %q", p.OnFailure, Release, Keep, LookUp)
	}
	if p.CallTimeout <= 0 {
		say("the call timeout is %s: it must be positive", p.CallTimeout)
	}
	if p.CallTimeout+margin >= sweepAge {
		say("the call timeout (%s) with the margin of %s must end inside the sweep age (%s): shorten the one or lengthen the other", p.CallTimeout, margin, sweepAge)
	}
	switch {
	case p.DedupWindow < 0:
		say("the deduplication window is %s: it must not be negative", p.DedupWindow)
	case p.DedupWindow > 0 && p.OnFailure != Release:
		say("a deduplication window (%s) needs the policy %q, it is %q", p.DedupWindow, Release, p.OnFailure)
	case p.OnFailure == Release && p.window() <= p.CallTimeout+margin:
		say("the deduplication window (%s) is over before a call (%s with a margin of %s) could be repeated: use %q, or shorten the call timeout", p.window(), p.CallTimeout, margin, Keep)
	}
	if p.Quarantine != 0 && p.Quarantine < p.CallTimeout+margin {
		say("the quarantine (%s) must cover the call timeout (%s) with the margin of %s", p.Quarantine, p.CallTimeout,
			margin)
	}
	if p.MaxAttempts < 0 {
		say("the maximum of attempts is %d: it must not be negative", p.MaxAttempts)
	}
	return errors.Join(wrong...)
}

func (p Policy) maxAttempts() int { return cmp.Or(p.MaxAttempts, DefaultMaxAttempts) }

// window returns how long the provider deduplicates a key. It has a meaning only under [Release].
func (p Policy) window() time.Duration { return cmp.Or(p.DedupWindow, DefaultDedupWindow) }

// windowMicros returns the deduplication window for the statements; nil if the provider does not deduplicate.
func (p Policy) windowMicros() *int64 {
	if p.OnFailure != Release {
		return nil
	}
	return new(microseconds(p.window()))
}

// deduplicator returns the deduplicating provider for the statements; nil if unknown or irrelevant.
func (p Policy) deduplicator() *string {
	if p.Deduplicator == "" || p.OnFailure != Release {
		return nil
	}
	return &p.Deduplicator
}

func (l *Ledger) quarantine(p Policy) time.Duration { return cmp.Or(p.Quarantine, l.SweepAge) }
