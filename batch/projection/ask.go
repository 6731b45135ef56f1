package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/ledger"
)

// set stores a handler's result for an event.
func (p *Event) set(r replay.Result, t *state.Table, kinds []string) {
	err := r.Err
	if err == nil {
		err = checkEffects(kinds, r.Effects)
	}
	switch {
	case err != nil:
	case r.Delete && (r.State != nil || r.Skip != ""):
		err = message.NewError(message.DeletesAndKeeps())
	case r.Delete && t != nil && t.MarksDeletions():
		err = message.NewError(message.DeletesMarked(t.Name))
	case r.Delete && t != nil:
		p.Delete = true
	case r.State == nil || t == nil:
		p.Fate = Stateless
	default:
		p.Value, p.Values, err = t.EncodeFor(p.Order, r.State)
	}
	if err != nil {
		p.Fate, p.Reason = Poison, message.Of(err)
		return
	}
	p.Effects, p.Differs = r.Effects, r.Differs
}

// checkEffects refuses effects whose keys would clash. kinds are those that the handler declared.
func checkEffects(kinds []string, effects []replay.Wanted) error {
	if len(effects) == 1 && effects[0].Part == "" && slices.Contains(kinds, effects[0].Kind) {
		return nil
	}
	seen := map[[2]string]bool{}
	for _, w := range effects {
		if err := errors.Join(ledger.ValidKind(w.Kind), ledger.ValidPart(w.Kind, w.Part)); err != nil {
			return err
		}
		key := [2]string{w.Kind, w.Part}
		if seen[key] {
			return message.NewError(message.SameEffect(w.Kind, w.Part))
		}
		seen[key] = true
	}
	return nil
}

// Ask passes events to a handler. If the handler fails, Ask halves the batch until it finds the event that causes it.
func Ask(ctx context.Context, h replay.Handler, events []replay.Event) ([]replay.Result, error) {
	results, failure, err := attempt(ctx, h, events)
	if err != nil {
		return nil, fmt.Errorf("handler %s: %w", h.Name(), err)
	}
	if failure == "" {
		return results, nil
	}
	if len(events) == 1 {
		return []replay.Result{{Err: message.NewError(message.Panicked(h.Name(), failure))}}, nil
	}
	half := len(events) / 2
	first, err := Ask(ctx, h, events[:half])
	if err != nil {
		return nil, err
	}
	second, err := Ask(ctx, h, events[half:])
	return append(first, second...), err
}

// attempt calls a handler once. failure is its panic.
func attempt(ctx context.Context, h replay.Handler, events []replay.Event) (results []replay.Result, failure string,
	err error,
) {
	defer func() {
		if r := recover(); r != nil {
			failure = fmt.Sprint("panic: ", r)
		}
	}()
	results, err = h.Project(ctx, events)
	if err == nil && len(results) != len(events) {
		failure = fmt.Sprintf("%d results for %d events", len(results), len(events))
	}
	return results, failure, err
}
