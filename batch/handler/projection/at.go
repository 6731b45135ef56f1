package projection

import (
	"context"

	"reprise.dev/reprise/batch/base/db"
)

const readAtSQL = `
	select 0, posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico is true, metadados_origem
	from evento_arquivado where posicao = any($1::bigint[]) order by posicao`

// ReadAt reads and projects the events at some positions, in archive order.
func (r *Reader) ReadAt(ctx context.Context, q db.Querier, positions []int64) ([]Event, error) {
	// A read that failed may have left events behind.
	r.resetBatch()
	chunk, _, err := r.ReadSome(ctx, q, readAtSQL, []any{positions})
	return chunk, err
}
