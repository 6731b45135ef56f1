package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// ApprovalPreview describes the apply that approving a simulation would start, and what changed since the simulation.
func (s *Store) ApprovalPreview(ctx context.Context, id, newID string) (replay.ApprovalPreview, error) {
	return s.PreviewOf(ctx, replay.Approval{Simulation: id, NewID: newID})
}

// PreviewOf is [Store.ApprovalPreview] for an approval with limits, or one that leaves a part out. Its figures are
// without that part, and without the rows that the apply leaves as edited.
func (s *Store) PreviewOf(ctx context.Context, approved replay.Approval) (replay.ApprovalPreview, error) {
	preview, err := s.outlineApproval(ctx, approved)
	if err != nil {
		return preview, err
	}
	edited, err := s.warnOfRows(ctx, &preview)
	if err != nil {
		return preview, err
	}
	spared := replay.Exclusion{Orders: slices.Concat(preview.LeftOut.Orders, edited), Kinds: preview.LeftOut.Kinds}
	preview.Totals, preview.Told, err = s.TotalsWithout(ctx, approved.Simulation, spared)
	if err != nil {
		return preview, err
	}
	if err := s.DescribeSending(ctx, &preview, spared.Orders); err != nil {
		return preview, err
	}
	countSends(&preview, spared)
	mayNotSendAll := preview.Limits.Effects > 0 || len(spared.Kinds) > 0
	if mayNotSendAll && replay.Sends(preview.Simulation.Rules) {
		advanced, err := s.advancedRows(ctx, preview.Simulation, spared.Orders)
		if err != nil {
			return preview, err
		}
		if advanced.Count > 0 {
			preview.Warnings = append(preview.Warnings, message.WillPassConsumer(advanced.Count, advanced.Keys))
		}
	}
	drift, err := s.listDrift(ctx, preview.Simulation)
	preview.Drift = append(preview.Drift, drift...)
	return preview, err
}

// outlineApproval returns the part of a preview that decides whether an approval is allowed. It reads neither the diff
// nor the effects.
func (s *Store) outlineApproval(ctx context.Context, approved replay.Approval) (
	preview replay.ApprovalPreview, err error,
) {
	simulation, err := s.Replay(ctx, approved.Simulation)
	if err != nil {
		return preview, err
	}
	hasEnded := simulation.State == replay.Done || simulation.State == replay.Partial
	if simulation.Mode != replay.Simulate || !hasEnded {
		return preview, message.Wrap(message.Approving(simulation.ID),
			message.Wrap(message.NotSimulation(message.Word(simulation.Mode), message.Word(simulation.State)),
				replay.ErrState))
	}
	leftOut, err := s.checkExclusion(ctx, simulation, approved.LeftOut)
	if err != nil {
		return preview, message.Wrap(message.Approving(simulation.ID), err)
	}
	preview = replay.ApprovalPreview{
		Simulation: simulation, NewID: cmp.Or(approved.NewID, replay.NameOfApply(simulation.ID, "apply")),
		RequestedBy: simulation.RequestedBy,
		Rules:       suppressKinds(simulation.Rules, leftOut.Kinds),
		Limits:      *cmp.Or(approved.Limits, &simulation.Limits),
		LeftOut:     leftOut,
		Moved:       s.Differences(simulation), Drift: []message.Message{},
	}
	if simulation.Summary != nil {
		preview.Effects = maps.Clone(simulation.Summary.Effects)
	}
	doubted, binds, err := s.readDoubt(ctx, simulation.ID)
	preview.Doubted = binds
	if doubted {
		preview.Drift = append(preview.Drift, message.CodeInDoubt(simulation.Handler))
	}
	return preview, err
}

// countSends takes what an approval spares out of the simulation's counts of effects to send.
func countSends(preview *replay.ApprovalPreview, spared replay.Exclusion) {
	var corrections int64
	for kind, counted := range preview.Effects {
		isSent := slices.ContainsFunc(preview.Sends, func(k replay.KindToSend) bool { return k.Kind == kind })
		switch {
		case isSent:
		case slices.Contains(spared.Kinds, kind):
			counted.Suppressed += counted.Applied
			counted.Applied = 0
		case len(spared.Orders) > 0:
			counted.Applied = 0
		}
		preview.Effects[kind] = counted
		if replay.Corrections(preview.Rules)[kind] != "" {
			corrections += counted.Applied
		}
	}
	// The simulation's other corrections have been sent already, or are uncertain.
	preview.Totals.Corrected = min(preview.Totals.Corrected, corrections)
}

// tableOf returns the state table of a replay's handler, or nil if the handler has none.
func (s *Store) tableOf(ctx context.Context, r replay.Replay) (*state.Table, error) {
	handler, err := s.handlers.Get(r.Handler)
	if err != nil {
		return nil, err
	}
	return s.Table(ctx, handler)
}

const appliedAsSQL = `select id, estado from reprocessamento where simulacao_id = $1 order by criado_em, id`

// AppliedAs lists the applies that were approved from a simulation.
func (s *Store) AppliedAs(ctx context.Context, id string) ([]message.Message, error) {
	rows, err := s.pool.Query(ctx, appliedAsSQL, id)
	if err != nil {
		return nil, fmt.Errorf("applies of %s: %w", id, err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (message.Message, error) {
		var apply string
		var state message.Word
		err := row.Scan(&apply, &state)
		return message.ApprovedAs(apply, state), err
	})
	if err != nil {
		return nil, fmt.Errorf("applies of %s: %w", id, err)
	}
	return list, nil
}

// listDrift lists what has changed since a simulation, so that the approver knows how far its figures still hold. It
// looks at earlier applies of it, the rows of its diff, the events in its scope, and the configuration.
func (s *Store) listDrift(ctx context.Context, simulation replay.Replay) ([]message.Message, error) {
	handler, err := s.handlers.Get(simulation.Handler)
	if err != nil {
		return nil, err
	}
	drift, err := s.AppliedAs(ctx, simulation.ID)
	if err != nil {
		return nil, err
	}
	table, err := s.Table(ctx, handler)
	if err != nil {
		return nil, err
	}
	caveats, err := s.listCaveats(ctx, simulation, handler)
	if err != nil {
		return nil, err
	}
	drift = append(drift, caveats...)
	var moved, reopened int64
	if table != nil {
		if err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
			if table.Snapshot != nil {
				if err := tx.QueryRow(ctx, table.Snapshot.Drift, simulation.ID).Scan(&reopened); err != nil {
					return err
				}
			}
			return tx.QueryRow(ctx, table.Drift,
				simulation.ID).Scan(&moved)
		}); err != nil {
			return nil, fmt.Errorf("drift of %s: %w", simulation.ID, err)
		}
	}
	if reopened > 0 {
		drift = append(drift, message.SnapshotMoved(table.Snapshot.Name, reopened))
	}
	if moved > 0 {
		drift = append(drift, message.StateMoved(moved))
	}
	first, last := query.Bounds(simulation.Scope)
	var events int64
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, `select count(*) from evento_arquivado e where`+query.InScope,
			query.ScopeArgs(simulation.Scope, first, last)...).Scan(&events)
	})
	if err != nil {
		return nil, fmt.Errorf("drift of %s: %w", simulation.ID, err)
	}
	if simulation.Summary != nil && events != simulation.Summary.Events {
		drift = append(drift, message.ScopeMoved(events, simulation.Summary.Events))
	}
	for _, d := range s.Differences(simulation) {
		drift = append(drift, message.ConfigMoved(d.Key, d.Want, d.Have))
	}
	for kind, now := range s.rules {
		then, wasKnown := simulation.Rules[kind]
		hasMoved := !wasKnown || ruleMoved(then, now)
		if simulation.Meaning == nil && hasMoved {
			drift = append(drift, message.PolicyMoved(kind))
		}
	}
	if warning := s.UnknownMeaning(simulation); warning != nil {
		drift = append(drift, message.Of(warning))
	}
	if simulation.CodeVersion != s.version {
		drift = append(drift, message.ProgramMoved(simulation.CodeVersion, s.version))
	}
	slices.SortFunc(drift, func(a, b message.Message) int { return cmp.Compare(a.String(), b.String()) })
	return drift, nil
}
