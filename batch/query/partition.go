package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// PartitionsSQL reads what [Partitions] returns.
const PartitionsSQL = `
	select particao as index, posicao_de as first, posicao_ate as last, ultima_posicao as position,
		coalesce(eventos, 0) as events,
		concluida as done, case when ocupada_ate > clock_timestamp() then coalesce(dono, '') else '' end as owner,
			epoca as epoch,
		contadores as counters, projetada_ate is not distinct from posicao_ate as projected_all, projecao as projection,
		atualizado_em as moved_at
	from reprocessamento_particao where execucao_id = $1 and posicao_de is not null order by particao`

// Partitions returns the partitions of a replay, in archive order.
func Partitions(ctx context.Context, q db.Querier, id string) ([]record.Partition, error) {
	parts, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[record.Partition], PartitionsSQL, id)
	if err != nil {
		return nil, fmt.Errorf("partitions of %s: %w", id, err)
	}
	for i := range parts {
		parts[i].Settled = max(parts[i].Counters.Read-parts[i].Counters.Waiting, parts[i].Counters.Reached)
	}
	return parts, nil
}
