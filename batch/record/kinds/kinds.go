// Package kinds says which kinds of effect belong to a handler. One that declares none may return any.
package kinds

import (
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Of returns the kinds that a handler may return: those that it declares, or else the unclaimed ones.
func Of(h replay.Handler, all record.Handlers, rules map[string]record.Rule) []string {
	if declared := h.Kinds(); declared != nil {
		return declared
	}
	return Unclaimed(h, all, rules)
}

// Unclaimed returns the configured kinds that correct no other, and that no handler of h's events declares.
func Unclaimed(h replay.Handler, all record.Handlers, rules map[string]record.Rule) (kinds []string) {
	corrects, others := record.Corrections(rules), rivals(h, all)
	for kind, rule := range rules {
		declares := func(o replay.Handler) bool { return slices.Contains(o.Kinds(), kind) }
		if rule.StoredAs == "" && corrects[kind] == "" && !declares(h) && !slices.ContainsFunc(others, declares) {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}

// Owned returns the kinds that only this handler may return. If it does not return one, nothing wants that effect.
func Owned(h replay.Handler, all record.Handlers, rules map[string]record.Rule) []string {
	undeclared := func(o replay.Handler) bool { return o.Kinds() == nil }
	if undeclared(h) && slices.ContainsFunc(rivals(h, all), undeclared) {
		return nil
	}
	return Of(h, all, rules)
}

// WasWanted reports whether an effect was sent, and its row shows that some code wanted it. A restore or a seed records
// every kind for an event, without a content.
func WasWanted(e ledger.Entry) bool {
	return e.WasSent() && (e.Result == ledger.Applied || !e.ContentUnknown())
}

// rivals returns the other handlers that take some of h's events.
func rivals(h replay.Handler, all record.Handlers) (others []replay.Handler) {
	for _, o := range all {
		shared := slices.ContainsFunc(o.Types(), func(t string) bool { return slices.Contains(h.Types(), t) })
		if shared && o.Name() != h.Name() {
			others = append(others, o)
		}
	}
	return others
}
