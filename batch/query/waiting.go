package query

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// Wait says where an effect waits.
type Wait struct {
	Position       int64  // of its event
	Behind         string `json:",omitempty"` // the earlier effect, if it is known
	BehindPosition *int64 `json:",omitempty"` // of the earlier event
}

// For names what the effect waits behind; it is empty if that is no other effect.
func (w *Wait) For() message.Message {
	if w == nil || w.BehindPosition == nil {
		return message.Message{}
	}
	return message.Awaited(w.Behind, *w.BehindPosition)
}

// waitingSQL pages through the queues by run and position. A cancelled replay is listed only by its name. $1 to $6 as
// in effectsSQL; $7 to $9: the last row of the page before; $10: limit; $11: the tenants.
const waitingSQL = `
	select w.* from (
		select id from efeito_espera_execucoes() id where $2 in ('', split_part(id, '/', 1)) union select $2) x,
	lateral (
		select chave as key, o.pedido as order, execucao_id as execution, motivo as reason, desde as at,
			posicao as position, coalesce(atras_chave, '') as behind, atras_posicao as behind_position
		from efeito_espera w, lateral (
			select coalesce((select pedido_id from evento_arquivado where posicao = w.posicao), '') as pedido) o
		where execucao_id = x.id and x.id >= $7 and (posicao, chave) > (
				case when x.id = $7 then $8::bigint else -9223372036854775807 end, $9::text)
			and $1 in ('', tipo_efeito) and $3 in ('', motivo) and desde >= $6
			and ($11::text[] is null or inquilino in (select sha256(convert_to(name, 'UTF8')) from unnest($11) name))
			-- A queue keeps an effect that a sweep or another run has finished, until its own run looks again.
			and not exists (select from efeito_aplicado where chave = w.chave and estado = 'concluido' offset 0)
			and ($4 in ('', '!') or (
				position(ltrim($4, '!') in concat_ws(E'\n', chave, execucao_id, motivo, atras_chave)) > 0
				or motivo = any($5::text[]) is true or starts_with(o.pedido, ltrim($4, '!'))) <> starts_with($4, '!'))
		order by posicao, chave limit $10) w
	order by w.execution, w.position, w.key limit $10`

// waiting lists the effects that wait. They have no content yet.
func (s *Reader) waiting(ctx context.Context, q Effects) ([]Effect, error) {
	after := Effect{Wait: &Wait{}}
	if q.After != nil && q.After.Wait != nil {
		after = *q.After
	}
	scan := func(row pgx.CollectableRow) (Effect, error) {
		w := &Wait{}
		e := Effect{Wait: w}
		err := row.Scan(&e.Key, &e.Order, &e.Execution, &e.Reason, &e.At, &w.Position, &w.Behind, &w.BehindPosition)
		return e, err
	}
	list, err := db.Collect(ctx, s.pool, scan, waitingSQL, q.Kind, q.Execution, q.Reason, q.Text, q.Reasons, q.Since,
		after.Execution, after.Wait.Position, after.Key, cmp.Or(q.Limit, 100), q.Tenants)
	if err != nil {
		return nil, fmt.Errorf("effects that wait: %w", err)
	}
	return list, nil
}
