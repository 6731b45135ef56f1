package handler

import (
	"context"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Source interprets events: a [Program] or a process. It must be as pure as a [replay.Handler].
type Source interface {
	Meaning() map[string]string
	Project(ctx context.Context, events []replay.Event) ([]replay.Result, error)
}

// Handler is a handler from the configuration.
type Handler struct {
	Source
	name   string
	later  []string // its names after the first
	types  []string
	kinds  []string
	others []string // kinds of effect that only other handlers return
	table  *replay.Table

	ordered bool
	ignored []string // types of event that do not change the state
}

// New returns a handler for events of some types, with the kinds of effect that it may return. table holds its states;
// nil if it has none.
func New(name string, types, kinds []string, table *replay.Table, source Source) *Handler {
	return &Handler{Source: source, name: name, types: types, kinds: kinds, table: table}
}

// Without makes effects of some kinds invalid: other handlers return them, under the same keys.
func (h *Handler) Without(others []string) *Handler {
	h.others = others
	return h
}

// InOrder sets whether the effects of each key leave in the order of its versions.
func (h *Handler) InOrder(ordered bool) *Handler {
	h.ordered = ordered
	return h
}

// Ordered serves [record.IsOrdered].
func (h *Handler) Ordered() bool { return h.ordered }

// Ignoring sets the types of event of which the team has said that they do not change the state.
func (h *Handler) Ignoring(types []string) *Handler {
	h.ignored = types
	return h
}

// IgnoredTypes serves [record.IgnoredTypes].
func (h *Handler) IgnoredTypes() []string { return h.ignored }

// RenamedTo makes the handler answer to the names that it got after its first one.
func (h *Handler) RenamedTo(names []string) *Handler {
	h.later = names
	return h
}

// LaterNames returns those names.
func (h *Handler) LaterNames() []string { return h.later }

func (h *Handler) Name() string         { return h.name }
func (h *Handler) Types() []string      { return h.types }
func (h *Handler) Kinds() []string      { return h.kinds }
func (h *Handler) State() *replay.Table { return h.table }

// Check returns an error if the handler cannot work on this host, for instance because its process does not start.
func (h *Handler) Check(ctx context.Context) error {
	if source, ok := h.Source.(interface{ Check(context.Context) error }); ok {
		return source.Check(ctx)
	}
	return nil
}

// CheckIdentity returns an error if the handler's code cannot be told from another, because it is out of reach.
func (h *Handler) CheckIdentity() error {
	if source, ok := h.Source.(interface{ CheckIdentity() error }); ok {
		return source.CheckIdentity()
	}
	return nil
}

// StatedVersion returns the version that the handler's process has stated, or "".
func (h *Handler) StatedVersion() string {
	if source, ok := h.Source.(interface{ StatedVersion() string }); ok {
		return source.StatedVersion()
	}
	return ""
}

// Project refuses a state from a handler without a table, which would be lost, and effects of other handlers.
func (h *Handler) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results, err := h.Source.Project(ctx, events)
	for i := range results {
		if h.table == nil && (results[i].State != nil || results[i].Delete) {
			results[i] = replay.Result{Err: message.NewError(message.StateWithoutTable(h.name))}
		}
		for n, w := range results[i].Effects {
			if slices.Contains(h.others, w.Kind) {
				path := fmt.Sprintf("effects[%d].kind", n)
				why := message.NewError(message.OtherKind(path, w.Kind, h.name, h.kinds))
				results[i] = replay.Result{Err: badResult(why)}
				break
			}
		}
	}
	return results, err
}
