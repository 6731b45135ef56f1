package query

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// owedOutcome lists the open debts: see package debt.
const owedOutcome = "owed"

// owedSQL pages through the open debts by key. Several applies may owe one effect, and the newest speaks for them.
const owedSQL = `
	select chave as key, event.pedido_id as order, execucao_id as execution, causa as reason, desde as at,
		convert_to(efeito_devido_conteudo(debt), 'UTF8') as content
	from (
		select distinct on (chave) debt, debt.* from efeito_dividas() debt
		where @kind in ('', tipo_efeito) and @execution in ('', execucao_id) and @reason in ('', causa)
			and desde >= @since and chave > @after
		order by chave, desde desc limit @most) page,
		lateral (select pedido_id from evento_arquivado where posicao = page.posicao offset 0) event
	order by chave`

func (s *Reader) owed(ctx context.Context, q Effects) ([]Effect, error) {
	limit := cmp.Or(q.Limit, 100)
	var after string
	if q.After != nil {
		after = q.After.Key
	}
	found := []Effect{}
	for len(found) < limit {
		page, err := db.Collect(ctx, s.pool, scanOwed, owedSQL, pgx.StrictNamedArgs{
			"kind": q.Kind, "execution": q.Execution, "reason": q.Reason, "since": q.Since, "after": after, "most": limit,
		})
		if err != nil {
			return nil, fmt.Errorf("owed effects: %w", err)
		}
		for _, effect := range page {
			after = effect.Key
			if q.holds(effect) && len(found) < limit {
				found = append(found, effect)
			}
		}
		if len(page) < limit {
			break
		}
	}
	return found, nil
}

func scanOwed(row pgx.CollectableRow) (e Effect, err error) {
	err = row.Scan(&e.Key, &e.Order, &e.Execution, &e.Reason, &e.At, (*[]byte)(&e.Content))
	return e, err
}
