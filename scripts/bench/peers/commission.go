package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

const callTimeout = 5 * time.Second

// notification is the effect of one event.
type notification struct {
	Key     string `json:"key"`
	Content string `json:"content"`
}

// applySQL writes the state in the cheapest way, with one statement, and returns the notifications.
const applySQL = `
	with paid as materialized (
		select posicao, id || ':notificar-vendedor' as key, pedido_id, versao,
			floor((payload->>'valorCentavos')::float8 * (payload->>'percentual')::float8 / 100 + 0.5)::bigint as valor
		from evento_arquivado where tipo = 'pedido.pago'
	), state as (
		insert into comissao (pedido_id, valor_centavos, versao_evento)
		select distinct on (pedido_id) pedido_id, valor, versao from paid order by pedido_id, versao desc
		on conflict (pedido_id) do nothing
	)
	select key, json_build_object('pedidoId', pedido_id, 'valorCentavos', valor)::text from paid`

// apply returns the notifications whose keys the engine does not have yet.
func (p *peer) apply(ctx context.Context, keysSQL string) ([]notification, error) {
	rows, err := p.pool.Query(ctx, applySQL+` where key not in (`+keysSQL+`) order by posicao`)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowToStructByPos[notification])
}

// notify makes one request, and returns the provider's answer.
func (p *peer) notify(ctx context.Context, n notification) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.provider, strings.NewReader(n.Content))
	if err != nil {
		return "", err
	}
	request.GetBody = nil // or net/http may repeat it, which would count against the engine
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", n.Key)
	response, err := p.client.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("the provider answered %s", response.Status)
	}
	answer, err := io.ReadAll(response.Body)
	return string(answer), err
}
