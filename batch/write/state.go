package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/teamrows"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// Keep stores the results of a chunk. It only appends: the newest state of each order is determined later, for all
// events together.
func Keep(ctx context.Context, tx pgx.Tx, r *Target, partition int, chunk []projection.Event) error {
	return keep(ctx, tx, r, partition, chunk, r.Borders, 0)
}

// keep splits the results at some borders, into the shards from firstShard on.
func keep(ctx context.Context, tx pgx.Tx, r *Target, partition int, chunk []projection.Event, borders Borders,
	firstShard int,
) error {
	type part struct {
		orders    []string
		versions  []int64
		integers  []int64  // for a table with one integer,
		values    []string // or for any other
		positions []int64  // for an apply, to list the events that changed nothing
		instants  []int64  // for a simulation's timeline, in Unix microseconds
	}
	parts := borders.parts()
	kept := make([]part, 2*parts) // the second half has deletions, which have no values
	for i := range chunk {
		if p := &chunk[i]; p.Leads() {
			n := borders.part(p.Order)
			if p.Delete {
				n += parts
			}
			k := &kept[n]
			k.orders, k.versions = append(k.orders, p.Order), append(k.versions, p.Version)
			switch {
			case p.Delete:
			case p.Values == "":
				k.integers = append(k.integers, p.Value)
			default:
				k.values = append(k.values, p.Values)
			}
			if r.Mode == replay.Apply {
				k.positions = append(k.positions, p.Position)
			} else if !r.Table.Folds() { // The state of a fold may have the version of another event.
				k.instants = append(k.instants, p.At.UnixMicro())
			}
		}
	}
	var rows [][]any
	for n, k := range kept {
		if len(k.orders) > 0 {
			rows = append(rows, []any{
				r.Execution, partition, firstShard + n%parts, k.orders, k.versions, k.integers, k.values, k.positions,
				k.instants,
			})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_projetado"},
		[]string{"execucao_id", "particao", "parte", "pedidos", "versoes", "depois", "valores", "posicoes", "instantes"},
		pgx.CopyFromRows(rows))
	if err != nil {
		return fmt.Errorf("store the results of events: %w", err)
	}
	return nil
}

// OpenPartSQL locks a shard that no other process is folding. The row lock is the lease.
const OpenPartSQL = `
	select parte from reprocessamento_parte where execucao_id = $1 and not concluida
	order by parte limit 1 for update skip locked`

// readVersions reads the version of each order's state.
func readVersions(ctx context.Context, q db.Querier, t *state.Table, orders []string) (map[string]int64, error) {
	if len(orders) == 0 {
		return nil, nil
	}
	versions, err := db.Pairs[string, int64](ctx, q, t.Versions, orders)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	return versions, nil
}

// FindOvertaken marks the events whose state a newer one supersedes, where an effect depends on it. An apply has
// written its states by then; a simulation also considers the other events in scope. It finds the
// events of deleted rows too.
func (w *Writer) FindOvertaken(ctx context.Context, r *Target, chunk []projection.Event) error {
	if r.Table == nil {
		return findLeftRows(ctx, r, chunk)
	}
	if err := projection.FindMarked(ctx, w.pool, r.Table, chunk); err != nil {
		return err
	}
	corrects := false // then any event may need a correction that depends on it, whatever it wants now
	for _, rule := range r.Rules {
		corrects = corrects || followsState(r.Rules[rule.Correction]) || followsState(r.Rules[rule.Retraction])
	}
	var orders []string
	asked := map[string]int64{}
	for i := range chunk {
		if (corrects || dependsOnState(r.Rules, &chunk[i])) && r.Table.CheckKey(chunk[i].Order) == nil {
			orders = append(orders, chunk[i].Order)
			asked[chunk[i].Order] = max(asked[chunk[i].Order], chunk[i].Version)
		}
	}
	if len(orders) == 0 {
		return nil
	}
	slices.Sort(orders)
	orders = slices.Compact(orders)
	newest, err := readVersions(ctx, w.pool, r.Table, orders)
	// Reprise's own live consumer leaves tombstones, and its role may not read what tells of another consumer.
	if err == nil && r.Execution != replay.LiveCheckpoint(replay.Original) {
		rows := teamrows.Rows{Events: r.Events}
		err = rows.AddDeleted(ctx, w.pool, asked, newest)
	}
	if err != nil {
		return err
	}
	if r.Mode == replay.Simulate {
		first, last := query.Bounds(r.Scope)
		scoped, err := db.Pairs[string, int64](ctx, w.pool, projection.NewestSQL,
			append(query.ScopeArgs(r.Scope, first, last), orders, r.Handler.Types())...)
		if err != nil {
			return fmt.Errorf("newest versions in scope: %w", err)
		}
		for order, version := range scoped {
			newest[order] = max(version, newest[order])
		}
	}
	for i := range chunk {
		p := &chunk[i]
		p.Overtaken = newest[p.Order] > p.Version && !p.RowMarked
		if p.Overtaken && dependsOnState(r.Rules, p) {
			p.Fate = projection.Newer
		}
	}
	return nil
}

func dependsOnState(rules map[string]replay.Rule, p *projection.Event) bool {
	return slices.ContainsFunc(p.Effects, func(w replay.Wanted) bool { return followsState(rules[w.Kind]) })
}

func followsState(rule replay.Rule) bool {
	return rule.Mode == replay.ModeApply && rule.When == replay.WhenWritten
}
