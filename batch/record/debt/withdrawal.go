package debt

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
)

// Effect is an effect by its key in the ledger, and by its place in the list of a simulation.
type Effect struct {
	Key      string `json:"chave"`
	Position int64  `json:"posicao"`
	Kind     string `json:"tipo_efeito"`
	Part     string `json:"parte"`
}

// withdrawingSQL records those of some effects that the apply's simulation has listed as to be sent. The others belong
// to events that arrived later, or to other runs.
const withdrawingSQL = `
	with withdrawn as materialized (
		select * from json_to_recordset(@effects::json)
			effect(chave text, posicao bigint, tipo_efeito text, parte text))
	insert into efeito_devido (execucao_id, chave, posicao, tipo_efeito, parte, causa)
	select @apply, chave, posicao, tipo_efeito, parte, @vanished from withdrawn
	where (posicao, tipo_efeito, parte) in (
		select effect.posicao, list.tipo_efeito, coalesce(effect.parte, '')
		from reprocessamento_efeito list, unnest(list.posicoes, list.partes) effect(posicao, parte)
		where list.execucao_id = @simulation and list.destino = 'applied'
			and list.posicoes && array(select posicao from withdrawn))
	on conflict (execucao_id, chave) do update set causa = excluded.causa`

// Withdrawing records the approved effects among those that an apply is about to withdraw. Call it before the
// withdrawal: a debt stays closed as long as its effect is reserved or waits, so a crash in between does no harm.
func Withdrawing(ctx context.Context, pool *pgxpool.Pool, apply, simulation string, effects []Effect) error {
	if simulation == "" || len(effects) == 0 {
		return nil
	}
	_, err := pool.Exec(ctx, withdrawingSQL, pgx.StrictNamedArgs{
		"apply": apply, "simulation": simulation, "effects": db.JSON(effects), "vanished": string(Vanished),
	})
	if err != nil {
		return fmt.Errorf("record what %s owes: %w", apply, err)
	}
	return nil
}
