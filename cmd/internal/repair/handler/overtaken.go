package handler

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// overtakenRowsSQL finds those of the given rows that had begun before a statement ran for another row.
const overtakenRowsSQL = `
	select posicao from evento_arquivado event
	where posicao = any(@positions::bigint[]) and exists (
		select from efeito_aplicado
		where starts_with(estado, 'concluido') and tipo_efeito = any(@statements::text[]) and desfecho = 'aplicado'
			and evento_id <> event.id and atualizado_em > (
				select min(own.criado_em) from unnest(@kinds::text[]) kind
				join efeito_aplicado own on own.chave = event.id || ':' || kind))`

// FindOvertakenRows returns those of some waiting rows whose planned values the statements for later rows may have
// changed. A row that has begun is not read again, so only a plan can ask a person about it.
func (h *Handler) FindOvertakenRows(ctx context.Context, positions []int64) ([]int64, error) {
	pool, err := h.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if writes, err := h.File.ReadOwnWrites(ctx, pool); err != nil || !writes.NeedsSequence {
		return nil, err
	}
	var kinds, statements []string
	for _, step := range h.File.Steps {
		if step.Per == "" {
			kinds = append(kinds, step.Kind)
		}
		if step.IsStatement() {
			statements = append(statements, step.Kind)
		}
	}
	return db.Collect(ctx, pool, pgx.RowTo[int64], overtakenRowsSQL,
		pgx.StrictNamedArgs{"positions": positions, "kinds": kinds, "statements": statements})
}
