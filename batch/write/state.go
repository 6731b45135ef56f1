package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/stepwise"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/schema/failpoint"
)

// Keep stores the results of a chunk. It only appends: the newest state of each order is determined later, for all
// events together.
func Keep(ctx context.Context, tx pgx.Tx, r *Target, partition int, chunk []projection.Event) error {
	type part struct {
		orders    []string
		versions  []int64
		integers  []int64  // for a table with one integer,
		values    []string // or for any other
		positions []int64  // for an apply, to list the events that changed nothing
	}
	parts := r.Borders.parts()
	kept := make([]part, 2*parts) // the second half has deletions, which have no values
	for i := range chunk {
		if p := &chunk[i]; p.Leads() {
			n := r.Borders.part(p.Order)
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
			}
		}
	}
	var rows [][]any
	for n, k := range kept {
		if len(k.orders) > 0 {
			rows = append(rows, []any{
				r.Execution, partition, n % parts, k.orders, k.versions, k.integers, k.values, k.positions,
			})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_projetado"},
		[]string{"execucao_id", "particao", "parte", "pedidos", "versoes", "depois", "valores", "posicoes"},
		pgx.CopyFromRows(rows))
	if err != nil {
		return fmt.Errorf("store the results of events: %w", err)
	}
	return nil
}

// OpenPartSQL locks a shard that no other process is writing. The row lock is the lease. It stays
// for other programs.
const OpenPartSQL = `
	select parte from reprocessamento_parte where execucao_id = $1 and not concluida
	order by parte limit 1 for update skip locked`

// nextPartSQL is [OpenPartSQL], but the shard $2 waits for all others.
const nextPartSQL = `
	select parte from reprocessamento_parte
	where execucao_id = $1 and not concluida and (parte <> $2 or not exists (
		select from reprocessamento_parte where execucao_id = $1 and not concluida and parte <> $2))
	order by parte limit 1 for update skip locked`

const deletionsSQL = `
	select exists (select from reprocessamento_projetado
		where execucao_id = $1 and parte = $2 and depois is null and valores is null)`

// shard is the result of writing one.
type shard struct {
	state.Written
	positions []int64 // of the events that did not fail; nil: those of the stored results
	failed    int64
}

// WritePart writes the states of one shard of an apply; found is false if no shard is left.
func (w *Writer) WritePart(ctx context.Context, r *Target, again bool) (found bool, err error) {
	found, err = w.writePart(ctx, r, func(tx pgx.Tx, part int) (shard, error) {
		return w.writeAtOnce(ctx, tx, r, part, again)
	})
	if r.Mode == replay.Apply && needsSteps(err) {
		found, err = w.writePart(ctx, r, func(tx pgx.Tx, part int) (shard, error) {
			return w.writeSteps(ctx, tx, r, part)
		})
	}
	if err != nil {
		return found, fmt.Errorf("write the state of %s: %w", r.Execution, err)
	}
	if found {
		failpoint.Hit(failpoint.AfterState)
	}
	return found, nil
}

// writePart takes a shard, writes it and counts its events, in one transaction.
func (w *Writer) writePart(ctx context.Context, r *Target, write func(pgx.Tx, int) (shard, error)) (found bool,
	err error,
) {
	err = db.InTx(ctx, w.pool, func(tx pgx.Tx) error {
		var part int
		err := tx.QueryRow(ctx, nextPartSQL, r.Execution, lastPart).Scan(&part)
		if found = err == nil; db.IsNoRows(err) {
			return nil
		} else if err != nil {
			return err
		}
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		s, err := write(tx, part)
		if err != nil {
			return err
		}
		if r.Mode == replay.Simulate {
			_, err := tx.Exec(ctx, `update reprocessamento_parte set concluida = true where execucao_id = $1 and parte = $2`, r.Execution, part)
			return err
		}
		if err := keepWritten(ctx, tx, r, part, s); err != nil {
			return err
		}
		failpoint.Hit(failpoint.BeforeState)
		// All others were superseded: by a stored version, or by a newer event of this replay.
		_, err = tx.Exec(ctx, `
			update reprocessamento_parte set concluida = true, escritos = $3, iguais = $4, mais_novos = $5,
				falhas = coalesce(falhas, 0) + $6
			where execucao_id = $1 and parte = $2`, r.Execution, part, s.Wrote, s.Same, s.Events-s.Wrote-s.Same, s.failed)
		return err
	})
	return found, err
}

// writeAtOnce writes a shard with one statement. A simulation only folds it.
func (w *Writer) writeAtOnce(ctx context.Context, tx pgx.Tx, r *Target, part int, again bool) (s shard, err error) {
	if part == lastPart {
		return s, stepwise.ErrNeeded
	}
	if r.Mode == replay.Apply {
		if err := stepwise.Bypass(ctx, tx, r.Table); err != nil {
			return s, err
		}
	}
	if r.Table.Folds() {
		var ended []projection.Event
		if s, ended, _, err = w.foldPart(ctx, tx, r, part); err == nil {
			err = Keep(ctx, tx, r, 0, ended)
		}
	}
	if err != nil || r.Mode == replay.Simulate {
		return s, err
	}
	var deletes bool
	if err := tx.QueryRow(ctx, deletionsSQL, r.Execution, part).Scan(&deletes); err != nil {
		return s, err
	} else if deletes {
		return s, stepwise.ErrNeeded
	}
	if s.Written, err = db.One[state.Written](ctx, tx, r.Table.Write, r.Execution, part, again); err == nil && !s.Sure {
		return s, stepwise.ErrNeeded
	}
	if r.Table.Folds() {
		s.Events = int64(len(s.positions))
	}
	return s, err
}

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
// written its states by then; a simulation also considers the other events in scope.
func (w *Writer) FindOvertaken(ctx context.Context, r *Target, chunk []projection.Event) error {
	if r.Table == nil {
		return nil
	}
	corrects := false // then any event may need a correction that depends on it, whatever it wants now
	for _, rule := range r.Rules {
		corrects = corrects || followsState(r.Rules[rule.Correction]) || followsState(r.Rules[rule.Retraction])
	}
	var orders []string
	for i := range chunk {
		if (corrects || dependsOnState(r.Rules, &chunk[i])) && r.Table.CheckKey(chunk[i].Order) == nil {
			orders = append(orders, chunk[i].Order)
		}
	}
	if len(orders) == 0 {
		return nil
	}
	slices.Sort(orders)
	orders = slices.Compact(orders)
	newest, err := readVersions(ctx, w.pool, r.Table, orders)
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
		p.Overtaken = newest[p.Order] > p.Version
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
