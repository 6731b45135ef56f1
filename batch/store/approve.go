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
	q, apply, err := s.approval(ctx, a, false)
	if err != nil {
		return replay.Replay{}, err
	}
	return s.insert(ctx, s.pool, q, apply)
}

// NextApplyID returns a name for a further apply of a simulation, if the one with the default name is cancelled or
// reverted; otherwise "". An approval under that name would only return the old apply.
func (s *Store) NextApplyID(ctx context.Context, simulation string) (string, error) {
	return replayid.OfNextApply(ctx, s.pool, simulation)
}

// approval returns the apply of a simulation, or refuses it. again: it is for this process's code, whatever the
// simulation's was.
func (s *Store) approval(ctx context.Context, a replay.Approval, again bool) (
	q replay.Request, apply replay.Replay, err error,
) {
	id, accepted := a.Simulation, a.Accepted
	p, err := s.outline(ctx, a)
	if err != nil {
		return q, apply, err
	}
	var approver string
	if err := s.pool.QueryRow(ctx, `select session_user`).Scan(&approver); err != nil {
		return q, apply, message.Wrap(message.Approving(id), err)
	}
	if s.fourEyes && approver == p.RequestedBy {
		return q, apply, s.recordRefusal(ctx, id, "aprovar",
			message.Wrap(message.Approving(id), message.Wrap(message.FourEyes(approver), replay.ErrNotAllowed)))
	}
	if err := s.deployed(ctx, p); err != nil {
		return q, apply, message.Wrap(message.Approving(id), err)
	}
	if err := s.beforeAcceptance(ctx, id); err != nil {
		return q, apply, message.Wrap(message.Approving(id), err)
	}
	sim, meaning := p.Simulation, p.Simulation.Meaning
	if again && replay.OnlyCode(p.Moved) {
		p.Moved, meaning = nil, meaning.WithCodeOf(s.meanings[sim.Handler])
	}
	p.Moved = slices.DeleteFunc(p.Moved, func(d replay.Difference) bool { return slices.Contains(accepted, d.Key) })
	if len(p.Moved) > 0 {
		refusal := message.NotAccepted(query.OtherValues(p.Moved))
		if replay.OnlyCode(s.Differences(sim)) {
			refusal = message.Lines([]message.Message{refusal, message.CarryOver(id)})
		}
		return q, apply, message.Wrap(message.Approving(id), message.Refuse(refusal, replay.ErrNotAllowed))
	}
	if p.Doubted && !slices.Contains(accepted, change.Key) {
		return q, apply, message.Wrap(message.Approving(id),
			message.Refuse(message.DoubtNotAccepted(sim.Handler), replay.ErrNotAllowed))
	}
	q, err = s.complete(replay.Request{
		ID: p.NewID, Handler: sim.Handler, Mode: replay.Apply, Scope: sim.Scope, Partitions: sim.Partitions,
		Limits: p.Limits, Priority: sim.Priority,
	})
	return q, replay.Replay{
		Rules: p.Rules, Meaning: meaning, Simulation: id, RequestedBy: sim.RequestedBy, ApprovedBy: approver,
		LeftOut: p.LeftOut.Orders,
	}, err
}

// deployed refuses simulations of a configuration that the runners do not have yet. Its keys cannot be accepted.
func (s *Store) deployed(ctx context.Context, p replay.ApprovalPreview) error {
	sim, moved := p.Simulation, p.Moved
	if sim.Experiment == nil {
		return nil
	}
	hosts, err := s.Hosts(ctx)
	if err != nil {
		return err
	}
	for _, h := range hosts {
		if h.Role == "run" && !h.Outdated && h.Meanings != nil && len(moved) == 0 {
			moved = sim.Meaning.Differences(h.Meanings[sim.Handler])
		}
	}
	if len(moved) > 0 {
		return message.Refuse(message.NotDeployed(query.OtherValues(moved)), replay.ErrNotAllowed)
	}
	return nil
}
