package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

const simulatedCountersSQL = `select coalesce(resumo -> 'Effects', '{}') from reprocessamento where id = $1`

// leftOutEffectsSQL counts, by kind, the effects that a simulation would send for some keys.
const leftOutEffectsSQL = `
	with left_out as materialized (
		select posicao from unnest(@keys::text[]) asked(key),
			lateral (select posicao from evento_arquivado where pedido_id = asked.key offset 0) event)
	select list.tipo_efeito, count(*)
	from reprocessamento_efeito list, unnest(list.posicoes) effect(posicao)
	where list.execucao_id = @simulation and list.destino = 'applied'
		-- Each row lists many effects, and a dashboard asks every second. Only rows around such an event are unpacked.
		and exists (
			select from left_out where posicao between list.posicoes[1] and list.posicoes[cardinality(list.posicoes)]
			offset 0)
		and effect.posicao in (select posicao from left_out)
	group by 1`

// readApproved returns [record.Progress.Approved] for an apply that has an approval.
func readApproved(ctx context.Context, q db.Querier, apply record.Replay) (record.EffectCounters, error) {
	var simulated record.Counters
	err := q.QueryRow(ctx, simulatedCountersSQL, apply.Simulation).Scan(&simulated.Effects)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return record.EffectCounters{}, fmt.Errorf("approved effects of %s: %w", apply.ID, err)
	}
	approved := apply.SentEffects(simulated)
	if len(apply.LeftOut) == 0 || approved.Applied == 0 {
		return approved, nil
	}
	leftOut, err := db.Pairs[string, int64](ctx, q, leftOutEffectsSQL,
		pgx.StrictNamedArgs{"simulation": apply.Simulation, "keys": apply.LeftOut})
	if err != nil {
		return approved, fmt.Errorf("effects that %s leaves out: %w", apply.ID, err)
	}
	for kind, effects := range leftOut {
		if apply.Rules[kind].Mode == record.ModeApply {
			approved.Applied -= effects
		}
	}
	return approved, nil
}
