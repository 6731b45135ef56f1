package send

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// A sweep computes an effect that the live consumer has put off anew, so that a fix reaches it. But a sweep runs
// unasked, like a scheduled apply, and so must not spread a new bug either. An apply's leftovers are bound to its
// approval.

// withoutDoubted leaves out the leftovers that code in doubt would send with another content, or withdraw. After an
// error it returns all of them.
func (s *Sender) withoutDoubted(ctx context.Context, from origin, rows []leftover, report *SweepReport) (
	[]leftover, error,
) {
	isComputed := func(l leftover) bool { return l.Content == nil }
	if from.execution != ledger.Live || from.handler == "" || s.MayTrust == nil || !slices.ContainsFunc(rows, isComputed) {
		return rows, nil
	}
	trusted, err := s.MayTrust(ctx, from.handler)
	if err != nil || trusted {
		return rows, err
	}
	unchanged, err := s.unchangedLeftovers(ctx, from, rows)
	if err != nil {
		return rows, err
	}
	return slices.DeleteFunc(slices.Clone(rows), func(l leftover) bool {
		isHeld := isComputed(l) && !unchanged[l.Key]
		if isHeld {
			report.leave(message.HeldForCode(from.handler))
		}
		return isHeld
	}), nil
}

// unchangedLeftovers returns the keys of the leftovers that are expected with the content that they were reserved with.
func (s *Sender) unchangedLeftovers(ctx context.Context, from origin, rows []leftover) (map[string]bool, error) {
	r, err := s.runOf(ctx, from)
	if err != nil {
		return nil, err
	}
	chunk, err := s.eventsOf(ctx, r, rows)
	if err != nil {
		return nil, err
	}
	if err := r.Events.ExpectEffects(ctx, s.Pool, s.Ledger, r.Rules, chunk); err != nil {
		return nil, err
	}
	events, kinds := make([]string, len(rows)), make([]string, len(rows))
	for i, l := range rows {
		events[i], kinds[i] = l.EventID, l.Kind
	}
	entries, err := s.Ledger.Entries(ctx, events, kinds)
	unchanged := map[string]bool{}
	for _, entry := range entries {
		at := slices.IndexFunc(chunk, func(e projection.Event) bool { return e.ID == entry.EventID })
		if at < 0 {
			continue
		}
		if wanted := r.wants(&chunk[at], entry.Key); wanted >= 0 {
			content, failed := canonical.JSON(chunk[at].Effects[wanted].Content)
			unchanged[entry.Key] = failed == nil && entry.HasContent(content)
		}
	}
	return unchanged, err
}
