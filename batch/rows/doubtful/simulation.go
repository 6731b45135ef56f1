package doubtful

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// keysOfOneExamination bounds the memory of an examination.
const keysOfOneExamination = 10_000

// touchedKeysSQL finds the keys for which an apply of a simulation would write or send something, and first those whose
// rows would change. The diff lacks a row that is newer than its folded events, but its key may still get messages.
const touchedKeysSQL = `
	select pedido_id from (
		select pedido_id, true as changes from reprocessamento_diff
		where execucao_id = @simulation and antes_versao is not null
			and (antes, antes_estado) is distinct from (depois, depois_estado)
		union all
		select pedido_id, false from reprocessamento_divergencia where execucao_id = @simulation
		union all
		select event.pedido_id, false from reprocessamento_efeito listed, unnest(listed.posicoes) missing(posicao),
			lateral (select pedido_id from evento_arquivado where posicao = missing.posicao offset 0) event
		where listed.execucao_id = @simulation and listed.destino = 'applied') touched
	where (pedido_id = any(@without::text[])) is not true
	group by pedido_id order by bool_or(changes) desc, pedido_id limit @most`

// Doubts has the doubts about some rows, by key.
type Doubts map[string]Doubt

// InSimulation examines all keys for which an apply of a simulation would write or send something, apart from some
// keys. An approval needs them all, because its apply sends the messages of any key that it has not left out.
func InSimulation(ctx context.Context, q db.Querier, events *projection.Reader, simulation string, without []string) (
	Doubts, error,
) {
	return examineTouched(ctx, q, events, pgx.StrictNamedArgs{"simulation": simulation, "without": without, "most": nil})
}

// AtFirstSight is [InSimulation] for the first keys alone. That is enough for the advice of a finding, which is judged
// again and again.
func AtFirstSight(ctx context.Context, q db.Querier, events *projection.Reader, simulation string) (Doubts, error) {
	return examineTouched(ctx, q, events, pgx.StrictNamedArgs{"simulation": simulation, "without": nil, "most": keysOfOneExamination})
}

func examineTouched(ctx context.Context, q db.Querier, events *projection.Reader, which pgx.StrictNamedArgs) (
	Doubts, error,
) {
	if events.Table == nil || !events.Table.Folds() {
		return nil, nil
	}
	keys, err := db.Collect(ctx, q, pgx.RowTo[string], touchedKeysSQL, which)
	if err != nil {
		return nil, fmt.Errorf("rows that %s would overwrite: %w", which["simulation"], err)
	}
	examiner := NewExaminer(events, "")
	doubts := Doubts{}
	for some := range slices.Chunk(keys, keysOfOneExamination) {
		found, err := examiner.Examine(ctx, q, some)
		if err != nil {
			return nil, err
		}
		maps.Copy(doubts, found)
	}
	return doubts, nil
}

// HeldKeys returns the keys against whose histories the evidence is strong, sorted.
func (d Doubts) HeldKeys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d)), func(key string) bool { return d[key].IsWeak })
}

// WeakKeys returns the other keys, sorted.
func (d Doubts) WeakKeys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d)), func(key string) bool { return !d[key].IsWeak })
}

// Held sums up the rows of [Doubts.HeldKeys]. It returns nil if there are none.
func (d Doubts) Held() *record.DoubtfulRows { return d.sumUp(false) }

// Weak sums up the other rows. It returns nil if there are none.
func (d Doubts) Weak() *record.DoubtfulRows { return d.sumUp(true) }

func (d Doubts) sumUp(wantsWeak bool) *record.DoubtfulRows {
	var rows record.DoubtfulRows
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
