package projection

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// UseStoredKinds gives the wanted effects of renamed kinds the name that their keys have. That is the first name,
// unless the ledger has the effect under a later one, from a time when the rename was not declared.
func UseStoredKinds(ctx context.Context, effects *ledger.Ledger, rules map[string]record.Rule, chunk []Event) error {
	names := map[string][]string{}
	for kind := range rules {
		if all := record.KindNames(rules, kind); len(all) > 1 {
			names[kind] = all
		}
	}
	if len(names) == 0 {
		return nil
	}
	var events, kinds []string
	for i := range chunk {
		begin := len(kinds)
		for _, w := range chunk[i].Effects {
			for _, name := range names[w.Kind] {
				if !slices.Contains(kinds[begin:], name) {
					events = append(events, chunk[i].ID)
					kinds = append(kinds, name)
				}
			}
		}
	}
	entries, err := effects.Entries(ctx, events, kinds)
	if err != nil {
		return fmt.Errorf("effects of renamed kinds: %w", err)
	}
	// If the ledger has an effect under several names, the row that got furthest counts.
	reached := make(map[string]int, len(entries))
	for _, entry := range entries {
		switch {
		case entry.WasSent():
			reached[entry.Key] = 3
		case entry.State != ledger.Reserved || entry.MayHaveLeft:
			reached[entry.Key] = 2
		default:
			reached[entry.Key] = 1
		}
	}
	for i := range chunk {
		event := &chunk[i]
		// The effects are copied, because a handler may share them between events.
		event.Effects = slices.Clone(event.Effects)
		for j, wanted := range event.Effects {
			if all := names[wanted.Kind]; all != nil {
				event.Effects[j].Kind = slices.MaxFunc(all, func(a, b string) int {
					return reached[ledger.PartKey(event.ID, a, wanted.Part)] - reached[ledger.PartKey(event.ID, b,
						wanted.Part)]
				})
			}
		}
	}
	return nil
}
