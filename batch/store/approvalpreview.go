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
func (s *Store) PreviewOf(ctx context.Context, a replay.Approval) (replay.ApprovalPreview, error) {
	p, err := s.outline(ctx, a)
	if err != nil {
		return p, err
	}
	edited, err := s.warnOfRows(ctx, &p)
	if err != nil {
		return p, err
	}
	spared := replay.Exclusion{Orders: slices.Concat(p.LeftOut.Orders, edited), Kinds: p.LeftOut.Kinds}
	if p.Totals, p.Told, err = s.TotalsWithout(ctx, a.Simulation, spared); err != nil {
		return p, err
	}
	if err := s.DescribeSending(ctx, &p, spared.Orders); err != nil {
		return p, err
	}
	countSends(&p, spared)
	mayNotSendAll := p.Limits.Effects > 0 || len(spared.Kinds) > 0
	if mayNotSendAll && replay.Sends(p.Simulation.Rules) {
		advanced, err := s.advancedRows(ctx, p.Simulation, spared.Orders)
		if err != nil {
			return p, err
		}
		if advanced.Count > 0 {
			p.Warnings = append(p.Warnings, message.WillPassConsumer(advanced.Count, advanced.Keys))
		}
	}
	drift, err := s.drift(ctx, p.Simulation)
	p.Drift = append(p.Drift, drift...)
	return p, err
}

// outline returns the part of a preview that decides whether an approval is allowed. It reads neither the diff nor the
// effects.
func (s *Store) outline(ctx context.Context, a replay.Approval) (p replay.ApprovalPreview, err error) {
	r, err := s.Replay(ctx, a.Simulation)
	if err != nil {
		return p, err
	}
	hasEnded := r.State == replay.Done || r.State == replay.Partial
	if r.Mode != replay.Simulate || !hasEnded {
		return p, message.Wrap(message.Approving(r.ID),
			message.Wrap(message.NotSimulation(message.Word(r.Mode), message.Word(r.State)), replay.ErrState))
	}
	leftOut, err := s.checkExclusion(ctx, r, a.LeftOut)
	if err != nil {
		return p, message.Wrap(message.Approving(r.ID), err)
	}
	p = replay.ApprovalPreview{
		Simulation: r, NewID: cmp.Or(a.NewID, replay.NameOfApply(r.ID, "apply")), RequestedBy: r.RequestedBy,
		Rules: suppressing(r.Rules, leftOut.Kinds), Limits: *cmp.Or(a.Limits, &r.Limits), LeftOut: leftOut,
		Moved: s.Differences(r), Drift: []message.Message{},
	}
	if r.Summary != nil {
		p.Effects = maps.Clone(r.Summary.Effects)
	}
	doubted, binds, err := s.doubt(ctx, r.ID)
	if p.Doubted = binds; doubted {
		p.Drift = append(p.Drift, message.CodeInDoubt(r.Handler))
	}
	return p, err
}

// countSends takes what an approval spares out of the simulation's counts of effects to send.
func countSends(p *replay.ApprovalPreview, spared replay.Exclusion) {
	var corrections int64
	for kind, counted := range p.Effects {
		isSent := slices.ContainsFunc(p.Sends, func(k replay.KindToSend) bool { return k.Kind == kind })
		switch {
		case isSent:
		case slices.Contains(spared.Kinds, kind):
			counted.Applied, counted.Suppressed = 0, counted.Suppressed+counted.Applied
		case len(spared.Orders) > 0:
			counted.Applied = 0
		}
		if p.Effects[kind] = counted; replay.Corrections(p.Rules)[kind] != "" {
			corrections += counted.Applied
		}
	}
	p.Totals.Corrected = min(p.Totals.Corrected, corrections) // the others have left already, or are uncertain
}

// tableOf returns the state table of a replay's handler; nil if it has none.
func (s *Store) tableOf(ctx context.Context, r replay.Replay) (*state.Table, error) {
	h, err := s.handlers.Get(r.Handler)
	if err != nil {
		return nil, err
	}
	return s.Table(ctx, h)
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

// drift lists the changes since a simulation: applies of it, states under its diff, events in its scope, the
// configuration.
func (s *Store) drift(ctx context.Context, r replay.Replay) ([]message.Message, error) {
	h, err := s.handlers.Get(r.Handler)
	if err != nil {
		return nil, err
	}
	drift, err := s.AppliedAs(ctx, r.ID)
	if err != nil {
		return nil, err
	}
	table, err := s.Table(ctx, h)
	if err != nil {
		return nil, err
	}
	caveats, err := s.caveats(ctx, r, h)
	if err != nil {
		return nil, err
	}
	drift = append(drift, caveats...)
	var moved, reopened int64
	if table != nil {
		if err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
			if table.Snapshot != nil {
				if err := tx.QueryRow(ctx, table.Snapshot.Drift, r.ID).Scan(&reopened); err != nil {
					return err
				}
			}
			return tx.QueryRow(ctx, table.Drift,
				r.ID).Scan(&moved)
		}); err != nil {
			return nil, fmt.Errorf("drift of %s: %w", r.ID, err)
		}
	}
	if reopened > 0 {
		drift = append(drift, message.SnapshotMoved(table.Snapshot.Name, reopened))
	}
	if moved > 0 {
		drift = append(drift, message.StateMoved(moved))
	}
	first, last := query.Bounds(r.Scope)
	var events int64
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, `select count(*) from evento_arquivado e where`+query.InScope,
			query.ScopeArgs(r.Scope, first, last)...).Scan(&events)
	})
	if err != nil {
		return nil, fmt.Errorf("drift of %s: %w", r.ID, err)
	}
	if r.Summary != nil && events != r.Summary.Events {
		drift = append(drift, message.ScopeMoved(events, r.Summary.Events))
	}
	for _, d := range s.Differences(r) {
		drift = append(drift, message.ConfigMoved(d.Key, d.Want, d.Have))
	}
	for kind, now := range s.rules {
		if then, ok := r.Rules[kind]; r.Meaning == nil && (!ok || ruleMoved(then, now)) {
			drift = append(drift, message.PolicyMoved(kind))
		}
	}
	if warning := s.UnknownMeaning(r); warning != nil {
		drift = append(drift, message.Of(warning))
	}
	if r.CodeVersion != s.version {
		drift = append(drift, message.ProgramMoved(r.CodeVersion, s.version))
	}
	slices.SortFunc(drift, func(a, b message.Message) int { return cmp.Compare(a.String(), b.String()) })
	return drift, nil
}
