package store

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/internal/replays/replayid"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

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
	request, apply, err := s.prepareApply(ctx, a, false)
	if err != nil {
		return replay.Replay{}, err
	}
	return s.insertReplay(ctx, s.pool, request, apply)
}

// NextApplyID returns a name for a further apply of a simulation, if the one with the default name is cancelled or
// reverted. An approval under the default name would only return that old apply. Otherwise the result is "".
func (s *Store) NextApplyID(ctx context.Context, simulation string) (string, error) {
	return replayid.OfNextApply(ctx, s.pool, simulation)
}

// prepareApply checks that an approval is allowed, and returns the apply that is to be queued. With again, the apply is
// for this process's code, even if the simulation ran with other code.
func (s *Store) prepareApply(ctx context.Context, approved replay.Approval, again bool) (
	request replay.Request, apply replay.Replay, err error,
) {
	id := approved.Simulation
	accepted := approved.Accepted
	preview, err := s.outlineApproval(ctx, approved)
	if err != nil {
		return request, apply, err
	}
	var approver string
	if err := s.pool.QueryRow(ctx, `select session_user`).Scan(&approver); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	if s.fourEyes && approver == preview.RequestedBy {
		return request, apply, s.recordRefusal(ctx, id, "aprovar",
			message.Wrap(message.Approving(id), message.Wrap(message.FourEyes(approver), replay.ErrNotAllowed)))
	}
	if err := s.requireDeployed(ctx, preview); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	if err := s.refuseBeforeAcceptance(ctx, id); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	simulation := preview.Simulation
	meaning := preview.Simulation.Meaning
	if again && replay.OnlyCode(preview.Moved) {
		preview.Moved = nil
		meaning = meaning.WithCodeOf(s.meanings[simulation.Handler])
	}
	preview.Moved = slices.DeleteFunc(preview.Moved, func(d replay.Difference) bool {
		return slices.Contains(accepted, d.Key)
	})
	if len(preview.Moved) > 0 {
		refusal := message.NotAccepted(query.OtherValues(preview.Moved))
		if replay.OnlyCode(s.Differences(simulation)) {
			refusal = message.Lines([]message.Message{refusal, message.CarryOver(id)})
		}
		return request, apply, message.Wrap(message.Approving(id), message.Refuse(refusal, replay.ErrNotAllowed))
	}
	if preview.Doubted && !slices.Contains(accepted, change.Key) {
		return request, apply, message.Wrap(message.Approving(id),
			message.Refuse(message.DoubtNotAccepted(simulation.Handler), replay.ErrNotAllowed))
	}
	request, err = s.completeRequest(replay.Request{
		ID: preview.NewID, Handler: simulation.Handler, Mode: replay.Apply, Scope: simulation.Scope,
		Partitions: simulation.Partitions,
		Limits:     preview.Limits, Priority: simulation.Priority,
	})
	return request, replay.Replay{
		Rules: preview.Rules, Meaning: meaning, Simulation: id, RequestedBy: simulation.RequestedBy,
		ApprovedBy: approver,
		LeftOut:    preview.LeftOut.Orders,
	}, err
}

// requireDeployed refuses a simulation of a configuration that the runners do not have yet. The approver cannot accept
// such differences, because no runner would take the apply.
func (s *Store) requireDeployed(ctx context.Context, p replay.ApprovalPreview) error {
	simulation := p.Simulation
	moved := p.Moved
	if simulation.Experiment == nil {
		return nil
	}
	hosts, err := s.Hosts(ctx)
	if err != nil {
		return err
	}
	for _, h := range hosts {
		if h.Role == "run" && !h.Outdated && h.Meanings != nil && len(moved) == 0 {
			moved = simulation.Meaning.Differences(h.Meanings[simulation.Handler])
		}
	}
	if len(moved) > 0 {
		return message.Refuse(message.NotDeployed(query.OtherValues(moved)), replay.ErrNotAllowed)
	}
	return nil
}
