package record

import (
	"maps"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Original is the handler of the live consumer that existed before Reprise. Its checkpoint has the id [ledger.Live].
const Original = "comissao"

// LiveCheckpoint returns the checkpoint's id of a handler's live consumer. Ids of replays have no slash.
func LiveCheckpoint(handler string) string {
	if handler == Original {
		return ledger.Live
	}
	return ledger.Live + "/" + handler
}

// Handlers maps names to handlers.
type Handlers map[string]replay.Handler

// Get returns the handler with this name, be it the first or a later one.
func (h Handlers) Get(name string) (replay.Handler, error) {
	if handler, ok := h[name]; ok {
		return handler, nil
	}
	for _, handler := range h {
		if slices.Contains(LaterNames(handler), name) {
			return handler, nil
		}
	}
	return nil, message.NewError(message.NoHandler(name, slices.Sorted(maps.Keys(h))))
}

// For returns the name of the handler for events of some types; without types there must be only one handler.
func (h Handlers) For(types []string) (string, error) {
	var fit []string
	for _, name := range slices.Sorted(maps.Keys(h)) {
		takes := func(t string) bool { return slices.Contains(h[name].Types(), t) }
		if len(types) == 0 || slices.ContainsFunc(types, takes) {
			fit = append(fit, name)
		}
	}
	switch len(fit) {
	case 0:
		return "", message.NewError(message.NoneFits(types))
	case 1:
		return fit[0], nil
	}
	return "", message.NewError(message.SeveralFit(fit))
}

// IsOrdered reports whether the effects of each key leave in the order of its versions. A handler asks for that with a
// method "Ordered() bool".
func IsOrdered(h replay.Handler) bool {
	o, ok := h.(interface{ Ordered() bool })
	return ok && o.Ordered()
}
