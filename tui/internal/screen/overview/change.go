package overview

import (
	"context"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// ChangeCloser closes the finding of a change of code. Its methods refuse if there is more than was seen.
type ChangeCloser interface {
	AcceptChange(ctx context.Context, seen change.Change, note string) error
	AcknowledgeChange(ctx context.Context, seen change.Change, note string) error
	// AcceptMembers takes values of [change.Member.Path]; none means all.
	AcceptMembers(ctx context.Context, seen change.Change, members []string, note string) error
	// TrustChange acknowledges a change, and lets scheduled applies run its code.
	TrustChange(ctx context.Context, seen change.Change, note string) error
}

// changeOf returns the change behind a finding that needs a person, or nil.
func changeOf(s status.Status, f status.Finding) *change.Change {
	for _, c := range s.Changes {
		if f.Kind == status.Change && c.Name() == f.Subject && c.NeedsPerson() {
			return &c
		}
	}
	return nil
}
