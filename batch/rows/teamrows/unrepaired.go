package teamrows

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// UnrepairedSimulation is a simulation whose wrong rows may still be wrong.
type UnrepairedSimulation struct {
	ID string
	// First and Last are the lowest and the highest position of its events.
	First, Last int64
}

// Unrepaired are the simulations from which [Rows.Raised] knows that a value was wrong before its row was raised. Other
// simulations would show that too, but each one makes a comparison of its events slower.
type Unrepaired []UnrepairedSimulation

const unrepairedSQL = `
	with findings as (
		-- A day that begins before the scope may reach into it.
		select execucao_id, estado from verificacao
		where dia > coalesce(@from::timestamptz - interval '2 days', '-infinity')
			and dia < coalesce(@to::timestamptz, 'infinity') and removida_em is null and aberta_em is not null
		union all
		select execucao_id, estado from mudanca where manipulador = @handler and execucao_id is not null
	), unrepaired as (
		select execucao_id from findings
		where estado in ('aberta', 'reconhecida')
			-- An override has closed the finding, and has been lifted.
			or exists (
				select from excecao lifted join excecao_valor kept on kept.excecao = lifted.numero
				where lifted.manipulador = @handler and lifted.suspensa_em is not null and kept.efeitos is not null
					and exists (select from reprocessamento_diff
						where execucao_id = findings.execucao_id and pedido_id = kept.chave offset 0))
		union
		-- The simulation was approved, but its apply has stopped early or has been reverted.
		select simulacao_id from reprocessamento
		where modo = 'aplicar' and estado in ('concluido', 'parcial', 'cancelado')
			and faixa && int8range(@first::bigint, greatest(@first::bigint, @last::bigint), '[]')
			and (estado <> 'concluido' or revertido_em is not null))
	select simulation.id, lower(simulation.faixa) as first, upper(simulation.faixa) - 1 as last
	from unrepaired
	cross join lateral (select * from reprocessamento where id = unrepaired.execucao_id limit 1) simulation
	where simulation.manipulador = @handler and (simulation.resumo->>'Changed')::bigint > 0`

// ReadUnrepaired reads the simulations of a handler that may show rows of a scope. The scope's events lie between the
// positions first and last.
func ReadUnrepaired(ctx context.Context, q db.Querier, handler string, scope record.Scope, first, last int64,
) (Unrepaired, error) {
	simulations, err := db.Collect(ctx, q, pgx.RowToStructByName[UnrepairedSimulation], unrepairedSQL,
		pgx.StrictNamedArgs{"handler": handler, "from": scope.From, "to": scope.To, "first": first, "last": last})
	if err != nil {
		return nil, fmt.Errorf("unrepaired simulations of %s: %w", handler, err)
	}
	return simulations, nil
}

// Between returns the ids of the simulations that may have events between two positions, both included.
func (u Unrepaired) Between(first, last int64) (ids []string) {
	for _, simulation := range u {
		if simulation.First <= last && simulation.Last >= first {
			ids = append(ids, simulation.ID)
		}
	}
	return ids
}
