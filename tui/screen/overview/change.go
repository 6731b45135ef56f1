package overview

import (
	"context"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/tui/screen/action"
)

// ChangeCloser is a [Source] that can close the finding of a change of code. The screen offers that if its source is
// one. Both methods refuse if there is more than was seen.
type ChangeCloser interface {
	action.Approver
	AcceptChange(ctx context.Context, seen change.Change, note string) error
	AcknowledgeChange(ctx context.Context, seen change.Change, note string) error
}

// MemberAccepter is a [ChangeCloser] that can limit an acceptance. The dialog offers that if its source is one.
type MemberAccepter interface {
	// AcceptMembers takes values of [change.Member.Path]; none means all.
	AcceptMembers(ctx context.Context, seen change.Change, members []string, note string) error
}

// ChangeTruster is a [ChangeCloser] that can end the doubt about new code. The dialog offers that if its source is one.
type ChangeTruster interface {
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
