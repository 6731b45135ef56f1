package sending

import (
	"context"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Corrections maps each kind of effect that puts another one right to that one.
func (s Reviewer) Corrections() map[string]string { return record.Corrections(s.Rules) }

// originalEffect names the effect that a correction corrects; any other effect is its own original.
func (s Reviewer) originalEffect(key string) (event, kind, part string) {
	event, kind, _ = ledger.SplitKey(key)
	part = ledger.PartOf(key)
	if corrected := s.Corrections()[kind]; corrected != "" {
		return event, corrected, record.Corrected(part)
	}
	return event, kind, part
}

// About returns the orders of effects, and the correct content where they have another one.
func (s Reviewer) About(ctx context.Context, keys []string) ([]query.About, error) {
	originals := make([]string, len(keys))
	for i, key := range keys {
		originals[i] = ledger.PartKey(s.originalEffect(key))
	}
	return s.Truth(ctx, keys, originals)
}

// Thread returns an effect with its corrections, given the key of any of them.
func (s Reviewer) Thread(ctx context.Context, effects *ledger.Ledger, key string) (query.Thread, error) {
	event, kind, part := s.originalEffect(key)
	corrections := s.Corrections()
	kinds := record.KindNames(s.Rules, kind, s.Rules[kind].Correction, s.Rules[kind].Retraction)
	events := make([]string, len(kinds))
	for i := range events {
		events[i] = event
	}
	entries, err := effects.Entries(ctx, events, kinds)
	if err != nil {
		return query.Thread{}, err
	}
	first := ledger.PartKey(event, kind, part)
	stored := ledger.PartKey(event, record.StoredKind(s.Rules, kind), part)
	var thread query.Thread
	for _, e := range entries {
		if e.Key == first {
			thread.Entries = append(thread.Entries, e)
		}
	}
	thread.Entries = append(thread.Entries, record.Threads(corrections, entries)[stored]...)
	keys := []string{key}
	for _, e := range thread.Entries {
		keys = append(keys, e.Key)
	}
	thread.Exchanges, err = effects.Exchanges(ctx, keys)
	if err != nil {
		return thread, err
	}
	for key, exchange := range thread.Exchanges {
		exchange.Context = recipient.ForPeople(exchange.Context)
		thread.Exchanges[key] = exchange
	}
	about, err := s.Truth(ctx, []string{key}, []string{first})
	if err != nil {
		return thread, err
	}
	thread.Now = about[0].Now
	thread.Behind = about[0].Behind
	return thread, nil
}
