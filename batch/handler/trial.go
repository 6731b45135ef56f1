package handler

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// Said returns a result as canonical JSON: the members of a program's result, or "error" with the reason of a poison
// event.
func Said(r replay.Result) (json.RawMessage, error) {
	said := map[string]any{}
	if r.Err != nil {
		said["error"] = message.Of(r.Err).In(message.English, nil)
	}
	if r.Skip != "" {
		said["skip"] = r.Skip
	}
	if r.State != nil {
		said["state"] = r.State
	}
	if r.Delete {
		said["delete"] = true
	}
	if r.Effects != nil {
		effects := make([]map[string]any, len(r.Effects))
		for i, w := range r.Effects {
			effects[i] = map[string]any{"kind": w.Kind, "content": w.Content}
			if w.Part != "" {
				effects[i]["part"] = w.Part
			}
		}
		said["effects"] = effects
	}
	text, err := json.Marshal(said)
	if err != nil {
		return nil, err
	}
	return canonical.JSON(text)
}

// Try runs a handler on events, once in order and once in reverse, and reports the events with different results: those
// depend on more than the event. For a fold, each key's events keep their order both times. fits returns why the
// handler's table cannot store a state; nil: the table is not known.
func Try(ctx context.Context, h replay.Handler, events []replay.Event, fits func(key string, state any) error) (
	results []json.RawMessage, unstable []int, err error,
) {
	results, err = try(ctx, h, events, fits)
	if err != nil {
		return nil, nil, err
	}
	backwards := slices.Clone(events)
	slices.Reverse(backwards)
	again, err := try(ctx, h, backwards, fits)
	if err != nil {
		return nil, nil, err
	}
	for i := range results {
		if !bytes.Equal(results[i], again[len(again)-1-i]) {
			unstable = append(unstable, i)
		}
	}
	return results, unstable, nil
}

func try(ctx context.Context, h replay.Handler, events []replay.Event, fits func(key string, state any) error) (
	[]json.RawMessage, error,
) {
	order, before := make([]int, len(events)), map[string]json.RawMessage{}
	failed := map[string]string{} // by key of a fold: the event after which nothing is known
	for i := range order {
		order[i] = i
	}
	fold := h.State() != nil && h.State().Fold
	if fold {
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(events[a].Version, events[b].Version) })
	}
	said := make([]json.RawMessage, len(events))
	for _, i := range order {
		e, result := events[i], replay.Result{}
		if fold && e.Before == nil {
			e.Before = before[e.OrderID]
		}
		before[e.OrderID] = e.Before
		if canonical.IsPurged(e.Payload) {
			result.Err = message.NewError(message.PurgedEvent())
		} else if !slices.Contains(h.Types(), e.Type) {
			result.Skip = h.Name() + " does not take events of type " + e.Type
		} else if failed[e.OrderID] != "" {
			result.Err = message.NewError(message.AfterPoison(failed[e.OrderID]))
		} else {
			results, err := h.Project(ctx, []replay.Event{e})
			if err != nil {
				return nil, err
			}
			result = results[0]
		}
		if result.State != nil && fits != nil {
			if err := fits(e.OrderID, result.State); err != nil {
				result = replay.Result{Err: err}
			}
		}
		if fold && result.Err != nil && failed[e.OrderID] == "" {
			failed[e.OrderID] = e.ID
		}
		var err error
		if said[i], err = Said(result); err != nil {
			return nil, bilingual.Errorf("event %s: %w", "evento %s: %w", e.ID, err)
		}
		if result.Delete {
			delete(before, e.OrderID)
		}
		if fold && result.State != nil {
			if before[e.OrderID], err = json.Marshal(result.State); err != nil {
				return nil, err
			}
		}
	}
	return said, nil
}
