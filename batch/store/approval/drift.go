package approval

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/schema/bilingual"
)

// ruleMoved reports whether the configured rule differs from a stored one. A value that this version of the program
// derives, and that the storing version left empty, does not count as a difference.
func ruleMoved(then, now record.Rule) bool {
	then.Deduplicator = cmp.Or(then.Deduplicator, now.Deduplicator)
	then.Quarantine = cmp.Or(then.Quarantine, now.Quarantine)
	then.LacksMode = now.LacksMode
	then.LacksWhen = now.LacksWhen
	then.ProvidersMemory = now.ProvidersMemory
	return then != now
}

const appliedAsSQL = `select id from reprocessamento where simulacao_id = $1`

// AppliedAs lists the applies that were approved from a simulation.
func (s Approver) AppliedAs(ctx context.Context, id string) ([]message.Message, error) {
	ids, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], appliedAsSQL, id)
	if err != nil {
		return nil, fmt.Errorf("applies of %s: %w", id, err)
	}
	applies, err := query.ReadWithConclusions(ctx, s.Pool, ids)
	list := []message.Message{}
	for _, apply := range slices.Backward(applies) {
		if apply.StaysReverted() {
			list = append(list, message.Of(bilingual.Errorf("it was approved before, as %s, and that apply was reverted",
				"já foi aprovada antes, como %s, e essa aplicação foi revertida", apply.ID)))
		} else {
			list = append(list, message.ApprovedAs(apply.ID, message.Word(apply.State)))
		}
	}
	return list, err
}

// listDrift lists what has changed since a simulation, so that the approver knows how far its figures still hold. It
// looks at earlier applies of it, the rows of its diff, the events in its scope, and the configuration. Events that
// have arrived since also go on the sheet.
func (s Approver) listDrift(ctx context.Context, simulation record.Replay, sheet *record.ApprovalSheet) (
	[]message.Message, error,
) {
	handler, err := s.Handlers.Get(simulation.Handler)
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
	caveats, err := s.listCaveats(ctx, simulation, handler, sheet)
	if err != nil {
		return nil, err
	}
	drift = append(drift, caveats...)
	var moved, reopened int64
	if table != nil {
		if err := db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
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
	var events int64
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, `select count(*) from evento_arquivado event where`+scopesql.HasEvent,
			scopesql.Args(simulation.Scope, nil)).Scan(&events)
	})
	if err != nil {
		return nil, fmt.Errorf("drift of %s: %w", simulation.ID, err)
	}
	if simulation.Summary != nil && events != simulation.Summary.Events {
		drift = append(drift, message.ScopeMoved(events, simulation.Summary.Events))
		sheet.LaterEvents = max(0, events-simulation.Summary.Events)
	}
	for _, d := range s.Differences(simulation) {
		drift = append(drift, message.ConfigMoved(d.Key, d.Want, d.Have))
	}
	for kind, now := range s.Rules {
		then, wasKnown := simulation.Rules[kind]
		hasMoved := !wasKnown || ruleMoved(then, now)
		if simulation.Meaning == nil && hasMoved {
			drift = append(drift, message.PolicyMoved(kind))
		}
	}
	if warning := s.UnknownMeaning(simulation); warning != nil {
		drift = append(drift, message.Of(warning))
	}
	if simulation.CodeVersion != s.CodeVersion {
		drift = append(drift, message.ProgramMoved(simulation.CodeVersion, s.CodeVersion))
	}
	slices.SortFunc(drift, func(a, b message.Message) int { return cmp.Compare(a.String(), b.String()) })
	return drift, nil
}
