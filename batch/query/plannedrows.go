package query

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// A repair file writes no state, so it stores no diff. Its planned rows are shown in that place, each as a new one.

const plannedWord = "row"

// plannedRowsSQL has the columns of reprocessamento_diff. The statement around it selects one replay.
const plannedRowsSQL = `(
	select replay.id as execucao_id, event.pedido_id, null::bigint as antes, 0::bigint as depois,
		null::bigint as antes_versao, event.versao as depois_versao, null::jsonb as antes_estado,
		event.payload -> 'values' as depois_estado
	from reprocessamento replay
	join evento_arquivado event on event.posicao between replay.posicao_de and replay.posicao_ate
	where event.payload ? 'values' and (replay.pedidos = '{}' or event.pedido_id = any(replay.pedidos))
		and not exists (select from evento_arquivado later
			where later.pedido_id = event.pedido_id and later.versao > event.versao
				and later.posicao between replay.posicao_de and replay.posicao_ate)) planned`

const plannedColumnsSQL = `
	select array(select jsonb_object_keys((
		select payload -> 'values' from evento_arquivado
		where posicao between replay.posicao_de and replay.posicao_ate and payload ? 'values' limit 1)))
	from reprocessamento replay where id = @id and posicao_ate < @first_of_log`

// plannedShape returns the columns of a repair file's rows. isPlanned is false for any other replay.
func (s *Reader) plannedShape(ctx context.Context, id string) (shape record.Shape, isPlanned bool, err error) {
	args := pgx.StrictNamedArgs{"id": id, "first_of_log": int64(logrange.First)}
	err = s.pool.QueryRow(ctx, plannedColumnsSQL, args).Scan(&shape.Columns)
	if db.IsNoRows(err) {
		return shape, false, nil
	}
	if err != nil {
		return shape, false, fmt.Errorf("columns of %s: %w", id, err)
	}
	shape.Word = plannedWord
	return shape, true, nil
}

// overPlannedRows makes a statement about the stored diff read the planned rows, if the replay is of a repair file.
func (s *Reader) overPlannedRows(ctx context.Context, id, sql string) (string, error) {
	_, isPlanned, err := s.plannedShape(ctx, id)
	if isPlanned {
		sql = strings.Replace(sql, "reprocessamento_diff", plannedRowsSQL, 1)
	}
	return sql, err
}
