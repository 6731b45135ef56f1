package doubtful

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// mostExamined limits the rows of a simulation that are looked at. An apply examines each row again before it writes.
const mostExamined = 10_000

// overwrittenSQL finds the rows that exist, and whose values an apply of a simulation would change.
const overwrittenSQL = `
	select pedido_id from reprocessamento_diff
	where execucao_id = $1 and antes_versao is not null and (antes, antes_estado) is distinct from (depois, depois_estado)
		and (pedido_id = any($2::text[])) is not true
	order by pedido_id limit $3`

// Doubts has the doubts about some rows, by key.
type Doubts map[string]Doubt

// InSimulation examines the rows that an apply of a simulation would overwrite, apart from some keys.
func InSimulation(ctx context.Context, q db.Querier, events *projection.Reader, simulation string, without []string) (
	Doubts, error,
) {
	if events.Table == nil || !events.Table.Folds() {
		return nil, nil
	}
	keys, err := db.Collect(ctx, q, pgx.RowTo[string], overwrittenSQL, simulation, without, mostExamined)
	if err != nil {
		return nil, fmt.Errorf("rows that %s would overwrite: %w", simulation, err)
	}
	return NewExaminer(events, "").Examine(ctx, q, keys)
}

// HeldKeys returns the keys whose rows no apply writes unasked, sorted.
func (d Doubts) HeldKeys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d)), func(key string) bool { return d[key].IsWeak })
}

// Held sums up the rows that no apply writes unasked. It returns nil if there are none.
func (d Doubts) Held() *replay.DoubtfulRows { return d.sumUp(false) }

// Weak sums up the rows of which an approval only warns. It returns nil if there are none.
func (d Doubts) Weak() *replay.DoubtfulRows { return d.sumUp(true) }

func (d Doubts) sumUp(wantsWeak bool) *replay.DoubtfulRows {
	var rows replay.DoubtfulRows
	for _, key := range slices.Sorted(maps.Keys(d)) {
		switch doubt := d[key]; {
		case doubt.IsWeak != wantsWeak:
		case len(doubt.Types) > 0:
			rows.WithTypes.Add(key)
			rows.Types = append(rows.Types, doubt.Types...)
		default:
			rows.WithoutBeginning.Add(key)
			rows.UsualVersion = doubt.UsualVersion
		}
	}
	if rows.Count() == 0 {
		return nil
	}
	rows.Types = slices.Compact(slices.Sorted(slices.Values(rows.Types)))
	return &rows
}
