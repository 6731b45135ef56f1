package repaired

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// holdersSQL has a line for each of some keys of a simulation whose row a repair or an override holds.
const holdersSQL = `
	with shown as materialized (
		select diff.*, ` + teamrows.ComparedVersionSQL + ` as compared_version,
			(antes, antes_estado) is distinct from (depois, depois_estado) as differs
		from unnest(@keys::text[]) asked(key), lateral (
			select * from reprocessamento_diff where execucao_id = @simulation and pedido_id = asked.key offset 0) diff
	), kept as materialized (
		select pedido_id, decision.numero, value.valores
		from shown, lateral (select * from excecao_valor where chave = shown.pedido_id offset 0) value
		join excecao decision on decision.numero = value.excecao
		where decision.manipulador = @handler and decision.mudanca is null and decision.suspensa_em is null
			and decision.vigente_em is not null and value.valores <> '{}' and value.versao >= compared_version
			-- The simulation has counted with an earlier override, so an apply writes whatever differs all the same.
			and (not differs or decision.vigente_em > @began)
	), held as materialized (
		select pedido_id as key,
			case when differs then reparo_autor(@handler, pedido_id, @is_fold, antes, antes_estado, antes_versao,
				depois_estado, compared_version) end as repair,
			(select 'override-' || max(numero) from kept where pedido_id = shown.pedido_id) as override,
			exists (
				select from jsonb_each(case when jsonb_typeof(depois_estado) = 'object' then depois_estado end) wanted
				where wanted.value <> antes_estado -> wanted.key
					and not exists (select from kept where pedido_id = shown.pedido_id and valores ? wanted.key)
			) as has_unkept_column
		from shown)
	select key, coalesce(repair, '') as repair, coalesce(override, '') as override,
		override is not null and has_unkept_column as is_partial
	from held where repair is not null or override is not null`

// Holders returns what holds the rows of some keys in a simulation's diff. It goes by what is stored, and only reads,
// so that a viewer may ask.
func Holders(ctx context.Context, q db.Querier, simulation record.Replay, isFold bool, keys []string) (
	map[string]record.RowHolder, error,
) {
	type heldRow struct {
		Key string
		record.RowHolder
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[heldRow], holdersSQL, pgx.StrictNamedArgs{
		"simulation": simulation.ID, "handler": simulation.Handler, "is_fold": isFold, "keys": keys,
		"began": simulation.StartedAt,
	})
	if err != nil {
		return nil, fmt.Errorf("rows of %s that a repair or an override holds: %w", simulation.ID, err)
	}
	holders := make(map[string]record.RowHolder, len(rows))
	for _, row := range rows {
		holders[row.Key] = row.RowHolder
	}
	return holders, nil
}
