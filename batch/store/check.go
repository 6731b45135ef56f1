package store

import (
	"context"
	"errors"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// CheckState refuses handlers whose states do not fit their tables, whose tables this database role cannot write, or
// whose effects would never be sent.
func (s *Store) CheckState(ctx context.Context) error {
	all, err := s.Tables(ctx)
	for name, t := range all {
		err = errors.Join(err, t.CheckRights(name))
	}
	return errors.Join(err, CheckEffects(s.env.Handlers, s.env.Rules))
}

// CheckEffects refuses effects that would silently never be sent: a kind that two handlers share, and a kind that
// depends on a written state of a handler without state.
func CheckEffects(handlers record.Handlers, rules map[string]record.Rule) error {
	var wrong []error
	names := slices.Sorted(maps.Keys(handlers))
	for i, name := range names {
		handler := handlers[name]
		for _, kind := range handler.Kinds() {
			for _, follows := range []string{kind, rules[kind].Correction, rules[kind].Retraction} {
				if handler.State() == nil && rules[follows].When == record.WhenWritten {
					wrong = append(wrong, message.Refuse(message.NothingToFollow(name, follows), record.ErrUsage))
				}
			}
			for _, other := range names[:i] {
				otherHandler := handlers[other]
				sharesType := slices.ContainsFunc(handler.Types(),
					func(t string) bool { return slices.Contains(otherHandler.Types(), t) })
				if sharesType && slices.Contains(otherHandler.Kinds(), kind) {
					wrong = append(wrong, message.Refuse(message.SharedEffect(other, name, kind), record.ErrUsage))
				}
			}
		}
	}
	return errors.Join(wrong...)
}
