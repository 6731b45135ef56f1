package repair

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// reversedSQL finds the applies of repairs that have sent an effect, or a correction of it, which the simulation $1
// would correct or retract. Each kind of $2 corrects or retracts the kind at its place in $3.
const reversedSQL = query.SelectReplaysSQL + `
	where starts_with(simulacao_id, 'repair-') and id in (
		with correcting as (select * from unnest($2::text[], $3::text[]) u(kind, corrected))
		select entry.execucao_id
		from reprocessamento_efeito planned
		join correcting on correcting.kind = planned.tipo_efeito
		cross join unnest(planned.posicoes) position
		join evento_arquivado event on event.posicao = position,
		lateral (
			select correcting.corrected
			union select other.kind from correcting other where other.corrected = correcting.corrected
		) kind(name),` + entriesSQL + `
		where planned.execucao_id = $1 and planned.destino = 'applied' and entry.desfecho in ('aplicado', 'confirmado'))
	order by criado_em desc`

// Reversed returns the applies of earlier repairs, of any scope, whose effects a simulation would correct or retract.
func Reversed(ctx context.Context, q db.Querier, simulation record.Replay) ([]record.Replay, error) {
	var kinds, corrected []string
	for kind, of := range record.Corrections(simulation.Rules) {
		kinds, corrected = append(kinds, kind), append(corrected, of)
	}
	if kinds == nil {
		return nil, nil
	}
	applies, err := query.SelectReplays(ctx, q, reversedSQL, simulation.ID, kinds, corrected)
	if err != nil {
		return nil, fmt.Errorf("earlier repairs of the events of %s: %w", simulation.ID, err)
	}
	return applies, nil
}
