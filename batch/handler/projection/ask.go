package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// setResult stores a handler's result for an event.
func (e *Event) setResult(result replay.Result, table *state.Table, kinds []string) {
	err := result.Err
	if err == nil {
		err = checkEffects(kinds, result.Effects)
	}
	keepsRow := result.State != nil || result.Skip != ""
	switch {
	case err != nil:
	case result.Delete && keepsRow:
		err = message.NewError(message.DeletesAndKeeps())
	case result.Delete && table != nil && table.MarksDeletions():
		err = message.NewError(message.DeletesMarked(table.Name))
	case result.Delete && table != nil:
		e.Delete = true
	case result.State == nil || table == nil:
		e.Fate = Stateless
	default:
		e.Value, e.Values, err = table.EncodeFor(e.Order, result.State)
	}
	if err != nil {
		e.Fate = Poison
		e.Reason = message.Of(err)
		return
	}
	e.Effects = result.Effects
	e.Differs = result.Differs
}

// checkEffects refuses effects whose keys would clash. kinds are those that the handler declared.
func checkEffects(kinds []string, effects []replay.Wanted) error {
	if len(effects) == 1 && effects[0].Part == "" && slices.Contains(kinds, effects[0].Kind) {
		return nil
	}
	seen := map[[2]string]bool{}
	for _, wanted := range effects {
		if err := errors.Join(ledger.ValidKind(wanted.Kind), ledger.ValidPart(wanted.Kind, wanted.Part)); err != nil {
			return err
		}
		key := [2]string{wanted.Kind, wanted.Part}
		if seen[key] {
			return message.NewError(message.SameEffect(wanted.Kind, wanted.Part))
		}
		seen[key] = true
	}
	return nil
}

// Ask passes events to a handler. If the handler fails, Ask halves the batch until it finds the event that causes it.
func Ask(ctx context.Context, handler replay.Handler, events []replay.Event) ([]replay.Result, error) {
	results, failure, err := callHandler(ctx, handler, events)
	if err != nil {
		return nil, fmt.Errorf("handler %s: %w", handler.Name(), err)
	}
	if failure == "" {
		return results, nil
	}
	if len(events) == 1 {
		return []replay.Result{{Err: message.NewError(message.Panicked(handler.Name(), failure))}}, nil
	}
	half := len(events) / 2
	first, err := Ask(ctx, handler, events[:half])
	if err != nil {
		return nil, err
	}
	second, err := Ask(ctx, handler, events[half:])
	return append(first, second...), err
}

// callHandler calls a handler once. failure is its panic.
func callHandler(ctx context.Context, handler replay.Handler, events []replay.Event) (results []replay.Result,
	failure string,
	err error,
) {
	defer func() {
		if r := recover(); r != nil {
			failure = fmt.Sprint("panic: ", r)
		}
	}()
	results, err = handler.Project(ctx, events)
	if err == nil && len(results) != len(events) {
		failure = fmt.Sprintf("%d results for %d events", len(results), len(events))
	}
	return results, failure, err
}
