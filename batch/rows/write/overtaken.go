package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// readVersions reads the version of each order's state.
func readVersions(ctx context.Context, q db.Querier, table *state.Table, orders []string) (map[string]int64, error) {
	if len(orders) == 0 {
		return nil, nil
	}
	versions, err := db.Pairs[string, int64](ctx, q, table.Versions, orders)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	return versions, nil
}

// FindOvertaken marks the events whose state a newer one supersedes, where an effect depends on it. An apply has
// written its states by then; a simulation also considers the other events in scope. It finds the
// events of deleted rows too.
func (w *Writer) FindOvertaken(ctx context.Context, target *Target, chunk []projection.Event) error {
	if target.Table == nil {
		return findLeftRows(ctx, target, chunk)
	}
	if err := projection.FindMarked(ctx, w.pool, target.Table, chunk); err != nil {
		return err
	}
	// If a correction depends on the state, any event may need one, whatever effects it wants now.
	corrects := false
	for _, rule := range target.Rules {
		corrects = corrects || followsState(target.Rules[rule.Correction]) ||
			followsState(target.Rules[rule.Retraction])
	}
	var orders []string
	asked := map[string]int64{}
	for i := range chunk {
		needsVersion := corrects || dependsOnState(target.Rules, &chunk[i])
		if needsVersion && target.Table.CheckKey(chunk[i].Order) == nil {
			orders = append(orders, chunk[i].Order)
			asked[chunk[i].Order] = max(asked[chunk[i].Order], chunk[i].Version)
		}
	}
	if len(orders) == 0 {
		return nil
	}
	slices.Sort(orders)
	orders = slices.Compact(orders)
	newest, err := readVersions(ctx, w.pool, target.Table, orders)
	// Reprise's own live consumer leaves tombstones, and its role may not read what tells of another consumer.
	if err == nil && target.Execution != record.LiveCheckpoint(record.Original) {
		rows := teamrows.Rows{Events: target.Events}
		err = rows.AddDeleted(ctx, w.pool, asked, newest)
	}
	if err != nil {
		return err
	}
	if target.Mode == record.Simulate {
		scoped, err := db.Pairs[string, int64](ctx, w.pool, projection.NewestSQL,
			scopesql.Args(target.Scope, pgx.StrictNamedArgs{"keys": orders, "types": target.Handler.Types()}))
		if err != nil {
			return fmt.Errorf("newest versions in scope: %w", err)
		}
		for order, version := range scoped {
			newest[order] = max(version, newest[order])
		}
	}
	for i := range chunk {
		event := &chunk[i]
		event.Overtaken = newest[event.Order] > event.Version && !event.RowMarked
		if event.Overtaken && dependsOnState(target.Rules, event) {
			event.Fate = projection.Newer
		}
	}
	return nil
}

// dependsOnState reports whether an event wants an effect that a newer state supersedes.
func dependsOnState(rules map[string]record.Rule, p *projection.Event) bool {
	return slices.ContainsFunc(p.Effects, func(w replay.Wanted) bool { return followsState(rules[w.Kind]) })
}

// followsState reports whether a kind of effect is sent only if its event's state is written.
func followsState(rule record.Rule) bool {
	return rule.Mode == record.ModeApply && rule.When == record.WhenWritten
}
