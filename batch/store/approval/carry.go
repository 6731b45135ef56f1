package approval

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/judge/rerun"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/schema/bilingual"
)

// strandedSQL finds the unfinished applies of a simulation, which cannot go on once their code is gone.
const strandedSQL = query.SelectReplaysSQL + `
	where simulacao_id = $1 and estado not in ('concluido', 'cancelado') and revertido_em is null order by criado_em`

// Carry is a request to take an approval over a deploy.
type Carry struct {
	// ID names the simulation, or its apply.
	ID string
	// NewID names the new apply. If it is empty, the apply gets the id of the earlier one, with a number.
	NewID string
	// Limits replaces the limits of the simulation, unless it is nil.
	Limits   *record.Limits
	Accepted []string
	// Watch, unless it is nil, is told how many events have been compared.
	Watch func(events int64)
	// Warn, unless nil, gets the warnings of the approval before anything is queued. Its error ends the approval.
	Warn func(record.ApprovalPreview) error
}

// ApproveAgain approves a simulation for the handler's present code, if that gives the same results. It cancels the
// unfinished applies of the simulation, which it returns; the new one sends what they have not, and leaves out
// what they left out.
func (s Approver) ApproveAgain(ctx context.Context, carry Carry) (run record.Replay, ended []string, err error) {
	simulation, err := s.Replay(ctx, carry.ID)
	if err == nil && simulation.Simulation != "" {
		simulation, err = s.Replay(ctx, simulation.Simulation)
	}
	if err != nil {
		return run, nil, err
	}
	earlier, err := query.SelectReplays(ctx, s.Pool, strandedSQL, simulation.ID)
	if err != nil {
		return run, nil, err
	}
	carry.NewID, err = s.nameAgain(ctx, carry, simulation, earlier)
	if err != nil {
		return run, nil, err
	}
	again := record.Approval{
		Simulation: simulation.ID, NewID: carry.NewID, Limits: carry.Limits,
		Accepted: carry.Accepted,
	}
	for _, old := range earlier {
		leftOut := old.LeftOutOf(simulation)
		again.LeftOut.Orders = append(again.LeftOut.Orders, leftOut.Orders...)
		again.LeftOut.Kinds = append(again.LeftOut.Kinds, leftOut.Kinds...)
	}
	preview, err := s.outlineApproval(ctx, again)
	if err != nil {
		return run, nil, err
	}
	request, apply, err := s.prepareApply(ctx, preview, again.Accepted, true)
	if err != nil {
		return run, nil, err
	}
	if carry.Warn != nil {
		p, err := s.PreviewOf(ctx, again)
		if err == nil {
			err = carry.Warn(p)
		}
		if err != nil {
			return run, nil, err
		}
	}
	if err := s.requireSameResults(ctx, simulation, carry.Watch); err != nil {
		return run, nil, message.Wrap(message.Approving(simulation.ID), err)
	}
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		ended = nil
		for _, old := range earlier {
			now, err := lifecycle.LockReplay(ctx, tx, old.ID)
			if err != nil {
				return err
			}
			if now.State != record.Done && now.State != record.Cancelled {
				if err := lifecycle.CancelLocked(ctx, tx, now); err != nil {
					return err
				}
				ended = append(ended, old.ID)
				apply.Throttle = now.Throttle
			}
		}
		if err := s.guardPlan(ctx, tx, request, apply, carry.Accepted); err != nil {
			return err
		}
		run, err = s.replays.InsertNew(ctx, tx, request, apply)
		if err == nil {
			err = s.storeAnswers(ctx, tx, run, preview, again)
		}
		return errors.Join(err, lifecycle.Notify(ctx, tx, request.ID))
	})
	return run, ended, err
}

// nameAgain returns the id of the new apply. It refuses to lift the limit of a canary unasked.
func (s Approver) nameAgain(ctx context.Context, carry Carry, simulation record.Replay, earlier []record.Replay) (
	string, error,
) {
	name := record.NameOfApply(simulation.ID, "apply")
	for _, old := range earlier {
		name = old.ID
		if old.Limits.Effects > 0 && carry.Limits == nil {
			return "", bilingual.Errorf(
				"%s is a canary: say with --limit-effects how many more effects may be sent, or 0 for all: %w",
				"%s é um canário: diga com --limit-effects quantos efeitos mais podem sair, ou 0 para todos: %w",
				old.ID, record.ErrUsage)
		}
	}
	if carry.NewID != "" {
		return carry.NewID, nil
	}
	return replayid.Free(ctx, s.Pool, name)
}

// requireSameResults computes a simulation again with the present code, and refuses if any result differs. The approver
// has seen only the earlier results.
func (s Approver) requireSameResults(ctx context.Context, simulation record.Replay, watch func(int64)) error {
	handler, err := s.Handlers.Get(simulation.Handler)
	if err != nil {
		return err
	}
	table, err := s.Table(ctx, handler)
	if err != nil {
		return err
	}
	effects := past.NewLedger(s.Pool, simulation.Rules, nil)
	defer effects.Close()
	c := past.Comparer{Pool: s.Pool, Ledger: effects, Handler: handler, Table: table, Rules: simulation.Rules}
	other, err := rerun.Unlike(ctx, &c, simulation, watch)
	if err != nil {
		return fmt.Errorf("compare with %s: %w", simulation.ID, err)
	}
	if other != "" {
		return bilingual.Errorf(
			"the present code is not shown to give the results of the simulation, for instance for %s; an erasure "+
				"since has that effect too; simulate again: %w",
			"não se pôde mostrar que o código atual dá os resultados da simulação, por exemplo para %s; um apagamento "+
				"desde então também tem esse efeito; simule de novo: %w",
			other, record.ErrNotAllowed)
	}
	return nil
}
