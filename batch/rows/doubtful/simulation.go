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
	"reprise.dev/reprise/batch/rows/teamrows"
)

// keysOfOneExamination bounds the memory of an examination.
const keysOfOneExamination = 10_000

// touchedKeysSQL finds the keys for which an apply of a simulation would write or send something, and first those whose
// rows would change. Only the messages of a fold depend on its history, also where the diff lacks its row.
const touchedKeysSQL = `
	select pedido_id as key, bool_or(changes) as changes, max(state_version) as state_version,
		bool_or(is_raised) as is_raised
	from (
		select pedido_id, true as changes, ` + teamrows.ComparedVersionSQL + ` as state_version,
			` + teamrows.ComparedVersionSQL + ` < depois_versao as is_raised
		from reprocessamento_diff diff
		where execucao_id = @simulation and (antes, antes_estado) is distinct from (depois, depois_estado)
		union all
		select pedido_id, false, 0, false from reprocessamento_divergencia where execucao_id = @simulation and @is_fold
		union all
		select event.pedido_id, false, 0, false
		from reprocessamento_efeito listed, unnest(listed.posicoes) missing(posicao),
			lateral (select pedido_id from evento_arquivado where posicao = missing.posicao offset 0) event
		where listed.execucao_id = @simulation and listed.destino = 'applied' and @is_fold) touched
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
	if events.Table == nil {
		return nil, nil
	}
	which["is_fold"] = events.Table.Folds()
	subjects, err := db.Collect(ctx, q, pgx.RowToStructByName[Subject], touchedKeysSQL, which)
	if err != nil {
		return nil, fmt.Errorf("rows that %s would overwrite: %w", which["simulation"], err)
	}
	examiner := NewExaminer(events, "")
	doubts := Doubts{}
	for some := range slices.Chunk(subjects, keysOfOneExamination) {
		found, err := examiner.Examine(ctx, q, some)
		if err != nil {
			return nil, err
		}
		maps.Copy(doubts, found)
	}
	return doubts, nil
}

// Keys returns the keys in doubt, sorted.
func (d Doubts) Keys() []string { return slices.Sorted(maps.Keys(d)) }

// Split returns the doubts that an approver may overrule, and the others.
func (d Doubts) Split() (acceptable, firm Doubts) {
	acceptable = maps.Clone(d)
	firm = maps.Clone(d)
	maps.DeleteFunc(acceptable, func(_ string, doubt Doubt) bool { return !doubt.MayBeAccepted() })
	maps.DeleteFunc(firm, func(_ string, doubt Doubt) bool { return doubt.MayBeAccepted() })
	return acceptable, firm
}

// SumUp returns nil if there are no doubts.
func (d Doubts) SumUp() *record.DoubtfulRows {
	if len(d) == 0 {
		return nil
	}
	var rows record.DoubtfulRows
	for _, key := range d.Keys() {
		switch doubt := d[key]; {
		case doubt.RejectedBy != "":
			rows.WithRejects.Add(key)
			rows.RejectedBy = doubt.RejectedBy
		case len(doubt.LaterTypes) > 0:
			rows.WithLaterTypes.Add(key)
			rows.LaterTypes = append(rows.LaterTypes, doubt.LaterTypes...)
		case len(doubt.Groups) > 0:
			rows.WithTypes.Add(key)
			rows.Types = append(rows.Types, doubt.Groups...)
		default:
			rows.WithoutBeginning.Add(key)
			rows.UsualVersion = doubt.UsualVersion
		}
	}
	rows.Types = slices.Compact(slices.Sorted(slices.Values(rows.Types)))
	rows.LaterTypes = slices.Compact(slices.Sorted(slices.Values(rows.LaterTypes)))
	return &rows
}
