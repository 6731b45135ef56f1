package store

import (
	"context"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/approval"
)

// This file forwards to package internal/approval.

// Approve queues an apply of exactly the scope and policy of a finished simulation. With four-eyes on, the database
// role that requested the simulation cannot approve it. accepted are the changed configuration keys that the approver
// saw: if another key has changed, Approve refuses.
func (s *Store) Approve(ctx context.Context, id, newID string, accepted ...string) (replay.Replay, error) {
	return s.ApproveLimited(ctx, id, newID, nil, accepted...)
}

// ApproveLimited is [Store.Approve] with the approver's limits; nil keeps those of the simulation.
func (s *Store) ApproveLimited(ctx context.Context, id, newID string, limits *replay.Limits, accepted ...string,
) (replay.Replay, error) {
	return s.ApproveAs(ctx, replay.Approval{Simulation: id, NewID: newID, Limits: limits, Accepted: accepted})
}

// ApproveAs is [Store.Approve] for an approval with limits, or one that leaves a part out.
func (s *Store) ApproveAs(ctx context.Context, a replay.Approval) (replay.Replay, error) {
	return s.approvalService().ApproveAs(ctx, a)
}

// NextApplyID returns a name for a further apply of a simulation, if the one with the default name is cancelled or
// reverted. An approval under the default name would only return that old apply. Otherwise the result is "".
func (s *Store) NextApplyID(ctx context.Context, simulation string) (string, error) {
	return s.approvalService().NextApplyID(ctx, simulation)
}

// MaySend reports whether a replay may send effects: either no rule requires a second person, or a second person
// approved exactly this scope, policy and limits.
func (s *Store) MaySend(ctx context.Context, id string) (may bool, err error) {
	return s.approvalService().MaySend(ctx, id)
}

// ApprovalPreview describes the apply that approving a simulation would start, and what changed since the simulation.
func (s *Store) ApprovalPreview(ctx context.Context, id, newID string) (replay.ApprovalPreview, error) {
	return s.PreviewOf(ctx, replay.Approval{Simulation: id, NewID: newID})
}

// PreviewOf is [Store.ApprovalPreview] for an approval with limits, or one that leaves a part out. Its figures are
// without that part, and without the rows that the apply leaves as edited.
func (s *Store) PreviewOf(ctx context.Context, approved replay.Approval) (replay.ApprovalPreview, error) {
	return s.approvalService().PreviewOf(ctx, approved)
}

// AppliedAs lists the applies that were approved from a simulation.
func (s *Store) AppliedAs(ctx context.Context, id string) ([]message.Message, error) {
	return s.approvalService().AppliedAs(ctx, id)
}

// PassedConsumer warns of an apply that has ended before it sent all effects, after it moved rows of a fold past their
// events. The message is empty for any other replay.
func (s *Store) PassedConsumer(ctx context.Context, run replay.Replay) (message.Message, error) {
	return s.approvalService().PassedConsumer(ctx, run)
}

// RevertWarning names the rows that an apply has moved past events. A team's consumer skips those events, and
// does not come back to them after a revert. The message is empty if there are none.
func (s *Store) RevertWarning(ctx context.Context, id string) (message.Message, error) {
	return s.approvalService().RevertWarning(ctx, id)
}

// Carry is a request to take an approval over a deploy.
type Carry struct {
	// ID names the simulation, or its apply.
	ID string
	// NewID names the new apply. If it is empty, the apply gets the id of the earlier one, with a number.
	NewID string
	// Limits replaces the limits of the simulation, unless it is nil.
	Limits   *replay.Limits
	Accepted []string
	// Watch, unless it is nil, is told how many events have been compared.
	Watch func(events int64)
	// Warn, unless nil, gets the warnings of the approval before anything is queued. Its error ends the approval.
	Warn func(replay.ApprovalPreview) error
}

// ApproveAgain approves a simulation for the handler's present code, if that gives the same results. It cancels the
// unfinished applies of the simulation, which it returns; the new one sends what they have not, and leaves out
// what they left out.
func (s *Store) ApproveAgain(ctx context.Context, carry Carry) (run replay.Replay, ended []string, err error) {
	return s.approvalService().ApproveAgain(ctx, approval.Carry(carry))
}
