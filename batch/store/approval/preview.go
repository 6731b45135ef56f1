package approval

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/schema/bilingual"
)

// PreviewOf describes the apply that an approval would start, and what has changed since its simulation. Its figures
// are without the part that is left out, and without the rows that the apply leaves as edited.
func (s Approver) PreviewOf(ctx context.Context, approved record.Approval) (record.ApprovalPreview, error) {
	preview, err := s.outlineApproval(ctx, approved)
	if err != nil {
		return preview, err
	}
	preview.Outline = new(preview)
	edited, err := s.warnOfRows(ctx, &preview)
	if err != nil {
		return preview, err
	}
	spared := record.Exclusion{Orders: slices.Concat(preview.LeftOut.Orders, edited), Kinds: preview.LeftOut.Kinds}
	preview.Totals, preview.Told, err = s.TotalsWithout(ctx, approved.Simulation, spared)
	if err != nil {
		return preview, err
	}
	if err := s.DescribeSending(ctx, &preview, spared.Orders); err != nil {
		return preview, err
	}
	countSends(&preview, spared)
	mayNotSendAll := preview.Limits.Effects > 0 || len(spared.Kinds) > 0
	if mayNotSendAll && record.Sends(preview.Simulation.Rules) {
		advanced, err := s.advancedRows(ctx, preview.Simulation, spared.Orders)
		if err != nil {
			return preview, err
		}
		if advanced.Count > 0 {
			preview.Warnings = append(preview.Warnings, message.WillPassConsumer(advanced.Count, advanced.Keys))
		}
	}
	if err := s.warnOfStops(ctx, &preview); err != nil {
		return preview, err
	}
	warnOfForestalled(&preview)
	if outdated := s.refuseBeforeAcceptance(ctx, approved.Simulation); errors.Is(outdated, record.ErrNotAllowed) {
		preview.Warnings = slices.Insert(preview.Warnings, 0, message.Of(outdated))
	} else if outdated != nil {
		return preview, outdated
	}
	if preview.HasNewWork {
		preview.Warnings = slices.Insert(preview.Warnings, 0, message.Of(record.ErrNewWork))
	}
	if err := s.warnOfSlips(ctx, &preview); err != nil {
		return preview, err
	}
	drift, err := s.listDrift(ctx, preview.Simulation, preview.Sheet)
	preview.Drift = append(preview.Drift, drift...)
	return preview, err
}

const hasNewWorkSQL = `select ` + debt.HasNewWorkSQL + ` from reprocessamento simulation where id = $1`

// outlineApproval returns the part of a preview that decides whether an approval is allowed, and what it holds back.
func (s Approver) outlineApproval(ctx context.Context, approved record.Approval) (
	preview record.ApprovalPreview, err error,
) {
	simulation, err := s.Replay(ctx, approved.Simulation)
	if err != nil {
		return preview, err
	}
	hasEnded := simulation.State == record.Done || simulation.State == record.Partial
	if simulation.Mode != record.Simulate || !hasEnded {
		return preview, message.Wrap(message.Approving(simulation.ID),
			message.Wrap(message.NotSimulation(message.Word(simulation.Mode), message.Word(simulation.State)),
				record.ErrState))
	}
	leftOut, err := s.checkExclusion(ctx, simulation, approved.LeftOut)
	if err != nil {
		return preview, message.Wrap(message.Approving(simulation.ID), err)
	}
	newID, err := s.nameApply(ctx, simulation.ID, approved.NewID)
	if err != nil {
		return preview, err
	}
	preview = record.ApprovalPreview{
		Simulation: simulation, NewID: newID,
		RequestedBy: simulation.RequestedBy,
		Rules:       base.SuppressKinds(simulation.Rules, leftOut.Kinds),
		Limits:      *cmp.Or(approved.Limits, &simulation.Limits),
		LeftOut:     leftOut,
		Moved:       s.Differences(simulation), Drift: []message.Message{},
		Sheet: &record.ApprovalSheet{},
	}
	preview.Sheet.Hold(record.HeldBack{Reason: record.HoldLeftOut, Count: int64(len(leftOut.Orders))})
	if simulation.Summary != nil {
		preview.Effects = maps.Clone(simulation.Summary.Effects)
	}
	if err := s.askQuestions(ctx, &preview, approved); err != nil {
		return preview, err
	}
	preview.NewID, err = s.nameForAnswers(ctx, preview, approved.NewID)
	if err != nil {
		return preview, err
	}
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, hasNewWorkSQL, simulation.ID).Scan(&preview.HasNewWork)
	})
	if err != nil {
		return preview, err
	}
	doubted, binds, err := s.readDoubt(ctx, simulation.ID)
	preview.Doubted = binds
	if doubted {
		preview.Drift = append(preview.Drift, message.CodeInDoubt(simulation.Handler))
	}
	return preview, err
}

// nameApply keeps a name that the approver has chosen. The dashboard proposes the default name in its own language.
func (s Approver) nameApply(ctx context.Context, simulation, asked string) (string, error) {
	if isChosenName(simulation, asked) {
		return asked, nil
	}
	return replayid.OfApply(ctx, s.Pool, simulation, cmp.Or(asked, record.NameOfApply(simulation, "apply")))
}

func isChosenName(simulation, asked string) bool {
	defaults := []string{"", record.NameOfApply(simulation, "apply"), record.NameOfApply(simulation, record.ModeApply)}
	return !slices.Contains(defaults, asked)
}

// countSends takes what an approval spares out of the simulation's counts of effects to send.
func countSends(preview *record.ApprovalPreview, spared record.Exclusion) {
	var corrections int64
	for kind, counted := range preview.Effects {
		isSent := slices.ContainsFunc(preview.Sends, func(k record.KindToSend) bool { return k.Kind == kind })
		switch {
		case isSent:
		case slices.Contains(spared.Kinds, kind):
			counted.Suppressed += counted.Applied
			counted.Applied = 0
		case len(spared.Orders) > 0:
			counted.Applied = 0
		}
		preview.Effects[kind] = counted
		if record.Corrections(preview.Rules)[kind] != "" {
			corrections += counted.Applied
		}
	}
	// The simulation's other corrections have been sent already, or are uncertain.
	preview.Totals.Corrected = min(preview.Totals.Corrected, corrections)
}

// tableOf returns the state table of a replay's handler, or nil if the handler has none.
func (s Approver) tableOf(ctx context.Context, r record.Replay) (*state.Table, error) {
	handler, err := s.Handlers.Get(r.Handler)
	if err != nil && !r.Abilities().RunsAnywhere {
		return nil, bilingual.Errorf("%s is the plan of a repair file, so name that file with --config",
			"%s é o plano de um arquivo de reparo; indique esse arquivo com --config", r.ID).Because(err)
	}
	if err != nil {
		return nil, err
	}
	return s.Table(ctx, handler)
}

// ApprovalPreview describes the apply that approving a simulation would start, and what changed since the simulation.
func (s Approver) ApprovalPreview(ctx context.Context, id, newID string) (record.ApprovalPreview, error) {
	return s.PreviewOf(ctx, record.Approval{Simulation: id, NewID: newID})
}
