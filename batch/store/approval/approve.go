package approval

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// ApproveAs queues an apply of the scope and policy of a finished simulation, with the approver's limits, and without
// the part that the approver leaves out. With four-eyes on, the database role that requested the simulation cannot
// approve it. If a key of the configuration has changed that the approver has not accepted, it refuses.
func (s Approver) ApproveAs(ctx context.Context, a record.Approval) (record.Replay, error) {
	if a.Outline == nil {
		outline, err := s.outlineApproval(ctx, a)
		if err != nil {
			return record.Replay{}, err
		}
		a.Outline = &outline
	}
	preview := *a.Outline
	request, apply, err := s.prepareApply(ctx, preview, a.Accepted, false)
	if err != nil {
		return record.Replay{}, err
	}
	var queued record.Replay
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if err := s.guardPlan(ctx, tx, request, apply, a.Accepted); err != nil {
			return err
		}
		queued, err = s.replays.InsertNew(ctx, tx, request, apply)
		if err != nil {
			return err
		}
		return s.storeAnswers(ctx, tx, queued, preview, a)
	})
	if errors.Is(err, record.ErrExists) {
		return s.replays.InsertReplay(ctx, s.Pool, request, apply) // It returns an equal apply, and refuses another.
	}
	return queued, err
}

const approverSQL = `select session_user, exists (select from quatro_olhos where acao = 'reparar')`

// prepareApply checks that an approval is allowed, and returns the apply that is to be queued. With again, the apply is
// for this process's code, even if the simulation ran with other code.
func (s Approver) prepareApply(ctx context.Context, preview record.ApprovalPreview, accepted []string, again bool) (
	request record.Request, apply record.Replay, err error,
) {
	id := preview.Simulation.ID
	var approver string
	var hasRuleForFiles bool
	if err := s.Pool.QueryRow(ctx, approverSQL).Scan(&approver, &hasRuleForFiles); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	// The database then wants two agreements, and either of the two may approve.
	isLeftToDatabase := hasRuleForFiles && preview.Simulation.Abilities().HasSlips
	if s.FourEyes && approver == preview.RequestedBy && !isLeftToDatabase {
		return request, apply, s.RecordRefusal(ctx, id, "aprovar",
			message.Wrap(message.Approving(id), message.Wrap(message.FourEyes(approver), record.ErrNotAllowed)))
	}
	if err := s.requireDeployed(ctx, preview); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	if err := s.refuseBeforeAcceptance(ctx, id); err != nil {
		return request, apply, message.Wrap(message.Approving(id), err)
	}
	if preview.HasNewWork && !again {
		return request, apply, message.Wrap(message.Approving(id), record.ErrNewWork)
	}
	simulation := preview.Simulation
	meaning := preview.Simulation.Meaning
	if again && record.OnlyCode(preview.Moved) {
		preview.Moved = nil
		meaning = meaning.WithCodeOf(s.Meanings[simulation.Handler])
	}
	preview.Moved = slices.DeleteFunc(preview.Moved, func(d record.Difference) bool {
		return slices.Contains(accepted, d.Key)
	})
	if len(preview.Moved) > 0 {
		refusal := message.NotAccepted(query.OtherValues(preview.Moved))
		if record.OnlyCode(s.Differences(simulation)) {
			refusal = message.Lines([]message.Message{refusal, message.CarryOver(id)})
		}
		return request, apply, message.Wrap(message.Approving(id), message.Refuse(refusal, record.ErrNotAllowed))
	}
	if preview.Doubted && !slices.Contains(accepted, change.Key) {
		return request, apply, message.Wrap(message.Approving(id),
			message.Refuse(message.DoubtNotAccepted(simulation.Handler), record.ErrNotAllowed))
	}
	request, err = s.replays.CompleteRequest(record.Request{
		ID: preview.NewID, Handler: simulation.Handler, Mode: record.Apply, Scope: simulation.Scope,
		Partitions: simulation.Partitions,
		Limits:     preview.Limits, Priority: simulation.Priority,
	})
	return request, record.Replay{
		Rules: preview.Rules, Meaning: meaning, Simulation: id, RequestedBy: simulation.RequestedBy,
		ApprovedBy: approver,
		LeftOut:    preview.LeftOut.Orders,
	}, err
}

// requireDeployed refuses a simulation of a configuration that the runners do not have yet. The approver cannot accept
// such differences, because no runner would take the apply.
func (s Approver) requireDeployed(ctx context.Context, p record.ApprovalPreview) error {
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
		return message.Refuse(message.NotDeployed(query.OtherValues(moved)), record.ErrNotAllowed)
	}
	return nil
}

const maySendSQL = `select reprocessamento_liberado(r) from reprocessamento r where id = $1`

// MaySend reports whether a replay may send effects: either no rule requires a second person, or a second person
// approved exactly this scope, policy and limits.
func (s Approver) MaySend(ctx context.Context, id string) (may bool, err error) {
	err = s.Pool.QueryRow(ctx, maySendSQL, id).Scan(&may)
	if err != nil {
		return false, fmt.Errorf("approval of %s: %w", id, err)
	}
	return may, nil
}
