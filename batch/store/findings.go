package store

import (
	"context"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/finding"
)

// This file forwards to package internal/finding.

// Acceptance says what of a change is meant from now on.
type Acceptance struct {
	// Members are named as [change.Member.Path] names them. Without any, the acceptance covers all members that the
	// deploy is shown to have changed.
	Members []string
	Note    string
	// Watch, unless it is nil, is told how many keys have their values stored.
	Watch func(keys int64)
}

// AcceptChange is [Store.Accept] for all members that the deploy has changed.
func (s *Store) AcceptChange(ctx context.Context, seen change.Change, note string) error {
	return s.Accept(ctx, seen, Acceptance{Note: note})
}

// Accept records that a change of code is meant from now on. In the accepted members, the rows keep the values that
// they have, and earlier messages those that they told. All other differences keep the finding open.
func (s *Store) Accept(ctx context.Context, seen change.Change, acceptance Acceptance) error {
	return s.findingService().Accept(ctx, seen, finding.Acceptance(acceptance))
}

// StoreAcceptedValues stores the values of the acceptances that release 0.4.0 has recorded without them. Call it after
// the migration, before anything changes the rows from which they are taken.
func (s *Store) StoreAcceptedValues(ctx context.Context) error {
	return s.findingService().StoreAcceptedValues(ctx)
}

// AcknowledgeChange closes the finding of a change without a repair. Later replays still see its differences, and code
// that is in doubt stays so.
func (s *Store) AcknowledgeChange(ctx context.Context, seen change.Change, note string) error {
	return s.findingService().AcknowledgeChange(ctx, seen, note)
}

// TrustChange is [Store.AcknowledgeChange], and also ends the doubt about the code. Scheduled applies then go ahead,
// and repair what differs on their days.
func (s *Store) TrustChange(ctx context.Context, seen change.Change, note string) error {
	return s.findingService().TrustChange(ctx, seen, note)
}

// MayTrust reports whether this process's code of a handler is the version that runners have compared, and is not in
// doubt. The code of a handler without a scheduled check is never compared, and always trusted.
func (s *Store) MayTrust(ctx context.Context, handler string) (bool, error) {
	return s.findingService().MayTrust(ctx, handler)
}

// HasReplacedCode reports whether a deploy has replaced this process's code of a handler on the runners.
func (s *Store) HasReplacedCode(ctx context.Context, q db.Querier, handler string) (bool, error) {
	return s.findingService().HasReplacedCode(ctx, q, handler)
}

// Override records that the rows of some keys are right as they are now. Checks then expect these values, repairs keep
// them, and a fold goes on from them. Where an apply needs a second person, the override waits for one.
func (s *Store) Override(ctx context.Context, request change.OverrideRequest) (change.Override, error) {
	return s.findingService().Override(ctx, request)
}

// AcknowledgeKeepingRows is [Store.Acknowledge], and also overrides the rows in which the check found other values.
func (s *Store) AcknowledgeKeepingRows(ctx context.Context, id, note string, seen *replay.Findings) (
	change.Override, error,
) {
	return s.AcknowledgeKeeping(ctx, id, note, seen, true, false)
}

// AcknowledgeKeeping is [Store.Acknowledge], and also overrides the rows in which the check found other values, or the
// messages, or both.
func (s *Store) AcknowledgeKeeping(ctx context.Context, id, note string, seen *replay.Findings,
	keepsRows, keepsMessages bool,
) (change.Override, error) {
	return s.findingService().AcknowledgeKeeping(ctx, id, note, seen, keepsRows, keepsMessages)
}

// OverrideRepairedRows overrides the rows of a simulation that differ because a repair file has written them.
func (s *Store) OverrideRepairedRows(ctx context.Context, id, note string) (change.Override, error) {
	return s.findingService().OverrideRepairedRows(ctx, id, note)
}

// ApproveOverride puts an override in force that another role has asked for. The note may be empty.
func (s *Store) ApproveOverride(ctx context.Context, name, note string) (change.Override, error) {
	return s.findingService().ApproveOverride(ctx, name, note)
}

// LiftOverride ends an override, or withdraws one that waits. The handler's values are then expected again.
func (s *Store) LiftOverride(ctx context.Context, name, note string) (change.Override, error) {
	return s.findingService().LiftOverride(ctx, name, note)
}

// Acknowledge closes the open finding of a check without a repair. seen, unless nil, is what the person was shown: it
// refuses if more was found since.
func (s *Store) Acknowledge(ctx context.Context, id, note string, seen *replay.Findings) error {
	return s.findingService().Acknowledge(ctx, id, note, seen)
}

// Restated returns the effects of a scope that ran under another statement than their kind has now, and that no person
// has acknowledged.
func (s *Store) Restated(ctx context.Context, handler string, scope replay.Scope) (found []replay.Restated, err error) {
	return s.findingService().Restated(ctx, handler, scope)
}
